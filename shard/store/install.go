package store

import (
	"errors"
	"fmt"

	"github.com/chatnode/chatnode/chat"
)

// Install takes a snapshot stream and makes it the state of the group. Write
// checks what arrives and writes it to tables; nothing of it is visible before
// Commit, which swaps the group's whole range at once. One goroutine uses it.
type Install struct {
	g      *GroupState
	stream reading
	key    []byte
	tables tables
	err    error
}

// ErrIncomplete means an install ended before its stream did.
var ErrIncomplete = errors.New("the snapshot stream is incomplete")

// NewInstall begins one. It must be ended with Commit or Abort.
func (g *GroupState) NewInstall() (*Install, error) {
	if err := g.s.usable(); err != nil {
		return nil, err
	}
	// As compactions write for the last level, which is where they come to lie.
	last := len(g.s.opts.Levels) - 1
	in := &Install{g: g, tables: tables{s: g.s, fs: g.s.fs, prefix: installPrefix, group: g.id, level: last}}
	in.tables.room = in.room
	in.stream = reading{begin: in.begin, row: in.put, end: in.tables.close}
	return in, nil
}

// Header is that of the stream; ok is false until it has arrived.
func (in *Install) Header() (h Header, ok bool) {
	return in.stream.header, in.stream.stage != wantHeader
}

// Write takes the next bytes of the stream, in pieces of any size. After an
// error the install can only be aborted.
func (in *Install) Write(p []byte) (int, error) {
	if in.err == nil {
		in.err = in.stream.write(p)
	}
	if in.err != nil {
		return 0, in.err
	}
	return len(p), nil
}

func (in *Install) begin(h Header) error {
	if h.Group != in.g.id {
		return fmt.Errorf("received a snapshot of group %d for group %d", h.Group, in.g.id)
	}
	return nil
}

func (in *Install) put(key, val []byte) error {
	in.key = append(append(in.key[:0], groupKey(in.g.id)...), key...)
	return in.tables.put(in.key, val, false)
}

// installSmall is the size of a stream that may take what the reserve is for.
const installSmall = 8 << 20

// room refuses to begin another table that would take the reserve of the disk.
func (in *Install) room() error {
	if in.stream.header.Size <= installSmall || in.stream.stage != wantFrame {
		return nil
	}
	if err := in.g.s.reserve.Room(min(in.stream.header.Size-in.stream.seen, tableBytes), ShareOfInstalls); err != nil {
		return chat.E("install", chat.DiskFull,
			fmt.Sprintf("not enough disk space for a snapshot of up to %d bytes: free some space or use a larger disk", in.stream.header.Size), err)
	}
	return nil
}

// Commit makes the snapshot the state of the group, durably. The state is the
// old one when it returns an error. A snapshot older than the state is refused.
func (in *Install) Commit() error {
	if in.err == nil && !in.stream.whole() {
		in.err = ErrIncomplete
	}
	if index, _ := in.g.Applied(); in.err == nil && in.stream.header.Index < index {
		in.err = fmt.Errorf("the snapshot at index %d is older than the applied index %d: %w", in.stream.header.Index, index, ErrOrder)
	}
	if in.err == nil {
		in.err = in.putOwnRows()
	}
	if in.err == nil {
		in.err = in.g.replace(in.tables.paths)
	}
	if in.err != nil {
		err := in.err
		in.Abort()
		return err
	}
	in.err = ErrClosed
	return nil
}

// putOwnRows writes the table of the store's rows, which come before all others.
func (in *Install) putOwnRows() error {
	h := in.stream.header
	own := storeRows{
		pos: position{index: h.Index, term: h.Term, rows: in.stream.read.rows, bytes: in.stream.read.bytes},
		cfg: configuration{index: h.ConfigurationIndex, data: h.Configuration},
	}
	if err := in.tables.putOwn(own); err != nil {
		return err
	}
	return in.tables.close()
}

// Abort removes what was written. It may follow Commit and does nothing then.
func (in *Install) Abort() {
	if errors.Is(in.err, ErrClosed) {
		return
	}
	in.err = ErrClosed
	in.tables.remove()
}
