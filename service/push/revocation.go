package push

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/shard"
)

// A push subscription or webhook is valid only as long as the credential that registered it. The device under which it is stored does not
// identify that credential, because callers choose the device freely. The stored JSON therefore also records the creator. The state machine
// does not interpret the JSON.

// creator identifies the credential that registered a subscription.
type creator struct {
	// Session is the epoch of a session or API key, or 0 for a token without a session. It is nil if release 0.3.0 or earlier stored the
	// subscription.
	Session *uint64 `json:"session,omitempty"`
}

func creatorOf(t user.Target) (c creator) {
	_ = json.Unmarshal(t.JSON, &c) // a subscription that cannot be decoded is never used
	return c
}

// EncodeFor returns the stored form of a subscription that is revoked together with the given caller's credential.
func (t Target) EncodeFor(who auth.Principal) ([]byte, error) {
	return encode(stored{Target: t, creator: creator{&who.Epoch}})
}

// Revoked reports whether a stored subscription of the given user must no longer receive anything.
func Revoked(t user.Target, owner *user.Known) bool {
	switch session := creatorOf(t).Session; {
	case owner.Flags&(user.Disabled|user.Deleted) != 0:
		return true
	case session != nil:
		return *session != 0 && !slices.ContainsFunc(owner.Sessions, func(s user.Session) bool { return s.Epoch == *session })
	case owner.Epoch == 0: // the user has never had a session or API key
		return false
	}
	possible := PossibleCreators(t, owner)
	return len(possible) == 0 || slices.ContainsFunc(possible, func(s user.Session) bool { return !allows(s, auth.Read) })
}

// PossibleCreators returns the current sessions and API keys that may have registered a subscription whose creator is not recorded. It
// returns nil if the creator is recorded.
func PossibleCreators(t user.Target, owner *user.Known) (possible []user.Session) {
	if creatorOf(t).Session != nil {
		return nil
	}
	for _, s := range owner.Sessions {
		switch {
		case s.Device == t.Device && owner.Flags&user.Bot == 0: // apps register under their own device
			return []user.Session{s}
		case s.OpenedMS <= t.SetMS && allows(s, auth.Manage):
			possible = append(possible, s)
		}
	}
	return possible
}

func allows(s user.Session, scope auth.Scopes) bool {
	return auth.Principal{Scopes: auth.Scopes(s.Scopes)}.Allows(scope)
}

// readTargets reads a user's subscriptions, and separates the valid ones from the revoked ones.
func readTargets(r fsm.Reader, g shard.GroupID, u chat.UserID) (valid, revoked []user.Target, err error) {
	all, err := user.ReadTargets(r, uint32(g), u)
	if err != nil || len(all) == 0 {
		return nil, nil, err
	}
	owner, err := user.ReadAccount(r, uint32(g), u)
	if err != nil {
		return nil, nil, err
	}
	for _, t := range all {
		if Revoked(t, &owner) {
			revoked = append(revoked, t)
		} else {
			valid = append(valid, t)
		}
	}
	return valid, revoked, nil
}

// removeRevoked deletes revoked subscriptions, so that they do not resume when their user is enabled again.
func (w *Worker) removeRevoked(ctx context.Context, g shard.GroupID, u chat.UserID, revoked []user.Target) error {
	for _, t := range revoked {
		if err := w.deps.Propose(ctx, g, user.SetTarget{User: u, Device: t.Device, Was: t.JSON}); err != nil {
			return err
		}
		w.deps.Logger.Info("removed a push subscription or webhook because the access of its creator was revoked", "user", u, "device", t.Device)
	}
	return nil
}
