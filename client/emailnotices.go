package client

import (
	"context"
	"fmt"
)

const opEmailNotices, emailNoticesPath = "email notices", "/v1/email-notices"

// EmailNotices describes a user's emails about unread mentions and direct messages. They are sent if all fields are true.
type EmailNotices struct {
	Enabled    bool `json:"enabled"`     // the user's choice, which is true by default
	HasAddress bool `json:"has_address"` // the user has a verified email address
	Available  bool `json:"available"`   // the server is configured to send them
}

// EmailNotices returns the state of the caller's email notices.
func (c *Client) EmailNotices(ctx context.Context) (notices EmailNotices, err error) {
	err = c.getPeople(ctx, opEmailNotices, emailNoticesPath, &notices)
	return notices, err
}

// SetEmailNotices turns the caller's email notices on or off.
func (c *Client) SetEmailNotices(ctx context.Context, enabled bool) error {
	return c.putJSON(ctx, opEmailNotices, emailNoticesPath, fmt.Sprintf(`{"enabled":%t}`, enabled))
}
