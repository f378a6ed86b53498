package rebuild

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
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

// roomLeast is the disk space that a new data directory needs in addition to the space for its rows. It covers the Raft
// log segments and the free space that a node requires to start.
const roomLeast = 64 << 20

// scratchDir is the subdirectory that holds the old Raft groups while their rows are redistributed to the new ones.
const scratchDir = "old-groups"

// Options configure the data directory that [Build] creates.
type Options struct {
	Disk    store.Disk // contains DataDir and FilesDir; the zero value means the local disk
	DataDir string
	Node    shard.NodeID // ID of the new cluster's first node
	Groups  int          // number of Raft groups; 0 keeps the old cluster's number
	Log     string       // the setting storage.log
	Logger  *slog.Logger
	Free    func(dir string) (uint64, error) // returns the free disk space; nil queries the file system

	FilesDir      string // the setting files.dir
	LeaveInBucket bool   // do not copy attachments from the S3 bucket to the node

	// amend is an optional function that modifies the new Raft groups after they are loaded. It may store temporary files in the directory
	// `scratch`.
	amend func(ctx context.Context, groups []*store.GroupState, ages *backup.SlotAges, on store.Disk, scratch string) error
}

// Report describes the result of [Build].
type Report struct {
	Backup  string       `json:"backup,omitempty"`
	Started time.Time    `json:"started,omitzero"` // all writes acknowledged before this time were restored
	Of      string       `json:"of"`               // ID of the old cluster
	Cluster string       `json:"cluster"`          // ID of the new cluster
	Node    shard.NodeID `json:"node"`
	DataDir string       `json:"data_dir"`
	Groups  int          `json:"groups"`
	Bytes   uint64       `json:"bytes"`

	Files         backup.FileCount `json:"files"`
	FilesInBucket int64            `json:"files_in_bucket"`      // attachments that are only in the S3 bucket
	LostFiles     []LostFile       `json:"lost_files,omitempty"` // the first lostFilesMax missing attachments
}

// Build fills an empty data directory from src. Starting a node normally on that directory creates a new cluster, which
// other nodes can join.
func Build(ctx context.Context, src Source, o Options) (Report, error) {
	from := src.Origin()
	o.Disk = o.Disk.OrLocal()
	if o.Free == nil {
		o.Free = o.Disk.FreeBytes
	}
	if o.Groups = cmp.Or(o.Groups, from.Groups); o.Groups < 1 || o.Groups > shard.GroupsMax {
		return Report{}, chat.Plain(op, chat.Invalid, fmt.Sprintf("a cluster cannot have %d Raft groups: "+
			"set --groups between 1 and %d", o.Groups, shard.GroupsMax), nil)
	}
	if o.Groups > max(from.Groups, shard.GroupsBeforeLevel6) && from.Level < fsm.Level6 {
		return Report{}, chat.Plain(op, chat.Invalid, fmt.Sprintf("a cluster of more than 256 Raft groups requires feature level 6, but the data has level %d: "+
			"set --groups to at most 256, and afterwards run chatnode upgrade --finalize and chatnode groups add", from.Level), nil)
	}
	if from.Level > fsm.LevelMax {
		return Report{}, store.TooNew(from.Level)
	}
	if err := cmp.Or(vacant(o.Disk, o.DataDir), vacant(o.Disk, o.FilesDir)); err != nil {
		return Report{}, err
	}
	made, err := backup.MakeDir(o.Disk, o.DataDir)
	if err != nil {
		remove(o.Disk, made)
		return Report{}, unusable(err)
	}
	dir, err := open(o.Disk, o.DataDir)
	if err != nil {
		remove(o.Disk, made)
		return Report{}, err
	}
	r := building{src: src, from: from, o: o, dir: dir, level: from.Level, report: Report{
		Backup: from.Name, Started: from.Until, Of: from.Cluster, Node: o.Node, DataDir: o.DataDir, Groups: o.Groups, Bytes: from.Bytes,
	}}
	if err = errors.Join(r.run(ctx), dir.Close()); err != nil {
		err = errors.Join(explain(err, o.DataDir), clean(o.Disk, o.DataDir), clean(o.Disk, o.FilesDir))
		remove(o.Disk, made)
		return Report{}, err
	}
	return r.report, nil
}

