package store

import (
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// TestPace: merged tables get their bytes a second, more where more lie over each other, and all
// that the disk takes as soon as reads would suffer.
func TestPace(t *testing.T) {
	t.Parallel()
	layers, asked := 0, 0
	p := &pacer{layers: func() int { asked++; return layers }}
	now := int64(time.Hour)
	const block = 64 << 10
	write := func(bytes int) (took time.Duration) {
		start := now
		for ; bytes > 0; bytes -= block {
			now += int64(max(0, p.book(block, now)))
		}
		return time.Duration(now - start)
	}
	if took := write(2 * paceLeast); took < 1900*time.Millisecond || took > 2100*time.Millisecond {
		t.Errorf("the bytes of two seconds took %v", took)
	}
	if asked < 4 || asked > 10 {
		t.Errorf("in two seconds it looked %d times, want once in %v", asked, paceLook)
	}
	now += int64(time.Hour)
	if took, most := write(paceLeast), time.Second+10*time.Millisecond; took < time.Second-2*paceBurst || took > most {
		t.Errorf("after an hour of nothing the bytes of a second took %v", took)
	}
	layers = paceLayers
	now += int64(paceLook)
	if took := write(100 * paceBytes); took != 0 {
		t.Errorf("with %d tables over each other merging waited for %v", layers, took)
	}
	layers = paceLayers - 1
	now += int64(paceLook)
	if took := write(layers * paceBytes); took < time.Second-2*paceBurst || took > time.Second+10*time.Millisecond {
		t.Errorf("with %d tables the bytes of a second took %v", layers, took)
	}
}

// TestOnlyMergesArePaced: a flush holds batches up, and must not wait.
func TestOnlyMergesArePaced(t *testing.T) {
	t.Parallel()
	fs := pacedFS{vfs.NewMem(), &pacer{layers: func() int { return 0 }}}
	for category, want := range map[vfs.DiskWriteCategory]bool{
		mergeCategory: true, "pebble-memtable-flush": false, vfs.WriteCategoryUnspecified: false,
	} {
		f, err := fs.Create("x", category)
		if err != nil {
			t.Fatal(err)
		}
		if _, paced := f.(pacedFile); paced != want {
			t.Errorf("%s is paced: %v, want %v", category, paced, want)
		}
		if err := f.Close(); err != nil {
			t.Error(err)
		}
	}
}

// TestHoldBack: a table more is a small step, and no flush waits long.
func TestHoldBack(t *testing.T) {
	t.Parallel()
	for layers, want := range map[int]time.Duration{
		0: 0, l0Slow - 1: 0, l0Slow: slowStep, l0Slow + 9: 10 * slowStep, l0Stop: slowMost, 1 << 20: slowMost,
	} {
		if got := holdBack(layers); got != want {
			t.Errorf("with %d tables over each other a flush waits for %v, want %v", layers, got, want)
		}
	}
}

func TestPurgeLiftsThePace(t *testing.T) {
	t.Parallel()
	p := &pacer{layers: func() int { return 0 }}
	restore := p.liftAfter(time.Hour)
	at := p.lifted
	before, during := p.book(paceLeast, at-1), p.book(paceLeast, at)
	restore()
	if after := p.book(paceLeast, at); before <= 0 || during != 0 || after <= 0 {
		t.Errorf("a compaction waits for %v before, %v while and %v after the limit is lifted", before, during, after)
	}
}
