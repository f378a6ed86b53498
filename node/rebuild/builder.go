package rebuild

import (
	"context"
	"errors"
	"io"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"

	"golang.org/x/sync/semaphore"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/internal/tuning/memlimit"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/node/fdbudget"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/service/files"
	"github.com/chatnode/chatnode/service/files/offload"
	"github.com/chatnode/chatnode/shard/store"
)

// groupsAtOnce returns how many Raft groups this machine builds concurrently.
func groupsAtOnce() int {
	if memlimit.Small() {
		return 1
	}
	return min(max(runtime.GOMAXPROCS(0), 2), 8)
}

// builder takes the steps for the Raft groups in one data directory. It runs at most one request for each group at a time.
type builder struct {
	o     Options
	dir   *store.Dir
	work  string // directory of the journals and temporary stores
	src   Source
	point *backup.Point // the backup in src; nil if there is none, or if damage is an error
	later *backup.Deletions
	old   *localDir // nil unless the node has data of the old cluster
	nodes []caller  // of the new cluster
	self  int       // index into nodes

	bucket    *offload.Store      // nil without files.s3
	uploading *semaphore.Weighted // see [newUploadLimit]

	reserve *store.Reserve
	stores  datadir.Stores
	files   *files.Dir
	scratch scratch
	spare   atomic.Pointer[backup.LaterState]
}

// open opens the stores. Writes wait for free disk space until ctx ends.
func (b *builder) open(ctx context.Context) (err error) {
	if err := b.dropTemporary(); err != nil {
		return err
	}
	if err := b.o.Disk.MkdirAll(b.work, 0o700); err != nil {
		return err
	}
	if err := disk.SyncDir(b.o.Disk, filepath.Dir(b.work)); err != nil {
		return err
	}
	if err := b.discardOldIndex(); err != nil {
		return err
	}
	if b.files, err = files.Open(b.o.filesRoot(), files.Options{Disk: b.o.Disk}); err != nil {
		return err
	}
	// The steps rely on the journals that a killed process has left, so those must survive a power cut from now on.
	if err := disk.SyncDir(b.o.Disk, b.work); err != nil {
		return err
	}
	if b.reserve, err = store.NewReserve(store.ReserveConfig{Dir: b.dir.Path(), Logger: b.o.Logger, Free: b.o.Free}); err != nil {
		return err
	}
	context.AfterFunc(ctx, b.reserve.Close)
	b.stores, err = datadir.OpenStores(b.dir, datadir.Options{
		LogOptions: store.LogOptions{Reserve: b.reserve}, Kind: b.o.Log, Files: fdbudget.Share(fdbudget.Limit()),
	})
	return err
}

func (b *builder) close() error { return errors.Join(b.dropTemporary(), b.stores.Close()) }

// call implements [caller].
func (b *builder) call(ctx context.Context, r *Request, stream io.Writer) (reply Reply, err error) {
	switch {
	case r.Run != nil:
		reply.Result, err = b.run(ctx, r.Run, stream)
	case r.Read != nil:
		reply.Rows, err = r.Read.in(b.stores.State)
	case r.Reads != nil:
		reply.Pages, err = readEach(b.stores.State, r.Reads)
	case r.Members != nil:
		reply.Members, err = r.Members.in(b.stores.State)
	case r.Snapshot != nil:
		err = b.sendSnapshot(ctx, r.Snapshot, stream)
	case r.Bucket != nil:
		err = b.serveBucket(ctx, r.Bucket)
	default:
		err = errUnknownRequest
	}
	return reply, err
}

// run takes those steps of a request that are still due, and returns the result of the last one. It reports its progress to `ticks`; see
// [tickBytes].
func (b *builder) run(ctx context.Context, r *RunRequest, ticks io.Writer) (Result, error) {
	steps, err := r.decodeSteps()
	if err != nil {
		return Result{}, err
	}
	keys, err := journalKeys(r.Steps)
	if err != nil {
		return Result{}, err
	}
	j, err := b.readJournal(r.Group)
	if err != nil {
		return Result{}, err
	}
	group, err := b.stores.State.Group(r.Group)
	if err != nil {
		return Result{}, err
	}

	// The group may have gone on to later steps, or started over. Only its final state must be the one that was asked for.
	last := len(steps) - 1
	_, final := steps[last].(adoptStep)
	stateMustChange := final && j.State != keys[last]
	if result, known := j.Results[keys[last]]; known && !stateMustChange {
		result.Earlier = true
		return result, nil
	}

	firstDue := slices.Index(keys, j.State) + 1 // 0 if the store has the outcome of other steps, or of unknown ones
	for i := firstDue; i <= last; i++ {
		result, err := b.takeStep(ctx, group, j, steps[i], &ticker{to: ticks})
		switch {
		case backup.IsDamage(err) && b.point != nil:
			return Result{}, newlyDamaged(humanize.Reason(err))
		case err != nil:
			return Result{}, err
		case i < last && result.Survey.Damage != nil: // the later steps expect what was loaded the first time
			return Result{}, newlyDamaged(strings.Join(result.Survey.Damage.Causes, "; "))
		case i == last && result.hasLoss() && !b.o.AcceptLoss:
			return result, nil // without a record, the next command tries again, when the backup may have been repaired
		}
		if err := b.record(group, j, steps[i], keys[i], result); err != nil {
			return Result{}, err
		}
	}
	return j.Results[keys[last]], nil
}

func newlyDamaged(cause string) error {
	return chat.Plain(op, chat.Corrupt, "the backup was damaged or pruned while it was being restored ("+cause+"): "+
		"put the objects back and run the command again, or start over to restore without them", nil)
}

// takeStep takes one step. At no moment does the journal claim a state from which the builder cannot continue.
func (b *builder) takeStep(ctx context.Context, group *store.GroupState, j *journal, s step, tick *ticker) (Result, error) {
	invalidatesState := s.effect() == replacesGroup || s.effect() == appliesCommands
	if invalidatesState && j.State != "" {
		j.State = ""
		if err := b.writeJournal(group.ID(), j); err != nil {
			return Result{}, err
		}
	}
	if index, _ := group.Applied(); index > 0 && s.effect() == replacesGroup {
		if err := group.Drop(); err != nil {
			return Result{}, err
		}
	}
	result, err := s.take(ctx, b, group, tick)
	result.Index, result.Term = group.Applied()
	return result, err
}

// record makes a step durable, and then adds it to the journal.
func (b *builder) record(group *store.GroupState, j *journal, s step, key string, result Result) error {
	if s.effect() != readsOnly {
		if err := group.Barrier(); err != nil {
			return err
		}
		j.State = key
	}
	if _, known := j.Results[key]; !known { // the coordinator has built on the first result
		j.Results[key] = result
	}
	return b.writeJournal(group.ID(), j)
}
