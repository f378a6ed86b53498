package rebuild

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/conv/verify"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/service/files"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/raftgroup"
	"github.com/chatnode/chatnode/shard/raftgroup/transport"
	"github.com/chatnode/chatnode/shard/store"
)

// OldDirInfo describes a surviving data directory.
type OldDirInfo struct {
	Path     string
	Identity store.Identity
	Ledger   transport.Ledger
	Map      []byte // the encoded placement map; nil if there is no readable one
}

// dirReader reads the replicas in a surviving data directory, which may be on another machine.
type dirReader interface {
	examine(ctx context.Context, g shard.GroupID) (*OldReplicaInfo, error)
	// fork names a conversation that has different entries under the same sequence numbers in the other directory, or returns "".
	fork(ctx context.Context, g shard.GroupID, other *oldDir) (chat.ConvID, error)
}

// OldReplicaInfo describes one surviving replica.
type OldReplicaInfo struct {
	State    raftgroup.PortableState // its Index is 0 if there is no replica
	LogFirst uint64                  // the first index in its log; 0 if that is empty
	Damage   string
	Unusable bool // the damage concerns the state, and not only the log
	Size     OldSize
}

// OldSize is the size of a surviving replica in bytes.
type OldSize struct {
	Rows, Files uint64
	Disk        uint64 // of its tables, and of those that its log will add
	Unlinked    uint64 // the part of Disk that hard links cannot supply

	Attachments FileSizes `json:",omitzero"` // with those in the S3 bucket, which count as large
}

// localDir implements [dirReader] for a directory on this machine.
type localDir struct{ *datadir.Stopped }

// openLocalDir locks a directory. among is the number of directories that share the open file limit.
func openLocalDir(on store.Disk, path string, among int) (*localDir, OldDirInfo, error) {
	r := OldDirInfo{Path: path}
	stopped, err := datadir.OpenStopped(on, path, among)
	switch {
	case errors.Is(err, store.ErrLocked):
		return nil, r, refusal(chat.Conflict, "a running node is using %s: stop it first", path)
	case errors.Is(err, store.ErrCorrupt):
		return nil, r, refusal(chat.Corrupt, "cannot recover any data from %s (%s): omit this directory, or restore a backup", path, humanize.Of(err))
	case err != nil:
		return nil, r, err
	}
	r.Identity, _ = stopped.Dir.Identity()
	if r.Ledger, err = datadir.ReadLedger(stopped.Dir, slog.New(slog.DiscardHandler)); err != nil {
		return nil, r, errors.Join(err, stopped.Close())
	}
	// Ignore an unreadable placement map, because another directory may have a readable one.
	if m, _ := stopped.Map(); m != nil {
		r.Map = m.Append(nil)
	}
	return &localDir{stopped}, r, nil
}

func (d *localDir) examine(ctx context.Context, g shard.GroupID) (*OldReplicaInfo, error) {
	e := new(OldReplicaInfo)
	r, err := d.Replica(g)
	if err == nil {
		if d.Damage != nil {
			r.Damage = d.Damage
		}
		e.LogFirst = r.Log.FirstIndex()
		e.Size, err = measure(ctx, &r)
	}
	e.State, e.Unusable = r.Portable(), err != nil
	if e.Unusable || r.Damage != nil {
		e.Damage = humanize.Of(errors.Join(err, r.Damage))
	}
	return e, ctx.Err()
}

// measure verifies the checksum of every row and adds up the sizes of the rows and attachments.
func measure(ctx context.Context, r *datadir.Replica) (size OldSize, _ error) {
	tables, linkable, err := r.State.TableBytes()
	if err != nil {
		return size, err
	}
	logged := 2 * r.TailBytes // each entry also creates index rows
	size = OldSize{Rows: r.TailBytes, Disk: tables + logged, Unlinked: tables - linkable + logged}
	g := uint32(r.State.ID())
	err = withView(r.State, func(v *store.View) error {
		err := v.Scan(fsm.AppendPrefix(nil, g, fsm.AreaGroup), fsm.AppendPrefix(nil, g, fsm.AreaEnd), false, func(key, val []byte) (bool, error) {
			size.Rows += uint64(len(key) + len(val))
			if _, err := fsm.VerifyChecksum(key, val); err != nil {
				return false, err
			}
			return true, ctx.Err()
		})
		if err != nil {
			return err
		}
		return rows.ScanFiles(v, g, rows.FileKey{}, func(f rows.File) bool {
			if f.Where == rows.OnNodes {
				size.Files += uint64(f.Size + f.Preview)
			}
			for _, c := range files.Wanted(&f) {
				size.Attachments.Small += uint64(c.Size) + fileSlackBytes
			}
			if f.Where == rows.InBucket {
				size.Attachments.Large += uint64(f.Size)
			}
			return true
		})
	})
	return size, err
}

func (d *localDir) fork(_ context.Context, g shard.GroupID, other *oldDir) (chat.ConvID, error) {
	return d.forkFrom(g, func(wanted []verify.Root) ([]verify.Root, error) { return other.local.roots(&RootsRequest{g, wanted}) })
}

func (d *localDir) forkFrom(g shard.GroupID, other func([]verify.Root) ([]verify.Root, error)) (conv chat.ConvID, _ error) {
	state, err := d.State.Group(g)
	if err != nil {
		return "", err
	}
	err = withView(state, func(v *store.View) (err error) {
		conv, err = verify.ForkFrom(v, uint32(g), other)
		return err
	})
	return conv, err
}

func (d *localDir) roots(r *RootsRequest) (roots []verify.Root, _ error) {
	state, err := d.State.Group(r.Group)
	if err != nil {
		return nil, err
	}
	err = withView(state, func(v *store.View) (err error) {
		roots, err = verify.Roots(v, uint32(r.Group), r.Wanted)
		return err
	})
	return roots, err
}

func (d *localDir) snapshot(ctx context.Context, g shard.GroupID, to io.Writer) error {
	state, err := d.State.Group(g)
	if err != nil {
		return err
	}
	return copyState(ctx, state, to)
}

func (d *localDir) eachEntry(g shard.GroupID, after, last uint64, apply func(Entry) error) error {
	log, err := d.Logs.Group(g)
	if err != nil {
		return err
	}
	return raftgroup.EachEntry(log, after, last, func(index, term uint64, batch []byte) error { return apply(Entry{index, term, batch}) })
}

// logBytesAtOnce limits the reply to a [LogRequest].
const logBytesAtOnce = 4 << 20

// readLog returns the first of the requested entries.
func (d *localDir) readLog(r *LogRequest) (entries []Entry, _ error) {
	const overheadBytes = 64 // of an entry in the reply
	for after, size := r.After, 0; after < r.Last && size < logBytesAtOnce; after++ {
		err := d.eachEntry(r.Group, after, after+1, func(e Entry) error {
			size += len(e.Batch) + overheadBytes
			e.Batch = slices.Clone(e.Batch)
			entries = append(entries, e)
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	return entries, nil
}

// remoteDir implements [dirReader] for the old data of another node.
type remoteDir struct{ node caller }

func (d remoteDir) examine(ctx context.Context, g shard.GroupID) (*OldReplicaInfo, error) {
	reply, err := d.node.call(ctx, &Request{Examine: &g}, nil)
	return reply.Examine, err
}

func (d remoteDir) fork(ctx context.Context, g shard.GroupID, other *oldDir) (chat.ConvID, error) {
	reply, err := d.node.call(ctx, &Request{Fork: &ForkRequest{g, other.index}}, nil)
	return reply.Fork, err
}
