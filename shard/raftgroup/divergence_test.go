package raftgroup

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
	"github.com/chatnode/chatnode/shard/store/seglog"
	"github.com/chatnode/chatnode/shard/store/storetest"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// image copies a directory, and returns the function that puts the copy back.
func image(t *testing.T, dir string) (revert func()) {
	t.Helper()
	saved := filepath.Join(t.TempDir(), "image")
	wait.True(t, "a copy", func() bool { return errors.Join(os.RemoveAll(saved), os.CopyFS(saved, os.DirFS(dir))) == nil })
	return func() { must(t, errors.Join(os.RemoveAll(dir), os.CopyFS(dir, os.DirFS(saved)))) }
}

// leadWith elects m in group 1 with the vote of another node.
func (m *member) leadWith(voter *member) {
	wait.True(m.c.t, "a connection", func() bool { return m.host.hub.Connected(voter.id) })
	m.host.group(1).trans.Load().Elect()
	wait.True(m.c.t, "a leader", func() bool { return m.host.IsLeader(1) })
}

func (m *member) awaitHistorySaved() {
	wait.True(m.c.t, "the stored history", func() bool { return m.host.group(1).historySaved.Load() >= m.host.Applied(1) })
}

func (m *member) wantDiverged(t *testing.T, reason string) {
	t.Helper()
	wait.True(t, "the replica stops", func() bool { return len(m.host.Diverged()) > 0 && len(m.host.Groups()) == 0 })
	if got := m.host.Diverged()[0]; got.Group != 1 || !strings.Contains(got.Reason, reason) {
		t.Errorf("diverged: %+v, want %q", got, reason)
	}
	if _, err := m.host.View(1); err == nil {
		t.Error("a diverged replica can be read")
	}
}

// rebuildAndLead gives m an empty directory and a snapshot from the leader. It then restarts m before the next audit, and elects it.
func (c *cluster) rebuildAndLead(t *testing.T, m, leader *member) {
	t.Helper()
	c.put(1, "beyond the other history")
	must(t, leader.forceCut(leader.host.Applied(1)))
	index := leader.host.Applied(1)
	m.kill()
	must(t, errors.Join(os.RemoveAll(m.dir), os.MkdirAll(m.dir, 0o700)))
	m.start(1)
	c.put(1, "after the snapshot")
	wait.True(t, "the snapshot", func() bool { return m.host.Applied(1) >= index })
	if h := m.host.group(1).logs.history.get(); h.termAt(1) == 0 {
		t.Errorf("after the snapshot, the history is %v", h)
	}
	leader.kill()
	m.kill()
	leader.start(1)
	m.start(1)
	m.leadWith(leader)
}

