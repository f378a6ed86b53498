package peer

import (
	"github.com/chatnode/chatnode/internal/ops/trace"
)

// traceBytesMax limits the size of the stream message that carries a trace context. A W3C traceparent value has 55
// bytes.
const traceBytesMax = 256

// traceItem is the latest trace context received on a stream. The context applies to the call with the same ID. That
// call follows the trace item on the stream, unless the sender dropped the call.
type traceItem struct {
	id     uint64
	parent *trace.Parent
}

func (c *serverStream) keepTrace(it item) error {
	if len(it.body) > traceBytesMax {
		return errFrame
	}
	if c.s.deps.Tracer != nil {
		c.traced = traceItem{it.id, trace.ParseParent(string(it.body))}
	}
	return nil
}

// beginSpan starts the span for a call. It returns nil unless the sender is tracing the call.
func (c *serverStream) beginSpan(name string, id uint64) *trace.Span {
	t := c.traced
	if t.parent == nil || t.id != id {
		return nil
	}
	c.traced = traceItem{}
	return c.s.deps.Tracer.Serve(name, t.parent)
}
