package importer

import (
	"cmp"
	"fmt"
	"strings"
	"sync"
	"time"
)

// Progress tracks an import for display. The zero value reports that the export is being read. It is safe for concurrent use.
type Progress struct {
	mu      sync.Mutex
	stage   string // shown while total is 0
	started time.Time
	total   int64
	done    int64
	skipped int64 // the part of done that took no time, such as the work of an earlier run
}

func (p *Progress) setStage(stage string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.stage, p.total = stage, 0
}

func (p *Progress) start(total int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.started, p.total = time.Now(), total
}

func (p *Progress) add(work int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.done += work
}

func (p *Progress) skip(work int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.done, p.skipped = p.done+work, p.skipped+work
}

// String returns one line with a progress bar and the remaining time.
func (p *Progress) String() string {
	const cells = 30
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.total == 0 {
		return cmp.Or(p.stage, "checking the export") + "..."
	}
	full := int(cells * p.done / p.total)
	line := fmt.Sprintf("[%s%s] %d%%", strings.Repeat("#", full), strings.Repeat("-", cells-full), 100*p.done/p.total)
	worked := p.done - p.skipped
	if worked == 0 {
		return line
	}
	left := time.Duration(float64(time.Since(p.started)) * float64(p.total-p.done) / float64(worked))
	return fmt.Sprintf("%s, %s remaining", line, left.Round(time.Second))
}
