package liveview

import (
	"context"
	"maps"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/singleflight"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/service/subscription"
	"github.com/chatnode/chatnode/shard/router"
)

const (
	// A room keeps one [news] for each viewer, up to this number. In a burst, a crowd is spread over many positions, and each position
	// divides the entries differently.
	newsCachedMax = 128

	expiryEvery = 4 * time.Second // between two checks whether retention has removed messages
)

// roomKey identifies the viewers who can share items. Those contain their expiry, so a change of the retention period opens a new room.
type roomKey struct {
	conv        chat.ConvID
	retentionMS int64
}

// room does the work that is the same for all viewers of a conversation on this node.
type room struct {
	roomKey
	s       *Service
	viewers atomic.Int64 // changed under the service's lock

	// Thousands of viewers need each result at once. They wait for one flight and continue together, whereas a lock would serve them in turn.
	rendering, reading singleflight.Group

	mu        sync.Mutex // guards the following fields; never held during a read
	news      []*news
	snapshots map[chat.Seq]cachedSnapshot
	first     chat.Seq // the earliest entry that retention has left
	firstAt   time.Time
}

// once returns a cached value. If there is none, one of the concurrent callers with the same key runs `load`, which fills the cache. That
// continues if its caller disconnects, because the others depend on it.
func once[T any](flights *singleflight.Group, key string, cached func() (T, bool), load func(context.Context) (T, error)) (T, error) {
	if v, ok := cached(); ok {
		return v, nil
	}
	result, err, _ := flights.Do(key, func() (any, error) {
		if v, ok := cached(); ok { // another flight has just ended
			return v, nil
		}
		ctx, cancel := context.WithTimeout(context.Background(), readWait)
		defer cancel()
		return load(ctx)
	})
	v, _ := result.(T)
	return v, err
}

type cachedSnapshot struct {
	*snapshot
	readAt time.Time
}

func (s *Service) enter(key roomKey) *room {
	s.mu.Lock()
	defer s.mu.Unlock()
	r := s.rooms[key]
	if r == nil {
		r = &room{roomKey: key, s: s, snapshots: make(map[chat.Seq]cachedSnapshot)}
		s.rooms[key] = r
	}
	r.viewers.Add(1)
	return r
}

// leave undoes [Service.enter]. It does nothing if r is nil.
func (r *room) leave() {
	if r == nil {
		return
	}
	r.s.mu.Lock()
	defer r.s.mu.Unlock()
	if r.viewers.Add(-1) == 0 {
		delete(r.s.rooms, r.roomKey)
	}
}

// newsOf returns the meaning of an event's entries. Viewers at the same position get the same entries, which are therefore rendered once.
func (r *room) newsOf(from *subscription.Event) *news {
	if n := r.cachedNews(from); n != nil {
		return n
	}
	return r.loadNews(*from) // a copy, so that only this path moves an event to the heap
}

func (r *room) cachedNews(from *subscription.Event) *news {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, n := range slices.Backward(r.news) {
		if n.isOf(from) {
			return n
		}
	}
	return nil
}

func (r *room) loadNews(from subscription.Event) *news {
	cached := func() (*news, bool) {
		n := r.cachedNews(&from)
		return n, n != nil
	}
	load := func(ctx context.Context) (*news, error) {
		entries := make([]*chat.Entry, from.Len())
		for i := range entries {
			entries[i] = from.Entry(i)
		}
		n := r.s.interpret(ctx, r.roomKey, entries)
		r.mu.Lock()
		defer r.mu.Unlock()
		r.news = append(r.news, n)
		if extra := len(r.news) - int(min(r.viewers.Load(), newsCachedMax)); extra > 0 {
			r.news = slices.Delete(r.news, 0, extra)
		}
		return n, nil
	}
	key := strconv.FormatUint(uint64(from.From), 10) + "-" + strconv.FormatUint(uint64(from.To), 10)
	for { // repeats if the flight was for a viewer who sees these entries differently
		if n, _ := once(&r.rendering, key, cached, load); n.isOf(&from) { // load cannot fail
			return n
		}
	}
}

// snapshot returns the state of a message. It may lack the entry `wanted` if a read of that message began within [refreshEvery].
func (r *room) snapshot(seq, wanted chat.Seq) (*snapshot, error) {
	cached := func() (*snapshot, bool) {
		r.mu.Lock()
		defer r.mu.Unlock()
		c, ok := r.snapshots[seq]
		return c.snapshot, ok && (c.head >= wanted || time.Since(c.readAt) < refreshEvery)
	}
	return once(&r.reading, strconv.FormatUint(uint64(seq), 10), cached, func(ctx context.Context) (*snapshot, error) {
		snap, err := r.s.readSnapshot(ctx, r.roomKey, reads.App, seq)
		if err != nil {
			return nil, err
		}
		if snap.post != nil && len(snap.post.note.Reactions) > 0 {
			if snap.reactors, err = r.readReactors(ctx, snap.post); err != nil {
				return nil, err
			}
		}
		r.mu.Lock()
		defer r.mu.Unlock()
		maps.DeleteFunc(r.snapshots, func(_ chat.Seq, c cachedSnapshot) bool { return time.Since(c.readAt) > readWait })
		r.snapshots[seq] = cachedSnapshot{snap, time.Now()}
		return snap, nil
	})
}

// readReactors returns each user's reactions to a message. It returns nil if one read for each viewer is cheaper.
func (r *room) readReactors(ctx context.Context, p *post) (map[chat.UserID][]string, error) {
	var total uint64
	for _, reaction := range p.note.Reactions {
		total += reaction.Count
	}
	if pages := total / chat.ReactorsMax; int64(pages) >= r.viewers.Load() {
		return nil, nil
	}
	all := make(map[chat.UserID][]string)
	for q := (reads.ReactorsQuery{Conv: r.conv, Seq: p.entry.Seq, User: reads.App}); ; {
		found, err := router.Ask(ctx, r.s.deps.Backend, q)
		if err != nil {
			return nil, err
		}
		for _, reactor := range found.List {
			all[reactor.User] = append(all[reactor.User], reactor.Text)
		}
		if q.After = found.Next; q.After == "" {
			return all, nil
		}
	}
}

// firstKept returns the earliest entry that retention has left. Its removals add no entry to the log, so they have to be polled.
func (r *room) firstKept() (chat.Seq, error) {
	cached := func() (chat.Seq, bool) {
		r.mu.Lock()
		defer r.mu.Unlock()
		return r.first, time.Since(r.firstAt) < expiryEvery
	}
	return once(&r.reading, "first", cached, func(ctx context.Context) (chat.Seq, error) {
		p, err := router.Ask(ctx, r.s.deps.Backend, reads.Query{Conv: r.conv, User: reads.App, Mode: reads.Latest, Limit: 1})
		if err != nil || len(p.Visible) == 0 {
			return 0, err
		}
		r.mu.Lock()
		defer r.mu.Unlock()
		r.first, r.firstAt = p.Visible[0].From, time.Now()
		if len(p.Entries) > 0 && hasExpired(&p.Entries[0], p.Head) {
			r.first = p.Head + 1
		}
		return r.first, nil
	})
}
