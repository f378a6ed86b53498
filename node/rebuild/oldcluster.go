package rebuild

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/service/files"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/raftgroup/transport"
	"github.com/chatnode/chatnode/shard/store"
)

const opRecover = "recover"

// backupLead is the margin that allows for clock skew when a backup is compared with a node's data. The backup is
// considered newer only if it is later than the node's last log entry by more than this margin.
const backupLead = time.Minute

// RecoveryOptions tell [OpenOldCluster] where the remaining data of a cluster is, and how to judge it.
type RecoveryOptions struct {
	Dirs      []string    // data directories of the surviving nodes
	FilesDirs []string    // attachment directories (files.dir) that are outside Dirs
	Disks     store.Disks // is given elements of Dirs and FilesDirs; nil means the local disk
	Backup    Source      // optional; supplies data that is missing or older in Dirs

	// RolledBack indicates that the directories are older copies, such as disk snapshots, which may be missing
	// acknowledged writes.
	RolledBack bool
	// Prefer lists the nodes whose history is kept where replicas have conflicting writes, most preferred first.
	Prefer []shard.NodeID
}

// OldCluster is a [Source] that reads surviving data directories. For each Raft group, it uses the most complete
// replica. It uses that replica's whole log, which may include unacknowledged entries. The directories stay
// locked until [OldCluster.Close] is called.
type OldCluster struct {
	Map      *shard.Map // the latest placement map in the directories
	Findings []Finding  // indexed by Raft group, starting with the meta group

	options      RecoveryOptions
	backup       *Origin // nil without a backup
	backupLosses []Loss  // see [KnownLosses]
	inPlace      bool    // the directories are on the nodes of the new cluster, so this cannot serve as a Source
	dirs         []*oldDir
	usable       [][]*replica // of each group, beginning with the chosen one; nil if there is none
	origin       Origin
}

// oldDir is one surviving data directory.
type oldDir struct {
	OldDirInfo
	dirReader
	local    *localDir // nil if the directory is on another node
	index    int       // of that node
	outdated bool      // see [datadir.Outdated]
}

// OpenOldCluster opens and examines the given directories. The caller must close the result.
func OpenOldCluster(ctx context.Context, options RecoveryOptions) (*OldCluster, error) {
	c := &OldCluster{options: options}
	err := c.open()
	if point := pointOf(options.Backup); err == nil && point != nil {
		c.backupLosses, _, err = KnownLosses(ctx, point)
	}
	if err == nil {
		err = c.choose(ctx)
	}
	if err != nil {
		return nil, errors.Join(explain(err, ""), c.Close())
	}
	return c, nil
}

func refusal(code chat.Code, format string, args ...any) error {
	return chat.Plain(opRecover, code, fmt.Sprintf(format, args...), nil)
}

func (c *OldCluster) open() error {
	for _, path := range c.options.FilesDirs {
		if _, err := disk.ReadDir(c.options.Disks.Of(path), path); err != nil {
			return refusal(chat.Invalid, "cannot read the attachment directory (check its path and permissions): %v", err)
		}
	}
	for _, path := range c.options.Dirs {
		if err := c.add(path); err != nil {
			return err
		}
	}
	if c.options.Backup != nil {
		c.backup = new(c.options.Backup.Origin())
	}
	return nil
}

func (c *OldCluster) add(path string) error {
	if c.isOpen(path) {
		return nil
	}
	d, info, err := openLocalDir(c.options.Disks.Of(path), path, len(c.options.Dirs))
	if err == nil {
		c.dirs = append(c.dirs, &oldDir{OldDirInfo: info, dirReader: d, local: d})
	}
	return err
}

// isOpen reports whether the directory has been added under any path.
func (c *OldCluster) isOpen(path string) bool {
	info, err := c.options.Disks.Of(path).Stat(path)
	if err != nil {
		return false // opening it reports the error
	}
	return slices.ContainsFunc(c.dirs, func(d *oldDir) bool {
		other, err := d.local.Dir.Disk().Stat(d.Path)
		return err == nil && os.SameFile(info, other)
	})
}

// compareDirs checks that the directories belong together, and finds the outdated ones and the latest placement map.
func (c *OldCluster) compareDirs() error {
	var ledgers []transport.Ledger
	for _, d := range c.dirs {
		ledgers = append(ledgers, d.Ledger)
	}
	for _, d := range c.dirs {
		if first := c.dirs[0]; d.Identity.Cluster != first.Identity.Cluster {
			return refusal(chat.WrongClust, "%s belongs to cluster %s, but %s belongs to cluster %s: specify directories from only one cluster",
				first.Path, first.Identity.Cluster, d.Path, d.Identity.Cluster)
		}
		d.outdated, c.origin.Level = datadir.IsOutdated(d.Identity.Node, &d.Ledger, ledgers), max(c.origin.Level, d.Identity.Level)
		m, err := shard.Decode(d.Map)
		if err != nil {
			continue // another directory may have a readable map
		}
		if c.Map == nil || m.Epoch > c.Map.Epoch {
			c.Map = m
		}
	}
	for _, id := range c.options.Prefer {
		if !slices.ContainsFunc(c.dirs, func(d *oldDir) bool { return d.Identity.Node == id }) {
			return refusal(chat.Invalid, "none of the directories belongs to node %q: give --prefer the ID of one of their nodes", id)
		}
	}
	if c.Map == nil {
		return refusal(chat.Corrupt, "none of the directories contains a placement map: add the data directory of another node, or restore a backup")
	}
	if c.backup != nil && c.backup.Cluster != c.Map.Cluster {
		return refusal(chat.WrongClust, "the backup belongs to cluster %s, but the directories belong to cluster %s: use a backup of the same cluster",
			c.backup.Cluster, c.Map.Cluster)
	}
	return nil
}

