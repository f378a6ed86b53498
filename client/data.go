package client

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"

	"github.com/chatnode/chatnode/chat"
)

// SetProfileData replaces the custom data of the caller's profile. [chat.EmptyData] removes it. It requires the server feature "data".
func (c *Client) SetProfileData(ctx context.Context, data chat.Data) error {
	const op = "profile"
	data = cmp.Or(data, chat.EmptyData)
	if err := c.checkMetadata(op, "", data, false); err != nil {
		return err
	}
	return c.putJSON(ctx, op, "/v1/profile/data", `{"data":`+string(data)+`}`)
}

// putJSON sends a PUT request, and retries it after temporary errors.
func (c *Client) putJSON(ctx context.Context, op, path, body string) error {
	r := request{method: http.MethodPut, path: path, header: http.Header{"Content-Type": {"application/json"}}, body: bodyOf([]byte(body))}
	return c.callHTTP(ctx, op, r, answerBytesMax, nil)
}

// checkMetadata rejects custom data or streaming if the server or the conversation does not support it.
func (c *Client) checkMetadata(op string, conv chat.ConvID, data chat.Data, more bool) error {
	if data != "" {
		if code, msg := data.Check(); code != chat.OK {
			return fault(op, code, msg, nil)
		}
		if chat.IsPrivate(conv) {
			return fault(op, chat.Forbidden, "messages in an encrypted conversation cannot have custom data, because the data would not be encrypted", nil)
		}
		if err := c.requireLevel4(op, "data", "custom data"); err != nil {
			return err
		}
	}
	if more {
		return c.requireLevel4(op, "streaming", "streamed messages")
	}
	return nil
}

// requireLevel4 returns an error unless the server has announced a feature of level 4. A server of an earlier release would ignore the
// feature's fields and report success.
func (c *Client) requireLevel4(op, feature, description string) error {
	return c.requireFeature(4, op, feature, description)
}

// requireFeature is like [Client.requireLevel4] for a feature of any level.
func (c *Client) requireFeature(level int, op, feature, description string) error {
	if slices.Contains(c.Welcome().Features, feature) {
		return nil
	}
	return fault(op, chat.Invalid, fmt.Sprintf("this server does not support %s: it requires feature level %d (see chatnode upgrade)", description, level), nil).
		WithReason(chat.ReasonUpgradeRequired)
}
