package leaderjob

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/shard"
)

func leaderOfThreeGroups(log *strings.Builder) Host {
	return Host{
		Level:  func() fsm.Level { return fsm.LevelServed },
		Led:    func() []shard.GroupID { return []shard.GroupID{shard.Meta, 1, 2, 3} },
		Logger: slog.New(slog.NewTextHandler(log, nil)),
	}
}

func TestFailureOrBacklogInOneGroupDoesNotBlockOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		host, failures, steps := leaderOfThreeGroups(&log), 0, map[shard.GroupID]int{}
		host.Failed = func(string) { failures++ }
		ctx, cancel := context.WithTimeout(t.Context(), 50*time.Second+stepPause/2)
		defer cancel()
		host.Run(ctx, Job{Name: "example", Interval: 10 * time.Second, Step: func(_ context.Context, g shard.GroupID) (bool, error) {
			steps[g]++
			if g == 1 {
				return false, errors.New("corrupt row")
			}
			return g == 2, nil
		}})
		if want := map[shard.GroupID]int{1: 5, 2: 401, 3: 5}; !maps.Equal(steps, want) {
			t.Errorf("steps per Raft group = %v, want %v", steps, want)
		}
		if warnings := strings.Count(log.String(), "corrupt row"); failures != 5 || warnings != 1 {
			t.Errorf("counted %d failures and logged %d warnings, want 5 and 1", failures, warnings)
		}
	})
}

func TestJobWaitsForItsFeatureLevelAndForWake(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		host, signal := leaderOfThreeGroups(&strings.Builder{}), wake.New()
		var level, steps atomic.Uint32
		host.Level = func() fsm.Level { return fsm.Level(level.Load()) }
		go host.Run(t.Context(), Job{Wake: signal, MinLevel: fsm.LevelServed + 1, Step: func(context.Context, shard.GroupID) (bool, error) {
			steps.Add(1)
			return false, nil
		}})
		for _, c := range []struct{ level, steps uint32 }{{uint32(fsm.LevelServed), 0}, {uint32(fsm.LevelServed) + 1, 3}} {
			level.Store(c.level)
			signal.Notify()
			time.Sleep(time.Hour)
			if steps.Load() != c.steps {
				t.Errorf("at level %d the job ran %d steps, want %d", c.level, steps.Load(), c.steps)
			}
		}
	})
}