// TestForkStopsTheReturningReplica rolls n1 back while n2, the only other node with its latest entries, is down.
func TestForkStopsTheReturningReplica(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name                     string
		sameTerm, crash, compact bool
		rebuilt                  bool // the last leader got its data from a snapshot
		reason                   string
	}{
		{name: "later term", reason: "was committed in both term 2 and term 3"},
		{name: "same term", sameTerm: true, reason: "two leaders were elected in term 3"},
		{name: "the state was not flushed", crash: true, reason: "was committed in both"},
		{name: "only a snapshot is left", compact: true, reason: "was committed in both"},
		{name: "the leader was built from a snapshot", rebuilt: true, reason: "was committed in both"},
		{name: "the same, in one term", rebuilt: true, sameTerm: true, reason: "two leaders were elected in term 3"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			c := newCluster(t, 3, steadyConfig())
			n1, n2, n3 := c.bootLed(1), c.nodes[1], c.nodes[2]
			c.put(1, "first")
			c.same(1, 1)
			n3.kill()
			rollBack, loseState := image(t, n1.dir), image(t, filepath.Join(n2.dir, "state"))
			restart := func(voter *member) {
				voter.kill()
				n1.kill()
				voter.start(1)
				n1.start(1)
				n1.leadWith(voter)
			}
			if tt.sameTerm {
				restart(n2)
			}
			c.put(1, "acknowledged")
			c.same(1, 2)
			n2.awaitHistorySaved()
			n2.kill()
			n1.kill()
			rollBack()
			if tt.crash {
				loseState()
			}
			restart(n3)
			c.put(1, "other")
			if tt.rebuilt {
				c.rebuildAndLead(t, n3, n1)
			}
			if tt.compact {
				n1.awaitHistorySaved()
				must(t, n1.forceCut(n1.host.Applied(1)))
				restart(n3)
			}

			n2.start(1)
			n2.wantDiverged(t, tt.reason)
			c.put(1, "later")
			must(t, n2.host.Remove(1))
			n2.kill()
			n2.start(1)
			n2.wantDiverged(t, tt.reason)
			log, err := n2.logs.Group(1)
			must(t, err)
			var kept []byte
			must(t, EachEntry(log, 0, log.LastIndex(), func(_, _ uint64, batch []byte) error { kept = append(kept, batch...); return nil }))
			if text := string(kept); !strings.Contains(text, "acknowledged") || strings.Contains(text, "other") || strings.Contains(text, "later") {
				t.Errorf("the log of the diverged replica holds %q", text)
			}
			if len(n1.host.Diverged())+len(n3.host.Diverged()) > 0 {
				t.Error("the majority has stopped")
			}
		})
	}
}

// TestCommittedEntriesAreNotOverwritten covers leaders of older releases, which do not send their history.
func TestCommittedEntriesAreNotOverwritten(t *testing.T) {
	t.Parallel()
	l, err := seglog.Open("log", seglog.Options{FS: storetest.NewCrashFS()})
	must(t, err)
	defer l.Close()
	g, err := l.Group(1)
	must(t, err)
	must(t, g.Append(storetest.Entries(1, 1, 10)))
	s, reason := newLogStore(g, "n1", func(err error) { t.Errorf("fatal: %v", err) }), ""
	s.truncated, s.diverged = func(uint64) {}, func(r string) { reason = r }
	s.history.commit(7, 1)
	must(t, s.DeleteRange(8, 10))
	if err := s.DeleteRange(7, 7); err == nil || g.LastIndex() != 7 || !strings.Contains(reason, "entry 7") {
		t.Errorf("error %v and reason %q; the log ends at %d", err, reason, g.LastIndex())
	}
}

// digesting is a tally with a digest of its own.
type digesting struct {
	tally
	digest uint64
}

func (m *digesting) Apply(w fsm.Writer, index uint64, payload []byte, dst []fsm.Result) ([]fsm.Result, error) {
	w.(fsm.Digester).Digest(m.digest)
	return m.tally.Apply(w, index, payload, dst)
}

func (m *digesting) Replay(w fsm.Writer, index uint64, payload []byte) error {
	_, err := m.Apply(w, index, payload, nil)
	return err
}

func TestReplicaWithAnotherDigestStops(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name    string
		odd     int
		oneDown bool
	}{{"follower", 1, false}, {"leader", 0, false}, {"tie", 1, true}} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			c := newCluster(t, 3, steadyConfig())
			odd := c.nodes[tt.odd]
			c.mach = func(m *member, g shard.GroupID) fsm.Machine {
				if m == odd {
					return &digesting{tally{group: g}, 1}
				}
				return &digesting{tally{group: g}, 2}
			}
			c.bootLed(1)
			if tt.oneDown {
				c.nodes[2].kill()
			}
			c.put(1, "first")
			odd.wantDiverged(t, "its conversations differ")
			for _, m := range c.others(odd) {
				if m.host != nil && len(m.host.Diverged()) > 0 {
					t.Errorf("%s has stopped too", m.id)
				}
			}
		})
	}
}

