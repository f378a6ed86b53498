package rebuild

import (
	"fmt"
	"sync"
	"time"

	"github.com/chatnode/chatnode/internal/humanize"
)

// progress counts the bytes of the replicas that are done. It is safe for concurrent use.
type progress struct {
	mu      sync.Mutex // guards the fields below
	title   string
	started time.Time
	total   uint64
	done    uint64
	earlier uint64 // the part of done that an earlier run did
}

func newProgress(total uint64) *progress { return &progress{total: max(total, 1), started: time.Now()} }

func (p *progress) begin(title string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.title = title
}

func (p *progress) advance(bytes uint64, earlier bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	bytes = min(bytes, p.total-p.done)
	if p.done += bytes; earlier {
		p.earlier += bytes
	}
}

// String returns one line with the progress and the remaining time.
func (p *progress) String() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	line := fmt.Sprintf("%s: %d%% of about %s", p.title, 100*p.done/p.total, humanize.Bytes(int64(p.total)))
	if p.done == p.earlier {
		return line
	}
	left := time.Duration(float64(time.Since(p.started)) * float64(p.total-p.done) / float64(p.done-p.earlier))
	return fmt.Sprintf("%s, %s remaining", line, left.Round(time.Second))
}
