package client

import (
	"context"
	"encoding/json"
	"net/http"
	"net/url"

	"github.com/chatnode/chatnode/chat"
)

// CreateIncomingWebhook creates a Slack-compatible incoming webhook, whose messages show the given name. Its URL is the server's public
// address followed by the result's Path, which is secret and cannot be retrieved again.
//
// Only admins can manage incoming webhooks.
func (c *Client) CreateIncomingWebhook(ctx context.Context, conv chat.ConvID, name string) (created chat.IncomingWebhook, err error) {
	body, err := json.Marshal(map[string]string{"name": name})
	if err != nil {
		return created, err
	}
	r := request{
		method: http.MethodPost, body: bodyOf(body),
		header: http.Header{"Content-Type": {"application/json"}, "Idempotency-Key": {NewID().String()}},
	}
	err = c.callIncoming(ctx, "create webhook", conv, r, &created)
	return created, err
}

// IncomingWebhooks returns the incoming webhooks of a conversation, oldest first, without their secret paths.
func (c *Client) IncomingWebhooks(ctx context.Context, conv chat.ConvID) ([]chat.IncomingWebhook, error) {
	var response struct{ Webhooks []chat.IncomingWebhook }
	err := c.callIncoming(ctx, "list webhooks", conv, request{method: http.MethodGet}, &response)
	return response.Webhooks, err
}

// RevokeIncomingWebhook permanently revokes the incoming webhook with the given ID. Its messages remain.
func (c *Client) RevokeIncomingWebhook(ctx context.Context, conv chat.ConvID, id string) error {
	return c.changeIncoming(ctx, "revoke webhook", conv, id, request{method: http.MethodDelete})
}

// TakeOverIncomingWebhook puts the caller in the place of a webhook's creator. If the webhook has stopped with its creator's access, its URL
// works again, also for the creator.
func (c *Client) TakeOverIncomingWebhook(ctx context.Context, conv chat.ConvID, id string) error {
	r := request{method: http.MethodPost, path: "/takeover", header: http.Header{"Idempotency-Key": {NewID().String()}}}
	return c.changeIncoming(ctx, "take over webhook", conv, id, r)
}

// changeIncoming calls a route of one incoming webhook.
func (c *Client) changeIncoming(ctx context.Context, op string, conv chat.ConvID, id string, r request) error {
	if !chat.ValidID(id) {
		return fault(op, chat.Invalid, "the webhook ID is malformed: use an ID from the list of the conversation's webhooks", nil)
	}
	r.path = "/" + id + r.path
	return c.callIncoming(ctx, op, conv, r, nil)
}

// callIncoming calls a route below the conversation's incoming webhooks, on any available node.
func (c *Client) callIncoming(ctx context.Context, op string, conv chat.ConvID, r request, into any) error {
	r.path = "/v1/conversations/" + url.PathEscape(string(conv)) + "/incoming" + r.path
	return c.callHTTP(ctx, op, r, answerBytesMax, into)
}
