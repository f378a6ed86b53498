package frontends

import (
	"runtime"
	"time"

	"github.com/chatnode/chatnode/internal/tuning/cputime"
)

// Processors measures the CPU utilization of this process.
type Processors struct {
	used time.Duration
	at   time.Time
}

// Share returns the CPU utilization since the previous call, from 0 to 1. It returns 0 if the platform does not report
// CPU time.
func (p *Processors) Share() float64 {
	used, now := cputime.Used(), time.Now()
	passed := now.Sub(p.at) * time.Duration(runtime.GOMAXPROCS(0))
	share := 0.0
	if !p.at.IsZero() && passed > 0 {
		share = min(1, max(0, float64(used-p.used)/float64(passed)))
	}
	p.used, p.at = used, now
	return share
}
