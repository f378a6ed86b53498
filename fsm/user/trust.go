package user

import (
	"errors"
	"math"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
)

// event is a way in which trust in a session, a password or a user ends.
type event uint8

const (
	signedOut         event = iota // the session ends itself, expires or is evicted, or its provider reports a logout
	deviceRemoved                  // the user revokes a session from another one
	sessionRevoked                 // by an administrator, so the session or API key may have been stolen
	othersRevoked                  // every session except the one that is named, if any
	passwordChanged                // by the user
	passwordLeaked                 // like passwordChanged, but the user asks to revoke everything
	passwordForgotten              // the user resets it with an emailed link
	passwordReset                  // by an administrator, or with an administrator's link
	rightsReduced                  // an administrative role is removed, or a restore repeats a password change
	firstFactor                    // the user turns on two-factor sign-in
	factorsReset                   // by an administrator, usually because a device was lost
	identityLinked                 // the provider could not revoke the sessions that a password has opened
	identityUnlinked
	accountDisabled
	madeGuest
	unconfirmed // the identity provider has not confirmed a session for too long
	rejected    // the identity provider has rejected a refresh token, because it has expired or the user was removed
	ineligible  // the user no longer meets the setting `require`
)

// reach selects sessions, or the email addresses that they added, relative to the session that an event names.
type reach uint8

const (
	thatOne reach = iota + 1
	allOthers
	everyOne
)

// fate is what happens to the invite links, incoming webhooks and account invitations of a user.
type fate uint8

const (
	suspended fate = iota + 1 // until the next sign-in, because a provider's rejection may only mean that its token has expired
	revoked
	withSession // only those that the named session created are revoked
)

// revokingSessionsMax limits [Account.RevokingSessions]. Beyond it, all of the user's links are revoked.
const revokingSessionsMax = 1000

// effects lists the access that each event revokes. A session takes its tokens, connections, file links, push subscriptions and webhooks with it.
// The columns addresses and links require feature level 6, except for a password reset's addresses. The table in
// test/access/trust_test.go shows the resulting behavior, with the reason for everything that is kept.
var effects = [...]struct {
	sessions  reach
	addresses reach // they lose their verification
	links     fate
	routine   bool  // from feature level 7, the incoming webhooks do not share that fate, because they belong to their conversations
	scheduled reach // their unsent scheduled messages fail
	provider  bool  // the SSO sign-in ends even if it is the user's last one; see [change.endSession]
}{
	signedOut:         {sessions: thatOne},
	deviceRemoved:     {sessions: thatOne, addresses: thatOne, links: withSession, scheduled: thatOne, routine: true},
	sessionRevoked:    {sessions: thatOne, addresses: thatOne, links: withSession, scheduled: thatOne},
	othersRevoked:     {sessions: allOthers, addresses: allOthers, scheduled: allOthers},
	passwordChanged:   {sessions: allOthers, addresses: allOthers, links: revoked, scheduled: allOthers, routine: true},
	passwordLeaked:    {sessions: allOthers, addresses: allOthers, links: revoked, scheduled: allOthers},
	passwordForgotten: {sessions: everyOne, addresses: everyOne, links: revoked, scheduled: everyOne, routine: true},
	passwordReset:     {sessions: everyOne, addresses: everyOne, links: revoked, scheduled: everyOne},
	rightsReduced:     {sessions: allOthers},
	firstFactor:       {sessions: allOthers},
	factorsReset:      {sessions: everyOne, addresses: everyOne, links: revoked, scheduled: everyOne, routine: true},
	identityLinked:    {sessions: everyOne},
	identityUnlinked:  {sessions: everyOne, links: revoked, scheduled: everyOne, routine: true},
	accountDisabled:   {sessions: allOthers, links: revoked, scheduled: everyOne},
	madeGuest:         {links: revoked},
	unconfirmed:       {sessions: thatOne, provider: true},
	rejected:          {sessions: thatOne, provider: true, links: suspended, routine: true},
	ineligible:        {sessions: thatOne, provider: true, links: suspended},
}

