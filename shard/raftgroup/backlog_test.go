package raftgroup

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/shard/store"
)

// TestBacklogOfAnAbsentReplica stops a replica while the group appends far more than the usual limit of its log.
func TestBacklogOfAnAbsentReplica(t *testing.T) {
	t.Parallel()
	const reserved, plenty = 100 << 20, 1 << 30
	for _, tt := range []struct {
		name           string
		bytes, entries int64
		free           uint64
		overwritten    int64 // log bytes that added nothing to the state
		snapshot       bool
	}{
		{name: "within all limits", bytes: plenty, entries: plenty, free: plenty},
		{name: "a snapshot is smaller", bytes: plenty, entries: plenty, free: plenty, overwritten: 16 << 20, snapshot: true},
		{name: "little disk space", bytes: plenty, entries: plenty, free: 1 << 20, snapshot: true},
		{name: "too many bytes", bytes: 1 << 20, entries: plenty, free: plenty, snapshot: true},
		{name: "too many entries", bytes: plenty, entries: 4, free: plenty, snapshot: true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			cfg := testConfig()
			cfg.LogBytesMax, cfg.LogBytesKeep, cfg.BacklogBytesMax, cfg.BacklogEntriesMax = 64<<10, 1<<10, tt.bytes, tt.entries
			reserve, err := store.NewReserve(store.ReserveConfig{BytesMin: reserved, Free: func(string) (uint64, error) { return reserved + tt.free, nil }})
			if err != nil {
				t.Fatal(err)
			}
			var installed atomic.Bool
			c := newCluster(t, 3, cfg)
			c.deps = func(_ *member, d *Deps) { d.Reserve, d.Metrics.Installed = reserve, func() { installed.Store(true) } }
			c.boot(1)
			count := 0
			write := func(n int) {
				for range n {
					c.put(1, fmt.Sprint(count, strings.Repeat("x", 256<<10)))
					count++
				}
			}
			truncate := func(m *member) {
				g := m.host.group(1)
				wait.True(t, "a truncation", func() bool { return g.compact(g.floor()) == nil })
			}
			write(8)
			c.same(1, count)
			for _, m := range c.nodes {
				wait.True(t, "a short log", func() bool { return m.host.group(1).logs.log.FirstIndex() > 1 })
			}
			absent := c.others(c.leader(1))[0]
			absent.kill()
			write(6)

			// Neither a restarted node nor a new leader knows the position of the absent replica.
			leader := c.leader(1)
			leader.kill()
			leader.start(1)
			write(6)
			for _, m := range c.others(absent) {
				wait.True(t, "all entries", func() bool { return len(m.rows(1)) == count })
				logs := m.host.group(1).logs
				logs.size.grown(logs.log.LastIndex(), tt.overwritten)
				truncate(m)
			}
			absent.start(1)
			c.same(1, count)
			if installed.Load() != tt.snapshot {
				t.Errorf("installed a snapshot: %v, want %v", installed.Load(), tt.snapshot)
			}
			write(8)
			for _, m := range c.nodes {
				wait.True(t, "the backlog to be released", func() bool {
					size, _ := m.host.group(1).logs.size.held()
					return size < 2<<20
				})
			}
		})
	}
}
