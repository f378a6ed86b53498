package account

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
)

// This file keeps a SCIM record pointed at the account of its identity.

// FollowLink must precede [Roster.Set]. It points a new or active record at the account of its identity, and follows a corrected ID. The
// argument `was` is the stored record, if any. A deactivation does not wait for these lookups.
func (r *Roster) FollowLink(ctx context.Context, l *user.Record, was user.Standing) error {
	if !l.Active && l.Stamp != 0 {
		return nil
	}
	identity := l.ProviderID()
	if user.ValidName(identity) { // the issuer has no prefix
		if link := r.s.access.linkOfNamesake(identity); link.Identity != "" && link.Former != identity {
			return linkedElsewhere(identity, link)
		}
	}
	managed, err := r.managedAccount(ctx, was)
	if err != nil {
		return err
	}
	// A record that returns from a deactivation with another ID may be a new person's, who has the user name of one who has left.
	if managed.Exists && (identity == was.Identity || was.Active) {
		if identity != was.Identity {
			err = r.correctIdentity(ctx, &managed.Account, l)
		}
		l.SetAccount(managed.User)
		return err
	}
	u, err := r.s.access.followLink(ctx, identity)
	if err == nil && u == identity {
		u, err = r.followApproval(ctx, l)
	}
	l.SetAccount(u)
	return err
}

// managedAccount returns the account to which a record points, as long as that account is linked to the record's provider or awaits it.
// The two may name different identities while the provider's SCIM mapping is wrong.
func (r *Roster) managedAccount(ctx context.Context, s user.Standing) (user.Known, error) {
	if s.Identity == "" {
		return user.Known{}, nil
	}
	known, err := r.s.account(ctx, s.User)
	ofProvider := func(identity chat.UserID) bool { return sameProvider(identity, s.Identity) }
	if known.Flags&user.Deleted != 0 || !slices.ContainsFunc(known.Identities(), ofProvider) {
		return user.Known{}, err
	}
	return known, err
}

// accountOf returns the account to which a SCIM change applies.
func (r *Roster) accountOf(ctx context.Context, s user.Standing) (chat.UserID, error) {
	if managed, err := r.managedAccount(ctx, s); err != nil || managed.Exists {
		return s.User, err
	}
	return r.s.access.followLink(ctx, s.ProviderID())
}

// authority is how much of a provider's SCIM record applies to the account to which it points.
type authority uint8

const (
	fullAuthority authority = iota
	// The record's identity has not signed in, and may be someone else's. It can lock out the password, but leaves nothing that
	// withdrawing the approval would have to undo.
	onlyActivation
	// The account belongs to another provider, from or to which it moves. Deprovisioning everyone is the usual last step of a move.
	noAuthority
)

func (r *Roster) authorityOver(ctx context.Context, u chat.UserID) (authority, error) {
	known, err := r.s.account(ctx, u)
	isOwn := func(identity chat.UserID) bool {
		return identity != "" && string(user.ProviderPrefix(identity)) == r.prefix()
	}
	switch approval := known.Approval; {
	case isOwn(approval.Identity) && approval.From == "":
		return onlyActivation, err
	case isOwn(approval.Identity) && !isOwn(approval.From), known.Linked.Former != "" && !isOwn(known.Linked.Identity):
		return noAuthority, err
	}
	return fullAuthority, err
}

// noteDeletion handles the deletion of a record that has [noAuthority] over the account u.
//
// At the new provider, it ends the approval of the move. That provider's tokens could otherwise still complete it, with no record left to
// deactivate the account. At the former provider, it is remembered in case the move is undone.
func (r *Roster) noteDeletion(ctx context.Context, u chat.UserID) error {
	known, err := r.s.account(ctx, u)
	if err != nil {
		return err
	}
	if !approvesFor(&known.Account, r.prefix()) {
		return r.s.noteHandle(ctx, opLink, deprovisionedHandle(r.prefix(), u), u)
	}
	was := known.Approval
	ended := user.Approval{Address: cmp.Or(was.Address, string(was.Identity)), From: was.From, Missed: was.Identity, Miss: user.MissInactive}
	_, err = r.s.do(ctx, opLink, string(u), user.SetApproval{User: u, Approval: ended})
	return err
}

func deprovisionedHandle(prefix string, u chat.UserID) string {
	return "deprovisioned-" + user.OriginHash(prefix+" "+string(u))
}

// formerStanding is what the provider from which an account has moved has since done with its SCIM record.
type formerStanding uint8

const (
	stillActive formerStanding = iota // also without a former provider or a record
	deactivatedSince
	deletedSince
)

func (s *Provisioning) standingAtFormerProvider(ctx context.Context, a *user.Account) (formerStanding, error) {
	if a.Linked.Former == "" {
		return stillActive, nil
	}
	prefix := string(user.ProviderPrefix(a.Linked.Former))
	page, err := s.Roster(prefix).Read(ctx, user.RecordOf(a.User))
	switch {
	case err != nil, len(page.Records) > 0 && page.Records[0].Active:
		return stillActive, err
	case len(page.Records) > 0:
		return deactivatedSince, nil
	}
	deleted, err := ask(ctx, s.backend, user.HandleQuery{Handle: deprovisionedHandle(prefix, a.User)})
	if deleted != "" {
		return deletedSince, nil
	}
	return stillActive, err
}

