package user

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
)

// An account is queued for onboarding, which adds it to the default channels, when it first shows that it belongs to a person:
// when it is registered or added by an administrator, when an identity provider first describes it, and when it first signs in.
// Bots, reserved names and imported placeholders are therefore never queued. The state machine decides this, so that no way of
// creating an account can miss it.

// Onboarded removes a user from the onboarding queue.
type Onboarded struct{ User chat.UserID }

// Tag implements [fsm.Command].
func (Onboarded) Tag() fsm.Tag { return fsm.TagOnboarded }

// AppendBody implements [fsm.Command].
func (c Onboarded) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *Onboarded) Walk(f *fsm.Codec) { fsm.Text(f, 1, &c.User) }

func (c Onboarded) user() chat.UserID { return c.User }

// onboardingKey returns the key of the row that queues a user for onboarding. If user is empty, it returns the common prefix of
// those keys.
func onboardingKey(group uint32, user chat.UserID) []byte {
	return append(append(fsm.AppendPrefix(nil, group, fsm.AreaGroup), 'J'), user...)
}

// queueOnboarding queues the user for onboarding, unless the user is a bot.
func (in *change) queueOnboarding() error {
	if in.Level < fsm.Level4 || in.Flags&Bot != 0 {
		return nil
	}
	return set(in.W, onboardingKey(in.Group, in.User), nil)
}

func (in *change) onboarded(Onboarded) (fsm.Result, error) {
	return fsm.Result{}, in.W.Delete(onboardingKey(in.Group, in.User))
}

// ReadOnboarding returns up to `limit` accounts of a Raft group that are queued for onboarding, follow `after` and are not
// skipped. An account may have been disabled or deleted since it was queued.
func ReadOnboarding(r fsm.Reader, group uint32, after chat.UserID, limit int, skip func(chat.UserID) bool) ([]Account, error) {
	var users []chat.UserID
	lower := onboardingKey(group, "")
	err := r.Scan(onboardingKey(group, after+"\x00"), onboardingKey(group, "\xff"), false, func(key, val []byte) (bool, error) {
		if u := chat.UserID(key[len(lower):]); !skip(u) {
			users = append(users, u)
		}
		_, err := fsm.VerifyChecksum(key, val)
		return len(users) < limit, err
	})
	accounts := make([]Account, len(users))
	for i := 0; i < len(users) && err == nil; i++ {
		accounts[i], _, err = findAccount(r, group, users[i])
	}
	return accounts, err
}
