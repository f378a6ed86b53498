package rebuild

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"runtime"
	"slices"
	"sync/atomic"

	"github.com/chatnode/chatnode/internal/disk"
	"github.com/chatnode/chatnode/internal/memlimit"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/node/fdbudget"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/service/files"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/raftgroup"
	"github.com/chatnode/chatnode/shard/store"
)

// groupsAtOnce returns how many Raft groups this machine builds concurrently.
func groupsAtOnce() int {
	if memlimit.Small() {
		return 1
	}
	return min(max(runtime.GOMAXPROCS(0), 2), 8)
}

// builder takes the steps for the Raft groups in one data directory. It runs at most one job for each group at a time.
type builder struct {
	o     Options
	dir   *store.Dir
	work  string // directory of the journals and temporary stores
	src   Source
	later *backup.Deletions
	old   *oldDir  // nil unless the node has data of the old cluster
	nodes []caller // of the new cluster
	self  int      // index into nodes

	reserve *store.Reserve
	stores  datadir.Stores
	files   *files.Dir
	scratch scratch
	spare   atomic.Pointer[backup.LaterState]
}

// open opens the stores. Writes wait for free disk space until ctx ends.
func (b *builder) open(ctx context.Context) (err error) {
	if err := errors.Join(b.dropTemporary(), b.o.Disk.MkdirAll(b.work, 0o700), disk.SyncDir(b.o.Disk, filepath.Dir(b.work))); err != nil {
		return err
	}
	if b.files, err = files.Open(b.o.filesRoot(), files.Options{Disk: b.o.Disk}); err != nil {
		return err
	}
	// The steps rely on the journals and attachments that a killed process has left, so those must survive a power cut from now on.
	if err := errors.Join(disk.SyncDir(b.o.Disk, b.work), b.files.Sync()); err != nil {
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
	case r.Members != nil:
		reply.Members, err = r.Members.in(b.stores.State)
	case r.Send != nil:
		err = b.send(ctx, r.Send, stream)
	default:
		err = errUnknownRequest
	}
	return reply, err
}

// journal is the durable progress of one Raft group. Its keys are hashes of lists of steps.
type journal struct {
	State   string // the steps whose result the store has; "" if that is unknown
	Results map[string]Result
}

func (b *builder) readJournal(name string) (journal, error) {
	j := journal{Results: map[string]Result{}}
	text, err := disk.ReadFile(b.o.Disk, filepath.Join(b.work, name))
	if errors.Is(err, fs.ErrNotExist) {
		return j, nil
	}
	return j, cmp.Or(err, json.Unmarshal(text, &j))
}

func (b *builder) writeJournal(name string, j journal) error {
	text, err := json.Marshal(j)
	if err != nil {
		return err
	}
	return store.ReplaceFile(b.o.Disk, b.work, name, text)
}

// keysOf returns the hash of each prefix of the steps.
func keysOf(steps []Step) (keys []string, _ error) {
	sum := sha256.New()
	for i := range steps {
		if err := json.NewEncoder(sum).Encode(&steps[i]); err != nil {
			return nil, err
		}
		keys = append(keys, hex.EncodeToString(sum.Sum(nil)))
	}
	return keys, nil
}

// run takes those steps of a job that are still due. It reports its progress to `ticks`; see [tickBytes].
func (b *builder) run(ctx context.Context, job *Job, ticks io.Writer) (r Result, _ error) {
	name, last := fmt.Sprintf("group-%d.json", job.Group), len(job.Steps)-1
	j, errJournal := b.readJournal(name)
	keys, errKeys := keysOf(job.Steps)
	state, errState := b.stores.State.Group(job.Group)
	if err := errors.Join(errJournal, errKeys, errState); err != nil || last < 0 {
		return r, cmp.Or(err, errUnknownRequest)
	}
	// The group may have gone on to later steps. Only its final state must be the one that was asked for.
	if known, ok := j.Results[keys[last]]; ok && (job.Steps[last].Adopt == nil || j.State == keys[last]) {
		known.Earlier = true
		return known, nil
	}
	for i := slices.Index(keys, j.State) + 1; i <= last; i++ {
		step := &job.Steps[i]
		if j.State != "" && !step.reads() && (i == 0 || !step.repeatable()) {
			j.State = ""
			if err := b.writeJournal(name, j); err != nil {
				return r, err
			}
		}
		var err error
		if r, err = b.take(ctx, state, step, &ticker{to: ticks}); err != nil {
			return r, err
		}
		r.Index, r.Term = state.Applied()
		if !step.reads() {
			j.State, err = keys[i], state.Barrier()
		}
		if _, known := j.Results[keys[i]]; !known { // the coordinator has built on the first result
			j.Results[keys[i]] = r
		}
		if err == nil {
			err = b.writeJournal(name, j)
		}
		if err != nil {
			return r, err
		}
	}
	return j.Results[keys[last]], nil
}

