package backup

import (
	"context"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/shard"
)

// storedTables lists the objects in the directory of tables, except for the names of the sources.
func (s *scene) storedTables() []object {
	list := must(s.objects.list(s.t.Context(), tablesDir))
	return slices.DeleteFunc(list, func(o object) bool { return strings.HasPrefix(path.Base(o.name), sourcePrefix) })
}

// wantOnlyUsedTables checks that the destination has exactly the tables that its backups reference.
func (s *scene) wantOnlyUsedTables() {
	s.t.Helper()
	var used []object
	for _, f := range must(s.List(s.t.Context())).Fulls {
		used = append(used, f.tables()...)
	}
	if diff := cmp.Diff(sizesOf(used), sizesOf(s.storedTables())); diff != "" {
		s.t.Errorf("tables (-referenced +stored):\n%s", diff)
	}
}

// age moves the modification times of the objects below a prefix back.
func (s *scene) age(prefix string, by time.Duration) {
	for _, o := range must(s.objects.list(s.t.Context(), prefix)) {
		check(s.t, os.Chtimes(s.objects.locate(o.name), time.Time{}, o.modified.Add(-by)))
	}
}

// newOrphans returns a scene with tables that the cluster still has, but that belong to an abandoned backup.
func newOrphans(t *testing.T) *scene {
	t.Helper()
	s := newHistory(t, t.TempDir(), Options{})
	check(t, os.RemoveAll(s.full().Path))
	s.age(tablesDir, 2*abandoned)
	return s
}

func TestDailyBackupsKeepOnlyTheirTables(t *testing.T) {
	t.Parallel()
	oldWriting, oldReading := withKeys()
	newWriting, newReading := withKeys()
	s := newScene(t, 1, t.TempDir(), oldWriting)
	contents := map[time.Time]string{}
	for day := range 14 {
		if day == 7 {
			s.reopen(newWriting)
		}
		seq := s.accept(fsmtest.Send(s.convs[0], "bob", newID(), fmt.Sprint("day ", day)))
		if day%3 == 2 {
			s.accept(redact(s.convs[0], "bob", seq-1))
		}
		f := s.full()
		if day == 7 && f.Written() != f.Stored() {
			t.Errorf("with a new key, a backup wrote %d of %d bytes", f.Written(), f.Stored())
		}
		contents[f.Ended] = s.content(s.State)
		must(s.Prune(t.Context(), 3*24*time.Hour))
		s.wantOnlyUsedTables()
		if day == 8 {
			both := open(t, s.dest, Options{Identities: slices.Concat(oldReading.Identities, newReading.Identities)})
			if v := must(both.Verify(t.Context())); len(v.Faults) > 0 {
				t.Errorf("with two keys, Verify finds %q", v.Faults)
			}
		}
		s.pass(24 * time.Hour)
	}
	s.reopen(newReading)
	kept := must(s.List(t.Context())).Fulls
	for _, f := range kept {
		s.wantRestored(f.Ended, contents[f.Ended])
	}
	if len(kept) != 4 {
		t.Errorf("%d backups are left, want 4", len(kept))
	}
}

func TestPruneSparesARunningBackup(t *testing.T) {
	t.Parallel()
	s := newOrphans(t)
	s.Wrap = func(_ shard.GroupID, to io.Writer) (io.Writer, error) {
		s.Wrap = nil
		must(open(t, s.dest, Options{now: s.Now}).Take(t.Context(), s.Cluster)) // a concurrent backup completes
		_, err := s.Prune(t.Context(), time.Millisecond)
		wantError(t, err, chat.Busy, "in progress")
		return to, nil
	}
	s.full()
	s.wantIntact()
}

func TestPruneNoticesABackupBeforeItRemovesTables(t *testing.T) {
	t.Parallel()
	for name, suspended := range map[string]bool{"a new backup": false, "one that seemed abandoned": true} {
		t.Run(name, func(t *testing.T) {
			s, marker := newOrphans(t), fullDir+"20200101T000000Z/"+markerPrefix+"x"
			before, other := len(s.storedTables()), open(t, s.dest, Options{})
			if suspended {
				check(t, s.put(t.Context(), marker, nil))
				s.age(fullDir, 2*abandoned)
			}
			s.objects = hooked{s.objects, func(op, name string) error {
				if op == "create" && strings.HasPrefix(name, leasesDir) { // the last moment at which a backup does not see the lease
					return other.put(t.Context(), marker, nil)
				}
				return nil
			}}
			_, err := s.Prune(t.Context(), 0)
			wantError(t, err, chat.Busy, "changed during pruning")
			if left := len(s.storedTables()); left != before || len(tree(t, filepath.Join(s.dest, leasesDir))) > 0 {
				t.Errorf("%d of %d tables are left, or a lease is", left, before)
			}
		})
	}
}

