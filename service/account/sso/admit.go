package sso

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/chatnode/chatnode/auth/oidc"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/account"
)

const ticketTTL = 5 * time.Minute

// arrival is what a browser's sign-in adds to the provider's tokens.
type arrival struct {
	nonce   string
	name    string // a fallback display name, for providers that send it outside the tokens
	asGuest bool   // see [Destination.Guest]
}

// identified is a person whom a provider has authenticated, and who meets the setting `require`.
type identified struct {
	identity   chat.UserID
	id, claims oidc.Claims // those of the ID token, and all of them
	incomplete error       // why claims lacks those of the UserInfo endpoint
}

func (s *Service) identify(ctx context.Context, p *provider, tokens oidc.Tokens, nonce string) (who identified, err error) {
	if who.id, err = p.client.VerifyID(tokens.ID, nonce, s.deps.Now()); err != nil {
		return who, err
	}
	if who.claims, who.incomplete = p.client.WithUserInfo(ctx, who.id, tokens.Access); who.incomplete != nil {
		s.warnIncomplete(p, "the UserInfo request failed, so only the claims of the ID token are used: "+who.incomplete.Error())
	}
	if who.identity, err = p.userOf(who.claims); err != nil {
		return who, err
	}
	if err := p.Require.Admit(who.claims); err != nil {
		return who, reasonError{Denied, fmt.Errorf("%s: %w", who.identity, err)}
	}
	if p.UserClaim == "email" {
		who.identity, err = s.deps.Accounts.UserOfAddress(ctx, who.identity)
	}
	return who, err
}

// admit verifies a provider's tokens, provisions the account, and returns a sign-in ticket.
func (s *Service) admit(ctx context.Context, p *provider, tokens oidc.Tokens, a arrival) (ticket string, err error) {
	person, err := s.identify(ctx, p, tokens, a.nonce)
	if err != nil {
		return "", err
	}
	id, claims, incomplete := person.id, person.claims, person.incomplete
	verified := claims.AddressVerified() && claims.Address() != "" && claims.Address() == claims.Text("email") // a username is never verified
	u, err := s.deps.Accounts.AccountForSignIn(ctx, account.Arrival{
		Prefix: p.Prefix, Identity: person.identity, Address: cmp.Or(claims.Address(), claims.Text("email")), Verified: verified,
	})
	if err != nil {
		return "", fmt.Errorf("%s: %w", person.identity, err)
	}
	if err := s.prepare(ctx, p, u, claims, incomplete, a.asGuest); err != nil {
		return "", fmt.Errorf("%s: %w", u, err)
	}
	who := account.ExternalProfile{
		Name: cmp.Or(claims.Name(), a.name), Address: claims.Address(), Picture: s.picture(ctx, p, u, claims.Text("picture"), tokens.Access),
		Unverified: !verified,
	}
	if admin := claims.HasAny(p.GroupsClaim, p.AdminGroups...); admin || incomplete == nil {
		who.Admin = &admin
	}
	if len(p.AdminGroups) > 0 && claims.Withheld(p.GroupsClaim) {
		s.warnIncomplete(p, fmt.Sprintf("%s has too many groups to fit in a token and was not made an administrator; use roles instead (groups_claim: roles)", u))
	}
	if err := s.deps.Accounts.Provision(ctx, u, who); err != nil {
		return "", fmt.Errorf("%s: %w", u, err)
	}
	link := user.Link{Subject: p.linkName("sub", id), SID: p.linkName("sid", id), IssuedS: id.IssuedS()}
	if link.Token = s.encryptToken(u, tokens.Refresh); link.Token == nil || tokens.Refresh == "" {
		// An encrypted empty token makes the session take part in the checks, which end it after the provider's UnconfirmedTimeout.
		link.Token = s.encryptToken(u, "")
		s.warnTokenless(p)
	}
	if ticket, err = s.deps.Accounts.LinkedTicket(ctx, u, person.identity, link, ticketTTL, p.CheckEvery); err != nil {
		return "", fmt.Errorf("%s: %w", u, err)
	}
	s.deps.Count(p.ID, "signed_in")
	s.deps.Log.InfoContext(ctx, "user signed in with SSO", "user", u, "issuer", p.Issuer)
	return ticket, nil
}

