package push

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
)

const (
	watchedMax    = 10_000      // maximum number of users whose notifications one node tracks for retraction
	watchPauseMax = time.Minute // maximum delay between reads of a feed that keeps changing
)

// screens tracks the notifications that a user's devices are displaying. It is kept only in memory. If the request to remove a notification
// is lost, the notification stays until the device is used again.
type screens struct {
	mu    sync.Mutex // guards the fields below; held while retracting, so that a newer notification is not overtaken
	shown map[sent]shown
	ended bool
}

type shown struct {
	seq      chat.Seq
	title    string
	timeMS   int64
	inThread bool
	lane     *lane
}

// replace stops tracking a notification that is about to be replaced by a newer one.
func (w *Worker) replace(u chat.UserID, at sent) {
	w.mu.Lock()
	s := w.screens[u]
	w.mu.Unlock()
	if s != nil {
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.shown, at)
	}
}

// watch arranges for a notification to be removed from the device once its message is read.
func (w *Worker) watch(ctx context.Context, t *task, to *target, n *Notice) {
	for again := to.retracts(); again; {
		s := w.screensOf(ctx, t.group, t.user)
		if s == nil {
			return
		}
		s.mu.Lock()
		if len(s.shown) < user.DueMax {
			s.shown[sent{device: to.device, conv: n.Conv}] = shown{n.Seq, n.Title, n.TimeMS, n.Thread != 0, w.lane(t.bulk)}
		}
		again = s.ended // tracking for the user has just stopped, so start it again
		s.mu.Unlock()
	}
}

// screensOf returns the record of the notifications that a user's devices are displaying, and starts tracking if necessary. It returns nil
// if the node tracks too many users.
func (w *Worker) screensOf(ctx context.Context, g shard.GroupID, u chat.UserID) *screens {
	w.mu.Lock()
	defer w.mu.Unlock()
	if s := w.screens[u]; s != nil || len(w.screens) >= watchedMax {
		return s
	}
	s := &screens{shown: make(map[sent]shown)}
	w.screens[u] = s
	w.busy.Go(func() {
		moved, stop := w.moves(u)
		defer stop()
		for pause := readTime; mono.Sleep(ctx, pause); pause = min(2*pause, watchPauseMax) {
			select {
			case <-ctx.Done():
				return
			case <-moved:
			case <-time.After(retryMost):
			}
			if !w.retract(ctx, g, u, s) {
				return
			}
		}
	})
	return s
}

// retract removes from a user's devices the notifications whose messages have been read, and reports whether any remain.
func (w *Worker) retract(ctx context.Context, g shard.GroupID, u chat.UserID, s *screens) bool {
	s.mu.Lock() // lock before reading the feed, which must be newer than the notifications
	defer s.mu.Unlock()
	state, _ := w.read(g, u) // the state has no subscriptions if another node now leads the group
	q := summaryQuery{rule: state.rule(), user: u}
	for at := range s.shown {
		q.convs = append(q.convs, at.conv)
	}
	all, err := w.feedOf(ctx, q)
	whole := err == nil && !all.partial
	active := w.deps.Active(g, u)
	maps.DeleteFunc(s.shown, func(at sent, old shown) bool {
		i := slices.IndexFunc(state.targets, func(to target) bool { return to.device == at.device && to.retracts() })
		switch {
		case i < 0, w.deps.Clock.Since(time.UnixMilli(old.timeMS)) > MaxAge:
			return true
		case !whole, slices.ContainsFunc(all.rows, func(r reads.FeedRow) bool { return r.Conv == at.conv && state.isUnread(&r, old) }):
			return false
		case slices.Contains(active, at.device): // an active device dismisses the notification itself
			return true
		}
		n := Notice{User: u, Conv: at.conv, Seq: old.seq, Title: old.title, TimeMS: old.timeMS, Badge: state.badge(&all), Read: true}
		return !errors.Is(w.sendOne(ctx, old.lane, &state.targets[i], &n, true).Err, errFull) // a retraction is attempted only once
	})
	if s.ended = len(s.shown) == 0; s.ended {
		w.mu.Lock()
		defer w.mu.Unlock()
		delete(w.screens, u)
	}
	return !s.ended
}
