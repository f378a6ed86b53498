package writes

import (
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/ops/trace"
)

// Traced wraps a backend for one request, so that its proposals are recorded in the trace span, which may be nil.
func Traced(b Backend, span *trace.Span) Backend {
	if span == nil {
		return b
	}
	return traced{b, span}
}

type traced struct {
	Backend
	span *trace.Span
}

// Propose implements [Backend].
func (b traced) Propose(key chat.ConvID, cmd []byte, deadline time.Time, done func(fsm.Result, error)) {
	untie := b.span.Tie(cmd)
	b.Backend.Propose(key, cmd, deadline, func(r fsm.Result, err error) {
		untie()
		done(r, err)
	})
}
