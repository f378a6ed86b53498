package session

import (
	"context"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/ops/trace"
	"github.com/chatnode/chatnode/wire"
)

// Meter records metrics about client requests. It is called for every request, so it must be cheap.
type Meter interface {
	Received()
	Failed(chat.Code)
	// Read and Wrote record how long a client waited for the response to a read or a write, including error responses.
	Read(took time.Duration)
	Wrote(took time.Duration)
}

func (s *Session) meter() Meter {
	if s.deps.Meter == nil {
		return noMeter{}
	}
	return s.deps.Meter
}

type noMeter struct{}

func (noMeter) Received()           {}
func (noMeter) Failed(chat.Code)    {}
func (noMeter) Read(time.Duration)  {}
func (noMeter) Wrote(time.Duration) {}

// measured wraps the function `fetch` to record the duration of the read, and to trace the read if it is sampled. Time during which the
// client was not reading its output is excluded.
func (s *Session) measured(t wire.Type, fetch fetcher, at readStart) fetcher {
	return func(ctx context.Context) (*wire.Reply, error) {
		span := s.beginSpan(t)
		rep, err := fetch(span.In(ctx))
		span.End(err)
		s.meter().Read(s.cfg.ReadWait - s.timeLeft(at))
		return rep, err
	}
}

// beginSpan starts the trace span of a request. It returns nil if the request is not sampled.
func (s *Session) beginSpan(t wire.Type) *trace.Span {
	tracer := s.deps.Tracer
	if !tracer.Sampled(s.parent) {
		return nil
	}
	return tracer.Serve(t.String(), s.parent)
}
