package rebuild

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

const op = "restore"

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

	Serial bool // load one Raft group at a time
}

func (o *Options) fill() {
	o.Disk = o.Disk.OrLocal()
	if o.Free == nil {
		o.Free = o.Disk.FreeBytes
	}
}

func (o *Options) filesRoot() string { return cmp.Or(o.FilesDir, filepath.Join(o.DataDir, "files")) }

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

	FileReport

	Repeated backup.Repeated `json:"-"` // the later deletions
	Notes    []string        `json:"-"` // deletions that could not be repeated
}

// Build fills an empty data directory from src. Starting a node normally on that directory creates a new cluster, which
// other nodes can join.
func Build(ctx context.Context, src Source, o Options) (Report, error) {
	return build(ctx, src, nil, o)
}

func build(ctx context.Context, src Source, later *backup.Deletions, o Options) (report Report, err error) {
	plan := &Plan{Cluster: datadir.NewRestoredID(""), From: src.Origin(), LeaveInBucket: o.LeaveInBucket}
	if err := errors.Join(plan.setGroups(o.Groups), plan.setLater(later)); err != nil {
		return Report{}, err
	}
	var only []Machine
	prepare := func(m Machine) error {
		only = []Machine{m}
		return plan.place(only, 1)
	}
	err = inNewDir(ctx, src, later, o, prepare, func(b *builder) (*datadir.Plan, error) {
		c := newCoordinator(plan, only, b.nodes)
		founding, err := c.run(ctx)
		report = c.report
		return founding, err
	})
	if err != nil {
		return Report{}, err
	}
	return report, nil
}

// inNewDir lets prepare check the machine of an empty data directory, and calls fill with a builder for it. It then saves the bootstrap plan
// that fill returns.
func inNewDir(
	ctx context.Context, src Source, later *backup.Deletions, o Options, prepare func(Machine) error, fill func(*builder) (*datadir.Plan, error),
) error {
	o.fill()
	if err := cmp.Or(vacant(o.Disk, o.DataDir), vacant(o.Disk, o.FilesDir)); err != nil {
		return err
	}
	made, err := backup.MakeDir(o.Disk, o.DataDir)
	if err != nil {
		remove(o.Disk, made)
		return unusable(err)
	}
	dir, err := open(o.Disk, o.DataDir)
	if err != nil {
		remove(o.Disk, made)
		return err
	}
	b := &builder{o: o, dir: dir, work: dir.Join(datadir.RestoreDir), src: src, later: later}
	b.nodes = []caller{b}
	if err = errors.Join(b.fillAlone(ctx, prepare, fill), dir.Close()); err != nil {
		err = errors.Join(explain(err, o.DataDir), clean(o.Disk, o.DataDir), clean(o.Disk, o.FilesDir))
		remove(o.Disk, made)
	}
	return err
}

func (b *builder) fillAlone(ctx context.Context, prepare func(Machine) error, fill func(*builder) (*datadir.Plan, error)) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	m, err := b.o.describe(shard.Node{ID: b.o.Node, Client: "unknown", Peer: "unknown", State: shard.Active}) // its start supplies the addresses
	if err == nil {
		err = prepare(m)
	}
	if err == nil {
		err = b.open(ctx)
	}
	if err != nil {
		return err
	}
	founding, err := fill(b)
	if err = errors.Join(err, b.close(), b.o.Disk.RemoveAll(b.work)); err != nil {
		return err
	}
	return datadir.PlanRestored(b.dir, b.o.Node, founding)
}

func explain(err error, path string) error {
	if errors.Is(err, context.Canceled) && !store.IsNoSpace(err) {
		return chat.Plain(op, chat.Canceled, "the command was interrupted and its partial output was removed: run it again", err)
	}
	return explainSpace(err, path)
}

func explainSpace(err error, path string) error {
	if store.IsNoSpace(err) {
		return chat.Plain(op, chat.DiskFull, fmt.Sprintf("no disk space is left in %s: free some space or use a directory on a larger disk", path), err)
	}
	return err
}
