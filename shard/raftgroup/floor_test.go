package raftgroup

import (
	"testing"

	"github.com/chatnode/chatnode/shard/store/seglog"
	"github.com/chatnode/chatnode/shard/store/storetest"
)

// TestWhatACutLeaves: of a log with the entries 1 to 10, whatever else is deleted at the
// same moment.
func TestWhatACutLeaves(t *testing.T) {
	t.Parallel()
	type span struct{ low, high uint64 }
	for _, tt := range []struct {
		name        string
		floor       uint64 // 0: there is no cut
		applied     uint64
		deletes     []span
		first, last uint64
	}{
		{"a cut", 3, 10, []span{{1, 9}}, 3, 10},
		{"Raft takes a snapshot by itself", 0, 10, []span{{1, 9}}, 1, 10},
		{"entries behind it lost to others", 3, 8, []span{{9, 10}, {1, 8}}, 3, 8},
		{"all entries lost", 3, 0, []span{{1, 10}}, 0, 0},
		{"a snapshot came in", 0, 10, []span{{1, 10}}, 0, 0},
	} {
		t.Run(tt.name, func(t *testing.T) {
			l, err := seglog.Open("log", seglog.Options{FS: storetest.NewCrashFS()})
			if err != nil {
				t.Fatal(err)
			}
			g, err := l.Group(1)
			if err != nil {
				t.Fatal(err)
			}
			if err := g.Append(storetest.Entries(1, 1, 10)); err != nil {
				t.Fatal(err)
			}
			s := newLogStore(g, "n1", func(err error) { t.Errorf("fatal: %v", err) })
			s.truncated = func(uint64) {}
			s.applied = func() (uint64, uint64) { return tt.applied, 1 }
			s.floor.Store(tt.floor)
			for _, d := range tt.deletes {
				if err := s.DeleteRange(d.low, d.high); err != nil {
					t.Fatal(err)
				}
			}
			if first, last := g.FirstIndex(), g.LastIndex(); first != tt.first || last != tt.last {
				t.Errorf("the log has %d to %d, want %d to %d", first, last, tt.first, tt.last)
			}
			if err := l.Close(); err != nil {
				t.Fatal(err)
			}
		})
	}
}