// endTrust applies the [effects] of an event. The parameter `named` is a device, or for a password reset the address that received the link.
func (in *change) endTrust(e event, named string) error {
	effect, device := effects[e], chat.DeviceID(named)
	routine, keepChecking := in.Level >= fsm.Level7 && effect.routine, in.Level >= fsm.Level7 && e != accountDisabled
	s, _, err := in.session(device)
	if effect.provider {
		err = errors.Join(err, in.dropLink(device))
	}
	switch effect.sessions {
	case thatOne:
		err = errors.Join(err, in.endSession(device))
	case allOthers:
		err = errors.Join(err, in.endSessions(device, keepChecking))
	case everyOne:
		err = errors.Join(err, in.endSessions("", keepChecking))
	}
	if e == unconfirmed && in.followsProvider() && err == nil { // no check would notice a later removal
		if err = in.endOtherWaysIn(); err == nil {
			_, err = in.keep()
		}
	}
	if effect.addresses != 0 {
		err = errors.Join(err, in.unverify(effect.addresses, s.Epoch, named))
	}
	if in.Level >= fsm.Level9 && (effect.addresses > thatOne || e == accountDisabled) { // no session has added a visitor's address
		err = errors.Join(err, in.deleteAll(kindVisitorAddress, ""))
	}
	if effect.scheduled != 0 {
		err = errors.Join(err, in.stopScheduled(effect.scheduled, s.Epoch))
	}
	switch {
	case err != nil || in.Level < fsm.Level6 || !in.known:
		return err
	case effect.links == withSession:
		if err = in.revokeLinks(routine, s.Epoch); err == nil {
			_, err = in.keep()
		}
		return err
	case effect.links == suspended:
		return in.suspendLinks(routine)
	case effect.links == revoked && (in.Epoch > 0 || e == accountDisabled || e == madeGuest || e == identityUnlinked):
		// A password that never opened a session has created nothing.
		return in.revokeLinks(routine) // the caller writes the account
	}
	return nil
}

// revokeLinks begins to revoke the user's links, or only those of the given sessions. The caller writes the account.
func (in *change) revokeLinks(routine bool, sessions ...uint64) error {
	in.KeepsWebhooks = routine && (in.KeepsWebhooks || !in.RevocationPending())
	if in.RevokingSessions = append(in.RevokingSessions, sessions...); len(in.RevokingSessions) > revokingSessionsMax {
		in.RevokingSessions, sessions = nil, nil
	}
	if len(sessions) == 0 {
		in.Revocations, in.Revoking = in.Revocations+1, true
	}
	return set(in.W, revokingKey(in.Group, in.User), fsm.Write(nil, count{uint64(in.TimeMS)}))
}

// unverify cancels the verification of the user's own addresses, because whoever added them could use them to read notices and to reset
// the password. They remain as handles. An unclaimed account has had no password, and keeps its imported address.
func (in *change) unverify(which reach, session uint64, mailedTo string) error {
	m, err := ReadMailbox(in.W, in.Group, in.User)
	for _, a := range m.Addresses {
		key, own := in.key(kindAddress, a.Address), a.Session == session
		switch {
		case err != nil, m.Unclaimed, a.Address == m.Identity.Address:
		case which == everyOne && a.Address != mailedTo, which != everyOne && a.Session != 0 && own == (which == thatOne):
			err = in.W.Delete(key)
		case which != thatOne && a.Session != 0 && a.VerifiedMS != 0: // the user has shown that it is theirs
			a.Session = 0
			err = set(in.W, key, fsm.Write(nil, a))
		}
	}
	return err
}

// suspendLinks marks the user as rejected, unless another sign-in remains. It also deletes the push subscriptions and webhooks that were
// registered with the provider's own tokens, which have no session.
func (in *change) suspendLinks(routine bool) error {
	if err := in.endOtherWaysIn(); err != nil {
		return err
	}
	if remains, err := hasSignIn(in.W, in.Group, in.User); err != nil || remains {
		return err
	}
	in.Rejected, in.Lapsed = true, routine
	if in.Level >= fsm.Level7 && !routine { // a suspension alone would stop the webhooks without a notice
		if err := in.revokeLinks(false); err != nil {
			return err
		}
	}
	_, err := in.keep()
	return errors.Join(err, in.dropTargets(""))
}

// hasSignIn reports whether a user has a session, or an SSO sign-in that is still being revalidated.
func hasSignIn(r fsm.Reader, group uint32, u chat.UserID) (has bool, err error) {
	found := func(device string, _ []byte) (bool, error) {
		has = has || device != ""
		return !has, nil
	}
	err = errors.Join(each(r, group, u, kindSession, "", found), each(r, group, u, kindLink, "", found))
	return has, err
}

