package connlimit

import (
	"fmt"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/retryafter"
)

// userRetry is long enough that a program with a leak does not keep the node busy.
const userRetry = 5 * time.Second

// Users limits the long-lived connections of each user, on all transports together. A nil *Users has no limit.
type Users struct {
	most int

	mu      sync.Mutex // guards the following fields
	open    map[chat.UserID]int
	refused uint64
}

// NewUsers returns a limit of `most` connections for each user, or nil if that is 0.
func NewUsers(most int) *Users {
	if most == 0 {
		return nil
	}
	return &Users{most: most, open: make(map[chat.UserID]int)}
}

// Acquire counts a connection, or returns an error if its user is at the limit. It does not count connections of the user "".
func (u *Users) Acquire(user chat.UserID) error { return u.acquire(user, 1) }

// AcquireReplacement is like [Users.Acquire], for a connection that is about to end another of its user. That one counts until it has
// closed, so a replacement may exceed the limit. It fails at twice the limit, which bounds the connections that are still closing.
func (u *Users) AcquireReplacement(user chat.UserID) error { return u.acquire(user, 2) }

func (u *Users) acquire(user chat.UserID, factor int) error {
	if u == nil || user == "" {
		return nil
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.open[user] >= factor*u.most {
		u.refused++
		const format = "this user has reached the limit of %d WebSockets, event streams, live views and long polls on one server " +
			"(limits.user_connections); close some of them"
		return retryafter.Error(chat.RateLimited, fmt.Sprintf(format, u.most), userRetry)
	}
	u.open[user]++
	return nil
}

// Release stops counting a connection that [Users.Acquire] or [Users.AcquireReplacement] has accepted.
func (u *Users) Release(user chat.UserID) {
	if u == nil || user == "" {
		return
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.open[user]--; u.open[user] == 0 {
		delete(u.open, user)
	}
}

// Refused returns the number of connections that were rejected at the limit.
func (u *Users) Refused() uint64 {
	if u == nil {
		return 0
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.refused
}
