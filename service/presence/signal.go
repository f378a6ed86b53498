package presence

import (
	"context"

	"github.com/chatnode/chatnode/chat"
)

// checksMax bounds the signals that wait to learn whether they may be shown. Further ones are dropped.
const checksMax = 4096

// Public reports whether everybody is known to be allowed to see a user online. It never waits.
func (f *Tracker) Public(user chat.UserID) bool {
	if f == nil {
		return true
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	s := f.subjects([]chat.UserID{user})
	return len(s) == 1 && s[0].reach == Everyone
}

// Shows reports whether a user's setting lets a viewer see that the user is online; "" stands for any viewer.
// It waits briefly for the user's home, and says no if that does not answer.
func (f *Tracker) Shows(ctx context.Context, user, viewer chat.UserID, knows Knows) bool {
	ctx, cancel := context.WithTimeout(ctx, answerWait)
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

// IfShown calls signal if [Tracker.Shows] agrees. It never waits, so signal may run later on another goroutine.
func (f *Tracker) IfShown(user, viewer chat.UserID, knows Knows, signal func()) {
	if f.Public(user) {
		signal()
		return
	}
	select {
	case f.checks <- struct{}{}:
		go func() { // ends within answerWait
			defer func() { <-f.checks }()
			if f.Shows(context.Background(), user, viewer, knows) {
				signal()
			}
		}()
	default:
	}
}
