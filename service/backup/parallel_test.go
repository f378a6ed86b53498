package backup

import (
	"context"
	"errors"
	"io"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/service/backup/tail"
	"github.com/chatnode/chatnode/shard"
)

// TestFullBackupKeepsItsSchedule runs the timetable and the pacer against a busy cluster. One byte stands for a megabyte.
func TestFullBackupKeepsItsSchedule(t *testing.T) {
	const base, streamRate, day = 12, 200, 24 * time.Hour
	for name, tt := range map[string]struct {
		o                         Options
		nodes, groups, groupBytes int
		least, most               time.Duration
		streams                   int
	}{
		"small":      {Options{Rate: base, AdaptRate: true, FullEvery: day}, 3, 8, 12_000, 7900 * time.Second, 8100 * time.Second, 1},
		"4 TB":       {Options{Rate: base, AdaptRate: true, FullEvery: day}, 3, 8, 500_000, 10 * time.Hour, 13 * time.Hour, 3},
		"600 TB":     {Options{Rate: base, AdaptRate: true, FullEvery: 7 * day}, 140, 200, 3_000_000, 3 * day, 4 * day, 11},
		"fixed rate": {Options{Rate: base, FullEvery: day}, 3, 8, 500_000, 92 * time.Hour, 93 * time.Hour, 1},
	} {
		t.Run(name, func(t *testing.T) {
			tt.o.streams = 16
			p := open(t, t.TempDir(), tt.o)
			m := &shard.Map{Nodes: make([]shard.Node, tt.nodes), Groups: make([]shard.Group, tt.groups+1)}
			synctest.Test(t, func(t *testing.T) {
				src := positionSource{position: func(context.Context) (uint64, error) { return uint64(time.Now().UnixNano()), nil }}
				var mu sync.Mutex
				running, streams, began, table, chunk := 0, 0, time.Now(), p.timetable(m), make([]byte, tt.groupBytes/100)
				p.pace = newPacer(tt.o.Rate, tt.o.AdaptRate)
				count := func(n int) {
					mu.Lock()
					defer mu.Unlock()
					running += n
					streams = max(streams, running)
				}
				err := table.run(t.Context(), make([]shard.GroupID, tt.groups), func(ctx context.Context, _ shard.GroupID) error {
					count(1)
					defer count(-1)
					defer p.pace.require(uint64(tt.groupBytes), table.each)()
					for w, i := p.pace.writer(ctx, src, io.Discard), 0; i < 100; i++ {
						next := time.Now().Add(time.Duration(len(chunk)) * time.Second / streamRate)
						must(w.Write(chunk))
						mono.Sleep(ctx, time.Until(next))
					}
					return nil
				})
				if took := time.Since(began); err != nil || took < tt.least || took > tt.most || streams < tt.streams || streams > min(tt.streams+5, tt.nodes) {
					t.Errorf("took %v with %d streams (%v), want %v to %v with %d", took, streams, err, tt.least, tt.most, tt.streams)
				}
			})
		})
	}
}

// crowded is a cluster of three nodes whose Raft group 3 is busy while the others are being copied.
type crowded struct {
	Source
	refusals atomic.Int64
	free     chan struct{}
}

func (c *crowded) Map(ctx context.Context) (*shard.Map, error) {
	m, err := c.Source.Map(ctx)
	for _, id := range []shard.NodeID{"a", "b", "c"} {
		m.Nodes = append(m.Nodes, shard.Node{ID: id, Client: "h:1", Peer: "h:2", State: shard.Active})
	}
	return m, err
}

func (c *crowded) Copy(ctx context.Context, g shard.GroupID, to io.Writer) error {
	return c.copy(ctx, g, func() error { return c.Source.Copy(ctx, g, to) })
}

func (c *crowded) CopyTables(ctx context.Context, g shard.GroupID, ask tail.TablesAsk, to io.Writer) error {
	return c.copy(ctx, g, func() error { return c.Source.CopyTables(ctx, g, ask, to) })
}

func (c *crowded) copy(ctx context.Context, g shard.GroupID, send func() error) error {
	if g == 3 {
		if c.refusals.Add(1) <= 2*triesMax {
			return chat.E("copy", chat.Busy, "the node is busy with another backup", nil)
		}
		close(c.free)
	}
	err := send()
	select {
	case <-c.free:
	case <-ctx.Done():
	}
	return err
}

