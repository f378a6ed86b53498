package session

import (
	"context"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/contain"
	"github.com/chatnode/chatnode/internal/net/retryafter"
	"github.com/chatnode/chatnode/service/writes"
)

// Some sends, such as forwards, must fetch data before they can be proposed. Such a send must not block the connection's other requests,
// and later sends to the same conversation must not overtake it. These sends are therefore held in order in the conversation's send queue
// (its pipeline). Edits use the same queue.

// heldBytesMax limits the memory of the frames whose sends are waiting to be proposed to Raft. The router's own memory limit covers only
// commands that have already been proposed.
const heldBytesMax = 8 << 20

// earlyChecksMax limits the calls that one session starts ahead of time, so that it cannot occupy all of the node's calls.
const earlyChecksMax = 64

// holds tracks the resources used by a session's sends that are waiting to be proposed to Raft.
type holds struct {
	pipelines  int // pipelines with held sends; each may be reading a whole message
	bytes      int // the total size of the frames held since the session last had no held sends
	frameBytes int // the size of the current frame until it is added to `bytes`; only Receive uses it

	earlyChecks int // calls to the before-send webhook that were started by hold and have not finished
}

// hold queues a send that cannot be proposed yet, after the other waiting sends to the same conversation.
func (s *Session) hold(p *pending) {
	s.mu.Lock()
	line, all := p.pipeline, &s.writes.holds
	if err := s.mayHold(line); err != nil {
		s.mu.Unlock()
		p.complete(fsm.Result{}, err)
		return
	}
	defer s.mu.Unlock()
	all.bytes, all.frameBytes = all.bytes+all.frameBytes, 0
	s.startCheck(&p.msg)
	line.held = append(line.held, p)
	if len(line.held) == 1 {
		all.pipelines++
		ctx := s.reading().ctx
		s.wg.Go(func() { s.release(ctx, line) })
	}
}

// startCheck calls the before-send webhook as soon as a message is queued, so that the calls for one sender's messages overlap. The caller
// holds s.mu.
func (s *Session) startCheck(m *writes.Outgoing) {
	if s.writes.holds.earlyChecks >= earlyChecksMax {
		return
	}
	call := s.deps.Sender.EarlyVerdict(m)
	if call == nil {
		return
	}
	s.writes.holds.earlyChecks++
	ctx := s.reading().ctx
	s.wg.Go(func() {
		defer contain.Recover(s.deps.Logger, contain.Request, s.fail)
		call.Run(ctx)
		s.mu.Lock()
		s.writes.holds.earlyChecks--
		s.mu.Unlock()
	})
}

// canHold reports whether [Session.hold] has room for a send. It is for sends that could block the connection instead.
func (s *Session) canHold(line *pipeline) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.mayHold(line) == nil
}

// mayHold returns an error if the session cannot queue another send that must wait before it is proposed. The caller holds s.mu.
func (s *Session) mayHold(line *pipeline) error {
	switch all := &s.writes.holds; {
	case s.state >= ending: // Close may already be waiting for the goroutines
		return chat.E("send", chat.Canceled, "the message was not sent because the connection is closing", nil)
	case len(line.held) == 0 && all.pipelines >= s.cfg.RequestsMax:
		return retryafter.Busy(s.cfg.RequestsMax, "conversations with messages that wait for a forward, an attachment or the before-send webhook")
	case all.bytes+all.frameBytes > heldBytesMax:
		return retryafter.Busy(heldBytesMax>>20, "MiB of messages that wait for a forward, an attachment or the before-send webhook")
	}
	return nil
}

// release proposes the waiting sends to one conversation, in order, until none is left. A send stays in the list until it has been
// proposed, so that a new send queues after it.
func (s *Session) release(ctx context.Context, line *pipeline) {
	defer contain.Recover(s.deps.Logger, contain.Request, s.fail)
	for next := s.nextHeld(line, 0); next != nil; next = s.nextHeld(line, 1) {
		if s.prepare(ctx, next) {
			s.deps.Sender.Submit(&next.msg, time.Now().Add(s.cfg.ProposeWait))
		}
	}
}

// nextHeld removes the given number of sends from the front of a pipeline, and returns the next one, or nil if none is left.
func (s *Session) nextHeld(line *pipeline, proposed int) *pending {
	s.mu.Lock()
	defer s.mu.Unlock()
	if line.held = line.held[proposed:]; len(line.held) > 0 {
		return line.held[0]
	}
	line.held = nil
	if s.writes.holds.pipelines--; s.writes.holds.pipelines == 0 {
		s.writes.holds.bytes = 0
	}
	return nil
}
