package session

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/shard/router"
)

// Accesses asks for many users at once whether they may read a conversation. After a crash all
// that had it open come back together: while one request is on its way, the next one gathers.
type Accesses struct {
	backend Backend
	ctx     context.Context // of requests that are not of one session
	cancel  context.CancelFunc
	all     sync.WaitGroup // of them

	mu     sync.Mutex // guards asking
	asking map[chat.ConvID]*asking
}

// asking is a conversation with a request on its way, and who waits for the next one.
type asking struct{ next []*asker }

type asker struct {
	user   chat.UserID
	answer chan access // has room for the one answer
	gone   atomic.Bool // has given up waiting
}

type access struct {
	head, since chat.Seq
	err         error
}

// NewAccesses makes those of a node.
func NewAccesses(b Backend) *Accesses {
	a := &Accesses{backend: b, asking: make(map[chat.ConvID]*asking)}
	a.ctx, a.cancel = context.WithCancel(context.Background())
	return a
}

// Close ends what is under way, when no session is left.
func (a *Accesses) Close() {
	a.cancel()
	a.all.Wait()
}

// page tells of the newest entry and the access of a user, as a page without entries does.
func (a *Accesses) page(ctx context.Context, id chat.ConvID, user chat.UserID, from chat.Seq) (page reads.Page, err error) {
	got := a.ask(ctx, id, user)
	if got.since != 0 {
		page.Visible = []rows.Interval{{From: got.since}}
	}
	page.Head, page.After = got.head, from != 0 && from <= got.head
	return page, got.err
}

// ask joins the request that comes next, or makes one, when none is on its way.
func (a *Accesses) ask(ctx context.Context, id chat.ConvID, user chat.UserID) access {
	one := &asker{user: user, answer: make(chan access, 1)}
	a.mu.Lock()
	on := a.asking[id]
	if on == nil {
		a.asking[id] = &asking{}
		a.mu.Unlock()
		a.request(ctx, id, []*asker{one})
		a.finish(id)
		return <-one.answer
	}
	on.next = append(on.next, one)
	a.mu.Unlock()
	select {
	case got := <-one.answer:
		return got
	case <-ctx.Done():
		one.gone.Store(true)
		return access{err: chat.E("subscribe", chat.Timeout, "the request timed out; try again", ctx.Err())}
	}
}

// finish asks for those who have gathered, until there are none. It does not wait.
func (a *Accesses) finish(id chat.ConvID) {
	a.mu.Lock()
	on := a.asking[id]
	if len(on.next) == 0 {
		delete(a.asking, id)
		a.mu.Unlock()
		return
	}
	all := on.next
	on.next = nil
	a.mu.Unlock()
	a.all.Go(func() {
		for part := range slices.Chunk(all, reads.AccessesMax) {
			if waiting := slices.DeleteFunc(part, func(one *asker) bool { return one.gone.Load() }); len(waiting) > 0 {
				a.request(a.ctx, id, waiting) // the backend has a deadline
			}
		}
		a.finish(id)
	})
}

func (a *Accesses) request(ctx context.Context, id chat.ConvID, all []*asker) {
	q := reads.AccessesQuery{Conv: id}
	for _, one := range all {
		q.Users = append(q.Users, one.user)
	}
	got, err := router.Ask(ctx, a.backend, q)
	for i, one := range all {
		answer := access{head: got.Head, err: err}
		if err == nil {
			answer.since = got.Since[i]
		}
		one.answer <- answer
	}
}

// followsOn reports whether the tail has what a subscription begins with, so that the log has only
// to say whether its user may read.
func (s *Session) followsOn(b *subscription, from chat.Seq) bool {
	if s.deps.Accesses == nil || s.deps.Backend.Level() < fsm.Level2 {
		return false // an older node may be asked
	}
	if from == 0 || b.live {
		return true
	}
	head := b.tail.HeadFor(0, 0, "")
	if head == 0 || from > head+1 {
		return false
	}
	_, _, _, ok := b.tail.Append(nil, from-1, 0, "", 1)
	return ok
}

// readAccess asks whether the user of a live subscription may still read. When somebody is removed a whole audience
// has to, so they ask together. Only those whose access has changed need a read of their own, which says where it ended.
func (s *Session) readAccess(ctx context.Context, b *subscription) (reads.Page, error) {
	if s.followsOn(b, 0) {
		page, err := s.deps.Accesses.page(ctx, b.conv, s.who.User, 0)
		if since, _ := openInterval(page.Visible); err != nil || since == b.visibleFrom {
			return page, err
		}
	}
	return router.Ask(ctx, s.deps.Backend, reads.Query{Conv: b.conv, User: s.who.User, Mode: reads.Latest, Limit: 1})
}
