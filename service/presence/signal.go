package presence

import (
	"context"

	"github.com/chatnode/chatnode/chat"
)

// checksMax limits the [Tracker.IfShown] callbacks that are waiting for a visibility check. Further callbacks are dropped.
const checksMax = 4096

// Public reports whether a user's presence is known to be visible to everyone. It never blocks.
func (f *Tracker) Public(user chat.UserID) bool {
	if f == nil {
		return true
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	s := f.subjects([]chat.UserID{user})
	return len(s) == 1 && s[0].reach == Everyone
}

// Shows reports whether a user's visibility setting allows the user `viewer` to see the user's presence. An empty viewer stands for any
// user. Shows waits briefly for the leader of the user's Raft group (the owner), and returns false if that node does not respond.
func (f *Tracker) Shows(ctx context.Context, user, viewer chat.UserID, knows Knows) bool {
	ctx, cancel := context.WithTimeout(ctx, f.deps.RoundTrip.Timeout(answerWait))
	defer cancel()
	f.mu.Lock()
	s := f.subjects([]chat.UserID{user})
	f.mu.Unlock()
	if len(s) == 0 {
		return false
	}
	f.await(ctx, s[0])
	f.mu.Lock()
	reach := s[0].reach
	f.mu.Unlock()
	return reach == Everyone || reach == Contacts && viewer != "" && knows(ctx, user, viewer)
}

// IfShown calls the function `signal` if [Tracker.Shows] returns true. It never blocks, so `signal` may run later in another goroutine.
func (f *Tracker) IfShown(user, viewer chat.UserID, knows Knows, signal func()) {
	if f.Public(user) {
		signal()
		return
	}
	select {
	case f.checks <- struct{}{}:
		go func() { // exits within answerWait
			defer func() { <-f.checks }()
			if f.Shows(context.Background(), user, viewer, knows) {
				signal()
			}
		}()
	default:
	}
}
