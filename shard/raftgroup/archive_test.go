package raftgroup

import (
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
)

// TestLogIsKeptForABackup: a follower keeps little for it, the leader more, and nobody anything once it is long gone.
func TestLogIsKeptForABackup(t *testing.T) {
	t.Parallel()
	cfg := testConfig()
	cfg.LogBytesMax, cfg.LogBytesKeep = 1<<20, 64<<10
	c := newCluster(t, 3, cfg)
	c.boot(1)
	c.put(1, "saved")
	c.same(1, 1)
	var has Mark
	has.Index, has.Term = c.leader(1).host.group(1).machine.state.Applied()
	heard := func(ago time.Duration) {
		for _, m := range c.nodes {
			m.host.KeepLogsFor([]Archive{{Indexes: []uint64{has.Index}, Heard: time.Now().Add(-ago)}})
		}
	}
	read := func(m *member, after Mark) (batches int, err error) {
		_, _, err = m.host.ReadLog(1, after, func(Mark, []byte) bool { batches++; return true })
		return batches, err
	}
	heard(0)
	c.put(1, "not saved")
	c.same(1, 2)
	for _, m := range c.nodes {
		if reached, err := m.host.CutBehind(1, has.Index+1, 0, 0); reached > has.Index {
			t.Errorf("a patient cut on %s reached %d: %v", m.id, reached, err)
		}
		if n, err := read(m, has); n != 1 || err != nil {
			t.Errorf("%s gives %d batches, want 1: %v", m.id, n, err)
		}
		if _, err := read(m, Mark{Index: has.Index, Term: has.Term + 1}); chat.CodeOf(err) != chat.Conflict {
			t.Errorf("%s gives a backup of another history %v", m.id, err)
		}
	}

	g := c.leader(1).host.group(1)
	if first := g.floor(); first > max(has.Index, g.logs.log.FirstIndex()) {
		t.Errorf("a compaction would begin the log at %d, behind %d", first, has.Index)
	}
	size := logSize{} // of a log with four times what it may have
	for i := range uint64(5) {
		size.grown(has.Index+i, cfg.LogBytesMax)
	}
	sized := &group{host: g.host, id: 1, machine: g.machine, logs: &logStore{log: g.logs.log, size: logSize{marks: size.marks, total: size.total}}}
	heard(0) // again, however long the test has taken
	if leader, follower := sized.archiveFloor(true), sized.archiveFloor(false); leader != has.Index || follower != has.Index+4 {
		t.Errorf("behind %d the leader keeps its log from %d, and a follower from %d", has.Index, leader, follower)
	}
	for _, ago := range []time.Duration{2 * archiveAway, -time.Hour} { // a wrong clock leaves a report that is dated in the future
		heard(ago)
		if leader := sized.archiveFloor(true); leader != has.Index+4 {
			t.Errorf("for a backup that reported %v ago, the leader keeps its log from %d", ago, leader)
		}
	}

	heard(2 * archiveGone)
	c.put(1, "after the backup")
	c.same(1, 3)
	cutAll(t, c)
	for _, m := range c.nodes {
		if _, err := read(m, has); chat.CodeOf(err) != chat.Expired {
			t.Errorf("%s has cut its log, and gives %v", m.id, err)
		}
		for _, forked := range []Mark{{has.Index, has.Term + 1, 0}, {has.Index, has.Term, 1}} {
			if _, err := read(m, forked); chat.CodeOf(err) != chat.Conflict {
				t.Errorf("%s has cut its log, and gives %v for %v", m.id, err, forked)
			}
		}
	}
}

// A follower that has taken a snapshot can report a higher applied index than the leader, up to the end of the leader's log.
func TestOnlyTheEndOfTheLeadersLogProvesAFork(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, testConfig())
	c.boot(1)
	c.put(1, "last command")
	leader := c.leader(1)
	r := leader.host.group(1).raft.Load()
	must(t, leader.host.group(1).appendEmpty(r, 0))
	last := r.LastIndex()
	if applied := leader.host.Applied(1); applied >= last {
		t.Fatalf("the leader has applied %d of %d entries, but the barrier should not count", applied, last)
	}
	for _, m := range c.nodes {
		if m.host.EndsBefore(t.Context(), 1, last) || m.host.EndsBefore(t.Context(), 1, last+100) != (m == leader) {
			t.Errorf("%s is wrong about the end of the log; the leader is %s", m.id, leader.id)
		}
	}
}
