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

// cutAll cuts the logs of all nodes behind what is applied, as soon as that is possible.
func cutAll(t *testing.T, c *cluster) {
	t.Helper()
	lead := c.leader(1)
	index := lead.host.Applied(1)
	for _, m := range append([]*member{lead}, c.others(lead)...) { // the others need the entry that its cut appends
		wait.True(t, "the log of "+string(m.id)+" to be cut", func() bool {
			err := m.host.CutBehind(1, index, true)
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
	if err := lead.host.CutBehind(1, index, true); chat.CodeOf(err) != chat.Busy {
		t.Errorf("a patient cut gave %v", err)
	}
	if err := lead.host.CutBehind(1, index, false); err != nil {
		t.Fatal(err)
	}
	if first := lead.host.group(1).logs.log.FirstIndex(); first <= index {
		t.Errorf("the log begins at %d, want it behind %d", first, index)
	}
	away.start(1)
	c.put(1, "c")
	c.same(1, 3)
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
		return follower.host.CutBehind(1, index, false) == nil && follower.host.group(1).logs.log.FirstIndex() > index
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
		wait.True(t, "the truncation", func() bool { return cutter.host.CutBehind(1, index, false) == nil })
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
