package session

import (
	"time"

	"github.com/chatnode/chatnode/fsm/late"
	"github.com/chatnode/chatnode/internal/contain"
	"github.com/chatnode/chatnode/internal/net/retryafter"
	"github.com/chatnode/chatnode/service/writes"
	"github.com/chatnode/chatnode/wire"
)

func (s *Session) change(req wire.Request, now time.Time) {
	ref := req.Head().Ref
	if !s.reserve(&s.writes.inflight, s.cfg.SendsMax) {
		s.refuse(ref, retryafter.Busy(s.cfg.SendsMax, "writes per connection"))
		return
	}
	span := s.beginSpan(req.Type())
	keyed := writes.WithKey(s.deps.Backend, late.Key{Caller: s.who.User, ID: req.Head().ID})
	backend := writes.BackendForChange(writes.Traced(keyed, span), &s.who, req)
	changes := writes.Changes{Backend: backend, Presence: s.deps.Presence, Pairs: s.deps.Sender.Pairs(), Wait: s.cfg.ProposeWait, Session: s.who.Epoch}
	changes.UserGroups, changes.Resolver = s.deps.Sender.UserGroups(), s.deps.Sender.ResolverFor(&s.who)
	done := func(rep *wire.Reply, err error) {
		defer contain.Recover(s.deps.Logger, contain.Request, s.fail) // the calling goroutine delivers the results of many sessions
		s.meter().Wrote(time.Since(now))
		span.End(err)
		s.mu.Lock()
		defer s.unlockAndWake()
		s.writes.inflight--
		s.answerLocked(ref, rep, err)
	}
	if writes.CheckedConcurrently(req) {
		s.create(changes, req, now, done)
		return
	}
	changes.Propose(req, s.who.User, s.device, now, done)
}

// mark handles a mark request.
func (s *Session) mark(req *wire.MarkRequest) {
	if !s.reserve(&s.in.requests, s.cfg.RequestsMax) {
		s.refuse(req.Ref, s.tooManyRequests())
		return
	}
	if s.presence.member.Hidden() { // receipts would reveal that the invisible device is online
		for i := range req.Marks {
			req.Marks[i].Delivered, req.Marks[i].Private = 0, true
		}
	}
	s.deps.Marks.Write(s.who.User, req.Marks, func(err error) {
		defer contain.Recover(s.deps.Logger, contain.Request, s.fail)
		s.mu.Lock()
		defer s.unlockAndWake()
		s.in.requests--
		s.answerLocked(req.Ref, &wire.Reply{Type: wire.Marked}, err)
	})
}