// TestHistorySurvivesTruncation reads the history of a log with a term for every three entries, before and after its beginning is gone.
func TestHistorySurvivesTruncation(t *testing.T) {
	t.Parallel()
	m := newCluster(t, 1, testConfig()).nodes[0]
	m.start()
	log, err := m.logs.Group(1)
	must(t, err)
	state, err := m.state.Group(1)
	must(t, err)
	var want []termStart
	for i := uint64(1); i <= 120; i++ {
		e := store.LogEntry{Index: i, Term: (i + 2) / 3, AppendedAtNS: int64(i)}
		must(t, log.Append([]store.LogEntry{e}))
		if i%3 == 1 {
			want = append(want, termStart{e.Term, i, e.AppendedAtNS})
		}
	}
	must(t, state.Begin().Commit(101, 34))
	read := func(want []termStart) history {
		t.Helper()
		h, err := readHistory(log, state, log.LastIndex())
		if err != nil || h.committed != 101 || !slices.Equal(h.terms, want) {
			t.Fatalf("history = %v, %v; want the terms %v", h, err, want)
		}
		return h
	}
	h := read(want[len(want)-historyTermsMax:])
	must(t, log.DeleteRange(1, 100))
	read(append([]termStart{{Term: 34, Index: 101}}, want[34:]...)) // as after an upgrade
	h.truncate(0)
	must(t, log.Set(historyKey, h.encode(nil)))
	read(want[len(want)-historyTermsMax:])
}

func TestHistoriesOfOneGroupDoNotConflict(t *testing.T) {
	t.Parallel()
	leader := history{20, []termStart{{1, 1, 0}, {2, 2, 20}, {5, 10, 50}}}
	for _, other := range []history{
		{},
		{9, []termStart{{1, 1, 0}, {2, 2, 20}, {3, 10, 30}}}, // a deposed leader's uncommitted entries
		{15, []termStart{{5, 15, 0}}},                        // a snapshot
		{40, []termStart{{5, 10, 50}, {7, 21, 70}}},          // the leader has been deposed
		{90, []termStart{{9, 90, 0}}},
	} {
		if reason := fmt.Sprint(leader.conflict(&other), other.conflict(&leader)); reason != "" {
			t.Errorf("%v: %s", other, reason)
		}
	}
}

func TestInheritTerms(t *testing.T) {
	t.Parallel()
	whole := []termStart{{1, 1, 0}, {2, 2, 20}, {5, 10, 50}, {6, 18, 60}}
	for _, tt := range []struct{ own, leader, want []termStart }{
		{[]termStart{{5, 15, 0}}, whole, whole[:3]},
		{[]termStart{{5, 15, 0}, {6, 18, 60}}, whole[:3], whole},
		{whole[2:], whole, whole},
		{whole, whole, whole},
		{whole[2:], []termStart{{5, 10, 0}}, whole[2:]}, // the leader knows less
		{whole[2:], whole[:2], whole[2:]},               // terms 3 and 4 may have entries
		{nil, whole, nil},
	} {
		h := history{15, tt.own}
		if grew := h.inherit(&history{9, tt.leader}); !slices.Equal(h.terms, tt.want) || grew == slices.Equal(tt.own, tt.want) {
			t.Errorf("%v and %v give %v, %v", tt.own, tt.leader, h.terms, grew)
		}
	}
}

func FuzzDecodeHistory(f *testing.F) {
	f.Add((&history{3, []termStart{{1, 1, 0}, {2, 2, 7}}}).encode(nil))
	f.Fuzz(func(t *testing.T, b []byte) {
		if h, ok := decodeHistory(b); ok && !slices.Equal(h.encode(nil), b) {
			t.Errorf("%x was decoded as %v", b, h)
		}
	})
}

func TestDigestsAreRepeatedDuringADispute(t *testing.T) {
	t.Parallel()
	for theirs, want := range map[uint64]bool{1: false, 2: true} {
		d := digests{own: []span{{1, 1, 1}}}
		d.hear("n2", []span{{1, 1, theirs}})
		d.disputes()
		if _, repeated := d.takeUnsent(nil); repeated != want {
			t.Errorf("with the digests 1 and %d, repeated = %t", theirs, repeated)
		}
	}
}
