package rebuild

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/node/fdbudget"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/service/files"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/raftgroup"
	"github.com/chatnode/chatnode/shard/store"
)

const op = "restore"

// roomLeast is what a new directory takes besides the rows: segments of the log, and what a
// node needs free to start.
const roomLeast = 64 << 20

// scratchDir holds the old groups below the data directory while their rows move to new ones.
const scratchDir = "old-groups"

// Options say what becomes of a source.
type Options struct {
	DataDir string
	Node    shard.NodeID // of the new cluster's first node
	Groups  int          // of the new cluster; 0 for as many as the old one had
	Log     string       // storage.log
	Logger  *slog.Logger
	Free    func(dir string) (uint64, error) // free space; nil asks the file system

	FilesDir      string // files.dir
	LeaveInBucket bool   // files that were there are not put on the node

	// amend changes the new groups, and may use a directory meanwhile.
	amend func(ctx context.Context, groups []*store.GroupState, scratch string) error
}

// Report says what was built.
type Report struct {
	Backup  string       `json:"backup,omitempty"`
	Started time.Time    `json:"started,omitzero"` // all that was acknowledged before is there
	Of      string       `json:"of"`               // the old cluster
	Cluster string       `json:"cluster"`          // the new one
	Node    shard.NodeID `json:"node"`
	DataDir string       `json:"data_dir"`
	Groups  int          `json:"groups"`
	Bytes   uint64       `json:"bytes"`

	Files         backup.FileCount `json:"files"`
	FilesInBucket int64            `json:"files_in_bucket"`      // and not on the node
	LostFiles     []LostFile       `json:"lost_files,omitempty"` // the first of the missing ones
}

// Build fills an empty data directory from a source. The ordinary start of a node on it
// makes a new cluster, which others can join.
func Build(ctx context.Context, src Source, o Options) (Report, error) {
	from := src.Origin()
	if o.Free == nil {
		o.Free = store.FreeBytes
	}
	if o.Groups = cmp.Or(o.Groups, from.Groups); o.Groups < 1 || o.Groups > shard.GroupsMax {
		return Report{}, chat.Plain(op, chat.Invalid, fmt.Sprintf("a cluster cannot have %d Raft groups: "+
			"set --groups between 1 and %d", o.Groups, shard.GroupsMax), nil)
	}
	if from.Level > fsm.LevelMax {
		return Report{}, store.TooNew(from.Level)
	}
	if err := cmp.Or(vacant(o.DataDir), vacant(o.FilesDir)); err != nil {
		return Report{}, err
	}
	made, err := backup.MakeDir(o.DataDir)
	if err != nil {
		remove(made)
		return Report{}, unusable(err)
	}
	dir, err := open(o.DataDir)
	if err != nil {
		remove(made)
		return Report{}, err
	}
	r := building{src: src, from: from, o: o, dir: dir, level: from.Level, report: Report{
		Backup: from.Name, Started: from.Until, Of: from.Cluster, Node: o.Node, DataDir: o.DataDir, Groups: o.Groups, Bytes: from.Bytes,
	}}
	if err = errors.Join(r.run(ctx), dir.Close()); err != nil {
		err = errors.Join(explain(err, o.DataDir), clean(o.DataDir), clean(o.FilesDir))
		remove(made)
		return Report{}, err
	}
	return r.report, nil
}

// building is one run.
type building struct {
	src  Source
	from Origin
	o    Options
	dir  *store.Dir

	reserve *store.Reserve
	files   *files.Dir
	level   fsm.Level // the highest of the groups so far
	report  Report
}

func (r *building) run(ctx context.Context) (err error) {
	if err := r.checkRoom(); err != nil {
		return err
	}
	if r.files, err = files.Open(cmp.Or(r.o.FilesDir, r.dir.Join("files")), files.Options{}); err != nil {
		return err
	}
	if r.reserve, err = store.NewReserve(store.ReserveConfig{Dir: r.dir.Path(), Logger: r.o.Logger, Free: r.o.Free}); err != nil {
		return err
	}
	defer context.AfterFunc(ctx, r.reserve.Close)() // whoever waits for space gives up
	stores, err := datadir.OpenStores(r.dir, datadir.Options{
		LogOptions: store.LogOptions{Reserve: r.reserve}, Kind: r.o.Log, Files: fdbudget.Share(fdbudget.Limit()),
	})
	if err != nil {
		return err
	}
	admin, err := r.fill(ctx, &stores)
	if err = errors.Join(err, stores.Close()); err != nil {
		return err
	}
	r.report.Cluster, err = datadir.PlanRestored(r.dir, r.o.Node, r.from.Name, r.o.Groups, r.level, admin)
	return err
}

