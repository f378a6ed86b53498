package calls

import (
	"context"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
)

// Drain is like [Service.HandOver], but hands the calls over one by one, spread evenly over the given duration. If ctx ends, the remaining
// calls stay.
func (s *Service) Drain(ctx context.Context, over time.Duration) {
	if h := s.host; h != nil {
		h.setRetired(true)
		calls, begin, done := h.snapshot(), time.Now(), 0
		for key := range calls {
			if time.Since(begin) >= over || !mono.Sleep(ctx, over*time.Duration(done)/time.Duration(len(calls))-time.Since(begin)) {
				break
			}
			releasing, cancel := context.WithTimeout(ctx, h.deps.Backend.RoundTrip().Timeout(handOverWait))
			h.release(releasing, key)
			cancel()
			closeAll(h.snapshot()[key])
			done++
		}
	}
	if ctx.Err() == nil {
		s.HandOver(ctx)
	}
}
