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
	watchedMax    = 10_000      // users whose notices one node can retract
	watchPauseMax = time.Minute // between two reads of a feed that keeps moving
)

// screens are the notices that the devices of a user show. They are kept in memory only: if a retraction is
// lost, the notice stays until the device is used again.
type screens struct {
	mu    sync.Mutex // guards the rest; held while a retraction is sent, so that it cannot overtake a newer notice
	shown map[sent]shown
	ended bool
}

type shown struct {
	seq      chat.Seq
	title    string
	timeMS   int64
	inThread bool
}

// replace forgets a notice that is about to be replaced by a newer one.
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

// watch has a notice retracted once its message is read.
func (w *Worker) watch(ctx context.Context, t *task, to *target, n *Notice) {
	for again := to.retracts(); again; {
		s := w.screensOf(ctx, t.group, t.user)
		if s == nil {
			return
		}
		s.mu.Lock()
		if len(s.shown) < user.DueMax {
			s.shown[sent{to.device, n.Conv}] = shown{n.Seq, n.Title, n.TimeMS, n.Thread != 0}
		}
		again = s.ended // just now
		s.mu.Unlock()
	}
}

// screensOf begins to watch a user, unless that is done already. It gives nil if there is no room.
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

// retract retracts what has been read, and reports whether any notices are left.
func (w *Worker) retract(ctx context.Context, g shard.GroupID, u chat.UserID, s *screens) bool {
	s.mu.Lock() // before the feed is read, which must be newer than the notices
	defer s.mu.Unlock()
	all, err := readFeed(ctx, w.deps.Reader, u, nil)
	whole := err == nil && !all.partial
	state, _ := w.read(g, u) // without targets once another node leads the group
	active := w.deps.Active(g, u)
	maps.DeleteFunc(s.shown, func(at sent, old shown) bool {
		i := slices.IndexFunc(state.targets, func(to target) bool { return to.device == at.device && to.retracts() })
		switch {
		case i < 0, time.Since(time.UnixMilli(old.timeMS)) > MaxAge:
			return true
		case !whole, slices.ContainsFunc(all.rows, func(r reads.FeedRow) bool { return r.Conv == at.conv && state.isUnread(&r, old) }):
			return false
		case slices.Contains(active, at.device): // it sees that for itself
			return true
		}
		n := Notice{User: u, Conv: at.conv, Seq: old.seq, Title: old.title, TimeMS: old.timeMS, Badge: state.badge(all.rows), Read: true}
		return !errors.Is(w.sendOne(ctx, &state.targets[i], &n, true).Err, errFull) // one attempt is enough
	})
	if s.ended = len(s.shown) == 0; s.ended {
		w.mu.Lock()
		defer w.mu.Unlock()
		delete(w.screens, u)
	}
	return !s.ended
}
