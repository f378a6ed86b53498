package calls

import (
	"fmt"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/ratelimit"
	"github.com/chatnode/chatnode/internal/net/retryafter"
)

// These limits keep one user from taking a server's capacity, or from ringing others without end. Each server applies them separately.
const (
	callsPerUserMax = 4

	// The SDK makes about one offer per second while its offers fail.
	offersPerMinute = 60
	offersBurst     = 30

	startsPerHour = 20 // for one user in one conversation
	startsBurst   = 10
)

// errRateLimited returns nil if there is nothing to wait for.
func errRateLimited(what string, rate *ratelimit.Rate, wait time.Duration) error {
	if wait == 0 {
		return nil
	}
	return retryafter.Error(chat.RateLimited, fmt.Sprintf("too many %s; the rate limit is %s", what, rate), wait)
}

// userCalls counts each user's media connections by conversation. The connections within one conversation count as one call, because the
// latest replaces the others. The zero value is ready to use.
type userCalls struct {
	mu    sync.Mutex
	users map[chat.UserID]map[chat.ConvID]int
}

// acquire counts a connection until [userCalls.release], or returns an error if the user is in too many other calls.
func (u *userCalls) acquire(user chat.UserID, id chat.ConvID) error {
	u.mu.Lock()
	defer u.mu.Unlock()
	if calls := u.users[user]; calls[id] == 0 && len(calls) >= callsPerUserMax {
		msg := fmt.Sprintf("you have reached the limit of %d calls at a time; leave one of them", callsPerUserMax)
		return chat.E("call", chat.Conflict, msg, nil).WithReason(chat.ReasonTooManyCalls).WithArgs(chat.Args{Limit: callsPerUserMax})
	}
	if u.users == nil {
		u.users = make(map[chat.UserID]map[chat.ConvID]int)
	}
	if u.users[user] == nil {
		u.users[user] = make(map[chat.ConvID]int)
	}
	u.users[user][id]++
	return nil
}

func (u *userCalls) release(user chat.UserID, id chat.ConvID) {
	u.mu.Lock()
	defer u.mu.Unlock()
	calls := u.users[user]
	if calls[id]--; calls[id] == 0 {
		delete(calls, id)
	}
	if len(calls) == 0 {
		delete(u.users, user)
	}
}
