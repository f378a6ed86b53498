package ratelimit

import (
	"time"

	"github.com/chatnode/chatnode/internal/mono"
)

// Pacer tells one loop how long to pause after each round. It limits the sustained rate as a fixed pause would, but does not delay the first
// rounds after a quiet period. The zero value is ready to use. It is not safe for concurrent use.
type Pacer struct {
	rested int64 // when the full burst is available again, from mono.Now; 0 before the first round
}

// Pause records a round. It returns 0 until `burst` rounds have come faster than one per interval, and never more than the interval.
func (p *Pacer) Pause(interval time.Duration, burst int) time.Duration {
	now := mono.Now()
	if p.rested == 0 || p.rested < now {
		p.rested = now
	}
	p.rested = min(p.rested+int64(interval), now+int64(interval)*int64(burst))
	return max(time.Duration(p.rested-now)-interval*time.Duration(burst-1), 0)
}
