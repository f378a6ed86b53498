package gcpace

import (
	"runtime"
	"testing"
)

var garbage []byte

func TestPostpone(t *testing.T) {
	const liveMiB = 8
	live := make([]byte, liveMiB<<20)
	defer runtime.KeepAlive(live)
	collections := func() uint32 {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		for range 4 * liveMiB {
			garbage = make([]byte, 1<<20)
		}
		runtime.ReadMemStats(&after)
		return after.NumGC - before.NumGC
	}
	resume := Postpone()
	if got := collections(); got != 0 {
		t.Errorf("%d collections ran while they were postponed", got)
	}
	resume()
	if collections() == 0 {
		t.Error("no collection ran after resuming")
	}
}
