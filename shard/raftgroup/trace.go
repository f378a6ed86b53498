package raftgroup

import (
	"time"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/ops/trace"
)

// proposeTraced is like the method propose, but also records a tracing span as a child of the span `parent`.
func (p *proposer) proposeTraced(parent *trace.Span, cmd []byte, done func(fsm.Result, error)) {
	span := parent.Child("propose")
	end := func(r fsm.Result, err error) {
		span.End(err)
		done(r, err)
	}
	if err := p.push(cmd, end, span); err != nil {
		end(fsm.Result{}, err)
	}
}

// trace adds commit and apply spans to each traced command in the batch. The time before the commit span was spent in
// the queue.
func (w *worker) trace(start time.Time, index uint64, o *outcome) {
	for i := range w.batch {
		if span := w.batch[i].span; span != nil {
			commit := span.Past("commit", start, time.Now(), map[string]int64{
				"chatnode.group": int64(w.p.g.id), "chatnode.index": int64(index), "chatnode.commands": int64(len(w.batch)),
			})
			commit.Past("apply", o.began, o.ended, nil)
		}
	}
}

// stamp records the start and end times of a state store transaction in the outcome of each Raft log entry that the
// transaction applied. The end time is the current time.
func stamp(outcomes []any, began time.Time) {
	ended := time.Now()
	for _, out := range outcomes {
		if o, ok := out.(*outcome); ok {
			o.began, o.ended = began, ended
		}
	}
}