// presumedGone reports whether nothing may be sent in the user's name. A refused refresh token counts unless SCIM would have reported the
// user's removal.
func (in *change) presumedGone() (bool, error) {
	if in.Flags&Disabled != 0 || !in.Lapsed {
		return in.Flags&Disabled != 0 || in.Rejected, nil
	}
	last, _, err := find[lastOrder](in.W, in.key(kindLastOrder, ""))
	return last.stamp == 0, err
}

// LinksSuspended reports whether the invite links that a session epoch created are currently refused.
func (a *Account) LinksSuspended(session uint64) bool {
	return a.Rejected || a.revoking(session)
}

// WebhooksSuspended is like [Account.LinksSuspended] for incoming webhooks.
func (a *Account) WebhooksSuspended(session uint64) bool {
	return a.Rejected && !a.Lapsed || a.revoking(session) && !a.KeepsWebhooks
}

func (a *Account) revoking(session uint64) bool {
	return a.Revoking || slices.Contains(a.RevokingSessions, session)
}

// RevocationPending reports whether the revocation of some links has not reached all conversations yet.
func (a *Account) RevocationPending() bool { return a.Revoking || len(a.RevokingSessions) > 0 }

// revokingKey returns the key of the row that lists a user in [PendingRevocations]. The row holds the time of the latest revocation.
func revokingKey(group uint32, user chat.UserID) []byte {
	return append(append(fsm.AppendPrefix(nil, group, fsm.AreaGroup), 'Z'), user...)
}

// LinksRevoked records that a user's invite links and incoming webhooks have been revoked in all conversations.
type LinksRevoked struct {
	User        chat.UserID
	Revocations uint64   // the command has no effect if [Account.Revocations] has changed
	Sessions    []uint64 // if not empty, only the links of these session epochs have been revoked

	KeepsWebhooks bool // like Revocations, for [Account.KeepsWebhooks]; feature level 7
}

// Walk implements [fsm.Walker].
func (c *LinksRevoked) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.User)
	fsm.Uint(f, 2, &c.Revocations, math.MaxUint64)
	fsm.List(f, 3, &c.Sessions, revokingSessionsMax, walkEpoch)
	fsm.Bool(f, 4, &c.KeepsWebhooks)
}

// Tag implements [fsm.Command].
func (LinksRevoked) Tag() fsm.Tag { return fsm.TagLinksRevoked }

// AppendBody implements [fsm.Command].
func (c LinksRevoked) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

func (c LinksRevoked) user() chat.UserID { return c.User }

func (in *change) linksRevoked(c LinksRevoked) (fsm.Result, error) {
	if c.Revocations != in.Revocations || c.KeepsWebhooks != in.KeepsWebhooks {
		return fsm.Result{}, nil
	}
	in.Revoking = in.Revoking && len(c.Sessions) > 0
	in.RevokingSessions = slices.DeleteFunc(in.RevokingSessions, func(epoch uint64) bool { return slices.Contains(c.Sessions, epoch) })
	if !in.RevocationPending() {
		in.KeepsWebhooks = false
		if err := in.W.Delete(revokingKey(in.Group, in.User)); err != nil || !in.known {
			return fsm.Result{}, err
		}
	}
	return in.keep()
}

// PendingRevocations returns the commands that complete the revocations of up to `most` users of a Raft group, starting after the user
// `after`. It omits the revocations that began after untilMS, unless a wrong clock dated them.
func PendingRevocations(r fsm.Reader, group uint32, after chat.UserID, most int, untilMS int64) (list []LinksRevoked, err error) {
	start := len(revokingKey(group, ""))
	err = r.Scan(revokingKey(group, after+"\x00"), revokingKey(group, "\xff"), false, func(key, val []byte) (bool, error) {
		val, err := fsm.VerifyChecksum(key, val)
		if err != nil {
			return false, err
		}
		ms, err := readCount(val)
		if int64(ms) <= untilMS || fsm.Future(int64(ms), untilMS) {
			list = append(list, LinksRevoked{User: chat.UserID(key[start:])})
		}
		return len(list) < most, err
	})
	for i := 0; i < len(list) && err == nil; i++ {
		var a Account
		a, _, err = findAccount(r, group, list[i].User)
		list[i].Revocations, list[i].KeepsWebhooks = a.Revocations, a.KeepsWebhooks
		if !a.Revoking { // otherwise the sessions follow in the next round
			list[i].Sessions = a.RevokingSessions
		}
	}
	return list, err
}
