package gcpace

import (
	"runtime"
	"runtime/debug"
	"testing"
)

func TestGrowth(t *testing.T) {
	const mb = 1 << 20
	for _, c := range []struct {
		name                string
		percent             int
		garbage, live, room uint64
		want                int
	}{
		{"nothing to do", 100, 0, 50 * mb, 1000 * mb, 100},
		{"a little", 100, 40 * mb, 50 * mb, 1000 * mb, 100},
		{"load", 100, 600 * mb, 200 * mb, 1000 * mb, 300},
		{"no room for more", 100, 2000 * mb, 200 * mb, 500 * mb, 250},
		{"no room", 100, 2000 * mb, 200 * mb, 0, 100},
		{"next to nothing lives", 100, 2000 * mb, 0, 1000 * mb, percentMax},
		{"more is allowed anyway", 2000, 2000 * mb, mb, 1000 * mb, 2000},
	} {
		if got := growth(c.percent, c.garbage, c.live, c.room); got != c.want {
			t.Errorf("%s: %d %%, want %d", c.name, got, c.want)
		}
	}
}

func TestCycleCostChangesOnlyWithACollection(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	var cost cycleCost
	runtime.GC()
	first := cost.latest()
	if again := cost.latest(); first <= 0 || again != first {
		t.Errorf("a collection cost %v, and %v without a further collection", first, again)
	}
}
