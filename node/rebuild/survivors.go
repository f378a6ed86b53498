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

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/disk"
	"github.com/chatnode/chatnode/internal/humanize"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/service/files"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/raftgroup"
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

	left   Left
	dirs   []*survivor
	taken  []*replica // the chosen replica of each group; nil if there is none
	origin Origin
}

type survivor struct {
	*datadir.Stopped
	id       store.Identity
	outdated bool // see [datadir.Outdated]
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
	var stopped []*datadir.Stopped
	for _, d := range s.dirs {
		stopped = append(stopped, d.Stopped)
	}
	outdated, err := datadir.Outdated(stopped)
	if err != nil {
		return err
	}
	for i, d := range s.dirs {
		d.outdated = outdated[i]
	}
	for _, id := range s.left.Prefer {
		if !slices.ContainsFunc(s.dirs, func(d *survivor) bool { return d.id.Node == id }) {
			return refusal(chat.Invalid, "none of the directories belongs to node %q: give --prefer the ID of one of their nodes", id)
		}
	}
	if s.Map == nil {
		return refusal(chat.Corrupt, "none of the directories contains a placement map: add the data directory of another node, or restore a backup")
	}
	if s.left.Backup != nil && s.left.Backup.Origin().Cluster != s.Map.Cluster {
		return refusal(chat.WrongClust, "the backup belongs to cluster %s, but the directories belong to cluster %s: use a backup of the same cluster",
			s.left.Backup.Origin().Cluster, s.Map.Cluster)
	}
	return nil
}

func (s *Survivors) add(path string) error {
	for _, d := range s.dirs {
		a, errA := d.Dir.Disk().Stat(d.Dir.Path())
		if b, errB := s.left.Disks.Of(path).Stat(path); errA == nil && errB == nil && os.SameFile(a, b) {
			return nil
		}
	}
	stopped, err := datadir.OpenStopped(s.left.Disks.Of(path), path, len(s.left.Dirs))
	switch {
	case errors.Is(err, store.ErrLocked):
		return refusal(chat.Conflict, "a running node is using %s: stop it first", path)
	case errors.Is(err, store.ErrCorrupt):
		return refusal(chat.Corrupt, "cannot recover any data from %s (%s): omit this directory, or restore a backup", path, humanize.Of(err))
	case err != nil:
		return err
	}
	d := &survivor{Stopped: stopped}
	d.id, _ = d.Dir.Identity()
	s.dirs = append(s.dirs, d)
	if first := s.dirs[0]; d.id.Cluster != first.id.Cluster {
		return refusal(chat.WrongClust, "%s belongs to cluster %s, but %s belongs to cluster %s: specify directories from only one cluster",
			first.Dir.Path(), first.id.Cluster, path, d.id.Cluster)
	}
	s.origin.Level = max(s.origin.Level, d.id.Level)
	// Ignore an unreadable placement map, because another directory may have a readable one.
	if m, _ := d.Map(); m != nil && (s.Map == nil || m.Epoch > s.Map.Epoch) {
		s.Map = m
	}
	return nil
}

// choose selects the source of each Raft group: a surviving replica or the backup.
func (s *Survivors) choose(ctx context.Context) error {
	o := &s.origin
	o.Name, o.Cluster, o.Groups, o.Level = "directories", s.Map.Cluster, len(s.Map.Groups)-1, max(o.Level, fsm.Level(s.Map.Level))
	o.Slots = s.Map.SlotTable()
	for i := range s.Map.Groups {
		f, best, err := s.survey(ctx, &s.Map.Groups[i])
		if err != nil {
			return err
		}
		switch {
		case f.Group == shard.Meta: // the new cluster creates its own meta group
		case s.backupHasMore(&f):
			b := s.left.Backup.Origin()
			best, f.From, f.FromBackup, f.Index, f.Last = nil, "", true, 0, b.Until
			o.Level, o.Bytes, o.FileBytes = max(o.Level, b.Level), o.Bytes+b.Bytes/uint64(o.Groups), o.FileBytes+b.FileBytes/uint64(o.Groups)
		case best == nil:
			o.Lost = append(o.Lost, f.Group)
		default:
			o.Bytes, o.FileBytes = o.Bytes+best.bytes, o.FileBytes+best.fileBytes
		}
		s.Findings, s.taken = append(s.Findings, f), append(s.taken, best)
	}
	if len(o.Lost) == o.Groups {
		return refusal(chat.Corrupt, "these directories contain no intact replica of any conversation: specify other directories, or restore a backup")
	}
	return nil
}

func (s *Survivors) backupHasMore(f *Finding) bool {
	if s.left.Backup == nil || f.Complete {
		return false
	}
	b := s.left.Backup.Origin()
	return b.has(f.Group) && (f.Lost() || !f.Last.IsZero() && b.Until.After(f.Last.Add(backupLead)))
}

// Startable reports whether the old cluster would work if the nodes of these directories were started.
func (s *Survivors) Startable() bool {
	return !slices.ContainsFunc(s.Findings, func(f Finding) bool { return !f.quorum })
}

// Complete reports whether the recovered data is guaranteed to contain every acknowledged message.
func (s *Survivors) Complete() bool {
	return !slices.ContainsFunc(s.Findings[1:], func(f Finding) bool { return !f.Complete })
}

// Close closes and unlocks the directories.
func (s *Survivors) Close() (err error) {
	for _, d := range s.dirs {
		err = errors.Join(err, d.Close())
	}
	return err
}

// Origin implements [Source].
func (s *Survivors) Origin() Origin { return s.origin }

// Snapshot implements [Source].
func (s *Survivors) Snapshot(ctx context.Context, g shard.GroupID, to io.Writer) error {
	if s.taken[g] == nil {
		return s.left.Backup.Snapshot(ctx, g, to)
	}
	snap, err := s.taken[g].State.Snapshot()
	if err != nil {
		return err
	}
	_, err = io.Copy(to, snap)
	return errors.Join(err, snap.Close())
}

// Tail implements [Source].
func (s *Survivors) Tail(ctx context.Context, g shard.GroupID, after uint64, apply func(Entry) error) error {
	r := s.taken[g]
	if r == nil {
		return s.left.Backup.Tail(ctx, g, after, apply)
	}
	return raftgroup.EachEntry(r.Log, after, r.Index, func(index, term uint64, batch []byte) error { return apply(Entry{index, term, batch}) })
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
		if f, err := files.Salvage(d.Dir.Disk(), d.Dir.Join("files"), c); !errors.Is(err, fs.ErrNotExist) {
			return f, err
		}
	}
	if s.left.Backup == nil {
		return nil, fs.ErrNotExist
	}
	return s.left.Backup.OpenFile(ctx, c)
}
