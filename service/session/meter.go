package session

import (
	"context"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

// Meter counts the requests of clients. It is called for each, so it must be cheap.
type Meter interface {
	Received()
	Failed(chat.Code)
	// Read and Wrote are told how long a client waited for an answer, or for an error.
	Read(took time.Duration)
	Wrote(took time.Duration)
}

type noMeter struct{}

func (noMeter) Received()           {}
func (noMeter) Failed(chat.Code)    {}
func (noMeter) Read(time.Duration)  {}
func (noMeter) Wrote(time.Duration) {}

// measured traces some reads, and tells the meter how long each took, without the time in which its client took nothing.
func (s *Session) measured(t wire.Type, fetch fetcher, at readStart) fetcher {
	return func(ctx context.Context) (*wire.Reply, error) {
		span := s.beginSpan(t)
		rep, err := fetch(span.In(ctx))
		span.End(err)
		s.deps.Registry.Meter.Read(s.cfg.ReadWait - s.timeLeft(at))
		return rep, err
	}
}
