package backup

import (
	"context"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/backup/tail"
)

// Two backups of one Raft group end at various terms and indexes, and the nodes know whether the earlier one is in their history.
func TestForkIsFoundWhetherCloneIsAheadOrBehind(t *testing.T) {
	t.Parallel()
	s := newScene(t, 1, t.TempDir(), Options{})
	at := func(term, index uint64, termNS int64) *Full {
		return &Full{Manifest: Manifest{Level: 8, Groups: []Group{{Group: 1, Term: term, Index: index, TermNS: termNS}}}}
	}
	earlier := at(3, 10, 7)
	for _, tt := range []struct {
		later       *Full
		startOfTerm int64 // of term 3, according to the nodes
		isFork      bool
	}{
		{at(3, 10, 7), 7, false},
		{at(3, 20, 7), 7, false},
		{at(4, 20, 9), 7, false},
		{at(3, 9, 7), 7, false}, // the nodes have entry 10, which has no commands
		{at(2, 9, 6), 7, false},
		{at(3, 5, 7), 7, true},
		{at(3, 5, 8), 8, true},
		{at(3, 20, 8), 8, true},
		{at(2, 5, 6), 0, true},
		{at(2, 20, 6), 0, true},
		{at(4, 5, 9), 8, true},
		{at(4, 20, 9), 8, true},
	} {
		run := &fullBackup{Repository: s.Repository, src: endingSource{termSource{s.Cluster, tt.startOfTerm}, tt.later.Groups[0].Index + 1}}
		if fork := must(run.forkOf(t.Context(), tt.later, []logEnd{earlier.logEnd()})); (fork != nil) != tt.isFork {
			t.Errorf("%+v: the fork is %v", tt.later.Groups[0], fork)
		}
	}

	behind := at(3, 9, 0)
	behind.Level = 5 // at which the nodes cannot be asked
	if fork := must((&fullBackup{Repository: s.Repository}).forkOf(t.Context(), behind, []logEnd{earlier.logEnd()})); fork != nil {
		t.Errorf("being behind counts as a fork: %v", fork)
	}
}

// A clone takes a full backup between those of production, and both try to go on with incremental backups.
func TestCloneIsReportedAndDoesNotLockProductionOut(t *testing.T) {
	t.Parallel()
	notes := ""
	s := newScene(t, 1, t.TempDir(), verifying(Options{}, &notes))
	production, clone := termSource{s.Cluster, 7}, termSource{newScene(t, 1, t.TempDir(), Options{}).Cluster, 8}
	increment := func(src Source) error {
		_, err := s.Increment(t.Context(), src, func(*Full) {})
		return err
	}
	first := must(s.Take(t.Context(), production))
	wantError(t, increment(clone), chat.Conflict, "another leader")

	forked := must(s.Take(t.Context(), clone))
	if forked.ForkedFrom != fullDir+first.Name || !strings.Contains(notes, "WARNING: the destination has backups of two histories") {
		t.Errorf("the clone's backup is forked from %q, with the notes %q", forked.ForkedFrom, notes)
	}
	if v := must(s.Verify(t.Context())); !v.Forked || len(v.Faults) != 1 {
		t.Errorf("Verify returned %+v", v)
	}

	s.talk("in production")
	check(t, increment(production))
	wantError(t, increment(clone), chat.Conflict, "another leader")
	s.wantRestored(newest, s.content(s.State))
	if !s.lastFindings().Forked {
		t.Error("production's nodes do not learn of the fork")
	}

	check(t, s.removeBelow(t.Context(), forked.dir()))
	must(s.Take(t.Context(), production))
	s.wantIntact()
	if s.lastFindings().Forked {
		t.Error("the fork is reported after the clone's backup has been removed")
	}
}

// A clone's nightly backup is the latest one when a continuous backup is about to take its own.
func TestCloneDoesNotReplaceFullBackupsOfProduction(t *testing.T) {
	t.Parallel()
	s, taken := newScene(t, 1, t.TempDir(), Options{FullEvery: day}), 0
	check(t, s.following(t.Context(), termSource{s.Cluster, 7}, func(*Full) {}, func(f *follower) error {
		must(s.Take(t.Context(), termSource{s.Cluster, 8}))
		_, err := f.takeFull(t.Context(), Schedule{OnFull: func(*Full) { taken++ }})
		return err
	}))
	if taken != 1 {
		t.Errorf("the continuous backup took %d full backups", taken)
	}
}

// Release 0.8.0 has stored the backups of two histories in various orders, without recording that.
func TestUnrecordedForksAreReported(t *testing.T) {
	t.Parallel()
	for _, order := range []string{"F7 F8", "F7 I7 F8", "F7 I8", "F7 I7 I8", "F7 I7 I8 I8", "F0 I7 I8"} {
		s := newScene(t, 1, t.TempDir(), Options{})
		for step := range strings.FieldsSeq(order) {
			s.talk("more")
			s.pass(time.Minute)
			src := termSource{s.Cluster, int64(step[1] - '0')}
			if step[0] == 'I' { // of a continuous backup that was running before the other history appeared
				s.follow(func(ctx context.Context, f *follower) {
					f.src, f.at[0].TermNS = src, src.startNS
					must(f.catchUp(ctx))
				})
				continue
			}
			f := must(s.Take(t.Context(), src))
			f.ForkedFrom = ""
			check(t, s.put(t.Context(), f.dir()+manifestFile, must(f.Encode())))
		}
		if v := must(s.Verify(t.Context())); !v.Forked || !strings.Contains(fmt.Sprint(v.Faults), "two histories") {
			t.Errorf("%s: Verify returned %+v", order, v)
		}
		if pt, err := s.Point(t.Context(), newest); err != nil {
			wantError(t, err, chat.Corrupt, "rolled back")
		} else if !strings.Contains(fmt.Sprint(pt.Warnings()), "two histories") {
			t.Errorf("%s: a restore warns of %q", order, pt.Warnings())
		}
	}
}

// endingSource is a cluster whose logs end at an index.
type endingSource struct {
	Source
	last uint64
}

func (s endingSource) Log(ctx context.Context, ask tail.Ask, to io.Writer) error {
	if ask.After > s.last {
		return chat.E("read log", chat.Conflict, "the log ends earlier", nil)
	}
	return s.Source.Log(ctx, ask, to)
}