// prepare decides whether a user may have an account, and makes it a guest's before anything could create a member's.
func (s *Service) prepare(ctx context.Context, p *provider, u chat.UserID, claims oidc.Claims, incomplete error, invitedAsGuest bool) error {
	known, err := s.deps.Accounts.Known(ctx, u)
	if err != nil && chat.CodeOf(err) != chat.NotFound {
		return err
	}
	if known.Status() == user.StatusRevoked {
		return reasonError{Disabled, fmt.Errorf("the account %s has been disabled or deleted", u)}
	}
	guest, undecided := p.Guests.Match(claims)
	if known.Epoch == 0 { // SCIM may have created the account, but nobody has signed in to it
		confined, err := s.checkNewcomer(ctx, u, known.Status(), claims, invitedAsGuest)
		if err != nil {
			return err
		}
		guest = guest || confined
		if doubt := errors.Join(undecided, incomplete); !guest && len(p.Guests) > 0 && doubt != nil {
			return fmt.Errorf("cannot tell whether guest_claims makes this new user a guest: %w", doubt)
		}
	}
	if !guest {
		return nil
	}
	return s.confine(ctx, u)
}

// confine makes a user a guest, even if the provider's groups have made them an administrator.
func (s *Service) confine(ctx context.Context, u chat.UserID) error {
	was, err := s.deps.Accounts.Identity(ctx, u)
	if err == nil && was.Admin {
		err = s.deps.Accounts.Provision(ctx, u, account.ExternalProfile{Admin: new(false)})
	}
	if err != nil {
		return err
	}
	if err := s.deps.Accounts.Confine(ctx, u); chat.CodeOf(err) != chat.Conflict { // a role from an operator stands
		return err
	}
	return nil
}

// checkNewcomer reports whether a user who has never signed in is a guest for another reason than guest_claims.
func (s *Service) checkNewcomer(ctx context.Context, u chat.UserID, status user.Status, claims oidc.Claims, invitedAsGuest bool) (bool, error) {
	other, err := s.deps.Accounts.ImportedWith(ctx, claims.Address())
	if err != nil {
		return false, err
	}
	if other.User != "" && other.User != u && other.Status() != user.StatusRevoked {
		s.deps.Log.WarnContext(ctx, "a new SSO user has the email address of an imported account, but gets a separate account without its history; "+
			"to let them sign in to the imported account, use chatnode user link-sso", "user", u, "imported", other.User)
	}
	if status == user.StatusGuest { // earlier releases converted accounts without this step
		return true, s.deps.Accounts.WithdrawDefaults(ctx, u)
	}
	if pending, err := s.deps.Accounts.AwaitsConversion(ctx, u); err != nil || pending {
		return pending, err
	}
	return s.deps.Accounts.IsNewGuest(ctx, u, account.GuestEvidence{Invited: invitedAsGuest, Address: cmp.Or(claims.Address(), claims.Text("email"))})
}

// userOf derives the user ID in the same way as [auth.Issuer] does for bearer tokens, so that both identify the same user.
func (p *provider) userOf(c oidc.Claims) (chat.UserID, error) {
	name := c.Text(p.UserClaim)
	switch {
	case name == "":
		return "", fmt.Errorf("the identity provider did not return the claim %s, which is configured as user_claim", p.UserClaim)
	case p.UserClaim == "email" && !c.HasAny("email_verified", "true"):
		return "", reasonError{Denied, fmt.Errorf("the user_claim setting is email, but the identity provider has not verified %.160q (email_verified)", name)}
	case !chat.ValidUserID(p.Prefix + name):
		return "", fmt.Errorf("%.160q is not a valid user ID (%s); configure a different user_claim", p.Prefix+name, chat.UserIDRule)
	}
	return chat.UserID(p.Prefix + name), nil
}

// encryptToken encrypts a refresh token for storage. It returns nil if the token is too large.
func (s *Service) encryptToken(u chat.UserID, token string) []byte {
	encrypted := s.deps.Secret().Encrypt(s.purpose("token of "+string(u)), []byte(token))
	if len(encrypted) > user.LinkTokenBytesMax {
		return nil
	}
	return encrypted
}

func (s *Service) decryptToken(u chat.UserID, encrypted []byte) (string, bool) {
	token, ok := s.deps.Secret().Decrypt(s.purpose("token of "+string(u)), encrypted)
	return string(token), ok
}

// warnIncomplete logs a problem with a provider's data when the problem does not prevent sign-in. These log messages are rate limited.
func (s *Service) warnIncomplete(p *provider, what string) {
	if held, ok := p.incomplete.Now(s.deps.Now()); ok {
		s.deps.Log.Warn("an identity provider returned incomplete data", "issuer", p.Issuer, "reason", what, "not_logged", held)
	}
}

// appleName reads the display name from the user field, which Apple sends only with the first sign-in. The field is not signed,
// which is acceptable because users can choose any display name.
func appleName(field string) string {
	var u struct {
		Name struct{ FirstName, LastName string }
	}
	if json.Unmarshal([]byte(field), &u) != nil {
		return ""
	}
	return strings.TrimSpace(u.Name.FirstName + " " + u.Name.LastName)
}