// correctIdentity lets a linked account follow the new ID of its SCIM record. The person signs in as before until that ID has signed in,
// because the change may itself be the mistake.
func (r *Roster) correctIdentity(ctx context.Context, a *user.Account, l *user.Record) error {
	identity, approval := l.ProviderID(), a.Approved()
	if latest := latestTarget(a); identity == latest || !sameProvider(identity, latest) { // a repetition, or the account is moving away
		return nil
	}
	if identity == a.Linked.Identity { // the change has been taken back
		if err := r.s.restoreDuplicate(ctx, a, approval.Identity); err != nil {
			return err
		}
		_, err := r.s.do(ctx, opLink, string(a.User), user.SetApproval{User: a.User})
		return err
	}
	if err := r.checkRecord(ctx, l); err != nil {
		return err
	}
	if err := r.reactivate(ctx, identity); err != nil {
		return err
	}
	duplicate, err := r.s.checkIdentity(ctx, a.User, identity, approval.Replace)
	if chat.CodeOf(err) == chat.Conflict { // storing the record would deprovision the account
		if err := r.s.noteMiss(ctx, a, identity, user.MissConflict, err); err != nil {
			return err
		}
		advice := fmt.Sprintf("the new ID cannot be linked to the account %s; chatnode user link-sso %[1]s --to %s says why", a.User, identity)
		return chat.E(opLink, chat.Exists, advice, err)
	}
	if err == nil {
		err = r.s.restoreDuplicate(ctx, a, approval.Identity)
	}
	if err != nil {
		return err
	}
	corrected := user.Approval{Identity: identity, From: cmp.Or(a.Linked.Identity, approval.From), Replace: approval.Replace}
	if !approval.Expired(r.s.clusterNow().UnixMilli()) {
		corrected.Address, corrected.SinceMS = approval.Awaits(), approval.SinceMS
	}
	return r.s.assign(ctx, a.User, corrected, &duplicate)
}

// reactivate enables the duplicate of an active record's identity if only SCIM has disabled it, as it does when the record's ID changes.
func (r *Roster) reactivate(ctx context.Context, identity chat.UserID) error {
	duplicate, err := r.s.account(ctx, identity)
	if err != nil || duplicate.DisabledBy != user.ByProvider {
		return err
	}
	return r.s.setDisabled(ctx, user.ByOperator, identity, false)
}

// followApproval gives a record's identity to the account that awaits its address. It returns the identity's account.
func (r *Roster) followApproval(ctx context.Context, l *user.Record) (chat.UserID, error) {
	identity := l.ProviderID()
	waiting, err := r.s.awaiting(ctx, r.prefix(), l.Address)
	if err != nil {
		return identity, err
	}
	if waiting.Exists {
		if err := r.checkRecord(ctx, l); err != nil {
			return identity, err
		}
		if !l.Active {
			return identity, r.s.noteMiss(ctx, &waiting.Account, identity, user.MissInactive, errInactive)
		}
		if err = r.assignToWaiting(ctx, &waiting.Account, identity); chat.CodeOf(err) != chat.Conflict {
			return waiting.User, err
		}
		if err := r.s.noteMiss(ctx, &waiting.Account, identity, user.MissConflict, err); err != nil {
			return identity, err
		}
	}
	return r.s.access.followLink(ctx, identity) // a concurrent request may have completed the link
}

var errInactive = cannotLink("the SCIM user is inactive")

func (r *Roster) assignToWaiting(ctx context.Context, waiting *user.Account, identity chat.UserID) error {
	approval := waiting.Approved()
	switch {
	case approval.Identity == identity: // a concurrent request has done it
		return nil
	case approval.Identity != "":
		return cannotLink("the account already awaits %s", approval.Identity)
	case approval.Expired(r.s.clusterNow().UnixMilli()):
		return cannotLink("the approval has expired")
	case waiting.Flags&user.Disabled != 0: // the address may have passed to someone else
		return cannotLink("the account has been disabled since the link was approved")
	}
	duplicate, err := r.s.checkIdentity(ctx, waiting.User, identity, approval.Replace)
	if err != nil {
		return err
	}
	approval.Identity, approval.Missed, approval.Miss = identity, "", 0
	return r.s.assign(ctx, waiting.User, approval, &duplicate)
}

// EndApproval follows [Roster.Set] if an inactive record has got another address, which [Roster.FollowLink] has not looked up. A failure
// is only logged, because the deactivation has succeeded.
func (r *Roster) EndApproval(ctx context.Context, l *user.Record) {
	ctx, cancel := context.WithTimeout(ctx, r.s.deps.RoundTrip.Timeout(liveWait))
	defer cancel()
	waiting, err := r.s.awaiting(ctx, r.prefix(), l.Address)
	if err == nil {
		err = r.s.noteMiss(ctx, &waiting.Account, l.ProviderID(), user.MissInactive, errInactive)
	}
	if err != nil {
		r.s.deps.Log.Warn("an account may still await an inactive SCIM user; check with chatnode user link-sso --all", "identity", l.ProviderID(), "err", err)
	}
}

// moveRecord points the SCIM record that an identity's provider has for the account `from` at another account. The SCIM groups follow it.
// Without `to`, the record returns to the account of its own ID.
func (s *Provisioning) moveRecord(ctx context.Context, identity, from, to chat.UserID) error {
	err := s.eachRecordIn(ctx, user.RostersOf(identity), from, func(r *Roster, l *user.Record) error {
		if !sameProvider(l.ProviderID(), identity) {
			return nil
		}
		l.SetAccount(cmp.Or(to, l.ProviderID()))
		return r.Set(ctx, l)
	})
	if chat.CodeOf(err) == chat.Conflict {
		return chat.E(opLink, chat.Unavailable, "the identity provider has just changed this user; try again", err)
	}
	return err
}
