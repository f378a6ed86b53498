package sso

import (
	"context"

	"github.com/chatnode/chatnode/chat"
)

// Logout handles an OIDC back-channel logout. If the logout token identifies a sign-in, Logout revokes the sessions of that sign-in.
// Otherwise it revokes all SSO sessions of the token's user.
func (s *Service) Logout(ctx context.Context, id, token string) error {
	p, err := s.find(id)
	if err != nil {
		return err
	}
	claims, err := p.client.VerifyLogout(token, s.deps.Now())
	if err != nil {
		if held, ok := p.refused.Now(s.deps.Now()); ok {
			s.deps.Log.WarnContext(ctx, "OIDC back-channel logout rejected", "issuer", p.Issuer, "reason", err.Error(), "not_logged", held)
		}
		if reasonOf(err) == Unavailable {
			return chat.E("sign out", chat.Unavailable, "the signing keys of the identity provider are unavailable; try again", nil)
		}
		return chat.E("sign out", chat.Invalid, "logout_token is invalid; see the node's log for the reason", nil)
	}
	name := p.linkName("sid", claims)
	if name == nil {
		name = p.linkName("sub", claims)
	}
	users, err := s.deps.Accounts.EndLinked(ctx, name, claims.IssuedS())
	if err == nil {
		s.deps.Count(p.ID, "logout")
		s.deps.Log.InfoContext(ctx, "received an OIDC back-channel logout", "issuer", p.Issuer, "users", users)
	}
	return err
}
