package client

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

// Report reports a message to the server's administrators, who receive a copy of it (see [chat.Report]). The reason is optional. Report
// requires the server feature "reports".
func (c *Client) Report(ctx context.Context, conv chat.ConvID, message chat.Seq, reason string) error {
	const op = "report"
	if !slices.Contains(c.Welcome().Features, "reports") {
		return fault(op, chat.Invalid, "this server does not accept reports: ask the operator to set reports.conv", nil)
	}
	return c.post(ctx, op, conv, fmt.Sprintf("/messages/%d/report", message), map[string]string{"reason": reason}, nil)
}

// EraseAll deletes all messages and reactions that a user has written in a conversation so far. It returns the acknowledgment of the entry
// that records the request, and the deletions follow in the background. The caller must be an admin of the conversation or have the
// application role.
func (c *Client) EraseAll(ctx context.Context, conv chat.ConvID, user chat.UserID) (chat.Ack, error) {
	const op = "erase all"
	var reply wire.Reply
	var body json.RawMessage
	err := c.post(ctx, op, conv, "/erase", map[string]string{"user": string(user)}, &body)
	if err == nil {
		err = reply.Body(wire.Ack, string(body))
	}
	return reply.Ack, err
}

// post sends a POST request to a route of a conversation, as [Client.callHTTP] does. All attempts use the same idempotency key.
func (c *Client) post(ctx context.Context, op string, conv chat.ConvID, route string, fields map[string]string, into any) error {
	body, _ := json.Marshal(fields) // cannot fail for strings
	r := request{
		method: http.MethodPost, path: "/v1/conversations/" + url.PathEscape(string(conv)) + route, header: http.Header{"Idempotency-Key": {NewID().String()}},
		body: bodyOf(body),
	}
	return c.callHTTP(ctx, op, r, answerBytesMax, into)
}