// building holds the state of one call to [Build].
type building struct {
	src  Source
	from Origin
	o    Options
	dir  *store.Dir

	reserve *store.Reserve
	files   *files.Dir
	level   fsm.Level       // highest feature level of the groups loaded so far
	ages    backup.SlotAges // of the copies that were loaded
	report  Report
}

func (r *building) run(ctx context.Context) (err error) {
	if err := r.checkRoom(); err != nil {
		return err
	}
	if r.files, err = files.Open(cmp.Or(r.o.FilesDir, r.dir.Join("files")), files.Options{Disk: r.o.Disk}); err != nil {
		return err
	}
	if r.reserve, err = store.NewReserve(store.ReserveConfig{Dir: r.dir.Path(), Logger: r.o.Logger, Free: r.o.Free}); err != nil {
		return err
	}
	defer context.AfterFunc(ctx, r.reserve.Close)() // aborts writes that are waiting for disk space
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
	loaded := cmp.Or(r.from.DiskBytes, r.from.Bytes)
	need := loaded + loaded/5 + roomLeast
	if r.regroups() {
		rewritten := min(r.from.Bytes, 2*loaded) // with tables, Bytes also counts rows that were overwritten
		need = loaded + rewritten + rewritten/5 + roomLeast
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

// fill writes all Raft groups and their attachments. It returns the ID of an administrator, if the data contains one.
func (r *building) fill(ctx context.Context, s *datadir.Stores) (admin chat.UserID, err error) {
	groups, err := groupsOf(s.State, r.o.Groups)
	if err == nil {
		err = r.place(ctx, groups)
	}
	if err == nil {
		err = cmp.Or(dropListIndex(groups), rewindWebhooks(groups))
	}
	var formerAdmin chat.UserID // if amend removed every administrator, the next user to register must not become the first one
	if err == nil && r.o.amend != nil {
		if formerAdmin, err = reconcile(groups); err == nil {
			err = r.o.amend(ctx, groups, &r.ages, r.o.Disk, r.dir.Path())
		}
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
	return cmp.Or(admin, formerAdmin), err
}

// regroups reports whether it is known in advance that rows must move to different Raft groups.
func (r *building) regroups() bool {
	return r.o.Groups != r.from.Groups || !slices.Equal(r.from.slots(), shard.Spread(r.o.Groups))
}

// place loads the source's rows into the Raft groups that own the rows' slots. It first tries to load each Raft group
// directly. If it finds that slots have moved between groups, it starts again and redistributes the rows.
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

// groupsOf opens the Raft groups 1 to n.
func groupsOf(s *store.State, n int) (all []*store.GroupState, err error) {
	all = make([]*store.GroupState, n)
	for i := range all {
		if all[i], err = s.Group(shard.GroupID(i + 1)); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// load calls the function `one` to load each Raft group for which the backup or the surviving directories have data. It
// then recreates the other Raft groups, whose data is lost, as empty groups.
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
	if err := r.o.Disk.MkdirAll(path, 0o700); err != nil {
		return err
	}
	scratch, err := store.OpenState(path, store.StateOptions{
		Reserve: r.reserve, TablesMax: fdbudget.Share(fdbudget.Limit()).Tables, Number: rows.EntryNumber, FS: r.o.Disk.Pebble,
	})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, scratch.Close(), r.o.Disk.RemoveAll(path)) }()
	old, err := groupsOf(scratch, r.from.Groups)
	newest := new(claims)
	if err == nil {
		err = r.load(old, func(g *store.GroupState) (fsm.Level, error) { return newest.load(ctx, r.src, g) })
	}
	if err != nil {
		return err
	}
	for s := range newest {
		r.ages[s] = newest[s].age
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
