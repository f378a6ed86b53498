package backup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/service/backup/tail"
	"github.com/chatnode/chatnode/service/files"
)

// stepping calls a function before each request to the destination.
type stepping struct {
	objects
	before func(op, name string)
}

func (s stepping) create(name string) (draft, error) {
	d, err := s.objects.create(name)
	return watchedDraft{d, func() { s.before("put", name) }}, err
}

func (s stepping) open(ctx context.Context, name string, offset, length int64) (io.ReadCloser, error) {
	s.before("get", name)
	return s.objects.open(ctx, name, offset, length)
}

func (s stepping) stat(ctx context.Context, name string) (*object, error) {
	s.before("stat", name)
	return s.objects.stat(ctx, name)
}

func (s stepping) list(ctx context.Context, prefix string) ([]object, error) {
	return collect(ctx, s, prefix)
}

func (s stepping) walk(ctx context.Context, prefix string, visit func(object) error) error {
	s.before("list", prefix)
	return s.objects.walk(ctx, prefix, visit)
}

func (s stepping) remove(ctx context.Context, name string) error {
	s.before("remove", name)
	return s.objects.remove(ctx, name)
}

// sharedScene has a destination in which every command has work to do. Each case of a test uses a copy of it.
type sharedScene struct {
	*scene
	old      time.Time    // a restore point that pruning removes
	oldFiles []files.Copy // its attachments
}

func newSharedScene(t *testing.T) *sharedScene {
	t.Helper()
	s := &sharedScene{scene: newScene(t, 1, t.TempDir(), Options{})}
	seq := s.share("only in the old backups")
	s.oldFiles = s.attachments()
	s.full()
	s.talk("in a snapshot")
	s.CutLog(1)
	s.increment()
	for range 3 {
		s.talk("in the old log")
		s.old = s.increment()
	}
	s.accept(redact(s.convs[0], "bob", seq))
	s.pass(time.Hour)
	s.full()
	s.share("in an increment")
	s.increment()
	s.pass(time.Hour)
	s.share("not backed up yet")
	return s
}

func (s *scene) attachments() (all []files.Copy) {
	v := must(must(s.State.Group(1)).View())
	defer v.Close()
	rows.ScanFiles(v, 1, rows.FileKey{}, func(f rows.File) bool {
		all = append(all, CopiesOf(&f)...)
		return true
	})
	return all
}

// copyDestination keeps the order of the modification times, which pruning relies on.
func (s *sharedScene) copyDestination(t *testing.T) string {
	t.Helper()
	dest := t.TempDir()
	check(t, os.CopyFS(dest, os.DirFS(s.dest)))
	for _, o := range must(s.objects.list(t.Context(), "")) {
		check(t, os.Chtimes(dest+"/"+o.name, time.Time{}, o.modified.Add(-time.Minute)))
	}
	return dest
}

// command is a command of the program, reduced to what it does with the destination. It returns nil for each acceptable outcome.
type command struct {
	name   string
	writes bool
	run    func(context.Context, *Repository) error
}

// commands returns every command. A dry run only plans a restore, and verify --deep is a verification followed by a restore.
func (s *sharedScene) commands() []command {
	verify := func(ctx context.Context, p *Repository) error {
		v, err := p.Verify(ctx)
		if err == nil && len(v.Faults) > 0 {
			return fmt.Errorf("faults: %q", v.Faults)
		}
		return err
	}
	return []command{
		{"verify", true, verify},
		{"backup", true, func(ctx context.Context, p *Repository) error { _, err := p.Take(ctx, s.Cluster); return err }},
		{"incremental", true, func(ctx context.Context, p *Repository) error {
			_, err := p.Increment(ctx, s.Cluster, func(*Full) {})
			return err
		}},
		{"follow", true, func(ctx context.Context, p *Repository) error {
			ctx, stop := context.WithCancel(ctx)
			defer stop()
			return p.Follow(ctx, s.Cluster, Schedule{Every: time.Hour, OnFull: func(*Full) {}, OnStart: stop})
		}},
		{"prune", true, func(ctx context.Context, p *Repository) error {
			if _, err := p.Prune(ctx, time.Minute); chat.CodeOf(err) != chat.Busy {
				return err
			}
			return nil
		}},
		{"list", false, func(ctx context.Context, p *Repository) error {
			c, err := p.List(ctx)
			for i := 0; err == nil && i < len(c.Fulls); i++ {
				err = c.Fulls[i].Fault
			}
			return err
		}},
		{"restore", false, func(ctx context.Context, p *Repository) error { return readPoint(ctx, p, newest, nil) }},
		{"restore of an old time", false, func(ctx context.Context, p *Repository) error {
			err := readPoint(ctx, p, s.old, s.oldFiles)
			isExplained := err != nil && (strings.Contains(err.Error(), "was pruned") || strings.Contains(err.Error(), "begin after the requested time"))
			if isExplained && !isCorruption(err) {
				return nil
			}
			return err
		}},
	}
}

