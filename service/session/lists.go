package session

import (
	"github.com/chatnode/chatnode/internal/contain"
	"github.com/chatnode/chatnode/service/convlist"
	"github.com/chatnode/chatnode/wire"
)

// requestFeed handles a feed request. A filtered list is opened or closed here, in the order of the client's frames, whereas reads run
// concurrently.
func (s *Session) requestFeed(req *wire.FeedRequest) {
	req.Sealed = s.sealed
	lists := s.liveLists()
	if lists == nil {
		return
	}
	switch closedList, err := lists.Open(req); {
	case err != nil:
		s.refuse(req.Ref, err)
	case closedList:
		s.reply(&wire.Reply{Type: wire.Marked, Ref: req.Ref})
	default:
		s.read(req, wire.Linearizable)
	}
}

// liveLists returns the session's conversation lists, creating them on first use. It returns nil if the session is closed, because
// nothing would stop their updates.
func (s *Session) liveLists() *convlist.Live {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.state == closed {
		return nil
	}
	if s.lists == nil {
		s.lists = convlist.NewLive(s.reading().ctx, convlist.LiveDeps{
			Backend: s.deps.Backend, Follow: s.deps.Follow, Client: listClient{s}, Who: &s.who, Sealed: s.sealed, ReadWait: s.cfg.ReadWait, CPU: s.deps.CPU,
		})
	}
	return s.lists
}

// listClient connects the updates of conversation lists to a session's read queue and output queue.
type listClient struct{ s *Session }

// Schedule implements [convlist.Client].
func (c listClient) Schedule(read func()) bool {
	defer contain.Recover(c.s.deps.Logger, contain.Subscription, c.s.fail) // the calling goroutine serves many sessions
	c.s.mu.Lock()
	defer c.s.mu.Unlock()
	if c.s.state != live {
		return false
	}
	c.s.enqueueRead(&c.s.reads.subscribe, read)
	return true
}

// Push implements [convlist.Client].
func (c listClient) Push(update wire.Feed) {
	defer contain.Recover(c.s.deps.Logger, contain.Subscription, c.s.fail) // the caller holds its lock
	c.s.reply(&wire.Reply{Type: wire.FeedType, Feed: update})
}
