package backend

import (
	"context"
	"net/http"
	"time"
)

// emailTimeout covers an email's wait for its turn, and a slow SMTP server.
const emailTimeout = 3 * time.Minute

// SendTestEmail sends a test email to an address. If email is disabled or the SMTP server does not accept the message, the error has the
// code conflict and contains the server's reply.
func (c *Client) SendTestEmail(ctx context.Context, to string) error {
	return c.Do(ctx, Request{Method: http.MethodPost, Path: "/v1/admin/email/test", Body: map[string]string{"to": to}, Timeout: emailTimeout}, nil)
}

// InviteByEmail sends a single-use invitation to register, which is valid for at most 30 days. The locale is the language of the email,
// such as "de", or "" for English. InviteByEmail requires email settings.
func (c *Client) InviteByEmail(ctx context.Context, to, locale string, ttl time.Duration) error {
	body := map[string]any{"to": to, "locale": locale, "ttl_seconds": int64(ttl / time.Second)}
	return c.Do(ctx, Request{Method: http.MethodPost, Path: "/v1/admin/invitations/email", Body: body}, nil)
}
