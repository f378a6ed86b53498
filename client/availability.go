package client

import (
	"context"
	"encoding/json"

	"github.com/chatnode/chatnode/chat"
)

// SetStatus replaces the caller's custom status, which other users see in [Profile]. The zero value removes it.
func (c *Client) SetStatus(ctx context.Context, status chat.CustomStatus) error {
	return c.putAvailability(ctx, "/v1/profile/status", status)
}

// SetDoNotDisturb replaces the times at which the caller receives no notifications. The zero value resumes notifications.
func (c *Client) SetDoNotDisturb(ctx context.Context, pause chat.DoNotDisturb) error {
	return c.putAvailability(ctx, "/v1/do-not-disturb", pause)
}

// DoNotDisturb returns the caller's do-not-disturb settings.
func (c *Client) DoNotDisturb(ctx context.Context) (pause chat.DoNotDisturb, err error) {
	err = c.getPeople(ctx, opAvailability, "/v1/do-not-disturb", &pause)
	return pause, err
}

const opAvailability = "availability"

func (c *Client) putAvailability(ctx context.Context, path string, value any) error {
	body, err := json.Marshal(value)
	if err != nil {
		return fault(opAvailability, chat.Invalid, "cannot encode the request", err)
	}
	return c.putJSON(ctx, opAvailability, path, string(body))
}
