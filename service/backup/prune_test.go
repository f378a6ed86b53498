package backup

import (
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/s3"
	"github.com/chatnode/chatnode/internal/net/s3/s3test"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/shard"
)

const decades = 30 * 365 * 24 * time.Hour

var skews = map[string]time.Duration{"far ahead": decades, "ahead": 4 * time.Hour, "equal": 0, "behind": -4 * time.Hour, "far behind": -decades}

// leftovers are objects of a backup that is either running or has crashed. Only their age tells which.
var leftovers = map[string]string{
	"full backup": fullDir + "19800101T000000Z/" + markerPrefix + "x",
	"snapshot":    snapshotsDir + "19800101T000000Z-x/g0001/000000.part",
	"increment":   logDir + "19800101/x" + draftSuffix,
	"table":       tableDir(1, nil) + "x",
}

func (s *scene) exists(name string) bool { return must(s.objects.stat(s.t.Context(), name)) != nil }

// The clocks of the backup and its destination differ. Pruning must spare what was just written, and remove it once it is abandoned.
func TestPruneMeasuresAgeWithTheDestinationsClock(t *testing.T) {
	t.Parallel()
	for clock, skew := range skews {
		s := newScene(t, 1, t.TempDir(), Options{})
		s.pass(skew)
		s.full()
		s.increment()
		for kind, name := range leftovers {
			s.age("", time.Minute)
			check(t, s.put(t.Context(), name, nil))
			_, err := s.Prune(t.Context(), time.Hour)
			if !s.exists(name) {
				t.Errorf("with a clock that is %s, pruning removed a running %s: %v", clock, kind, err)
			}
			s.age("", abandoned+time.Minute)
			if _, err := s.Prune(t.Context(), time.Hour); err != nil || s.exists(name) {
				t.Errorf("with a clock that is %s, pruning left an abandoned %s: %v", clock, kind, err)
			}
		}
	}
}

// The destination's clock was ahead during the last backup, or the destination is too full to tell its time.
func TestPruneWithADestinationInTrouble(t *testing.T) {
	t.Parallel()
	s := newScene(t, 1, t.TempDir(), Options{})
	s.full()
	s.age("", -decades)
	running := leftovers["full backup"]
	check(t, s.put(t.Context(), running, nil))
	_, err := s.Prune(t.Context(), time.Hour)
	if !s.exists(running) {
		t.Errorf("pruning removed a running backup: %v", err)
	}

	s = newScene(t, 1, t.TempDir(), Options{Layout: LayoutRows})
	s.full()
	s.full()
	s.pass(time.Hour)
	s.objects = hooked{s.objects, func(op, _ string) error {
		if op == "create" {
			return syscall.ENOSPC
		}
		return nil
	}}
	if got := must(s.Prune(t.Context(), time.Minute)); got.Backups != 1 {
		t.Errorf("on a full disk, pruning removed %+v, want one backup", got)
	}
}

// A backup finds the lease of a pruning. It waits for a recent one and ignores an old one, whatever its own clock says.
func TestLeaseIsMeasuredWithTheDestinationsClock(t *testing.T) {
	t.Parallel()
	for clock, skew := range skews {
		for age, wantWait := range map[time.Duration]bool{0: true, time.Hour: false} {
			s := &scene{t: t, Repository: open(t, t.TempDir(), Options{now: func() time.Time { return time.Now().Add(skew) }})}
			check(t, s.put(t.Context(), leasesDir+"x", nil))
			s.age(leasesDir, age)
			waited := false
			s.objects = hooked{s.objects, func(op, name string) error {
				if op == "stat" && name == leasesDir+"x" {
					waited = true
					return os.Remove(s.objects.locate(name))
				}
				return nil
			}}
			if err := s.awaitPruning(t.Context()); err != nil || waited != wantWait {
				t.Errorf("with a clock that is %s and a lease of age %v: waited=%v, %v", clock, age, waited, err)
			}
		}
	}
}

// The prune command runs on a machine whose clock is a day ahead of both the cluster and the destination.
func TestPruneDoesNotShortenTheWindowByItsOwnClock(t *testing.T) {
	t.Parallel()
	s := newScene(t, 1, t.TempDir(), Options{})
	s.pass(-24 * time.Hour)
	for range 3 {
		s.pass(time.Hour)
		s.age("", time.Hour)
		s.full()
	}
	s.age("", 21*time.Hour) // the destination now agrees with the cluster
	p := open(t, s.dest, Options{})
	p.o.now = func() time.Time { return time.Now().Add(24 * time.Hour) }
	if got := must(p.Prune(t.Context(), 21*time.Hour+30*time.Minute)); got.Backups != 1 {
		t.Errorf("pruning removed %d backups, want 1", got.Backups)
	}
}