func TestBackupWaitsForTablesThatAreBeingRemoved(t *testing.T) {
	t.Parallel()
	s := newOrphans(t)
	pruning := open(t, s.dest, Options{})
	removing, proceed := make(chan struct{}), make(chan struct{})
	reached, release := sync.OnceFunc(func() { close(removing) }), sync.OnceFunc(func() { close(proceed) })
	pruning.objects = hooked{pruning.objects, func(op, name string) error {
		if op == "remove" && strings.HasPrefix(name, tablesDir) {
			reached()
			<-proceed
		}
		return nil
	}}
	var running sync.WaitGroup
	running.Go(func() { must(pruning.Prune(context.WithoutCancel(t.Context()), 0)) })
	<-removing
	s.objects = hooked{s.objects, func(op, name string) error {
		if op == "stat" && strings.HasPrefix(name, leasesDir) {
			release()
		}
		return nil
	}}
	_, err := s.Take(t.Context(), s.Cluster)
	release()
	running.Wait()
	check(t, err)
	s.wantRestored(newest, s.content(s.State))
}

func TestLeaseOfACrashedPruneEnds(t *testing.T) {
	p := open(t, t.TempDir(), Options{})
	check(t, p.put(t.Context(), leasesDir+"x", nil))
	synctest.Test(t, func(t *testing.T) {
		for _, want := range []time.Duration{leaseTime, 0} {
			began := time.Now()
			if err := (&fullBackup{Repository: p}).awaitPruning(t.Context()); err != nil || time.Since(began) != want {
				t.Errorf("a backup waited for %v, want %v: %v", time.Since(began), want, err)
			}
		}
	})
}

func TestBackupFailsIfATableDisappears(t *testing.T) {
	t.Parallel()
	s := newOrphans(t)
	s.Wrap = func(_ shard.GroupID, to io.Writer) (io.Writer, error) {
		return to, s.objects.remove(t.Context(), s.storedTables()[0].name)
	}
	if _, err := s.Take(t.Context(), s.Cluster); err == nil || !strings.Contains(err.Error(), "is missing") || countComplete(t, s.dest) > 0 {
		t.Errorf("Take returned %v", err)
	}
}

func TestPruneRemovesWhatAKilledBackupLeft(t *testing.T) {
	t.Parallel()
	s := newScene(t, 1, t.TempDir(), Options{})
	s.full()
	s.age(fullDir, time.Minute)
	draft := tableDir(1, nil) + "half-written" + draftSuffix
	check(t, s.put(t.Context(), draft, nil))
	if got := must(s.Prune(t.Context(), 0)); got.Tables != 0 {
		t.Errorf("before a backup could resume, pruning removed %+v", got)
	}
	check(t, s.put(t.Context(), fullDir+nextStamp(s.now(), must(s.List(t.Context())).Fulls[0].Name)+"/"+markerPrefix+"x", nil))
	s.pass(2 * superseded)
	s.age("", 2*superseded)
	_, err := s.Prune(t.Context(), 0)
	wantError(t, err, chat.Busy, "in progress")
	s.full()
	must(s.Prune(t.Context(), 0))
	s.wantOnlyUsedTables()

	s = newOrphans(t)
	must(s.Prune(t.Context(), 0))
	s.wantOnlyUsedTables()
}

// A backup with a lost table still protects its other tables, and does not keep those of pruned backups alive.
func TestPruneWithALostTable(t *testing.T) {
	t.Parallel()
	s := newHistory(t, t.TempDir(), Options{})
	check(t, s.put(t.Context(), configFile, repoConfig{formatTables, s.ID, LayoutTables}.encode()))
	check(t, s.put(t.Context(), tableDir(1, nil)+"unused", nil))
	f := s.full()
	check(t, s.objects.remove(t.Context(), f.tables()[0].name))
	if got := must(s.Prune(t.Context(), 0)); got.Tables != 1 || len(s.storedTables()) != len(f.tables())-1 {
		t.Errorf("pruning removed %+v and left %v", got, s.storedTables())
	}

	check(t, s.put(t.Context(), f.dir()+manifestFile, []byte("unreadable")))
	check(t, s.put(t.Context(), f.dir()+manifestCopyFile, []byte("unreadable")))
	_, err := s.Prune(t.Context(), 0)
	wantError(t, err, chat.Corrupt, manifestFile+" is corrupt")
	if len(s.storedTables()) == 0 {
		t.Error("pruning removed the tables of a backup whose manifest cannot be read")
	}
}
