package backend

import (
	"cmp"
	"context"
	"strings"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
)

const ownTokenLife = 5 * time.Minute

// TokenOptions are the options of [Client.Token].
type TokenOptions struct {
	TTL    time.Duration // the token's lifetime; the default is one hour
	Device chat.DeviceID // if not empty, the token works only with this device ID

	// Can restricts the token to these permissions, such as [auth.Read] and [auth.Send]. A nil list leaves the token unrestricted, and
	// an empty list allows nothing.
	Can []auth.Scopes

	// Confined limits the token to the user's own conversations and their members, as for a guest.
	Confined bool
}

// Token returns a token with which one of the application's users can connect. It is signed locally, and the user needs no account.
// Token requires [Config.Secret].
func (c *Client) Token(user chat.UserID, o TokenOptions) (string, error) {
	if c.signer == nil {
		return "", invalid("issuing a token or acting as a user requires Config.Secret")
	}
	p := auth.Principal{User: user, Device: o.Device, Restricted: o.Can != nil, Confined: o.Confined}
	for _, permission := range o.Can {
		p.Scopes |= permission
	}
	return c.signer.Mint(p, time.Now(), cmp.Or(o.TTL, time.Hour))
}

// credentials returns the token for a request. A token has either the scope for the admin API or the application role, so the route
// decides.
func (c *Client) credentials(ctx context.Context, r *Request) (string, error) {
	switch {
	case r.User != "":
		return c.Token(r.User, TokenOptions{TTL: ownTokenLife})
	case c.signer == nil:
		return c.token(ctx)
	case strings.HasPrefix(r.Path, "/v1/admin/") && !r.AsApp:
		return c.signer.Mint(auth.Principal{User: c.user, Admin: true}, time.Now(), ownTokenLife)
	}
	return c.signer.Mint(auth.Principal{User: c.user, Roles: auth.RoleApp}, time.Now(), ownTokenLife)
}
