package backend

import (
	"context"
	"net/http"
)

// SendTestEmail sends a test email to an address. If email is disabled or the SMTP server does not accept the message, the error has the
// code conflict and contains the server's reply.
func (c *Client) SendTestEmail(ctx context.Context, to string) error {
	return c.Do(ctx, Request{Method: http.MethodPost, Path: "/v1/admin/email/test", Body: map[string]string{"to": to}}, nil)
}