// The destination's clock jumps while an incremental backup copies a snapshot, so pruning does take the snapshot for abandoned.
func TestIncrementDoesNotReferenceAPrunedSnapshot(t *testing.T) {
	t.Parallel()
	s := newScene(t, 2, t.TempDir(), Options{})
	s.full()
	s.talk("in the snapshots")
	s.CutLog(1)
	s.CutLog(2)
	s.Wrap = func(g shard.GroupID, to io.Writer) (io.Writer, error) {
		if g == 2 {
			s.Wrap = nil
			s.age(snapshotsDir, 2*abandoned)
			if must(s.Prune(t.Context(), 0)).Bytes == 0 {
				t.Error("the snapshot was not pruned")
			}
		}
		return to, nil
	}
	s.increment()
	s.wantRestored(newest, s.content(s.State))
	s.wantIntact()
}

// A user shares a file again while pruning is about to remove the unused copy of the same content.
func TestPruneSparesAnAttachmentThatIsStoredAgain(t *testing.T) {
	t.Parallel()
	s := newScene(t, 1, t.TempDir(), Options{Layout: LayoutRows})
	seq := s.share("twice")
	first := s.full()
	s.accept(redact(s.convs[0], "bob", seq))
	s.age("", time.Minute)
	s.full()
	check(t, os.RemoveAll(first.Path))
	pruning := open(t, s.dest, Options{})
	pruning.objects = hooked{pruning.objects, func(op, name string) error {
		if op == "create" && strings.HasPrefix(name, leasesDir) {
			s.share("twice")
			s.increment()
		}
		return nil
	}}
	if got := must(pruning.Prune(t.Context(), 0)); got.Files != 1 {
		t.Errorf("pruning removed %d files, want only the first preview", got.Files)
	}
	s.wantIntact()
}

// One object is damaged. Pruning keeps what its backup needs, so that a repair succeeds, and goes on once that backup has expired.
func TestPruneWithOneDamagedObject(t *testing.T) {
	t.Parallel()
	for kind, isVictim := range map[string]func(name string) bool{
		"manifest":          func(name string) bool { return strings.Contains(name, "/manifest.") },
		"names of a backup": func(name string) bool { return strings.HasPrefix(name, fullDir) && strings.Contains(name, "/names/") },
		"part":              func(name string) bool { return strings.HasPrefix(name, fullDir) && strings.Contains(name, "/g0001/") },
		"increment":         func(name string) bool { return strings.HasPrefix(name, logDir) },
		"names of a snapshot": func(name string) bool {
			return strings.HasPrefix(name, snapshotsDir) && strings.Contains(name, "/names/")
		},
	} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			s := newScene(t, 1, t.TempDir(), Options{})
			shareUntil := func(content string, backUp func()) {
				seq := s.share(content)
				backUp()
				s.accept(redact(s.convs[0], "bob", seq))
			}
			shareUntil("in a full backup", func() { s.full() })
			shareUntil("in a snapshot", func() { s.CutLog(1); s.increment() })
			shareUntil("in the log", func() { s.increment() })
			intact := map[string][]byte{}
			for _, name := range tree(t, s.dest) {
				if isVictim(name) {
					intact[name] = must(os.ReadFile(s.objects.locate(name)))
				}
			}
			damage := func() {
				for name := range intact {
					check(t, s.put(t.Context(), name, []byte("damaged")))
					s.markDamaged(t.Context(), name)
				}
			}
			damage()
			s.pass(2 * time.Hour)
			s.age("", 2*abandoned)
			s.full()
			if _, err := s.Prune(t.Context(), time.Hour); err != nil && chat.CodeOf(err) != chat.Corrupt {
				t.Fatal(err)
			}
			for name, content := range intact {
				check(t, s.put(t.Context(), name, content))
			}
			if v := s.wantIntact(); v.Backups != 2 || v.Increments != 2 || v.Files != 6 {
				t.Errorf("after the repair, the destination has %+v", v)
			}

			damage()
			s.talk("later")
			s.increment()
			s.pass(2 * time.Hour)
			must(s.Prune(t.Context(), time.Hour))
			for _, dir := range []string{damagedDir, snapshotsDir} {
				if left := tree(t, filepath.Join(s.dest, dir)); len(left) > 0 {
					t.Errorf("after the damaged backup has expired, %s has %q", dir, left)
				}
			}
			if v := s.wantIntact(); v.Backups != 1 {
				t.Errorf("%d backups are left, want 1", v.Backups)
			}
		})
	}
}

// The backup that would cover the beginning of the retention period is broken, so a restore needs the one before it and its increments.
func TestBrokenBackupDoesNotCoverTheWindow(t *testing.T) {
	t.Parallel()
	for kind, spoil := range map[string]func(s *scene, server *s3test.Server, name string){
		"missing":  func(s *scene, _ *s3test.Server, name string) { check(s.t, s.objects.remove(s.t.Context(), name)) },
		"marked":   func(s *scene, _ *s3test.Server, name string) { check(s.t, s.put(s.t.Context(), markerOf(name), nil)) },
		"archived": func(_ *scene, server *s3test.Server, name string) { server.Archive("b/"+name, s3test.DeepArchive) },
	} {
		for firstBroken, wantRemoved := range []int{0, 0, 1} {
			server := s3test.Start(t)
			s := newScene(t, 1, server.Address("b"), Options{Layout: LayoutRows})
			var fulls []*Full
			for range 4 {
				s.pass(time.Hour)
				fulls = append(fulls, s.full())
				s.talk("hello")
				s.increment()
			}
			for _, f := range fulls[firstBroken:3] {
				spoil(s, server, f.dir()+f.Groups[0].Parts[0].Name)
			}
			if got := must(s.Prune(t.Context(), 30*time.Minute)); got.Backups != wantRemoved || got.Increments != wantRemoved {
				t.Errorf("with objects %s from backup %d on, pruning removed %+v, want %d of each", kind, firstBroken, got, wantRemoved)
			}
		}
	}
}

