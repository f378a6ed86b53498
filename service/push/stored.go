package push

import (
	"bytes"
	"encoding/json"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
)

// renewalStep is the precision of a subscription's renewal time, so that an app that renews at every start causes one write per day.
const renewalStep = 24 * time.Hour

// State says whether a subscription that has not been revoked receives anything. It is never stored, so a node with a wrong clock or a
// wrong auth secret does no lasting harm.
type State string

// The states of a subscription. Registering it again makes it active.
const (
	Active     State = "active"
	Paused     State = "paused"     // the auth secret that signed its creator's token has been withdrawn
	Expired    State = "expired"    // it has no session, and has not been renewed
	Unreadable State = "unreadable" // the webhook's secret was sealed with an auth secret that the node does not know
)

// stored is the JSON of a subscription in its row.
type stored struct {
	Target
	creator

	// These fields require feature level 10.
	Signer       string `json:"signer,omitempty"`        // the creator's [auth.Principal.Signer]
	RenewedMS    int64  `json:"renewed_ms,omitempty"`    // 0 if the subscription was stored at an earlier level
	SealedSecret string `json:"sealed_secret,omitempty"` // replaces Target.Secret
}

func secretPurpose(u chat.UserID) string { return "webhook of " + string(u) }

// Subscription is a stored push subscription or webhook, as a node with a particular auth secret sees it.
type Subscription struct {
	Target    // with the webhook's secret
	Device    chat.DeviceID
	SetMS     int64
	State     State
	Session   uint64 // the epoch of the creator's session or API key, if it is known to have one
	ExpiresMS int64  // 0 unless it must be renewed

	owner  chat.UserID
	row    user.Target
	stored stored
}

// Open decodes a user's subscription.
func Open(u chat.UserID, row user.Target, secret *auth.HS256, now time.Time) (Subscription, error) {
	s := Subscription{Device: row.Device, SetMS: row.SetMS, State: Active, owner: u, row: row}
	if err := json.Unmarshal(row.JSON, &s.stored); err != nil {
		return s, chat.E("push", chat.Corrupt, "cannot decode a stored push subscription", err)
	}
	s.Target = s.stored.Target
	if s.stored.Session != nil {
		s.Session = *s.stored.Session
	}
	// A server registers its webhook only once, and nobody would notice that it has expired.
	if s.stored.RenewedMS != 0 && s.Session == 0 && s.Kind != Hook {
		s.ExpiresMS = s.stored.RenewedMS + renewalStep.Milliseconds() + user.IdleMS
	}
	readable := true
	if s.stored.SealedSecret != "" {
		s.Secret, readable = secret.OpenStored(secretPurpose(u), s.stored.SealedSecret)
	}
	switch {
	case !readable:
		s.State = Unreadable
	case secret.Withdrawn(s.stored.Signer):
		s.State = Paused
	case s.ExpiresMS != 0 && now.UnixMilli() >= s.ExpiresMS:
		s.State = Expired
	}
	return s, nil
}

// SealFor is [Target.EncodeFor] from feature level 10.
func (t Target) SealFor(who auth.Principal, secret *auth.HS256, now time.Time) ([]byte, error) {
	s := stored{Target: t, creator: creator{&who.Epoch}, Signer: who.Signer, RenewedMS: renewalTime(now)}
	return s.seal(who.User, secret)
}

func renewalTime(now time.Time) int64 { return now.Truncate(renewalStep).UnixMilli() }

// seal encodes a subscription whose webhook secret, if any, is in Target.Secret.
func (s stored) seal(u chat.UserID, secret *auth.HS256) ([]byte, error) {
	if s.Secret != "" {
		s.Secret, s.SealedSecret = "", secret.SealStored(secretPurpose(u), s.Secret)
	}
	s.Signer = secret.Adopt(s.Signer)
	return encode(s)
}

// Repeats reports whether a caller who registers t would only renew s.
func (s *Subscription) Repeats(t *Target, who auth.Principal) bool {
	was, _ := s.EncodeFor(auth.Principal{Epoch: s.Session}) // cannot fail for this type
	is, _ := t.EncodeFor(who)
	return bytes.Equal(was, is)
}

// IsStoredAs reports whether the row of s has the given JSON.
func (s *Subscription) IsStoredAs(b []byte) bool { return bytes.Equal(s.row.JSON, b) }

// Renewal returns the command that postpones the expiry of an active subscription, if one is needed.
func (s *Subscription) Renewal(secret *auth.HS256, now time.Time) (c user.AmendTarget, needed bool) {
	if s.State != Active || s.ExpiresMS == 0 {
		return c, false
	}
	next := s.stored
	next.RenewedMS = max(next.RenewedMS, renewalTime(now))
	return s.amend(next, secret)
}

// Resealing returns the command that brings s up to date with the auth secret, if one is needed. A subscription from before feature level
// 10 counts as renewed now. Unless it belongs to a bot's API key, it is assumed to come from a token of the current secret.
func (s *Subscription) Resealing(owner *user.Account, secret *auth.HS256, now time.Time) (c user.AmendTarget, needed bool) {
	next := s.stored
	next.Secret = s.Secret
	if next.RenewedMS == 0 {
		next.RenewedMS = renewalTime(now)
		byToken := next.Session != nil && s.Session == 0
		if owner.Flags&user.Bot == 0 || byToken {
			next.Signer = secret.Fingerprint()
		}
	}
	return s.amend(next, secret)
}

func (s *Subscription) amend(next stored, secret *auth.HS256) (c user.AmendTarget, needed bool) {
	b, err := next.seal(s.owner, secret)
	c = s.row.Amend(s.owner, b)
	c.Erase = s.Kind == Hook
	return c, err == nil && !s.IsStoredAs(b)
}