func (b *builder) take(ctx context.Context, state *store.GroupState, s *Step, tick *ticker) (r Result, err error) {
	if index, _ := state.Applied(); index > 0 && (s.Load || s.Assemble != nil || s.Copy != nil) {
		if err := state.Drop(); err != nil {
			return r, err
		}
	}
	src := b.src
	if s.Old != nil {
		src = b.oldSource(s.Old)
	}
	switch {
	case s.Load:
		if r.Survey, err = loadAndSurvey(ctx, ticking{src, tick}, state); err == nil {
			err = forgetOldCluster(state)
		}
	case s.Survey:
		r.Survey, err = b.survey(ctx, state.ID())
	case s.Assemble != nil:
		err = b.assemble(ctx, src, state, s.Assemble)
	case s.Copy != nil:
		err = receive(ctx, b.nodes[*s.Copy], state, tick)
	case s.Orphans != nil:
		r.Change.Errands, err = reserveOrphans(state, s.Orphans)
	case s.Reconcile != nil:
		r.Patch, r.Admin, err = b.reconcile(ctx, state.ID(), s.Reconcile)
	case s.Patch != nil:
		err = patch(state, s.Patch)
	case s.Repeat != nil:
		r.Change, err = b.repeat(ctx, state, s.Repeat)
	case s.Errands != nil:
		r.Change, err = backup.RunErrands(state, s.Errands)
	case s.Files != nil:
		if err = b.dropTemporary(); err == nil { // no step needs them any longer
			r.Files, err = b.restoreFiles(ctx, state, *s.Files)
		}
	case s.Adopt != nil:
		err = raftgroup.Adopt(b.stores.Logs, state, b.o.Node, s.Adopt)
	default:
		err = errUnknownRequest
	}
	return r, err
}

// repeat takes the temporary store that the last job has left, unless another job has it.
func (b *builder) repeat(ctx context.Context, state *store.GroupState, how *backup.Repetition) (backup.Amendment, error) {
	later := b.spare.Swap(nil)
	if later == nil {
		later = &backup.LaterState{Disk: b.o.Disk, Dir: filepath.Join(b.work, laterDir, datadir.RandomHex(8))}
	}
	change, err := b.later.Repeat(ctx, state, how, later)
	if other := b.spare.Swap(later); other != nil {
		err = errors.Join(err, other.Close())
	}
	return change, err
}

const laterDir = "later-groups"

// dropTemporary deletes the temporary stores, including those of an interrupted run.
func (b *builder) dropTemporary() (err error) {
	b.scratch.mu.Lock()
	defer b.scratch.mu.Unlock()
	if later := b.spare.Swap(nil); later != nil {
		err = later.Close()
	}
	return errors.Join(err, b.dropScratch(), b.o.Disk.RemoveAll(filepath.Join(b.work, laterDir)))
}

func patch(state *store.GroupState, writes []Write) (err error) {
	batch := state.Begin()
	defer batch.Close()
	for _, w := range writes {
		if w.Value == nil {
			err = batch.Delete(w.Key)
		} else {
			err = batch.Set(w.Key, w.Value)
		}
		if err != nil {
			return err
		}
	}
	return batch.Commit(state.Applied())
}

// Send asks for the snapshot of a Raft group that has been built.
type Send struct {
	Group shard.GroupID
	Have  []byte // an encoded [store.Inventory]
}

func (b *builder) send(ctx context.Context, s *Send, to io.Writer) error {
	have, errHave := store.DecodeInventory(s.Have)
	state, err := b.stores.State.Group(s.Group)
	if err = errors.Join(errHave, err); err != nil {
		return err
	}
	tables, err := state.Tables()
	if errors.Is(err, store.ErrRowsOnly) {
		return sendRows(state, to)
	}
	if err != nil {
		return err
	}
	return errors.Join(tables.Send(ctx, to, store.SendOptions{Have: have}), tables.Close())
}

func sendRows(state *store.GroupState, to io.Writer) error {
	snap, err := state.Snapshot()
	if err != nil {
		return err
	}
	_, err = io.Copy(to, snap)
	return errors.Join(err, snap.Close())
}

// receive copies a Raft group from another node. It keeps the tables of an interrupted attempt.
func receive(ctx context.Context, from caller, state *store.GroupState, tick *ticker) error {
	in, err := state.NewInstall()
	if err != nil {
		return err
	}
	defer in.Abort()
	have, err := in.Inventory(ctx)
	if err != nil {
		return err
	}
	if _, err := from.call(ctx, &Request{Send: &Send{state.ID(), have.Append(nil)}}, io.MultiWriter(in, tick)); err != nil {
		return err
	}
	return in.Commit()
}
