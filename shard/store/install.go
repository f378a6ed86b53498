package store

import (
	"errors"
	"fmt"
	"io"
	"math"
	"sync/atomic"

	"github.com/chatnode/chatnode/chat"
)

// Install replaces the state of a group with a snapshot stream. Write verifies the incoming data and writes it to
// tables. Nothing is visible until Commit atomically replaces the group's whole key range. An Install is not safe for
// concurrent use.
type Install struct {
	g      *GroupState
	stream reading
	key    []byte
	tables tables     // written from rows
	files  *receiving // nil unless the stream carries tables
	err    error

	done, received atomic.Uint64 // see [Install.Progress]
}

// ErrIncomplete is returned if a snapshot stream ends before it is complete.
var ErrIncomplete = errors.New("the snapshot stream is incomplete")

// NewInstall starts the installation of a snapshot. The caller must end it with Commit or Abort.
func (g *GroupState) NewInstall() (*Install, error) {
	if err := g.s.usable(); err != nil {
		return nil, err
	}
	// Use the table options of Pebble's lowest LSM level, because that is where these tables are ingested.
	in := &Install{g: g, tables: tables{s: g.s, fs: g.s.fs, prefix: installPrefix, group: g.id, level: lastLevel, splits: fixedSplits(g.id)}}
	in.tables.room = in.room
	in.stream = reading{begin: in.begin, row: in.put, end: in.tables.close}
	in.stream.tables.keep = func(sum TableSum) { in.files.kept[sum] = true }
	in.stream.tables.table = func(t Table, offset uint64) (io.WriteCloser, error) { return in.files.table(t, offset) }
	return in, nil
}

// Complete reports whether the whole stream has been written.
func (in *Install) Complete() bool { return in.stream.whole() }

// Progress returns how much of [Header.Size] is done, and how much of that this Install has received. Any goroutine may call it.
func (in *Install) Progress() (done, received uint64) { return in.done.Load(), in.received.Load() }

// Header returns the stream's header. ok is false until the header has arrived.
func (in *Install) Header() (h Header, ok bool) {
	return in.stream.header, in.stream.stage != wantHeader
}

// Write consumes the next bytes of the stream, in pieces of any size. After an error, the installation can only be
// aborted.
func (in *Install) Write(p []byte) (int, error) {
	if in.err == nil {
		in.err = in.stream.write(p)
	}
	if in.err != nil {
		return 0, in.err
	}
	if in.stream.header.Tables {
		in.done.Store(in.stream.tables.done)
	} else {
		in.done.Store(in.stream.seen)
		in.received.Store(in.stream.seen)
	}
	return len(p), nil
}

func (in *Install) begin(h Header) error {
	if h.Group != in.g.id {
		return fmt.Errorf("received a snapshot of group %d, but expected a snapshot of group %d", h.Group, in.g.id)
	}
	in.tables.limit = min(max(h.Size/1024, tableBytesMin), tableBytes) // a purge rewrites a whole table for one row
	if h.Tables {
		in.tables.level = 0 // a deletion in a table of the last level would hide nothing
		return in.receive()
	}
	in.releaseFiles()
	if !in.g.incoming.mu.TryLock() {
		return nil
	}
	defer in.g.incoming.mu.Unlock()
	return in.g.discardIncoming() // the rows need that space
}

func (in *Install) put(key, val []byte) error {
	if in.stream.header.Tables {
		return nil
	}
	in.key = append(append(in.key[:0], groupKey(in.g.id)...), key...)
	return in.tables.put(in.key, val, false)
}

// installSmall is the maximum size in bytes of a snapshot that may be installed even if free disk space falls below the
// configured reserve.
const installSmall = 8 << 20

// room returns an error if writing another table file of the snapshot would take free disk space below the configured
// reserve.
func (in *Install) room() error {
	if in.stream.stage != wantFrame {
		return nil
	}
	return in.roomFor(min(in.stream.header.Size-in.stream.seen, tableBytes))
}

func (in *Install) roomFor(bytes uint64) error {
	if in.stream.header.Size <= installSmall || bytes == 0 {
		return nil
	}
	if err := in.g.s.reserve.Room(bytes, ShareOfInstalls); err != nil {
		return chat.E("install", chat.DiskFull,
			fmt.Sprintf("not enough disk space for a snapshot of up to %d bytes: free some space or use a larger disk", in.stream.header.Size), err)
	}
	return nil
}

// Commit durably replaces the group's state with the snapshot. If it returns an error, the old state is unchanged or the
// store has failed. It rejects a snapshot that is older than the current state.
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
	if in.err == nil && in.stream.header.Tables {
		in.err = in.files.commit(in.tables.paths[0])
	} else if in.err == nil {
		in.err = in.g.replace(in.tables.paths)
	}
	if in.err != nil {
		err := in.err
		in.Abort()
		return err
	}
	in.err = ErrClosed
	in.releaseFiles()
	return nil
}

// putOwnRows writes the table file with the store's own metadata rows for the Raft group. These rows sort before all
// other rows.
func (in *Install) putOwnRows() error {
	h := in.stream.header
	own := storeRows{
		pos: position{index: h.Index, term: h.Term, rows: in.stream.read.rows, bytes: in.stream.read.bytes},
		cfg: configuration{index: h.ConfigurationIndex, data: h.Configuration},
	}
	if l := in.stream.tables.listing; l != nil { // the replica inherits the pending purges, with their deadlines
		own.pos.rows, own.pos.bytes = l.rows, l.bytes
		own.erased, own.purged = l.erased, len(l.erased) == 0
		in.tables.limit = math.MaxUint64
	}
	if err := in.tables.putOwn(own); err != nil {
		return err
	}
	return in.tables.close()
}

func (in *Install) releaseFiles() {
	if in.files != nil {
		in.files.release()
		in.files = nil
	}
}

// Abort removes the tables that have been written from rows. Received table files stay for the next attempt. It does nothing after Commit.
func (in *Install) Abort() {
	in.releaseFiles()
	if errors.Is(in.err, ErrClosed) {
		return
	}
	in.err = ErrClosed
	in.tables.remove()
}
