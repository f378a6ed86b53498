package account

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"unicode"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
)

// This file leads single sign-on, bearer tokens and SCIM from an identity to its account; see [user.IdentityLink].

// AccountOf returns the account to which an identity is linked, or else the identity itself. Like [Access.Live], it relies on any replica if
// there is no leader, and fails with [chat.Unavailable] if none responds.
func (s *Access) AccountOf(ctx context.Context, identity chat.UserID) (chat.UserID, error) {
	isLinked := func(k user.Known) bool { return k.Linked.Identity != "" }
	if s.deps.Store.Level() >= fsm.Level8 && user.ValidName(identity) && slices.ContainsFunc(s.readAccount(identity), isLinked) { // the issuer has no prefix
		return identity, chat.E(opLink, chat.Forbidden, "the account "+string(identity)+" is linked to another user of the identity provider", nil)
	}
	return s.followLink(ctx, identity)
}

func (s *Access) followLink(ctx context.Context, identity chat.UserID) (chat.UserID, error) {
	if s.deps.Store.Level() < fsm.Level8 {
		return identity, nil
	}
	q := user.HandleQuery{Handle: user.IdentityLink{Identity: identity}.Handle()}
	fromLeader, cancel := context.WithTimeout(ctx, s.deps.RoundTrip.Timeout(leaderWait))
	defer cancel()
	u, err := ask(fromLeader, s.backend, q)
	if err != nil {
		ctx, cancel := context.WithTimeout(ctx, replicaWait)
		defer cancel()
		copies := askReplicas(ctx, s.backend, q)
		if len(copies) == 0 {
			return identity, errLinkUnknown
		}
		u = cmp.Or(copies...)
	}
	if u == "" {
		return identity, nil
	}
	switch copies := s.readAccount(u); {
	case len(copies) == 0:
		return identity, errLinkUnknown
	case slices.ContainsFunc(copies, func(k user.Known) bool { return k.Linked.Identity == identity }):
		return u, nil
	}
	return identity, nil
}

var errLinkUnknown = chat.E(opLink, chat.Unavailable, "the account of this identity cannot be looked up right now; try again", nil)

// ProviderID returns [user.Account.ProviderID].
func (s *Directory) ProviderID(ctx context.Context, u chat.UserID) (chat.UserID, error) {
	if s.deps.Store.Level() < fsm.Level8 || !user.ValidName(u) {
		return u, nil
	}
	known, err := s.account(ctx, u)
	return known.ProviderID(), err
}

// AccountForSignIn is like [Access.AccountOf], but first completes a link that an administrator has approved for an email address. The
// address must be "" unless the provider has verified it.
func (s *Provisioning) AccountForSignIn(ctx context.Context, prefix string, identity chat.UserID, address string) (chat.UserID, error) {
	u, err := s.access.AccountOf(ctx, identity)
	if err != nil {
		return "", err
	}
	if u == identity {
		return s.completeApproval(ctx, prefix, identity, address, true, func() error { return nil })
	}
	known, err := s.account(ctx, u)
	if err == nil && known.Linked.Identity == identity && known.Epoch == known.Linked.Epoch { // a failure may have interrupted the linking
		err = s.replaceDuplicate(ctx, identity, u)
	}
	return u, err
}

// FollowLink must precede [Roster.Set]. It points a new or active record at the account of its identity, like [Provisioning.AccountForSignIn].
// A deactivation does not wait for that lookup.
func (r *Roster) FollowLink(ctx context.Context, l *user.Record) error {
	if !l.Active && l.Stamp != 0 {
		return nil
	}
	identity := l.ProviderID()
	u, err := r.s.access.AccountOf(ctx, identity)
	if err == nil && u == identity {
		u, err = r.s.completeApproval(ctx, r.prefix(), identity, l.Address, l.Active, func() error { return r.checkRecord(ctx, l) })
	}
	l.SetAccount(u)
	return err
}

// EndApproval follows [Roster.Set] if an inactive record has got another address, which [Roster.FollowLink] has not looked up. A failure
// is only logged, because the deactivation has succeeded.
func (r *Roster) EndApproval(ctx context.Context, l *user.Record) {
	ctx, cancel := context.WithTimeout(ctx, r.s.deps.RoundTrip.Timeout(liveWait))
	defer cancel()
	if _, err := r.s.completeApproval(ctx, r.prefix(), l.ProviderID(), l.Address, false, func() error { return nil }); err != nil {
		r.s.deps.Log.Warn("an account may still await an inactive SCIM user; check with chatnode user link-sso --all", "identity", l.ProviderID(), "err", err)
	}
}

// completeApproval links an identity to the account that awaits its address, provided that `check` succeeds. It returns the identity's account.
// The approval is removed even if the identity cannot be linked, because it would otherwise pass to the next owner of the address.
func (s *Provisioning) completeApproval(
	ctx context.Context, prefix string, identity chat.UserID, address string, active bool, check func() error,
) (chat.UserID, error) {
	if address == "" || s.deps.Store.Level() < fsm.Level8 {
		return identity, nil
	}
	awaits := prefix + foldAddress(address)
	waiting, err := s.holderOf(ctx, user.IdentityLink{Awaits: awaits})
	if err != nil {
		return identity, err
	}
	if !waiting.Exists {
		return s.access.AccountOf(ctx, identity) // a concurrent request may have completed the link
	}
	if err := check(); err != nil {
		return identity, err
	}
	if !active {
		err = cannotLink("the SCIM user is inactive")
	} else if _, err = s.checkIdentity(ctx, waiting.User, identity, waiting.Linked.Replace); err == nil {
		err = s.link(ctx, user.LinkIdentity{SessionID: user.SessionID{User: waiting.User}, Identity: identity, Awaits: awaits})
	}
	if chat.CodeOf(err) != chat.Conflict {
		return waiting.User, err
	}
	s.deps.Log.WarnContext(ctx, "an identity was not linked to the account that awaited it", "user", waiting.User, "identity", identity, "reason", err)
	if err := s.unlink(ctx, &waiting.Account); err != nil && chat.CodeOf(err) != chat.Conflict {
		return identity, err
	}
	return s.access.AccountOf(ctx, identity)
}

// foldAddress converts an address to lowercase. It leaves characters that would become ASCII letters, such as the Kelvin sign, because
// they could spell another person's address.
func foldAddress(address string) string {
	return strings.Map(func(r rune) rune {
		if lower := unicode.ToLower(r); r <= unicode.MaxASCII || lower > unicode.MaxASCII {
			return lower
		}
		return r
	}, address)
}

// holderOf returns the account that has a link or an approval. If its handle is merely left over, only the field User is set.
func (s backend) holderOf(ctx context.Context, l user.IdentityLink) (none user.Known, err error) {
	if none.User, err = ask(ctx, s, user.HandleQuery{Handle: l.Handle()}); err != nil || none.User == "" {
		return none, err
	}
	known, err := s.account(ctx, none.User)
	if known.Linked.Handle() == l.Handle() {
		return known, err
	}
	return none, err
}
