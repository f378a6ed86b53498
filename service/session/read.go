package session

import (
	"context"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/retryafter"
	"github.com/chatnode/chatnode/service/queries"
	"github.com/chatnode/chatnode/wire"
)

// read queues a read request, so that it does not block the goroutine that receives frames.
func (s *Session) read(req wire.Request, level wire.Level) {
	fetch := func(ctx context.Context) (*wire.Reply, error) {
		if err := ctx.Err(); err != nil { // the request timed out while it was queued
			return nil, chat.E(req.Type().String(), chat.Timeout, "the request timed out; try again", err)
		}
		if req, ok := req.(*wire.FeedRequest); ok {
			return s.lists.Fetch(ctx, req)
		}
		if req, ok := req.(*wire.SearchRequest); ok {
			return s.search(ctx, req)
		}
		return queries.FetchFor(ctx, s.deps.Backend, &s.who, req)
	}
	s.enqueueRequest(req, level, func(ctx context.Context) (*wire.Reply, error) {
		if req.Type() != wire.History {
			return queries.ReadOrShed(ctx, s.deps.Shedder, fetch)
		}
		read := func() (*wire.Reply, int, error) { return queries.Sized(queries.ReadOrShed(ctx, s.deps.Shedder, fetch)) }
		return queries.ReadPaced(ctx, s.deps.Backlogs, read, nil)
	})
}

// fetcher performs the read for a request. It is called again if the output queue had no space for its result.
type fetcher func(context.Context) (*wire.Reply, error)

func (s *Session) tooManyRequests() error {
	return retryafter.Busy(s.cfg.RequestsMax, "requests per connection")
}

// enqueueRequest queues a read that the client requested, or rejects it if too many are pending. Stale reads never wait for a
// quorum, so they have their own queue.
func (s *Session) enqueueRequest(req wire.Request, level wire.Level, fetch fetcher) bool {
	ref := req.Head().Ref
	s.mu.Lock()
	if s.in.requests >= s.cfg.RequestsMax || s.state != live {
		s.mu.Unlock()
		s.refuse(ref, s.tooManyRequests())
		return false
	}
	defer s.mu.Unlock()
	s.in.requests++
	l := &s.reading().requests
	if level == wire.Stale {
		l = &s.reads.stale
	}
	at := s.startRead()
	if req.Type() != wire.Preview { // a preview's latency depends on an external server
		fetch = s.measured(req.Type(), fetch, at)
	}
	s.enqueueRead(l, func() { s.answer(req, fetch, l, at) })
	return true
}

func (s *Session) answer(req wire.Request, fetch fetcher, l *readQueue, at readStart) {
	ctx, cancel := context.WithTimeout(s.reads.ctx, s.timeLeft(at))
	defer cancel()
	place := s.acquireSlot(l)
	rep, err := fetch(ctx)
	answered := func() bool {
		s.mu.Lock()
		defer s.unlockAndWake()
		if !place.reacquire() && err == nil {
			s.enqueueRead(l, func() { s.answer(req, fetch, l, at) })
			return false
		}
		s.in.requests--
		s.answerLocked(req.Head().Ref, rep, err)
		return true
	}()
	if req, ok := req.(*wire.FeedRequest); ok && answered && err == nil {
		s.lists.Follow(req, rep.Feed.Token)
	}
}

func (s *Session) search(ctx context.Context, req *wire.SearchRequest) (*wire.Reply, error) {
	q, err := queries.SearchQuery(req, &s.who)
	if err != nil {
		return nil, err
	}
	found, err := queries.Search(ctx, s.deps.Backend, s.deps.Sender.ResolverFor(&s.who).WithAccounts(ctx, q), req.Place)
	return &wire.Reply{Type: wire.Search, Found: found}, err
}
