package seglog_test

import (
	"testing"
	"testing/synctest"

	"github.com/chatnode/chatnode/shard/store"
	"github.com/chatnode/chatnode/shard/store/seglog"
	"github.com/chatnode/chatnode/shard/store/storetest"
)

// TestSpareGrowsInStep wants the file of the next segment written together with
// the current one, not at once, ready before it is needed, and not left behind
// incomplete.
func TestSpareGrowsInStep(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const segment, entry = 8 << 20, 128 << 10
		fs := storetest.NewCrashFS()
		l, err := seglog.Open("log", seglog.Options{SegmentBytes: segment, FS: fs})
		if err != nil {
			t.Fatal(err)
		}
		g, err := l.Group(1)
		if err != nil {
			t.Fatal(err)
		}
		index := uint64(0)
		write := func() (others int) { // bytes of the files behind the first segment's
			index++
			if err := g.Append([]store.LogEntry{{Index: index, Term: 1, Data: make([]byte, entry)}}); err != nil {
				t.Fatal(err)
			}
			if err := g.WaitDurable(index); err != nil {
				t.Fatal(err)
			}
			synctest.Wait() // the cleaner has done its part
			for _, path := range fs.Paths()[1:] {
				others += len(fs.Bytes(path))
			}
			return others
		}

		steps, last := 0, 0
		for (index+2)*entry < segment { // the first segment has room for one more
			next := write()
			if next-last > segment/4 {
				t.Fatalf("the next file grew from %d to %d bytes with one entry", last, next)
			}
			if next > last {
				steps, last = steps+1, next
			}
		}
		if last != segment || steps < 4 {
			t.Errorf("the next file had %d of %d bytes when it was needed, in %d steps", last, segment, steps)
		}
		for write() == segment { // until the one after that has begun to grow
		}
		if err := l.Close(); err != nil {
			t.Fatal(err)
		}
		for _, path := range fs.Paths() {
			if n := len(fs.Bytes(path)); n < segment {
				t.Errorf("%s stays with %d bytes", path, n)
			}
		}
	})
}
