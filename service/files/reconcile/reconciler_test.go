package reconcile

import (
	"context"
	"crypto/sha256"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/internal/testkit/clockstep"
	"github.com/chatnode/chatnode/internal/testkit/filescan"
	"github.com/chatnode/chatnode/service/files"
	"github.com/chatnode/chatnode/service/files/quorum"
	"github.com/chatnode/chatnode/shard"
)

// rig is a reconciler of group 1 in virtual time, with the directories of two other replicas.
type rig struct {
	*testing.T
	*Reconciler
	root   string
	disk   stubbornDisk
	others [2]*files.Dir
	m      atomic.Pointer[shard.Map]

	mu     sync.Mutex // guards what follows, and is held by a view
	rows   *fsmtest.Store
	behind bool // the replica cannot catch up with a leader
	gone   bool // the group has left the node
	slow   bool // fetches do not get on
}

type view struct {
	fsm.Reader
	mu *sync.Mutex
}

func (v view) Close() error {
	v.mu.Unlock()
	return nil
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func withRig(t *testing.T, test func(*rig)) {
	t.Helper()
	t.Parallel()
	withSerialRig(t, test)
}

func withSerialRig(t *testing.T, test func(*rig)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		r := &rig{T: t, root: t.TempDir(), disk: stubbornDisk{FS: disk.OS}, rows: fsmtest.NewStore()}
		for i := range r.others {
			r.others[i] = must(files.Open(t.TempDir(), files.Options{}))
		}
		r.m.Store(must(shard.New(shard.Map{
			Cluster: "c", Epoch: 1, Level: uint32(fsm.LevelMax), Nodes: []shard.Node{{ID: "n", Client: "n:1", Peer: "n:2", State: shard.Active, Level: 3}},
			Groups: []shard.Group{{ID: 0, Epoch: 1, Replicas: []shard.NodeID{"n"}}, {ID: 1, Epoch: 1, Replicas: []shard.NodeID{"n"}}},
		}, shard.Spread(1))))
		clock := clockstep.New()
		r.Reconciler = New(must(files.Open(r.root, files.Options{Clock: clock, Disk: &r.disk})), Deps{
			Clock: clock, Map: r.m.Load, Logger: slog.New(slog.DiscardHandler),
			Holds: func(g shard.GroupID) bool { return g == 1 && !r.is(&r.gone) },
			CatchUp: func(context.Context, shard.GroupID) error {
				if r.is(&r.behind) {
					return errors.New("no leader")
				}
				return nil
			},
			View: func(shard.GroupID) (fsm.View, error) { r.mu.Lock(); return view{r.rows, &r.mu}, nil },
			Others: func(shard.GroupID) []quorum.Replica {
				for r.is(&r.slow) {
					time.Sleep(time.Second)
				}
				return []quorum.Replica{r.others[0], r.others[1]}
			},
			Fates: func(_ context.Context, g shard.GroupID, keys []rows.FileKey) ([]reads.Fate, error) {
				r.mu.Lock()
				defer r.mu.Unlock()
				q := reads.FateQuery{Files: keys}
				return q.Decode(must(reads.Answer(nil, r.rows, uint32(g), must(q.Request()))))
			},
			Replicas: func(shard.GroupID) []quorum.Replica { return []quorum.Replica{r.others[0], r.others[1]} },
		})
		ctx, stop := context.WithCancel(t.Context())
		var running sync.WaitGroup
		running.Go(func() { r.Reconciler.Run(ctx) })
		defer running.Wait()
		defer stop()
		r.pass(time.Second)
		test(r)
	})
}

func (r *rig) is(flag *bool) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return *flag
}

func (r *rig) set(flag *bool, to bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	*flag = to
}

