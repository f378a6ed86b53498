package peer

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/mono"
)

var errOverdue = chat.E("forward", chat.Busy, "the command timed out in the queue for another node and was not sent: it is safe to retry", nil)

// dropUnwanted removes abandoned and expired calls from a frame before the frame is sent. An overloaded node would
// otherwise process those calls ahead of calls that can still succeed.
func (s *session) dropUnwanted(frame []byte) []byte {
	now := mono.Now()
	var overdue []slot
	kept := 1 // keep the leading acknowledgement byte
	s.mu.Lock()
	for at := kept; at < len(frame); {
		it, rest, _ := nextItem(frame[at:]) // cannot fail: written by appendItem
		end := len(frame) - len(rest)
		c := s.slotLocked(it.id)
		switch {
		case it.kind != kindPing && c == nil: // abandoned, or already failed because the peer stopped responding
		case it.kind == kindPropose && c.caller.Deadline() <= now:
			claimed, _ := s.claimLocked(it.id)
			overdue = append(overdue, claimed)
		case kept == at:
			kept = end
		default:
			kept += copy(frame[kept:], frame[at:end])
		}
		at = end
	}
	if kept == 1 && len(frame) > 1 {
		s.sent-- // a frame without items is not acknowledged
	}
	s.mu.Unlock()
	for i := range overdue {
		overdue[i].answer(fsm.Result{}, errOverdue, nil)
	}
	return frame[:kept]
}
