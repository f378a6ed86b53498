package client

import (
	"cmp"
	"context"
	"net/http"

	"github.com/chatnode/chatnode/chat"
)

// SetProfileData replaces the custom data of the caller's profile. [chat.EmptyData] removes it.
func (c *Client) SetProfileData(ctx context.Context, data chat.Data) error {
	const op = "profile"
	data = cmp.Or(data, chat.EmptyData)
	if code, msg := data.Check(); code != chat.OK {
		return fault(op, code, msg, nil)
	}
	return c.putJSON(ctx, op, "/v1/profile/data", `{"data":`+string(data)+`}`)
}

// putJSON sends a PUT request, and retries it after temporary errors.
func (c *Client) putJSON(ctx context.Context, op, path, body string) error {
	r := request{method: http.MethodPut, path: path, header: http.Header{"Content-Type": {"application/json"}}, body: bodyOf([]byte(body))}
	return c.callHTTP(ctx, op, r, answerBytesMax, nil)
}

// checkMessageData rejects custom data that is invalid, or that the conversation does not support.
func checkMessageData(op string, conv chat.ConvID, data chat.Data) error {
	if code, msg := data.Check(); code != chat.OK {
		return fault(op, code, msg, nil)
	}
	if data != "" && chat.IsPrivate(conv) {
		return fault(op, chat.Forbidden, "messages in an encrypted conversation cannot have custom data, because the data would not be encrypted", nil)
	}
	return nil
}
