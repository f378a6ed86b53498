package raftgroup

import (
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
	"github.com/chatnode/chatnode/shard/store/seglog"
	"github.com/chatnode/chatnode/shard/store/storetest"
)

// ageWrite makes the write that waits in group 1, if one does, as old as a limit. A short
// limit would be passed by the real disk, too, at any moment.
func (m *member) ageWrite(limit time.Duration) {
	pending := &m.host.group(1).logs.pending
	if since := pending.Load(); since != 0 {
		pending.CompareAndSwap(since, min(since, mono.Now()-int64(limit)))
	}
}

// TestSlowWriteMovesLeaderships holds the disk of a leader: another node has to
// lead before the process is ended for it, and nothing gets lost or doubled.
func TestSlowWriteMovesLeaderships(t *testing.T) {
	t.Parallel()
	c, disks := heldCluster(t, 3)
	c.cfg.Heartbeat = 5 * time.Second // for the case that the successor loses its election
	c.bootLed(1)
	c.put(1, "before")
	c.same(1, 1)
	lead := c.leader(1)
	disks[lead.id].hold()
	answered := make(chan error, 1)
	lead.host.Propose(1, command("held"), func(_ fsm.Result, err error) { answered <- err })
	wait.True(t, "a waiting write", func() bool { return lead.host.LogStats().SyncRunning > 0 })
	lead.host.SetUnfit(true)
	again := time.Tick(time.Second)
	lead.host.Abandon(false)
	wait.True(t, "another leader", func() bool {
		select {
		case <-again: // as the node does, because the leader may have had no contact with a voter, or be elected again
			lead.host.Abandon(false)
		default:
		}
		for _, m := range c.others(lead) {
			if m.host.IsLeader(1) {
				return true
			}
		}
		return false
	})
	c.put(1, "after")
	disks[lead.id].release()
	select {
	case <-answered: // appended or not: it was ambiguous for a while
	case <-time.After(patience):
		t.Error("the proposal that was held got no answer")
	}
	c.same(1, 2)
	for _, m := range c.nodes {
		select {
		case err := <-m.fatal:
			t.Errorf("%s ended: %v", m.id, err)
		default:
		}
	}
}

// TestStuckWriteEndsTheProcess holds the disk for ever, as far as it can tell.
func TestStuckWriteEndsTheProcess(t *testing.T) {
	t.Parallel()
	c, disks := heldCluster(t, 1)
	c.boot(1)
	c.put(1, "before")
	m := c.leader(1)
	disks[m.id].hold()
	m.host.Propose(1, command("held"), func(fsm.Result, error) {})
	wait.True(t, "the end of the process whose disk hangs", func() bool {
		m.ageWrite(c.cfg.StuckWrite)
		return len(m.fatal) > 0
	})
}

// statsLog says that a write has been running for a while.
type statsLog struct {
	store.Log
	running time.Duration
}

func (l statsLog) Stats() store.LogStats { return store.LogStats{SyncRunning: l.running} }

// TestRunningSyncEndsTheProcess: a hanging write of the log counts also when no
// group waits for it.
func TestRunningSyncEndsTheProcess(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, testConfig())
	c.wrap = func(_ shard.NodeID, l store.Log) store.Log { return statsLog{l, c.cfg.StuckWrite + 1} }
	m := c.nodes[0]
	m.start()
	select {
	case <-m.fatal:
	case <-time.After(patience):
		t.Fatal("the process goes on with a disk that hangs")
	}
}

// seenLog tells whoever waits for it that the watchdog looks.
type seenLog struct {
	store.Log
	looks chan struct{}
}

func (l seenLog) Stats() store.LogStats {
	select {
	case l.looks <- struct{}{}:
	default:
	}
	return l.Log.Stats()
}

