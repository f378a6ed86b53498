package store

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/chatnode/chatnode/internal/tuning/cpubudget"
)

func TestCompactionUrgency(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		layers, counted := 0, 0
		u := &compactionUrgency{countLayers: func() int { counted++; return layers }}
		expect := func(when string, want float64) {
			time.Sleep(time.Second)
			counted = 0
			for range 3 {
				if got := u.minimum(); got != want || counted != 1 {
					t.Errorf("%s, compactions need %v cores after %d counts, want %v after 1", when, got, counted, want)
				}
			}
		}
		expect("without overlapping tables", compactionMinimum)
		done := u.purging(2 * time.Second)
		expect("during a punctual purge", compactionMinimum)
		expect("during a late purge", cpubudget.Late)
		done()
		layers = urgentLayers / 2
		expect("with a backlog", 0.25)
		layers = urgentLayers
		expect("with a backlog that slows reads", cpubudget.Blocking)
	})
}

// TestOnlyMergesArePaced: a flush holds batches up, and must not wait.
func TestOnlyMergesArePaced(t *testing.T) {
	t.Parallel()
	fs := pacedFS{vfs.NewMem(), nil, new(compactionUrgency), nil}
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
