package search

import (
	"context"
	"errors"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
)

func TestPartsOfTheTime(t *testing.T) {
	for _, c := range []struct {
		name      string
		used, own time.Duration // in a second
		want      int
	}{
		{"nothing to do", time.Millisecond, 0, 2},
		{"an import is indexed", 700 * time.Millisecond, 500 * time.Millisecond, 2},
		{"few messages", 20 * time.Millisecond, 0, 20},
		{"few messages, and their index", 48 * time.Millisecond, 20 * time.Millisecond, 20},
		{"many messages", 300 * time.Millisecond, 0, 100},
		{"messages come during an import", 800 * time.Millisecond, 500 * time.Millisecond, 100},
	} {
		if got := partsOf(time.Second, c.used, c.own); got != c.want {
			t.Errorf("%s: %d parts, want %d", c.name, got, c.want)
		}
	}
}

func TestLateIndexTakesOnlySpareCapacity(t *testing.T) {
	parts := busyParts
	for _, c := range []struct {
		name              string
		spare             float64
		commands, entries uint64
		want              int
	}{
		{"no idle CPU time and large entries", 0.05, 5000, 100, busyParts},
		{"an idle core", 1, 5000, 100, 1},
		{"no idle CPU time on a follower", 0, 0, 0, busyParts},
		{"no idle CPU time, but small entries", 0, 300, 100, 1},
	} {
		for range 8 {
			parts = adaptParts(parts, c.spare, c.commands, c.entries)
		}
		if parts != c.want {
			t.Errorf("with %s, the indexer works for 1/%d of the time, want 1/%d", c.name, parts, c.want)
		}
	}
}

func TestBusyNodeIndexesLessOften(t *testing.T) {
	for _, c := range []struct {
		name            string
		busyFor, within time.Duration
		want            time.Duration
	}{
		{"an idle node", 0, 24 * time.Hour, lookEvery},
		{"a busy node", time.Hour, 24 * time.Hour, lookEveryMax},
		{"a node whose load ends", 5 * time.Second, 24 * time.Hour, 6 * time.Second},
		{"a busy node with a short deadline for deleted text", time.Hour, 70 * time.Second, 4 * time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			x, collected := &Index{workers: []*worker{{}}}, 0
			p, began := &x.workers[0].pace, time.Now()
			p.looked = mono.Now() + int64(time.Hour) // no sample replaces the load that the test sets
			setLoad := func() {
				p.parts = idleParts
				if time.Since(began)+lookEvery <= c.busyFor {
					p.parts = busyParts
				}
			}
			setLoad()
			x.Within = c.within
			x.Groups = func() (local, others []shard.GroupID) { return []shard.GroupID{1}, nil }
			x.View = func(shard.GroupID) (View, error) {
				collected++
				setLoad()
				return nil, errors.New("no replica")
			}
			if !x.rest(t.Context()) || time.Since(began) != c.want {
				t.Errorf("%s rests for %v, want %v", c.name, time.Since(began), c.want)
			}
			if want := int(c.want/lookEvery) - 1; collected != want {
				t.Errorf("%s collects its changes %d times while it rests, want %d", c.name, collected, want)
			}
		})
	}
}

func TestPurgeDeadlineOverridesThePace(t *testing.T) {
	x := Open(Deps{Dir: t.TempDir(), Within: 24 * time.Hour, Logger: slog.New(slog.DiscardHandler), Proposed: func() (_, _ uint64) { return 0, 0 }})
	defer x.Close()
	ctx, cancel := context.WithCancel(t.Context())
	cancel() // any pause fails
	for _, c := range []struct {
		lag            time.Duration
		pauses, atRisk bool
	}{{5 * time.Hour, true, false}, {7 * time.Hour, false, false}, {10 * time.Hour, false, true}} {
		x.current.Store(mono.Now() - int64(c.lag))
		x.followed.Store(x.current.Load())
		p := &x.workers[0].pace
		p.parts, p.lateParts = busyParts, busyParts
		if pauses := p.pause(ctx, time.Second, x.Behind) != nil; pauses != c.pauses || x.PurgeAtRisk() != c.atRisk {
			t.Errorf("with a lag of %v: pauses = %v, at risk = %v", c.lag, pauses, x.PurgeAtRisk())
		}
	}
}