// TestFullDiskIsNoHangingOne: a write that waits for space may take as long as it wants.
func TestFullDiskIsNoHangingOne(t *testing.T) {
	t.Parallel()
	reserve, err := store.NewReserve(store.ReserveConfig{Dir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	looks := make(chan struct{})
	c := newCluster(t, 1, testConfig())
	c.wrap = func(_ shard.NodeID, l store.Log) store.Log { return seenLog{statsLog{l, c.cfg.StuckWrite + 1}, looks} }
	c.deps = func(_ *member, d *Deps) { d.Reserve = reserve }
	waits, waited := make(chan struct{}), make(chan error, 1)
	go func() {
		tries := 0
		waited <- reserve.Await(nil, "test", func() error {
			switch tries++; tries {
			case 1:
				return syscall.ENOSPC
			case 2:
				close(waits)
				for range 3 {
					<-looks
				}
			}
			return nil
		})
	}()
	<-waits
	m := c.nodes[0]
	m.start()
	if err := <-waited; err != nil {
		t.Error(err)
	}
	select {
	case err := <-m.fatal:
		t.Errorf("the process ends: %v", err)
	default:
	}
}

// lookedLog calls a function in the middle of a look at its end.
type lookedLog struct {
	store.GroupLog
	last   uint64
	looked func()
}

func (l *lookedLog) LastIndex() uint64 {
	last, fn := l.last, l.looked
	l.looked = nil
	if fn != nil {
		fn()
	}
	return last
}

func (l *lookedLog) DurableIndex() uint64 { return 1 }

func (l *lookedLog) Append(entries []store.LogEntry) error {
	l.last += uint64(len(entries))
	return nil
}

// TestWaitingIsSeen: an entry that is appended while the writer looks whether one
// is left waits for the disk, as far as the watchdog knows.
func TestWaitingIsSeen(t *testing.T) {
	t.Parallel()
	log := &lookedLog{}
	s := newLogStore(log, "n1", func(err error) { t.Errorf("fatal: %v", err) })
	add := func(index uint64) {
		if err := s.append([]*raft.Log{{Index: index, Term: 1}}); err != nil {
			t.Error(err)
		}
	}
	add(1)
	log.looked = func() { add(2) }
	s.durable(1)
	if s.pending.Load() == 0 {
		t.Error("nothing waits, while the entry 2 does")
	}
	s.durable(2)
	if s.pending.Load() != 0 {
		t.Error("an entry waits, while all are durable")
	}
}

// TestNothingWaitsInAnEmptiedLog: an install empties the log, of which the last entries
// may not have been durable yet. Nobody waits for them any more, nor does the watchdog.
func TestNothingWaitsInAnEmptiedLog(t *testing.T) {
	t.Parallel()
	fs, disk := storetest.NewCrashFS(), make(chan struct{})
	var held atomic.Bool
	fs.Fail = func(op, _ string) error {
		if op == "sync" && held.Load() {
			<-disk
		}
		return nil
	}
	l, err := seglog.Open("log", seglog.Options{FS: fs})
	if err != nil {
		t.Fatal(err)
	}
	log, err := l.Group(1)
	if err != nil {
		t.Fatal(err)
	}
	s := newLogStore(log, "n1", func(err error) { t.Errorf("fatal: %v", err) })
	s.truncated = func(uint64) {}
	log.NotifyDurable(s.durable)
	held.Store(true)
	if err := s.append([]*raft.Log{{Index: 1, Term: 1}, {Index: 2, Term: 1}}); err != nil {
		t.Fatal(err)
	}
	if s.waiting() == 0 {
		t.Error("nothing waits for a disk that is held")
	}
	if err := s.DeleteRange(1, 2); err != nil {
		t.Fatal(err)
	}
	close(disk)
	if err := log.Set([]byte("later"), []byte{1}); err != nil { // a sync behind the one of the entries
		t.Fatal(err)
	}
	if d := s.waiting(); d != 0 {
		t.Errorf("something waits for %v in an empty log", d)
	}
	if err := l.Close(); err != nil {
		t.Error(err)
	}
}