func (r *rig) pass(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

// fileOf describes a file whose id is the first letter of its content.
func fileOf(content string) *rows.File {
	return &rows.File{Key: rows.FileKeyOf("g", chat.ClientID{content[0]}), Where: rows.OnNodes, Size: int64(len(content)), Sum: sha256.Sum256([]byte(content))}
}

func (r *rig) upload(content string, to ...*files.Dir) {
	f, h := fileOf(content), sha256.New()
	h.Write([]byte(content))
	for _, d := range to {
		w := must(d.Begin(r.Context(), files.Upload{Key: files.Key{FileKey: f.Key}, By: "ann", Length: f.Size}, files.Checkpoint{}))
		must(0, w.Write([]byte(content)))
		must(w.Sync(files.CheckpointOf(h, f.Size)))
		w.Close()
	}
}

// write changes a row as the machine does; a file that is nowhere loses its row.
func (r *rig) write(content string, where rows.Where, tell bool) {
	r.writeIn(1, content, where)
	if tell {
		r.Watcher(1).FileChanged(fileOf(content).Key)
	}
}

func (r *rig) writeIn(group uint32, content string, where rows.Where) {
	f := fileOf(content)
	f.Where = where
	key := f.Key.Row(group)
	r.mu.Lock()
	defer r.mu.Unlock()
	if where == 0 {
		must(0, r.rows.Delete(key))
		must(0, r.rows.Set(f.Key.Erased(group), nil))
	} else {
		must(0, r.rows.Set(key, fsm.AppendChecksum(key, rows.Append(nil, f))))
	}
}

// want checks where the content is on the disk: "stored", "unsent" or "".
func (r *rig) want(when, content, want string) {
	r.Helper()
	var got []string
	for _, path := range must(filescan.FilesWith(r.root, []byte(content))) {
		got = append(got, map[string]string{"": "stored", ".part": "unsent", ".state": "unsent"}[filepath.Ext(path)]) // a hash holds the last bytes
	}
	if strings.Join(slices.Compact(got), " ") != want {
		r.Errorf("%s %q is %q, want %q", when, content, got, want)
	}
}

func TestFilesFollowTheirRows(t *testing.T) {
	withRig(t, func(r *rig) {
		for _, content := range []string{"a canary", "brief canary", "cloud canary"} {
			r.upload(content, r.dir)
			r.write(content, rows.OnNodes, true)
		}
		r.write("brief canary", 0, true)
		r.pass(time.Minute)
		r.want("after its message", "a canary", "stored")
		r.want("erased at once,", "brief canary", "")
		r.write("a canary", 0, true)
		r.write("cloud canary", rows.InBucket, true)
		r.pass(time.Minute)
		r.want("erased, or in the bucket,", "canary", "")
	})
}

func TestDeletionIsRetriedWhenItsDirectoryCannotBeListed(t *testing.T) {
	withRig(t, func(r *rig) {
		r.upload("a canary", r.dir)
		r.write("a canary", rows.OnNodes, true)
		r.pass(time.Minute)
		slot := filepath.Dir(must(filescan.FilesWith(r.root, []byte("a canary")))[0])
		must(0, errors.Join(os.Rename(slot, slot+"-away"), os.WriteFile(slot, nil, 0o600)))
		r.write("a canary", 0, true)
		r.pass(time.Minute)
		must(0, errors.Join(os.Remove(slot), os.Rename(slot+"-away", slot)))
		r.pass(time.Minute)
		r.want("after the directory is readable again,", "a canary", "")
	})
}

func TestFailedDeletionIsRetried(t *testing.T) {
	withRig(t, func(r *rig) {
		r.upload("a canary", r.dir)
		r.upload("unsent canary", r.dir)
		r.write("a canary", rows.OnNodes, true)
		r.pass(time.Minute)
		r.disk.broken.Store(true)
		r.write("a canary", 0, true)
		r.write("unsent canary", 0, true)
		r.pass(time.Minute)
		r.disk.broken.Store(false)
		r.pass(sweepInterval)
		r.want("after the disk has recovered,", "canary", "")
	})
}

// stubbornDisk cannot remove files while it is broken.
type stubbornDisk struct {
	disk.FS
	broken atomic.Bool
}

func (d *stubbornDisk) Remove(name string) error {
	if d.broken.Load() {
		return os.ErrPermission
	}
	return d.FS.Remove(name)
}

// A slow replica may get an upload only after the others have sent and erased it.
func TestUploadAfterItsErasure(t *testing.T) {
	withRig(t, func(r *rig) {
		r.write("a canary", 0, true)
		r.pass(time.Minute)
		r.upload("a canary", r.dir)
		r.pass(sweepInterval + time.Minute)
		r.want("after a sweep", "a canary", "")
	})
}

func TestErasureOutlivesARestart(t *testing.T) {
	withRig(t, func(r *rig) {
		r.set(&r.behind, true) // this reconciler never gets to the erasure
		r.upload("a canary", r.dir, r.others[0])
		r.upload("waiting canary", r.dir, r.others[0])
		r.write("a canary", rows.OnNodes, true)
		r.write("a canary", 0, true)
		deps := r.deps
		deps.CatchUp = func(context.Context, shard.GroupID) error { return nil }
		restarted := New(must(files.Open(r.root, files.Options{})), deps)
		for range 2 {
			must(0, restarted.round(r.Context(), deps.Map(), 1))
		}
		r.want("erased before the restart,", "a canary", "")
		r.want("never sent,", "waiting canary", "unsent")
	})
}

func TestOldRowsDeleteNothing(t *testing.T) {
	withRig(t, func(r *rig) {
		r.upload("a canary", r.dir)
		r.write("a canary", rows.OnNodes, true)
		r.pass(time.Second)
		r.set(&r.behind, true)
		r.write("a canary", 0, true)
		r.Watcher(1).RowsReplaced()
		r.pass(time.Minute)
		r.want("while the replica is behind", "a canary", "stored")
		if !r.Status(1).Unknown {
			r.Error("it claims to know what it lacks")
		}
		r.set(&r.behind, false)
		r.pass(time.Minute)
		r.want("once it has caught up", "a canary", "")
	})
}

func TestMissingFilesAreFetched(t *testing.T) {
	withRig(t, func(r *rig) {
		r.upload("a rival's", r.dir)
		r.write("a canary", rows.OnNodes, false)
		r.Watcher(1).RowsReplaced()
		r.pass(time.Minute)
		if got := r.Status(1); got != (Status{Lost: 1}) {
			r.Errorf("without a copy anywhere the status is %+v", got)
		}
		r.upload("a canary", r.others[1])
		r.pass(2 * time.Minute)
		r.want("fetched,", "a canary", "stored")
		r.want("with other bytes under its id", "a rival's", "")
		if got := r.Status(1); got != (Status{}) {
			r.Errorf("afterwards the status is %+v", got)
		}
		r.set(&r.gone, true)
		r.pass(time.Minute)
		r.want("when the group has left", "a canary", "")
	})
}

func TestUnsentUploadsEnd(t *testing.T) {
	withRig(t, func(r *rig) {
		r.upload("a canary", r.dir, r.others[0])
		r.upload("forgotten canary", r.dir)
		r.write("forgotten canary", 0, false)
		r.Watcher(1).RowsReplaced()
		r.pass(time.Minute)
		r.want("erased before a snapshot,", "forgotten canary", "")
		r.pass(files.UnsentTTL - time.Hour)
		r.want("within a day", "a canary", "unsent")
		r.pass(2 * time.Hour)
		r.want("after a day", "a canary", "")
	})
}

func TestUnsentUploadsUnderAWrongClock(t *testing.T) {
	for _, gone := range []bool{false, true} {
		withSerialRig(t, func(r *rig) {
			r.set(&r.gone, gone)
			r.upload("before", r.dir)
			correct := clockstep.Ahead(r.deps.Clock, 730*24*time.Hour)
			r.upload("during", r.dir)
			r.pass(2 * time.Hour)
			correct()
			r.pass(time.Hour)
			r.want("after the correction", "before", "unsent")
			r.want("after the correction", "during", "unsent")
			r.pass(files.UnsentTTL + time.Hour)
			r.want("a day later", "before", "")
			r.want("a day later", "during", "")
		})
	}
}

func TestScrubReplacesDamagedCopies(t *testing.T) {
	withRig(t, func(r *rig) {
		c := files.CopyOf(fileOf("a canary"))
		r.upload("a canary", r.dir)
		r.write("a canary", rows.OnNodes, true)
		r.pass(time.Second)
		must(0, os.WriteFile(filepath.Join(r.root, c.Name().Path()), []byte("a canarY"), 0o600))
		must(0, r.scrub(r.Context(), c.Slot()))
		r.pass(time.Minute)
		r.want("as the last copy", "a canarY", "stored")
		must(0, r.others[0].Put(c, strings.NewReader("a canary")))
		r.pass(2 * time.Minute)
		r.want("repaired,", "a canary", "stored")
	})
}
