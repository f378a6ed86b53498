package search

import (
	"context"
	"time"

	"github.com/chatnode/chatnode/internal/cputime"
	"github.com/chatnode/chatnode/internal/mono"
)

// The index gets half of one processor's time while the node does nothing else, so that it catches up quickly
// after an import, and the less the more there is to do: to index each message as it comes costs more
// than to store it, and many together cost little.
const (
	idleParts    = 2
	busyParts    = 100 // when the node uses a tenth of a processor or more besides
	lookAtNode   = 200 * time.Millisecond
	pauseAtLeast = 10 * time.Millisecond
)

// pace makes pauses in the work for the index.
type pace struct {
	parts  int           // of the time, of which the index has one
	worked time.Duration // since the last pause

	// Since the last look at what the node does:
	looked int64         // as mono.Now
	used   time.Duration // processor time then
	own    time.Duration // of which this was the index
}

// pause is called after each piece of work, and lets others have the processor.
func (p *pace) pause(ctx context.Context, worked time.Duration) error {
	p.worked += worked
	p.own += worked
	if elapsed := mono.Since(p.looked); elapsed >= lookAtNode {
		used := cputime.Used()
		p.parts = busyParts
		if p.used > 0 {
			p.parts = partsOf(elapsed, used-p.used, p.own)
		}
		p.looked, p.used, p.own = mono.Now(), used, 0
	}
	pause := time.Duration(p.parts-1) * p.worked
	if pause < pauseAtLeast {
		return nil
	}
	p.worked = 0
	if !mono.Sleep(ctx, pause) {
		return context.Cause(ctx)
	}
	return nil
}

// partsOf divides the time for the index, which has worked for own of the processor time that the node used.
func partsOf(elapsed, used, own time.Duration) int {
	others := used - own*7/5 // merging and collecting garbage for the index take time, too
	return min(max(int(10*busyParts*others/elapsed), idleParts), busyParts)
}
