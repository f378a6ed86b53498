package frontends

import (
	"runtime"
	"time"

	"github.com/chatnode/chatnode/internal/cputime"
)

// Processors measures how busy this process keeps the machine's processors.
type Processors struct {
	used time.Duration
	at   time.Time
}

// Share is the part that was used since the last call, 0 to 1; 0 where the system does not tell.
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