func TestGroupsAreCopiedInParallel(t *testing.T) {
	eachLayout(t, testGroupsAreCopiedInParallel)
}

func testGroupsAreCopiedInParallel(t *testing.T, layout Layout) {
	t.Helper()
	s := newScene(t, 3, t.TempDir(), Options{Rate: 1, AdaptRate: true, FullEvery: time.Second, streams: 3, Layout: layout})
	s.talk("hello")
	s.share("a file")
	ctx, cancel := context.WithTimeout(t.Context(), wait.Timeout)
	defer cancel()
	must(s.Take(ctx, &crowded{Source: s.Cluster, free: make(chan struct{})}))
	s.wantRestored(newest, s.content(s.State))
	s.wantIntact()
}

func TestLargeStreamsHaveFewParts(t *testing.T) {
	if small, large := partBytes(64<<30), partBytes(5<<40); small != PartBytes || large < PartBytes || large > storedBytesMax-1<<20 {
		t.Errorf("the parts have %d and %d bytes", small, large)
	}
}

func TestFullBackupClosesTheGapOfALargeGroup(t *testing.T) {
	s := newScene(t, 2, t.TempDir(), Options{FullEvery: 24 * time.Hour, bridgeBytes: 1})
	s.follow(func(ctx context.Context, f *follower) {
		f.continuous = true
		s.talk("before")
		must(f.catchUp(ctx))
		before := s.content(s.State)
		s.accept(fsmtest.Send(s.convs[0], "bob", newID(), "in the gap"))
		s.CutLog(1)
		if _, err := f.catchUp(ctx); !errors.Is(err, errGap) || !f.hasGap() {
			t.Fatalf("got %v, want a gap", err)
		}
		s.accept(fsmtest.Send(s.convs[0], "bob", newID(), "after the gap"))
		if _, err := f.catchUp(ctx); !errors.Is(err, errGap) || s.Reports()[len(s.Reports())-1].Saved {
			t.Errorf("got %v, want a gap and no report of success", err)
		}
		if got := must(s.Verify(ctx)).OpenGaps; len(got) != 1 || got[0] != 1 {
			t.Errorf("the open gaps are %v, want Raft group 1", got)
		}
		s.wantRestored(newest, before)
		s.wantIntact()
	})
	s.follow(func(ctx context.Context, f *follower) { // after a restart
		f.continuous = true
		s.Wrap = func(g shard.GroupID, to io.Writer) (io.Writer, error) {
			if g == 2 { // the log of group 1 is truncated again during the full backup
				s.talk("during the full backup")
				f.catchUp(ctx)
				s.CutLog(1)
			}
			return to, nil
		}
		must(f.takeFull(ctx, Schedule{OnFull: func(*Full) {}}))
		s.talk("afterward")
		must(f.catchUp(ctx))
	})
	s.wantRestored(newest, s.content(s.State))
	s.wantIntact()
	if got := must(s.Verify(t.Context())).OpenGaps; len(got) > 0 {
		t.Errorf("the gaps of %v are open after the full backup", got)
	}
	if got := tree(t, s.objects.locate(snapshotsDir)); len(got) > 0 {
		t.Errorf("the increments have the snapshots %q", got)
	}
}

func TestContinuousBackupReportsItsDelay(t *testing.T) {
	s := newScene(t, 1, t.TempDir(), Options{FullEvery: time.Hour})
	s.follow(func(_ context.Context, f *follower) {
		if got := f.progress().Overdue; got != nil {
			t.Errorf("a single incremental backup reports %+v", got)
		}
		f.expect(time.Now().Add(time.Hour))
		s.pass(90 * time.Minute)
		if got := f.progress().Overdue; got.IncrementMS != 0 || got.FullMS != 0 {
			t.Errorf("a backup that is on time reports %+v", got)
		}
		f.expect(time.Now().Add(-time.Hour))
		s.pass(time.Hour)
		if got := f.progress().Overdue; got.IncrementMS < time.Hour.Milliseconds() || got.FullMS/60_000 != 30 {
			t.Errorf("a late backup reports %+v", got)
		}
	})
}
