package subscription

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/contain"
	"github.com/chatnode/chatnode/service/queries"
	"github.com/chatnode/chatnode/shard/router"
)

// Accesses batches the checks of whether users may read a conversation. After a node crashes, all subscribers of a conversation
// reconnect together. While one query is in flight, further checks are collected into the next one.
type Accesses struct {
	backend router.Reader
	log     *slog.Logger
	ctx     context.Context // for queries that serve several sessions
	cancel  context.CancelFunc
	all     sync.WaitGroup // waits for those queries

	mu     sync.Mutex // guards asking
	asking map[chat.ConvID]*asking
}

// asking represents a conversation with an access query in flight. It lists the callers that wait for the next query.
type asking struct{ next []*asker }

type asker struct {
	user   chat.UserID
	answer chan access // buffered for the single result
	gone   atomic.Bool // the caller has stopped waiting
}

type access struct {
	head, since chat.Seq
	err         error
}

// NewAccesses returns an Accesses. All sessions of a node share one.
func NewAccesses(b router.Reader, log *slog.Logger) *Accesses {
	a := &Accesses{backend: b, log: log, asking: make(map[chat.ConvID]*asking)}
	a.ctx, a.cancel = context.WithCancel(context.Background())
	return a
}

// Close cancels pending queries and waits for them. Call it after all sessions are closed.
func (a *Accesses) Close() {
	a.cancel()
	a.all.Wait()
}

// page returns the conversation's latest sequence number and the range of entries that the user may read, as a page without entries.
func (a *Accesses) page(ctx context.Context, id chat.ConvID, user chat.UserID, from chat.Seq) (page reads.Page, err error) {
	got := a.ask(ctx, id, user)
	if got.since != 0 {
		page.Visible, page.CurrentOnly = []rows.Interval{{From: got.since}}, true
	}
	page.Head, page.After = got.head, from != 0 && from <= got.head
	return page, got.err
}

// ask checks a user's access. It sends a query immediately if none is in flight, and otherwise joins the next batch.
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

// finish sends the collected access checks in the background, and repeats until no more are waiting.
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
				a.request(a.ctx, id, waiting) // the backend applies its own deadline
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
	fail := func(err error) {
		for _, one := range all {
			one.answer <- access{err: err}
		}
	}
	defer contain.Recover(a.log, contain.Subscription, fail) // otherwise no later check of the conversation would be sent
	got, err := router.Ask(ctx, a.backend, q)
	if err != nil {
		fail(err)
		return
	}
	for i, since := range got.Since[:len(all)] {
		all[i].answer <- access{head: got.Head, since: since}
	}
}

// followsOn reports whether the in-memory buffer of recent entries (the tail) contains the first entries of a subscription. If so, the log
// is needed only to check the user's access.
func (s *Set) followsOn(b *subscription, from chat.Seq) bool {
	if s.direct {
		return false
	}
	if from == 0 || b.live {
		return true
	}
	head := b.tail.HeadFor(0, 0, "")
	if head == 0 || from > head+1 {
		return false
	}
	_, _, ok := b.tail.Next(from-1, 0, "", 1)
	return ok
}

// readAccess checks whether the user of a subscription in live mode (which may skip entries) may still read the conversation. After a gap in
// the tail, every subscriber must check, so the checks are batched. Only a user whose access has changed needs a separate read, to find
// the entry at which the access ended, or a user for whom the tail has requested it (`separately`).
func (s *Set) readAccess(ctx context.Context, b *subscription, separately bool) (reads.Page, error) {
	if !separately && s.followsOn(b, 0) {
		page, err := s.deps.Accesses.page(ctx, b.conv, queries.ReaderOf(s.who), 0)
		if since, _ := openInterval(page.Visible); err != nil || since == b.visibleFrom {
			return page, err
		}
	}
	return router.Ask(ctx, s.deps.Backend, reads.Query{Conv: b.conv, User: queries.ReaderOf(s.who), Mode: reads.Latest, Limit: 1})
}
