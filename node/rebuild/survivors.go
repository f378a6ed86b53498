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
	"github.com/chatnode/chatnode/internal/disk"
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

// Left lists the remaining data of a cluster to recover.
type Left struct {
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

// Survivors is a [Source] that reads surviving data directories. For each Raft group, it uses the most complete
// replica. It uses that replica's whole log, which may include unacknowledged entries. The directories stay
// locked until [Survivors.Close] is called.
type Survivors struct {
	Map      *shard.Map // the latest placement map in the directories
	Findings []Finding  // indexed by Raft group, starting with the meta group

	left    Left
	backup  *Origin // nil without a backup
	inPlace bool    // the directories are on the nodes of the new cluster, so this is no Source
	dirs    []*survivor
	usable  [][]*replica // of each group, beginning with the chosen one; nil if there is none
	origin  Origin
}

// survivor is one surviving data directory.
type survivor struct {
	Remains
	keeper
	local    *oldDir // nil if the directory is on another node
	index    int     // of that node
	outdated bool    // see [datadir.Outdated]
}

// OpenSurvivors opens and examines the given directories. The caller must close the result.
func OpenSurvivors(ctx context.Context, left Left) (*Survivors, error) {
	s := &Survivors{left: left}
	err := s.open()
	if err == nil {
		err = s.choose(ctx)
	}
	if err != nil {
		return nil, errors.Join(explain(err, ""), s.Close())
	}
	return s, nil
}

func refusal(code chat.Code, format string, args ...any) error {
	return chat.Plain(opRecover, code, fmt.Sprintf(format, args...), nil)
}

func (s *Survivors) open() error {
	for _, path := range s.left.FilesDirs {
		if _, err := disk.ReadDir(s.left.Disks.Of(path), path); err != nil {
			return refusal(chat.Invalid, "cannot read the attachment directory (check its path and permissions): %v", err)
		}
	}
	for _, path := range s.left.Dirs {
		if err := s.add(path); err != nil {
			return err
		}
	}
	if s.left.Backup != nil {
		s.backup = new(s.left.Backup.Origin())
	}
	return nil
}

func (s *Survivors) add(path string) error {
	for _, d := range s.dirs {
		a, errA := d.local.Dir.Disk().Stat(d.Path)
		if b, errB := s.left.Disks.Of(path).Stat(path); errA == nil && errB == nil && os.SameFile(a, b) {
			return nil
		}
	}
	d, remains, err := openOldDir(s.left.Disks.Of(path), path, len(s.left.Dirs))
	if err == nil {
		s.dirs = append(s.dirs, &survivor{Remains: remains, keeper: d, local: d})
	}
	return err
}

// compareDirs checks that the directories belong together, and finds the outdated ones and the latest placement map.
func (s *Survivors) compareDirs() error {
	var ledgers []transport.Ledger
	for _, d := range s.dirs {
		ledgers = append(ledgers, d.Ledger)
	}
	for _, d := range s.dirs {
		if first := s.dirs[0]; d.Identity.Cluster != first.Identity.Cluster {
			return refusal(chat.WrongClust, "%s belongs to cluster %s, but %s belongs to cluster %s: specify directories from only one cluster",
				first.Path, first.Identity.Cluster, d.Path, d.Identity.Cluster)
		}
		d.outdated, s.origin.Level = datadir.IsOutdated(d.Identity.Node, &d.Ledger, ledgers), max(s.origin.Level, d.Identity.Level)
		if m, err := shard.Decode(d.Map); err == nil && (s.Map == nil || m.Epoch > s.Map.Epoch) {
			s.Map = m
		}
	}
	for _, id := range s.left.Prefer {
		if !slices.ContainsFunc(s.dirs, func(d *survivor) bool { return d.Identity.Node == id }) {
			return refusal(chat.Invalid, "none of the directories belongs to node %q: give --prefer the ID of one of their nodes", id)
		}
	}
	if s.Map == nil {
		return refusal(chat.Corrupt, "none of the directories contains a placement map: add the data directory of another node, or restore a backup")
	}
	if s.backup != nil && s.backup.Cluster != s.Map.Cluster {
		return refusal(chat.WrongClust, "the backup belongs to cluster %s, but the directories belong to cluster %s: use a backup of the same cluster",
			s.backup.Cluster, s.Map.Cluster)
	}
	return nil
}

// choose selects the source of each Raft group: a surviving replica or the backup.
func (s *Survivors) choose(ctx context.Context) error {
	if err := s.compareDirs(); err != nil {
		return err
	}
	s.Findings, s.usable = make([]Finding, len(s.Map.Groups)), make([][]*replica, len(s.Map.Groups))
	surveys, ctx := errgroup.WithContext(ctx)
	surveys.SetLimit(1)
	if s.inPlace {
		surveys.SetLimit(2 * len(s.dirs))
	}
	for i := range s.Map.Groups {
		surveys.Go(func() (err error) {
			s.Findings[i], s.usable[i], err = s.survey(ctx, &s.Map.Groups[i])
			return err
		})
	}
	if err := surveys.Wait(); err != nil {
		return err
	}
	o := &s.origin
	o.Name, o.Cluster, o.Groups, o.Level = "directories", s.Map.Cluster, len(s.Map.Groups)-1, max(o.Level, fsm.Level(s.Map.Level))
	o.follow(s.Map)
	for g := 1; g <= o.Groups; g++ { // the new cluster creates its own meta group
		var size OldSize
		switch f, b := &s.Findings[g], s.backup; {
		case s.backupHasMore(f):
			s.usable[g], f.From, f.FromBackup, f.Index, f.Last = nil, "", true, 0, b.Until
			size = OldSize{Rows: b.Bytes / uint64(b.Groups), Files: b.FileBytes / uint64(b.Groups), Disk: b.sizes(b.Groups)[g-1]}
			o.Level = max(o.Level, b.Level)
		case f.Lost():
			o.Lost = append(o.Lost, f.Group)
		default:
			size = s.usable[g][0].size
		}
		o.Bytes, o.FileBytes, o.DiskBytes = o.Bytes+size.Rows, o.FileBytes+size.Files, append(o.DiskBytes, size.Disk)
	}
	if len(o.Lost) == o.Groups {
		return refusal(chat.Corrupt, "these directories contain no intact replica of any conversation: specify other directories, or restore a backup")
	}
	return nil
}

func (s *Survivors) backupHasMore(f *Finding) bool {
	b := s.backup
	return b != nil && !f.Complete && b.has(f.Group) && (f.Lost() || !f.Last.IsZero() && b.Until.After(f.Last.Add(backupLead)))
}

// Startable reports whether the old cluster would work if the nodes of these directories were started.
func (s *Survivors) Startable() bool {
	return !slices.ContainsFunc(s.Findings, func(f Finding) bool { return !f.quorum })
}

// Complete reports whether the recovered data is guaranteed to contain every acknowledged message.
func (s *Survivors) Complete() bool { return Complete(s.Findings) }

// Complete is like [Survivors.Complete].
func Complete(all []Finding) bool {
	return !slices.ContainsFunc(all[1:], func(f Finding) bool { return !f.Complete })
}

// Close closes and unlocks the directories.
func (s *Survivors) Close() (err error) {
	for _, d := range s.dirs {
		err = errors.Join(err, d.local.Close())
	}
	return err
}

// Origin implements [Source].
func (s *Survivors) Origin() Origin { return s.origin }

// Snapshot implements [Source].
func (s *Survivors) Snapshot(ctx context.Context, g shard.GroupID, to io.Writer) error {
	if s.usable[g] == nil {
		return s.left.Backup.Snapshot(ctx, g, to)
	}
	return s.usable[g][0].dir.local.snapshot(ctx, g, to)
}

// Tail implements [Source].
func (s *Survivors) Tail(ctx context.Context, g shard.GroupID, after uint64, apply func(Entry) error) error {
	if s.usable[g] == nil {
		return s.left.Backup.Tail(ctx, g, after, apply)
	}
	best := s.usable[g][0]
	return best.dir.local.eachEntry(g, after, best.Index, apply)
}

// OpenFile implements [Source]. It searches all data directories, not only the directory whose replica was chosen for
// the Raft group.
func (s *Survivors) OpenFile(ctx context.Context, c files.Copy) (io.ReadCloser, error) {
	for _, root := range s.left.FilesDirs {
		if f, err := files.Salvage(s.left.Disks.Of(root), root, c); !errors.Is(err, fs.ErrNotExist) {
			return f, err
		}
	}
	for _, d := range s.dirs {
		if f, err := files.Salvage(d.local.Dir.Disk(), d.local.Dir.Join("files"), c); !errors.Is(err, fs.ErrNotExist) {
			return f, err
		}
	}
	if s.left.Backup == nil {
		return nil, fs.ErrNotExist
	}
	return s.left.Backup.OpenFile(ctx, c)
}