// choose selects the source of each Raft group: a surviving replica or the backup.
func (c *OldCluster) choose(ctx context.Context) error {
	if err := c.compareDirs(); err != nil {
		return err
	}
	c.Findings, c.usable = make([]Finding, len(c.Map.Groups)), make([][]*replica, len(c.Map.Groups))
	examining, ctx := errgroup.WithContext(ctx)
	examining.SetLimit(1)
	if c.inPlace {
		examining.SetLimit(2 * len(c.dirs))
	}
	for i := range c.Map.Groups {
		examining.Go(func() (err error) {
			c.Findings[i], c.usable[i], err = c.examineGroup(ctx, &c.Map.Groups[i])
			return err
		})
	}
	if err := examining.Wait(); err != nil {
		return err
	}
	o := &c.origin
	o.Name, o.Cluster, o.Groups, o.Level = "directories", c.Map.Cluster, len(c.Map.Groups)-1, max(o.Level, fsm.Level(c.Map.Level))
	o.follow(c.Map)
	o.Superseded = map[shard.GroupID]time.Time{}
	for g := 1; g <= o.Groups; g++ { // the new cluster creates its own meta group
		var size OldSize
		switch f, b := &c.Findings[g], c.backup; {
		case c.backupHasMore(f):
			if !f.Lost() {
				o.Superseded[f.Group] = f.Last
			}
			c.usable[g], f.From, f.FromBackup, f.Index, f.Last = nil, "", true, 0, b.Until
			size = OldSize{Rows: b.Bytes / uint64(b.Groups), Files: b.FileBytes / uint64(b.Groups), Disk: b.sizes(b.Groups)[g-1]}
			size.Attachments = b.fileSizes(b.Groups)[g-1]
			o.Level = max(o.Level, b.Level)
		case f.Lost():
			o.Lost = append(o.Lost, f.Group)
		default:
			size = c.usable[g][0].size
		}
		o.Bytes, o.FileBytes, o.DiskBytes = o.Bytes+size.Rows, o.FileBytes+size.Files, append(o.DiskBytes, size.Disk)
		if hasNoCopy := !c.inPlace && c.backup == nil; hasNoCopy { // nothing can bring the bucket's attachments onto the node
			size.Attachments.Large = 0
		}
		o.Files = append(o.Files, size.Attachments)
	}
	if !slices.ContainsFunc(o.Files, func(size FileSizes) bool { return size != FileSizes{} }) {
		o.Files = nil
	}
	if len(o.Lost) == o.Groups {
		return refusal(chat.Corrupt, "these directories contain no intact replica of any conversation: specify other directories, or restore a backup")
	}
	return nil
}

// backupHasMore reports whether the backup is a better source for a Raft group than its surviving replicas.
func (c *OldCluster) backupHasMore(f *Finding) bool {
	inBackup := c.backup != nil && c.backup.has(f.Group)
	if !inBackup || f.Complete {
		return false
	}
	isNewer := func(t time.Time) bool { return !f.Last.IsZero() && t.After(f.Last.Add(backupLead)) }
	losesMore := func(l Loss) bool { return l.Group == f.Group && !isNewer(l.After) }
	return f.Lost() || isNewer(c.backup.Until) && !slices.ContainsFunc(c.backupLosses, losesMore)
}

// Startable reports whether the old cluster would work if the nodes of these directories were started.
func (c *OldCluster) Startable() bool {
	return !slices.ContainsFunc(c.Findings, func(f Finding) bool { return !f.quorum })
}

// Complete reports whether the recovered data is guaranteed to contain every acknowledged message.
func (c *OldCluster) Complete() bool { return Complete(c.Findings) }

// Complete is like [OldCluster.Complete].
func Complete(all []Finding) bool {
	return !slices.ContainsFunc(all[1:], func(f Finding) bool { return !f.Complete })
}

// Close closes and unlocks the directories.
func (c *OldCluster) Close() (err error) {
	for _, d := range c.dirs {
		err = errors.Join(err, d.local.Close())
	}
	return err
}

// Origin implements [Source].
func (c *OldCluster) Origin() Origin { return c.origin }

// Snapshot implements [Source].
func (c *OldCluster) Snapshot(ctx context.Context, g shard.GroupID, to io.Writer) error {
	if c.usable[g] == nil {
		return c.options.Backup.Snapshot(ctx, g, to)
	}
	return c.usable[g][0].dir.local.snapshot(ctx, g, to)
}

// Tail implements [Source].
func (c *OldCluster) Tail(ctx context.Context, g shard.GroupID, after uint64, apply func(Entry) error) error {
	if c.usable[g] == nil {
		return c.options.Backup.Tail(ctx, g, after, apply)
	}
	best := c.usable[g][0]
	return best.dir.local.eachEntry(g, after, best.Index, apply)
}

// OpenFile implements [Source]. It searches all data directories, not only the directory whose replica was chosen for
// the Raft group.
func (c *OldCluster) OpenFile(ctx context.Context, file files.Copy) (io.ReadCloser, error) {
	for _, root := range c.options.FilesDirs {
		if f, err := files.Salvage(c.options.Disks.Of(root), root, file); !errors.Is(err, fs.ErrNotExist) {
			return f, err
		}
	}
	for _, d := range c.dirs {
		if f, err := files.Salvage(d.local.Dir.Disk(), d.local.Dir.Join(files.DefaultDir), file); !errors.Is(err, fs.ErrNotExist) {
			return f, err
		}
	}
	if c.options.Backup == nil {
		return nil, fs.ErrNotExist
	}
	return c.options.Backup.OpenFile(ctx, file)
}
