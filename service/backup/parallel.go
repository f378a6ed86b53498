package backup

import (
	"cmp"
	"context"
	"runtime"
	"sync"
	"time"

	"github.com/chatnode/chatnode/internal/tuning/memlimit"
	"github.com/chatnode/chatnode/shard"
)

const (
	streamMemoryBytes = 1 << 30   // of the machine, for each concurrent snapshot stream
	streamRateBytes   = 100 << 20 // of a fixed rate limit, for each stream; slower streams would only keep their snapshots open longer

	// snapshotTimeMax is the longest time that the adaptive rate plans for one snapshot. An open snapshot keeps deleted messages on the node's
	// disk, and a purge has half of storage.erase_within to finish.
	snapshotTimeMax = 4 * time.Hour
)

// defaultStreams returns how many snapshots this machine can copy at once. Each needs one core to validate and one to compress.
func defaultStreams() int {
	streams := runtime.GOMAXPROCS(0) / 2
	if memory := memlimit.Bytes(); memory > 0 {
		streams = min(streams, int(memory/streamMemoryBytes))
	}
	return max(streams, 1)
}

// timetable spreads the snapshots of a full backup over time. The next snapshot starts when no other is running, or when its turn has
// come, so a small cluster is read one Raft group at a time.
type timetable struct {
	streams int
	spacing time.Duration // between the turns of two groups
	each    time.Duration // the time in which a snapshot should be copied; 0 if the rate is fixed
}

// timetable returns a plan that completes a full backup in half of [Options.FullEvery], unless the rate is fixed.
func (p *Repository) timetable(m *shard.Map) timetable {
	t := timetable{streams: max(min(cap(p.stream), len(m.Nodes)), 1)} // a node serves one snapshot at a time
	switch {
	case p.o.AdaptRate && p.o.FullEvery > 0:
		t.spacing = p.o.FullEvery / 2 / time.Duration(len(m.Groups)-1+t.streams-1)
		t.each = min(t.spacing*time.Duration(t.streams), snapshotTimeMax)
	case p.o.Rate > 0:
		t.streams = int(max(min(int64(t.streams), p.o.Rate/streamRateBytes), 1))
	}
	return t
}

// run calls the function `copyGroup` for each group. The first error cancels the other calls.
func (t timetable) run(ctx context.Context, groups []shard.GroupID, copyGroup func(context.Context, shard.GroupID) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	var copying sync.WaitGroup
	defer copying.Wait()
	defer cancel(nil)
	began, ended := time.Now(), make(chan error, len(groups))
	for next, running := 0, 0; next < len(groups) || running > 0; {
		var turn <-chan time.Time
		if next < len(groups) && running < t.streams {
			wait := time.Duration(next)*t.spacing - time.Since(began)
			g := groups[next]
			if running == 0 || wait <= 0 {
				copying.Go(func() { ended <- copyGroup(ctx, g) })
				next, running = next+1, running+1
				continue
			}
			turn = time.After(wait)
		}
		select {
		case <-turn:
		case err := <-ended:
			running--
			if err != nil {
				return cmp.Or(context.Cause(ctx), err)
			}
		}
	}
	return nil
}
