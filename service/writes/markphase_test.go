package writes

import (
	"slices"
	"testing"
	"time"

	"github.com/chatnode/chatnode/shard"
)

// Eight groups have just proposed their batches together.
func TestLargeBatchesOfMarksAreSpread(t *testing.T) {
	w, now := NewMarks(nil), time.Now()
	var waits []time.Duration
	for g := range shard.GroupID(8) {
		b := markBatch{sent: now, phase: w.phaseOf(g + 1)}
		if wait := b.wait(now); wait != marksEvery {
			t.Errorf("after a small batch, group %d waits for %v", g+1, wait)
		}
		b.large = true
		waits = append(waits, b.wait(now))
		if wait := b.wait(now.Add(marksEvery)); wait > 0 {
			t.Errorf("after a whole interval, group %d waits for another %v", g+1, wait)
		}
	}
	slices.Sort(waits)
	for i, wait := range waits {
		if wait > marksEvery || i > 0 && wait-waits[i-1] < marksEvery/16 {
			t.Fatalf("the groups wait for %v", waits)
		}
	}
}
