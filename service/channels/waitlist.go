package channels

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/shard/router"
)

// waitingUsersMax limits the accounts that wait for one channel on one node. No channel could take more.
const waitingUsersMax = chat.LargeChannelMembersMax

// waitlist holds the queued accounts that wait for room in a default channel, so that the job neither retries them in every round nor
// lets them block the queue. The queue itself is durable: without the waitlist, each account is only tried once more.
type waitlist struct {
	Onboarding
	checked time.Time // when the channels were last checked for room

	mu    sync.Mutex // serializes add; the other methods are called only while no worker runs
	users map[chat.ConvID]map[chat.UserID]bool
}

// add lets a user wait for a full channel. It returns false if too many users are waiting.
func (w *waitlist) add(id chat.ConvID, u chat.UserID, limit int) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch len(w.users[id]) {
	case waitingUsersMax:
		return false
	case 0:
		w.users[id] = make(map[chat.UserID]bool)
		w.Logger.Warn("a default channel is full, so new users will be added when it has room", "conv", id, "advice", humanize.MemberLimit(id, limit))
	}
	w.users[id][u] = true
	return true
}

func (w *waitlist) has(u chat.UserID) bool {
	for _, users := range w.users {
		if users[u] {
			return true
		}
	}
	return false
}

// release removes as many users as their channels have room for, so that the job tries them again. It checks once per round, and leaves
// unavailable channels for the next one.
func (w *waitlist) release(ctx context.Context) {
	if len(w.users) == 0 || time.Since(w.checked) < onboardEvery {
		return
	}
	defer func() { w.checked = time.Now() }()
	defaults, err := Defaults(ctx, w.Store)
	if err != nil {
		return
	}
	for id, users := range w.users {
		room := len(users)
		if slices.Contains(defaults, id) {
			info, err := router.Ask(ctx, w.Store, reads.InfoQuery{Conv: id, User: reads.App})
			if err != nil {
				continue
			}
			if info.MembersMax < chat.LargeChannelMembersMax { // nobody waits at the highest limit
				room = info.MembersMax - info.MemberCount
			}
		}
		for u := range users {
			if room--; room < 0 {
				break
			}
			for _, others := range w.users {
				delete(others, u)
			}
		}
		if len(users) == 0 {
			delete(w.users, id)
		}
	}
}