func (r *building) checkRoom() error {
	free, err := r.o.Free(r.dir.Path())
	if err != nil {
		return fmt.Errorf("check free disk space in %s: %w", r.dir.Path(), err)
	}
	need := r.from.Bytes + r.from.Bytes/5 + roomLeast
	if r.regroups() {
		need += r.from.Bytes
	}
	if r.o.FilesDir == "" && !r.o.LeaveInBucket {
		need += r.from.FileBytes
	}
	if free < need {
		return chat.Plain(op, chat.DiskFull, fmt.Sprintf(
			"only %d bytes are free in %s, but %d are needed: free some space or use a directory on a larger disk", free, r.o.DataDir, need), nil)
	}
	return nil
}

// fill writes all groups and their files, and names an administrator if there is one.
func (r *building) fill(ctx context.Context, s *datadir.Stores) (admin chat.UserID, err error) {
	groups, err := groupsOf(s.State, r.o.Groups)
	if err == nil {
		err = r.place(ctx, groups)
	}
	if err == nil && r.o.amend != nil {
		err = r.o.amend(ctx, groups, r.dir.Path())
	}
	if err == nil {
		admin, err = reconcile(groups)
	}
	for _, g := range groups {
		if err == nil {
			err = r.restoreFiles(ctx, g)
		}
		if err == nil {
			err = raftgroup.Adopt(s.Logs, g, r.o.Node)
		}
	}
	return admin, err
}

// regroups reports whether the rows are known to go to other groups than they were in.
func (r *building) regroups() bool {
	return r.o.Groups != r.from.Groups || !slices.Equal(r.from.slots(), shard.Spread(r.o.Groups))
}

// place puts the rows of the source into the groups of their slots.
func (r *building) place(ctx context.Context, groups []*store.GroupState) error {
	if r.regroups() {
		return r.loadAndRegroup(ctx, groups)
	}
	err := r.load(groups, func(g *store.GroupState) (fsm.Level, error) {
		return loadGroup(ctx, r.src, g, func(uint64, *fsm.SlotOwnership) error { return errMoved })
	})
	if !errors.Is(err, errMoved) {
		return err
	}
	for _, g := range groups {
		if err := g.Drop(); err != nil {
			return err
		}
	}
	return r.loadAndRegroup(ctx, groups)
}

// groupsOf opens the groups from 1 to n.
func groupsOf(s *store.State, n int) (all []*store.GroupState, err error) {
	all = make([]*store.GroupState, n)
	for i := range all {
		if all[i], err = s.Group(shard.GroupID(i + 1)); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// load brings the groups of the old cluster to the end of what the source has.
func (r *building) load(groups []*store.GroupState, one func(*store.GroupState) (fsm.Level, error)) error {
	for _, g := range groups {
		if !r.from.has(g.ID()) {
			continue
		}
		level, err := one(g)
		if err != nil {
			return err
		}
		r.level = max(r.level, level)
	}
	return replaceLost(groups, r.from.Lost, r.from.slots(), r.level)
}

func (r *building) loadAndRegroup(ctx context.Context, groups []*store.GroupState) (err error) {
	path := r.dir.Join(scratchDir)
	if err := os.Mkdir(path, 0o700); err != nil {
		return err
	}
	scratch, err := store.OpenState(path, store.StateOptions{
		Reserve: r.reserve, TablesMax: fdbudget.Share(fdbudget.Limit()).Tables, Number: rows.EntryNumber,
	})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, scratch.Close(), os.RemoveAll(path)) }()
	old, err := groupsOf(scratch, r.from.Groups)
	newest := new(claims)
	if err == nil {
		err = r.load(old, func(g *store.GroupState) (fsm.Level, error) { return newest.load(ctx, r.src, g) })
	}
	if err != nil {
		return err
	}
	return regroup(ctx, r.src, newest, old, groups, r.level)
}

func explain(err error, path string) error {
	switch {
	case store.IsNoSpace(err):
		return chat.Plain(op, chat.DiskFull, fmt.Sprintf("no disk space is left in %s: free some space or use a directory on a larger disk", path), err)
	case errors.Is(err, context.Canceled):
		return chat.Plain(op, chat.Canceled, "the command was interrupted and its partial output was removed: run it again", err)
	}
	return err
}
