package node

import (
	"context"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/ops/trace"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
)

// startTraces starts the tracer. Call it before starting any component that creates spans, so that the tracer stops
// after those components.
func (n *base) startTraces(ctx context.Context) (err error) {
	if n.tracer, err = trace.New(ctx, n.cfg.Trace, string(n.self), n.how.Version, n.log); err == nil {
		n.run("traces", func(ctx context.Context) error { n.tracer.Close(ctx); return nil })
	}
	return err
}

// traceFanOut wraps the argument `local` in a [fanOutTracer]. It returns `local` unchanged if tracing is disabled.
func (n *Node) traceFanOut(local router.Local) router.Local {
	if n.tracer == nil {
		return local
	}
	return fanOutTracer{local, n}
}

// fanOutTracer adds a span to each traced write. The span lasts until the written entry is sent to the subscribers.
type fanOutTracer struct {
	router.Local
	n *Node
}

// Propose implements [router.Local].
func (t fanOutTracer) Propose(g shard.GroupID, cmd []byte, done func(fsm.Result, error)) {
	span := t.n.tracer.Of(cmd)
	if span == nil {
		t.Local.Propose(g, cmd, done)
		return
	}
	t.Local.Propose(g, cmd, func(r fsm.Result, err error) {
		if conv, _, _ := fsm.KeyOf(cmd); err == nil && !r.Refused() && t.n.bus.Listens(chat.ConvID(conv)) {
			out := span.Child("fan-out")
			t.n.bus.AfterQueue(func() { out.End(nil) })
		}
		done(r, err)
	})
}
