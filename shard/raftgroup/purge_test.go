package raftgroup

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/shard/store"
)

func (m *member) forceCut(index uint64) error {
	_, err := m.host.CutBehind(1, index, index, index)
	return err
}

// cutAll cuts the logs of all nodes behind what is applied, as soon as that is possible.
func cutAll(t *testing.T, c *cluster) {
	t.Helper()
	lead := c.leader(1)
	index := lead.host.Applied(1)
	for _, m := range append([]*member{lead}, c.others(lead)...) { // the others need the entry that its cut appends
		wait.True(t, "the log of "+string(m.id)+" to be cut", func() bool {
			_, err := m.host.CutBehind(1, index, 0, 0)
			deposed := errors.Is(err, errNotLeader) || errors.Is(err, errLost)
			if err != nil && chat.CodeOf(err) != chat.Busy && !errors.Is(err, errInstalling) && !deposed {
				t.Fatal(err)
			}
			return err == nil && m.host.group(1).logs.log.FirstIndex() > index
		})
		var e store.LogEntry
		if err := m.host.group(1).logs.log.Entry(index, &e); !errors.Is(err, store.ErrNotFound) {
			t.Errorf("%s has entry %d still: %v", m.id, index, err)
		}
	}
}

// TestCutBehind cuts the logs of a group in which nothing happens, before and after a restart,
// and the group goes on from there.
func TestCutBehind(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, testConfig())
	c.boot(1)
	for i := range 5 {
		c.put(1, fmt.Sprint("a", i))
	}
	cutAll(t, c)
	c.put(1, "b")
	c.same(1, 6)
	for _, m := range c.nodes {
		m.kill()
		m.start(1)
	}
	cutAll(t, c)
	c.put(1, "c")
	c.same(1, 7)
	for _, m := range c.nodes {
		m.kill()
		m.start(1)
	}
	c.put(1, "d")
	c.same(1, 8)
}

// TestCutWaitsForWhoLags: a patient cut leaves what a member lacks, and another does not.
func TestCutWaitsForWhoLags(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, steadyConfig())
	c.bootLed(1)
	c.put(1, "a")
	c.same(1, 1)
	lead := c.leader(1)
	away := c.others(lead)[0]
	away.kill()
	c.put(1, "b")
	index := lead.host.Applied(1)
	// The leader needs the last entry that the member has, too.
	if reached, err := lead.host.CutBehind(1, index, 0, 0); err != nil || reached >= index-1 || lead.host.group(1).logs.log.FirstIndex() >= index {
		t.Errorf("a patient cut behind %d reached %d: %v", index, reached, err)
	}
	must(t, lead.forceCut(index))
	if first := lead.host.group(1).logs.log.FirstIndex(); first <= index {
		t.Errorf("the log begins at %d, want it behind %d", first, index)
	}
	away.start(1)
	c.put(1, "c")
	c.same(1, 3)
}

func TestCutSparesBackups(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, testConfig())
	m := c.bootLed(1)
	for i := range 20 {
		c.put(1, fmt.Sprint(i))
	}
	for _, tt := range []struct {
		name           string
		backups        [][]uint64
		due, old, want uint64
	}{
		{"the backup does not list the group yet", [][]uint64{{}}, 0, 0, 0},
		{"nothing is due", [][]uint64{{4}}, 0, 0, 4},
		{"the backup has what is due", [][]uint64{{6}}, 6, 9, 6},
		{"another backup has stopped", [][]uint64{{6}, {9}}, 8, 12, 9},
		{"the backup is taking its snapshot", [][]uint64{{0}}, 10, 14, 14},
		{"the entries are gone already", [][]uint64{{6}}, 0, 0, 14},
	} {
		var archives []Archive
		for _, indexes := range tt.backups {
			archives = append(archives, Archive{Indexes: indexes, Heard: time.Now()})
		}
		m.host.KeepLogsFor(archives)
		reached, err := m.host.CutBehind(1, 18, tt.due, tt.old)
		if first := m.host.group(1).logs.log.FirstIndex(); err != nil || reached != tt.want || first != tt.want+1 {
			t.Errorf("%s: reached %d, want %d; the log begins at %d: %v", tt.name, reached, tt.want, first, err)
		}
	}
}

func TestFollowerCutsTheLastEntryOfAnIdleGroup(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, testConfig())
	c.boot(1)
	c.put(1, "deleted")
	c.same(1, 1)
	follower := c.others(c.leader(1))[0]
	index := follower.host.Applied(1)
	wait.True(t, "the truncation", func() bool {
		return follower.forceCut(index) == nil && follower.host.group(1).logs.log.FirstIndex() > index
	})
}

func TestIdleGroupServesReadsAfterACut(t *testing.T) {
	t.Parallel()
	for _, byLeader := range []bool{true, false} {
		c := newCluster(t, 3, testConfig())
		c.boot(1)
		c.put(1, "deleted")
		c.same(1, 1)
		lead := c.leader(1)
		cutter, index := lead, lead.host.Applied(1)
		if !byLeader {
			cutter = c.others(lead)[0]
		}
		wait.True(t, "the truncation", func() bool { return cutter.forceCut(index) == nil })
		wait.True(t, "the commit of the empty entry", func() bool { return lead.host.group(1).raft.Load().CommitIndex() > index })
		var err error
		wait.True(t, "a read without an election", func() bool {
			ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
			defer cancel()
			err = c.leader(1).host.ReadIndex(ctx, 1)
			return !errors.Is(err, errReadLost)
		})
		if err != nil {
			t.Errorf("cut by the leader %v: %v", byLeader, err)
		}
	}
}
