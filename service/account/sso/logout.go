package sso

import (
	"context"

	"github.com/chatnode/chatnode/chat"
)

// Logout ends the sessions that a provider's logout token names: those of one sign-in there, or else all of a user.
func (s *Service) Logout(ctx context.Context, id, token string) error {
	p, err := s.find(id)
	if err != nil {
		return err
	}
	claims, err := p.client.VerifyLogout(token, s.deps.Now())
	if err != nil {
		if held, ok := p.refused.Now(s.deps.Now()); ok {
			s.deps.Log.WarnContext(ctx, "a back-channel logout was refused", "issuer", p.Issuer, "reason", err.Error(), "not_logged", held)
		}
		if reasonOf(err) == Unavailable {
			return chat.E("sign out", chat.Unavailable, "the provider's keys cannot be had now: try again", nil)
		}
		return chat.E("sign out", chat.Invalid, "logout_token does not hold: the node's log says why", nil)
	}
	name := p.linkName("sid", claims)
	if name == nil {
		name = p.linkName("sub", claims)
	}
	users, err := s.deps.Accounts.EndLinked(ctx, name, claims.IssuedS())
	if err == nil {
		s.deps.Count(p.ID, "logout")
		s.deps.Log.InfoContext(ctx, "an identity provider has sent a logout", "issuer", p.Issuer, "users", users)
	}
	return err
}
