package search

import (
	"errors"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/internal/lru"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/tuning/cpubudget"
	"github.com/chatnode/chatnode/shard"
)

// busyUntil is a CPU on which the process uses one core until a given time.
type busyUntil struct {
	cpubudget.Virtual
	end time.Time
}

func (c busyUntil) Usage() cpubudget.Usage {
	return cpubudget.Usage{Cores: 2, Used: min(time.Since(c.end).Seconds(), 0)}
}

func TestLateIndexTakesOnlySpareCapacity(t *testing.T) {
	for _, c := range []struct {
		name      string
		keepingUp bool
		commands  int
		want      float64
	}{{"small entries", true, 3, 0.7}, {"large entries", true, 50, 0.01}, {"a backlog", false, 3, 0.01}} {
		synctest.Test(t, func(t *testing.T) {
			x := &Index{summaries: lru.New[reads.Place, summary](1)}
			x.CPU = cpubudget.New(cpubudget.Virtual{Cores: 2, Used: 2})
			x.current.Store(mono.Now())
			x.keepingUp.Store(c.keepingUp)
			x.CPU.Proposed(c.commands)
			time.Sleep(time.Minute)
			if got := x.minimum(); got != c.want {
				t.Errorf("with %s, a late index needs %v cores, want %v", c.name, got, c.want)
			}
		})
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
		{"a node whose load ends", 4 * time.Second, 24 * time.Hour, 6 * time.Second},
		{"a busy node with a short deadline for deleted text", time.Hour, 70 * time.Second, 4 * time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			x, collected, began := new(Index), 0, time.Now()
			x.CPU = cpubudget.New(busyUntil{end: began.Add(c.busyFor)})
			x.Within = c.within
			x.Groups = func() (local, others []shard.GroupID) { return []shard.GroupID{1}, nil }
			x.View = func(shard.GroupID) (View, error) {
				collected++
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
	x := Open(Deps{Dir: t.TempDir(), Within: 24 * time.Hour, Logger: slog.New(slog.DiscardHandler)})
	defer x.Close()
	for _, c := range []struct {
		lag            time.Duration
		pauses, atRisk bool
	}{{5 * time.Hour, true, false}, {7 * time.Hour, false, false}, {10 * time.Hour, false, true}} {
		x.current.Store(mono.Now() - int64(c.lag))
		x.followed.Store(x.current.Load())
		if pauses := x.minimum() < cpubudget.Late; pauses != c.pauses || x.PurgeAtRisk() != c.atRisk {
			t.Errorf("with a lag of %v: pauses = %v, at risk = %v", c.lag, pauses, x.PurgeAtRisk())
		}
	}
}