// readPoint reads everything that a restore reads.
func readPoint(ctx context.Context, p *Repository, at time.Time, attachments []files.Copy) error {
	pt, err := p.Point(ctx, at)
	if err != nil {
		return err
	}
	if !at.IsZero() && !pt.Until.Equal(at) {
		return fmt.Errorf("the restore point ends at %v instead of %v", pt.Until, at)
	}
	if err := pt.Snapshot(ctx, 1, io.Discard); err != nil {
		return err
	}
	if err := pt.Tail(ctx, 1, pt.groups[0].snapshot.Index, func(tail.Entry) error { return nil }); err != nil {
		return err
	}
	for _, c := range attachments {
		r, err := pt.OpenFile(ctx, c)
		if err != nil {
			return err
		}
		r.Close()
	}
	return nil
}

// interleave pauses the first command before a request, and runs the second one until that ends or waits for the first. It returns the
// number of requests of the first command.
func (s *sharedScene) interleave(t *testing.T, dest string, first, second command, pauseAt int) (requests int) {
	t.Helper()
	o := Options{now: s.Now, FullEvery: 24 * time.Hour, VerifyEvery: time.Hour, Note: func(text string) {
		if strings.Contains(text, "damaged") || strings.Contains(text, "missing") {
			t.Errorf("%s with %s at request %d: %s", first.name, second.name, pauseAt, text)
		}
	}}
	a, b := open(t, dest, o), open(t, dest, o)
	blocked := make(chan struct{})
	resume := sync.OnceFunc(func() { close(blocked) })
	b.objects = stepping{b.objects, func(op, name string) {
		if op == "stat" && strings.HasPrefix(name, leasesDir) {
			resume()
		}
	}}
	var mu sync.Mutex
	var running sync.WaitGroup
	var errSecond error
	var where string
	a.objects = stepping{a.objects, func(op, name string) {
		mu.Lock()
		defer mu.Unlock()
		if requests++; requests != pauseAt {
			return
		}
		where = op + " " + name
		running.Go(func() {
			defer resume()
			errSecond = second.run(t.Context(), b)
		})
		<-blocked
	}}
	errFirst := first.run(t.Context(), a)
	running.Wait()
	if err := errors.Join(errFirst, errSecond); err != nil {
		t.Errorf("%s, paused for %s before %q: %v", first.name, second.name, where, err)
	}
	for _, name := range tree(t, dest) {
		if _, isMarker := markedBy(name); isMarker {
			t.Errorf("%s, paused for %s before %q, has left the marker %s", first.name, second.name, where, name)
		}
	}
	return requests
}

// pausePoints returns the requests before which to pause a command: all of them in the extended tier, and otherwise a sample.
func pausePoints(requests, sample int) (points []int) {
	step := max(requests/sample, 1)
	if require.IsExtended() {
		step = 1
	}
	for at := (step + 1) / 2; at <= requests; at += step {
		points = append(points, at)
	}
	return points
}

// Each command runs while each other one is paused in the same destination. Neither may report damage or fail, and no data may be lost.
func TestEveryPairOfCommands(t *testing.T) {
	t.Parallel()
	s := newSharedScene(t)
	commands := s.commands()
	for _, first := range commands {
		t.Run(first.name, func(t *testing.T) {
			t.Parallel()
			requests := s.interleave(t, s.copyDestination(t), first, first, 0)
			for _, second := range commands {
				if !first.writes && !second.writes {
					continue
				}
				sample := 1
				if first.name == "prune" || second.name == "prune" {
					sample = 4
				}
				for _, at := range pausePoints(requests, sample) {
					dest := s.copyDestination(t)
					s.interleave(t, dest, first, second, at)
					if err := commands[0].run(t.Context(), open(t, dest, Options{now: s.Now})); err != nil {
						t.Errorf("after %s with %s at request %d: %v", first.name, second.name, at, err)
					}
				}
			}
		})
	}
}

// The first backup of a destination meets another backup or a pruning, also after an earlier attempt was killed long ago.
func TestFirstBackupWithOtherCommands(t *testing.T) {
	t.Parallel()
	s := &sharedScene{scene: newScene(t, 1, t.TempDir(), Options{})}
	s.share("a file")
	killed := s.full()
	for _, name := range []string{manifestFile, manifestCopyFile} {
		check(t, s.objects.remove(t.Context(), killed.dir()+name))
	}
	s.age("", 2*abandoned)
	commands := map[string]command{}
	for _, c := range s.commands() {
		commands[c.name] = c
	}
	for _, c := range []struct {
		first, second string
		dest          func(*testing.T) string
	}{
		{"backup", "backup", (*testing.T).TempDir},
		{"incremental", "incremental", (*testing.T).TempDir},
		{"backup", "prune", s.copyDestination},
		{"prune", "backup", s.copyDestination},
	} {
		first, second := commands[c.first], commands[c.second]
		for _, at := range pausePoints(s.interleave(t, c.dest(t), first, second, 0), 4) {
			dest := c.dest(t)
			s.interleave(t, dest, first, second, at)
			if err := commands["verify"].run(t.Context(), open(t, dest, Options{now: s.Now})); err != nil {
				t.Errorf("after %s with %s at request %d: %v", c.first, c.second, at, err)
			}
		}
	}
}

// Pruning removes several increments at once, so one that is killed leaves a gap among those that no backup needs.
func TestInterruptedPruneLeavesNoDamage(t *testing.T) {
	t.Parallel()
	s := newSharedScene(t)
	c := must(s.List(t.Context()))
	check(t, os.RemoveAll(c.Fulls[0].Path))
	check(t, s.objects.remove(t.Context(), c.Increments[2].name))
	s.wantIntact()
}
