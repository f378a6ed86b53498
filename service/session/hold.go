package session

import (
	"context"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
)

// Some sends, such as forwards, must fetch data before they can be proposed. Such a send must not block the connection's other requests,
// and later sends to the same conversation must not overtake it. These sends are therefore held in order in the conversation's send queue
// (its pipeline).

// heldBytesMax limits the memory of the frames whose sends are waiting to be proposed to Raft. The router's own memory limit covers only
// commands that have already been proposed.
const heldBytesMax = 8 << 20

// holds tracks the resources used by a session's sends that are waiting to be proposed to Raft.
type holds struct {
	pipelines  int // pipelines with held sends; each may be reading a whole message
	bytes      int // the total size of the frames held since the session last had no held sends
	frameBytes int // the size of the current frame until it is added to `bytes`; only Receive uses it
}

// heldSend is a send that cannot be proposed yet, because it must first fetch data or wait for an earlier send to the same conversation.
type heldSend struct {
	pending *pending
	prepare func(context.Context) error // nil if the send only waits for earlier sends
}

// hold queues a send that cannot be proposed yet, after the other waiting sends to the same conversation.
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

// mayHold returns an error if the session cannot queue another send that must wait before it is proposed. The caller holds s.mu.
func (s *Session) mayHold(line *pipeline) error {
	switch all := &s.writes.holds; {
	case s.state >= ending: // Close may already be waiting for the goroutines
		return chat.E("send", chat.Canceled, "the message was not sent because the connection is closing", nil)
	case len(line.held) == 0 && all.pipelines >= s.cfg.RequestsMax:
		return busy(s.cfg.RequestsMax, "conversations with forwarded messages or attachments")
	case all.bytes+all.frameBytes > heldBytesMax:
		return busy(heldBytesMax>>20, "MiB of messages queued behind forwarded messages and attachments")
	}
	return nil
}

// fail responds with an error to a send that was not proposed.
func (p *pending) fail(err error) {
	p.cmd = conv.Append{} // keeps the pool from retaining the text
	p.complete(fsm.Result{}, err)
}

// release proposes the waiting sends to one conversation, in order, until none is left. A send stays in the list until it has been
// proposed, so that a new send queues after it.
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