// A lifecycle rule archives each daily backup before it leaves the retention period, with or without its manifests.
func TestArchivedBackupsExpire(t *testing.T) {
	t.Parallel()
	for _, archived := range []string{"/g0001/", "/"} {
		server := s3test.Start(t)
		s := newScene(t, 1, server.Address("b"), Options{Layout: LayoutRows})
		var objects []object
		for range 5 {
			objects = append(objects, must(s.objects.list(t.Context(), s.full().dir()))...)
			s.talk("hello")
			s.increment()
			s.pass(day)
		}
		s.full()
		for _, o := range objects {
			if strings.Contains(o.name, archived) {
				server.Archive("b/"+o.name, s3test.Glacier)
			}
		}
		if got, err := s.Prune(t.Context(), 30*time.Hour); got.Backups != 2 || got.Increments != 2 {
			t.Errorf("with %q archived, pruning removed %+v, want 2 of each: %v", archived, got, err)
		}
	}
}

// Increments are rare. One of them has stored an attachment shortly before a full backup ended, and has not been committed yet.
func TestPruneSparesTheAttachmentOfARareIncrement(t *testing.T) {
	t.Parallel()
	s := newScene(t, 1, t.TempDir(), Options{})
	s.full()
	s.talk("hello")
	s.increment()
	s.age("", 2*abandoned)
	check(t, s.put(t.Context(), unreferencedFile, nil))
	s.age(filesDir, time.Minute)
	s.full()
	for _, want := range []int64{0, 1} {
		if got := must(s.Prune(t.Context(), 0)); got.Files != want {
			t.Errorf("pruning removed %+v, want %d files", got, want)
		}
		s.age(filesDir, abandoned)
	}
}

// The destination accepts no objects, and has the lease of a pruning that crashed long ago.
func TestPruneWithoutALease(t *testing.T) {
	t.Parallel()
	for _, refusal := range []error{syscall.ENOSPC, os.ErrPermission, s3.ErrRejected} {
		s := newScene(t, 1, t.TempDir(), Options{Layout: LayoutRows})
		s.full()
		check(t, s.put(t.Context(), unreferencedFile, nil))
		check(t, s.put(t.Context(), leasesDir+"x", nil))
		s.age(filesDir, time.Hour)
		s.age(leasesDir, time.Hour)
		s.objects = hooked{s.objects, func(op, _ string) error {
			if op == "create" {
				return refusal
			}
			return nil
		}}
		if got, err := s.Prune(t.Context(), 0); err != nil || got.Files != 1 || s.exists(leasesDir+"x") {
			t.Errorf("%v: pruning removed %+v: %v", refusal, got, err)
		}
	}
}

// A full MinIO rejects even the empty object of a lease, and only pruning can make room.
func TestPruneAFullBucket(t *testing.T) {
	t.Parallel()
	server := s3test.Start(t)
	s := newScene(t, 1, server.Address("b"), Options{Layout: LayoutRows})
	s.full()
	check(t, s.put(t.Context(), unreferencedFile, nil))
	stored := time.Now().Unix() // S3 reports times in seconds, and the object must be older than the next backup
	wait.True(t, "the next second", func() bool { return time.Now().Unix() > stored })
	s.full()
	server.Intercept(func(w http.ResponseWriter, r *http.Request) bool {
		if r.Method == http.MethodPut {
			s3test.Reject(w, http.StatusInsufficientStorage, "XMinioStorageFull")
		}
		return r.Method == http.MethodPut
	})
	if got, err := s.Prune(t.Context(), 0); err != nil || got.Files != 1 {
		t.Errorf("pruning removed %+v: %v", got, err)
	}
}

// The credentials of a continuous backup may not delete the lease of a pruning that has crashed.
func TestEndedLeaseIsExaminedOnce(t *testing.T) {
	t.Parallel()
	s := &scene{t: t, Repository: open(t, t.TempDir(), Options{})}
	check(t, s.put(t.Context(), leasesDir+"x", nil))
	s.age(leasesDir, time.Hour)
	s.objects = hooked{s.objects, func(op, _ string) error {
		if op == "remove" {
			return os.ErrPermission
		}
		return nil
	}}
	for range 3 {
		check(t, s.awaitPruning(t.Context()))
	}
	if left := must(s.objects.list(t.Context(), logDir)); len(left) > 1 {
		t.Errorf("the rounds have left %v", left)
	}
}
