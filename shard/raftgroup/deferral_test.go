package raftgroup

import (
	"slices"
	"testing"
	"time"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/testkit/wait"
)

var (
	readPosition = fsm.Encode(nil, conv.Marks{Conv: "a"})
	notified     = fsm.Encode(nil, user.Pushed{User: "ann"})
	record       = fsm.Encode(nil, user.Due{User: "ann"})
)

func TestDeferredCommandsShareEntries(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, calmConfig())
	c.boot(1)
	c.put(1, "first")
	p := newProposer(c.leader(1).host.group(1)) // the upkeep does not know this one, so the test controls the ticks
	defer p.stop()
	p.begin()
	p.tick(1)
	results := make(chan error, deferredPerGroup+1)
	propose := func(cmds ...[]byte) {
		for _, cmd := range cmds {
			p.propose(cmd, func(_ fsm.Result, err error) { results <- err })
		}
	}
	entries := uint64(0)
	wantEntry := func(what string, commands int) {
		t.Helper()
		entries++
		wait.True(t, what, func() bool {
			p.mu.Lock()
			defer p.mu.Unlock()
			return p.told >= entries
		})
		if len(results) != commands {
			t.Fatalf("%s has %d commands, want %d", what, len(results), commands)
		}
		for range commands {
			if err := <-results; err != nil {
				t.Fatalf("%s: %v", what, err)
			}
		}
	}
	wantDeferred := func(cmds ...[]byte) {
		t.Helper()
		propose(cmds...)
		p.mu.Lock()
		defer p.mu.Unlock()
		if p.due() || p.taken != entries {
			t.Fatalf("%d commands after entry %d are not deferred", len(cmds), entries)
		}
	}

	propose(readPosition)
	wantEntry("the entry of a quiet group", 1)

	wantDeferred(readPosition, notified)
	propose(command("message"))
	wantEntry("the entry of a message", 3)

	wantDeferred(notified, notified)
	p.tick(1)
	wantEntry("the entry of a tick", 2)

	for range deferredPerGroup {
		wantDeferred(notified)
	}
	propose(notified)
	wantEntry("the entry of many deferred commands", deferredPerGroup+1)

	wantDeferred(notified)
	p.pause(time.Minute)
	wantEntry("the entry before a leadership transfer", 1)
	p.resume()

	p.tick(1)
	propose(readPosition)
	wantEntry("the entry after a quiet tick", 1)

	propose(record)
	wantEntry("the entry of a record in a quiet group", 1)

	for range busyCommands {
		propose(command("message"))
		wantEntry("the entry of a message", 1)
	}
	p.tick(1)
	p.set(func() { p.timeout = time.AfterFunc(time.Hour, func() {}) }) // the test ends the brief deferrals
	wantDeferred(record, readPosition)
	p.tick(1)
	wantDeferred(notified)
	propose(command("message"))
	wantEntry("the entry of a message in a busy group", 4)
	wantDeferred(readPosition)
	p.endBriefDeferral()
	wantEntry("the entry after a brief deferral", 1)
	wantDeferred(readPosition)
	propose(fsm.Encode(nil, user.Due{User: "ann", News: slices.Repeat([]user.News{{User: "ann", Conv: "a", No: 1}}, user.NewsMax)}))
	wantEntry("the entry of a full batch of records", 2)

	p.tick(deferredPerNode)
	propose(notified)
	wantEntry("the first entry on a node with many groups", 1)
	wantDeferred(notified)
	propose(notified)
	wantEntry("the second entry on a node with many groups", 2)
}

func TestDeferredCommandsNeedNoOtherTraffic(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, calmConfig())
	c.boot(1)
	wait.True(t, "commands during three ticks", func() bool {
		c.put(1, string(readPosition))
		p := c.leader(1).host.group(1).proposer
		p.mu.Lock()
		defer p.mu.Unlock()
		return p.clock >= 3*upkeepEvery
	})
}

// The messages of a busy group stop, and the upkeep does not tick. A deferred command still gets its entry.
func TestBriefDeferralEnds(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, calmConfig())
	c.boot(1)
	c.put(1, "first")
	p := newProposer(c.leader(1).host.group(1))
	defer p.stop()
	p.begin()
	p.set(func() { p.busy, p.mayDefer = true, deferredPerGroup })
	results := make(chan error, 1)
	p.propose(record, func(_ fsm.Result, err error) { results <- err })
	wait.True(t, "the result", func() bool { return len(results) == 1 })
}
