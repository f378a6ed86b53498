package session

import (
	"context"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
)

// A send that needs something from elsewhere before it can be proposed, as a forward does, must not hold up the other requests
// of its connection, and must not be overtaken by the sends behind it. So these wait in their pipeline, in order.

// heldBytesMax bounds the frames that held sends keep in memory. The router's limit counts only what has been proposed.
const heldBytesMax = 8 << 20

// holds counts what the held sends of a session cost.
type holds struct {
	pipelines  int // that have any; each may be reading a whole message, as a request does
	bytes      int // of their frames, since there were none
	frameBytes int // of the present frame, until it is counted; only the goroutine that receives uses it
}

// heldSend is a send that waits in its pipeline.
type heldSend struct {
	pending *pending
	prepare func(context.Context) error // nil for one that only waits for its turn
}

// hold queues a send behind the held ones of its conversation.
func (s *Session) hold(p *pending, prepare func(context.Context) error) {
	s.mu.Lock()
	line, all := p.pipeline, &s.writes.holds
	if err := s.mayHold(line); err != nil {
		s.mu.Unlock()
		p.fail(err)
		return
	}
	defer s.mu.Unlock()
	all.bytes, all.frameBytes = all.bytes+all.frameBytes, 0
	line.held = append(line.held, heldSend{p, prepare})
	if len(line.held) == 1 {
		all.pipelines++
		ctx := s.reading().ctx
		s.wg.Go(func() { s.release(ctx, line) })
	}
}

// mayHold refuses one more held send for which there is no room. The lock is held.
func (s *Session) mayHold(line *pipeline) error {
	switch all := &s.writes.holds; {
	case s.state >= ending: // Close may be waiting for the goroutines already
		return chat.E("send", chat.Canceled, "the connection is closing", nil)
	case len(line.held) == 0 && all.pipelines >= s.cfg.RequestsMax:
		return busy(s.cfg.RequestsMax, "conversations with forwarded messages or attachments")
	case all.bytes+all.frameBytes > heldBytesMax:
		return busy(heldBytesMax>>20, "MiB of messages queued behind forwarded messages and attachments")
	}
	return nil
}

// fail answers a send that was not proposed.
func (p *pending) fail(err error) {
	p.cmd = conv.Append{} // the pool must not keep the text
	p.complete(fsm.Result{}, err)
}

// release proposes the held sends of a pipeline until none is left. A send stays in the list until it has been proposed, so that
// the next one queues behind it.
func (s *Session) release(ctx context.Context, line *pipeline) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for len(line.held) > 0 {
		next := line.held[0]
		s.mu.Unlock()
		var err error
		if next.prepare != nil {
			err = next.prepare(ctx)
		}
		if err != nil {
			next.pending.fail(err)
		} else {
			s.propose(next.pending, time.Now())
		}
		s.mu.Lock()
		line.held = line.held[1:]
	}
	line.held = nil
	if s.writes.holds.pipelines--; s.writes.holds.pipelines == 0 {
		s.writes.holds.bytes = 0
	}
}
