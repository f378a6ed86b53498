package sso

import (
	"context"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/auth/oidc"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/account"
)

const proofTTL = 10 * time.Minute

// Identity describes the identity that a user is linking to their account.
type Identity struct {
	Identity chat.UserID `json:"identity"`
	Name     string      `json:"name,omitempty"`
	Email    string      `json:"email,omitempty"`
	Replaces bool        `json:"replaces,omitempty"` // it has an account of its own, which the link disables
}

// proof is the content of the code with which a sign-in for [Destination.Link] ends.
type proof struct {
	Of        Identity
	Challenge string // PKCE, so that nobody can slip their own code to another user
	Ends      time.Time
}

// prove verifies a provider's tokens, and returns a code for [Service.Link]. It creates no account.
func (s *Service) prove(ctx context.Context, p *provider, tokens oidc.Tokens, a *attempt) (code string, err error) {
	who, err := s.identify(ctx, p, tokens, a.Nonce)
	if err != nil {
		return "", err
	}
	of := Identity{Identity: who.identity, Name: account.FitName(who.claims.Name()), Email: who.claims.Address()}
	return s.wrap("link to "+p.ID, proof{Of: of, Challenge: a.Challenge, Ends: s.deps.Now().Add(proofTTL)}), nil
}

// LinkRequest asks to link the caller's account to the identity that a code proves.
type LinkRequest struct {
	Code     string `json:"code"`
	Verifier string `json:"verifier"`
	DryRun   bool   `json:"dry_run"`
}

// Link links the caller's account to an identity. That revokes all of the user's sessions.
func (s *Service) Link(ctx context.Context, who auth.Principal, id string, r LinkRequest) (Identity, error) {
	p, err := s.find(id)
	if err != nil {
		return Identity{}, err
	}
	var proven proof
	if !s.unwrap("link to "+p.ID, r.Code, &proven) || proven.Challenge != oidc.Challenge(r.Verifier) || s.deps.Now().After(proven.Ends) {
		return Identity{}, chat.E("link", chat.Invalid, "the code has expired, or does not match the verifier; start linking again", nil).
			WithReason(chat.ReasonLinkExpired)
	}
	proven.Of.Replaces, err = s.deps.Accounts.LinkOwn(ctx, who, proven.Of.Identity, r.DryRun)
	return proven.Of, err
}
