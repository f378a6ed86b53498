package liveview

import (
	"maps"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
)

// typingFor is how long a typing indicator lasts. The next tick then removes it.
const typingFor = 5 * time.Second

// typists is who is typing in a conversation, as far as one viewer knows.
type typists struct {
	until   map[chat.UserID]time.Time
	changed bool // since the last report
}

func (t *typists) start(user chat.UserID) {
	if t.until == nil {
		t.until = make(map[chat.UserID]time.Time)
	}
	t.changed = t.changed || t.until[user].IsZero()
	t.until[user] = time.Now().Add(typingFor)
}

func (t *typists) stop(user chat.UserID) {
	t.changed = t.changed || !t.until[user].IsZero()
	delete(t.until, user)
}

func (t *typists) expire(now time.Time) {
	for user, until := range t.until {
		if now.After(until) {
			t.stop(user)
		}
	}
}

// report adds the typing item to an event if it has changed, and returns the users in it.
func (t *typists) report(e *Event) []chat.UserID {
	if !t.changed {
		return nil
	}
	t.changed = false
	users := slices.AppendSeq([]chat.UserID{}, maps.Keys(t.until))
	slices.Sort(users)
	e.Put = append(e.Put, encode(typingItem{header{Type: "typing", Key: "typing"}, users}))
	return users
}
