package rebuild

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/shard"
)

// progress has the title of the current phase, and counts the bytes of the replicas that are done. It is safe for concurrent use.
type progress struct {
	mu      sync.Mutex // guards the fields below
	title   string
	started time.Time
	total   uint64
	done    uint64
	earlier uint64 // the part of done that an earlier run did
}

// enter shows the title of a phase, if it has one.
func (p *progress) enter(next *phase) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.title = cmp.Or(next.title, p.title)
}

// start begins to count. Until then, the amount of work is unknown, and only the title is shown.
func (p *progress) start(total uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.title, p.total, p.started = "starting", total, time.Now()
}

func (p *progress) advance(bytes uint64, earlier bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	bytes = min(bytes, p.total-p.done)
	p.done += bytes
	if earlier {
		p.earlier += bytes
	}
}

// event returns one line with the progress and the remaining time.
func (p *progress) event() *Event {
	p.mu.Lock()
	defer p.mu.Unlock()
	line := p.title
	if p.total > 0 {
		line += fmt.Sprintf(": %d%% of about %s", 100*p.done/p.total, humanize.Bytes(int64(p.total)))
	}
	if p.done-p.earlier > p.total/100 {
		left := time.Duration(float64(time.Since(p.started)) * float64(p.total-p.done) / float64(p.done-p.earlier))
		line += fmt.Sprintf(", %s remaining", left.Round(time.Second))
	}
	return &Event{Progress: line, Done: p.done}
}

// tickBytes is how much of a snapshot a builder has received for each byte that it streams in response to a [RunRequest].
// One request can take an hour.
const tickBytes = 4 << 20

// requestProgress turns the ticks of one [RunRequest] into progress.
type requestProgress struct {
	all  *progress
	left uint64
}

// Write implements [io.Writer].
func (r *requestProgress) Write(ticks []byte) (int, error) {
	bytes := min(r.left, uint64(len(ticks))*tickBytes)
	r.left -= bytes
	r.all.advance(bytes, false)
	return len(ticks), nil
}

// ticker turns the bytes of a snapshot into ticks.
type ticker struct {
	to      io.Writer
	pending int
}

// Write implements [io.Writer].
func (t *ticker) Write(p []byte) (_ int, err error) {
	t.pending += len(p)
	if t.pending >= tickBytes {
		_, err = t.to.Write(make([]byte, t.pending/tickBytes))
		t.pending %= tickBytes
	}
	return len(p), err
}

// ticking is a [Source] that shows its snapshots to a ticker.
type ticking struct {
	Source
	tick *ticker
}

// Snapshot implements [Source].
func (s ticking) Snapshot(ctx context.Context, g shard.GroupID, to io.Writer) error {
	return s.Source.Snapshot(ctx, g, tee{to, s.tick})
}

// tee is like [io.MultiWriter], but lets [copyState] find the destination.
type tee struct {
	io.Writer
	tick *ticker
}

// Write implements [io.Writer].
func (t tee) Write(p []byte) (int, error) {
	if _, err := t.tick.Write(p); err != nil {
		return 0, err
	}
	return t.Writer.Write(p)
}
