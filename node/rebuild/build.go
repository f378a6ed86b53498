package rebuild

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"path/filepath"
	"time"

	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/service/files"
	"github.com/chatnode/chatnode/service/files/offload"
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

	AcceptLoss bool               // go on if a damaged backup cannot supply everything
	ShowLosses func([]Loss) error // is called before that decision; may be nil

	OpenBucket   func() (*offload.Store, error) // nil without the setting files.s3
	ReserveBytes uint64                         // the setting storage.reserve_bytes
	Headroom     *Headroom                      // nil requires no free space for the time after the command

	Serial bool // load one Raft group at a time
}

func (o *Options) fill() {
	o.Disk = o.Disk.OrLocal()
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	if o.ShowLosses == nil {
		o.ShowLosses = func([]Loss) error { return nil }
	}
	if o.Free == nil {
		o.Free = o.Disk.FreeBytes
	}
}

func (o *Options) filesRoot() string {
	return cmp.Or(o.FilesDir, filepath.Join(o.DataDir, files.DefaultDir))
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

	FileReport
	Losses []Loss `json:"losses,omitempty"` // the exceptions from Started

	Repeated backup.Repeated `json:"-"` // the later deletions
	Notes    []string        `json:"-"` // for the operator, such as deletions that could not be repeated; also set after an error
}

// Build fills an empty data directory from src. Starting a node normally on that directory creates a new cluster, which
// other nodes can join.
func Build(ctx context.Context, src Source, o Options) (Report, error) {
	return build(ctx, src, nil, o)
}

// build does the work of the phases plan, begin and commit for a single directory, and leaves the others to a coordinator.
func build(ctx context.Context, src Source, later *backup.Deletions, o Options) (_ Report, err error) {
	o.fill()
	plan, err := planAlone(src, later, &o)
	if err != nil {
		return Report{}, err
	}
	c := &coordinator{log: o.Logger, acceptLoss: o.AcceptLoss, showLosses: o.ShowLosses}
	var notes []string
	prepare := func(m Machine) (err error) {
		c.machines = []Machine{m}
		notes, err = plan.placeAlone(ctx, src, m)
		return err
	}
	err = inNewDir(ctx, src, later, o, prepare, func(b *builder) (*datadir.Plan, error) {
		c.nodes, b.point = b.nodes, pointOf(src)
		c.setPlan(plan)
		if err := c.runPhases(ctx); err != nil {
			return nil, err
		}
		return c.bootstrapPlan()
	})
	if err != nil && c.plan != nil {
		err = errors.Join(err, plan.discardBucket(context.WithoutCancel(ctx), &o))
	}
	if err != nil {
		return Report{Notes: notes}, err
	}
	c.report.Notes = append(notes, c.report.Notes...)
	return c.report, nil
}

// planAlone begins the plan for a single directory.
func planAlone(src Source, later *backup.Deletions, o *Options) (_ *Plan, err error) {
	plan := &Plan{Cluster: datadir.NewRestoredID(""), From: src.Origin(), LeaveInBucket: o.LeaveInBucket}
	if err := plan.setGroups(o.Groups); err != nil {
		return nil, err
	}
	if later != nil {
		later.AcceptLoss = o.AcceptLoss
		plan.Later, err = later.Groups()
	}
	return plan, err
}

// placeAlone completes that plan, and checks the machine's free space. The notes are about the bucket, and may explain an error.
func (p *Plan) placeAlone(ctx context.Context, src Source, m Machine) (notes []string, err error) {
	if err := sortFiles(ctx, src, &p.From, m.Bucket, p.LeaveInBucket); err != nil {
		return nil, err
	}
	notes = p.chooseBucket([]Machine{m}, nil)
	return notes, p.place([]Machine{m}, 1)
}
