package rebuild

import (
	"context"
	"errors"
	"io"
	"log/slog"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/conv/verify"
	"github.com/chatnode/chatnode/internal/humanize"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/raftgroup"
	"github.com/chatnode/chatnode/shard/raftgroup/transport"
	"github.com/chatnode/chatnode/shard/store"
)

// Remains describes a surviving data directory.
type Remains struct {
	Path     string
	Identity store.Identity
	Ledger   transport.Ledger
	Map      []byte // the encoded placement map; nil if there is no readable one
}

// keeper reads the replicas in a surviving data directory, which may be on another machine.
type keeper interface {
	examine(ctx context.Context, g shard.GroupID) (*Examined, error)
	// fork names a conversation that has different entries under the same sequence numbers in the other directory, or returns "".
	fork(ctx context.Context, g shard.GroupID, other *survivor) (chat.ConvID, error)
}

// Examined describes one surviving replica.
type Examined struct {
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
}

// oldDir implements [keeper] for a directory on this machine.
type oldDir struct{ *datadir.Stopped }

// openOldDir locks a directory. among is the number of directories that share the open file limit.
func openOldDir(on store.Disk, path string, among int) (*oldDir, Remains, error) {
	r := Remains{Path: path}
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
	return &oldDir{stopped}, r, nil
}

func (d *oldDir) examine(ctx context.Context, g shard.GroupID) (*Examined, error) {
	e := new(Examined)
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
			return true
		})
	})
	return size, err
}

func (d *oldDir) fork(_ context.Context, g shard.GroupID, other *survivor) (conv chat.ConvID, _ error) {
	state, err := other.local.State.Group(g)
	if err != nil {
		return "", err
	}
	err = withView(state, func(v *store.View) (err error) {
		conv, err = d.forkFrom(g, v)
		return err
	})
	return conv, err
}

func (d *oldDir) forkFrom(g shard.GroupID, other fsm.Reader) (conv chat.ConvID, _ error) {
	state, err := d.State.Group(g)
	if err != nil {
		return "", err
	}
	err = withView(state, func(v *store.View) (err error) {
		conv, err = verify.Fork(v, other, uint32(g))
		return err
	})
	return conv, err
}

func (d *oldDir) snapshot(ctx context.Context, g shard.GroupID, to io.Writer) error {
	state, err := d.State.Group(g)
	if err != nil {
		return err
	}
	return copyState(ctx, state, to)
}
