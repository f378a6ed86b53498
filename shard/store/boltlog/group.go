//go:build !(riscv64 || loong64 || mips || mipsle || mips64 || mips64le)

package boltlog

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	"go.etcd.io/bbolt"
	bolterrors "go.etcd.io/bbolt/errors"

	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard/store"
)

const lockWait = 2 * time.Second

// group is the log of one group. Each entry carries a checksum.
type group struct {
	log  *Log
	path string
	db   atomic.Pointer[raftboltdb.BoltStore] // nil while there is no file

	// The fields `first` and `last` are changed with mu held, but are read without the lock, because the transport's
	// read loops need them while a write may be waiting for the disk.
	first, last atomic.Uint64

	closed atomic.Bool
	swap   sync.RWMutex // locked exclusively while the file is replaced, and shared while it is read

	mu     sync.Mutex // guards the fields below and serializes writes
	notify func(uint64)
	err    error // the first failed write
}

var _ store.GroupLog = (*group)(nil)

// open opens or creates the file. The caller must hold mu, unless g is not shared yet.
func (g *group) open() error {
	if err := disk.OS.MkdirAll(filepath.Dir(g.path), 0o700); err != nil {
		return err
	}
	if err := rewriteFile(g.path); err != nil {
		return fmt.Errorf("open %s: %w", g.path, err)
	}
	return guard(g.path, g.openBolt)
}

func (g *group) openBolt() error {
	db, err := raftboltdb.New(raftboltdb.Options{
		Path: g.path, MsgpackUseNewTimeFormat: true, BoltOptions: &bbolt.Options{Timeout: lockWait},
	})
	if err != nil {
		return fmt.Errorf("open %s: %w", g.path, err)
	}
	first, err1 := db.FirstIndex()
	last, err2 := db.LastIndex()
	if err := errors.Join(err1, err2); err != nil {
		return errors.Join(fmt.Errorf("open %s: %w", g.path, err), db.Close())
	}
	g.first.Store(first)
	g.last.Store(last)
	g.db.Store(db)
	return nil
}

// rewriteFile makes the existing content of a file durable, as well as the directory entry of a new file.
func rewriteFile(path string) error {
	f, err := disk.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	if err := errors.Join(rewriteMeta(f), f.Close()); err != nil {
		return err
	}
	return disk.SyncDir(disk.OS, filepath.Dir(path))
}

// rewriteMeta rewrites Bolt's two meta pages, which identify the last transaction. After a failed fsync, Linux keeps
// the written page in its cache but marks it clean. Reads then return the new content while the disk still has the old
// state. The next transaction would overwrite pages that the old state on disk still uses. All other pages are already
// durable when a meta page is written.
func rewriteMeta(f interface {
	io.ReaderAt
	io.WriterAt
	Sync() error
},
) error {
	b := make([]byte, 2*os.Getpagesize())
	n, err := f.ReadAt(b, 0)
	if err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	if _, err := f.WriteAt(b[:n], 0); err != nil {
		return err
	}
	return f.Sync()
}

// close closes the file.
func (g *group) close() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.closed.Store(true)
	if g.err == nil {
		g.err = store.ErrClosed
	}
	if db := g.db.Load(); db != nil {
		return db.Close()
	}
	return nil
}

// forget closes the file of a group that is being dropped. The next write creates a new file.
func (g *group) forget() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	db := g.db.Swap(nil)
	g.first.Store(0)
	g.last.Store(0)
	if db == nil {
		return nil
	}
	return db.Close()
}

// FirstIndex implements store.GroupLog.
func (g *group) FirstIndex() uint64 { return g.first.Load() }

// LastIndex implements store.GroupLog.
func (g *group) LastIndex() uint64 { return g.last.Load() }

// DurableIndex implements store.GroupLog: every write is synced.
func (g *group) DurableIndex() uint64 { return g.LastIndex() }

// WaitDurable implements store.GroupLog.
func (g *group) WaitDurable(index uint64) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	switch {
	case g.err != nil:
		return g.err
	case index > g.last.Load():
		return store.ErrNotFound
	}
	return nil
}

// NotifyDurable implements store.GroupLog.
func (g *group) NotifyDurable(fn func(uint64)) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.notify = fn
}

// Append implements store.GroupLog.
func (g *group) Append(entries []store.LogEntry) error {
	if len(entries) == 0 {
		return nil
	}
	logs := make([]*raft.Log, len(entries))
	g.mu.Lock()
	for i := range entries {
		e := &entries[i]
		logs[i] = &raft.Log{
			Index: e.Index, Term: e.Term, Type: raft.LogType(e.Type),
			Data: appendSum(e), Extensions: e.Extensions, AppendedAt: time.Unix(0, e.AppendedAtNS),
		}
	}
	err := cmp.Or(store.CheckAppend(g.last.Load(), entries), g.err)
	if err == nil {
		err = g.write(func(db *raftboltdb.BoltStore) error { return db.StoreLogs(logs) })
	}
	if err != nil {
		g.mu.Unlock()
		return err
	}
	last := entries[len(entries)-1].Index
	if g.first.Load() == 0 {
		g.first.Store(entries[0].Index)
	}
	g.last.Store(last)
	fn := g.notify
	g.mu.Unlock()
	if fn != nil {
		fn(last)
	}
	return nil
}

// write runs a transaction, creating the file first if necessary. The caller must hold mu.
func (g *group) write(fn func(*raftboltdb.BoltStore) error) error {
	if g.db.Load() == nil {
		if err := g.log.o.Reserve.Await(nil, "log", g.open); err != nil {
			return err
		}
	}
	began := mono.Now()
	err := commit(g.log.o.Reserve, func() error { return guard(g.path, func() error { return fn(g.db.Load()) }) })
	g.log.synced(mono.Since(began))
	if !errors.Is(err, store.ErrClosed) {
		g.err = err
	}
	return err
}

// commit runs the transaction fn, and retries it while the disk is full. Retrying is safe if writing the pages failed,
// because Bolt then rolls the transaction back. A failed sync is never retried, whatever its cause, and makes the log
// unusable. If a shutdown interrupts the wait for disk space, the log stays usable.
func commit(reserve *store.Reserve, fn func() error) error {
	return reserve.Await(nil, "log", func() error {
		err := fn()
		var at *fs.PathError
		if store.IsNoSpace(err) && (!errors.As(err, &at) || at.Op != "write") {
			return fmt.Errorf("%v", err) //nolint:errorlint // this failure must not be retried
		}
		return err
	})
}

var sums = crc32.MakeTable(crc32.Castagnoli)

func entrySum(e *store.LogEntry, data []byte) uint32 {
	var b [17]byte
	binary.BigEndian.PutUint64(b[:], e.Index)
	binary.BigEndian.PutUint64(b[8:], e.Term)
	b[16] = e.Type
	sum := crc32.Update(crc32.Checksum(b[:], sums), sums, data)
	return crc32.Update(sum, sums, e.Extensions)
}

// appendSum returns the stored form of an entry's data: the data followed by its checksum.
func appendSum(e *store.LogEntry) []byte {
	out := make([]byte, 0, len(e.Data)+4)
	out = append(out, e.Data...)
	return binary.BigEndian.AppendUint32(out, entrySum(e, e.Data))
}

// Entry implements store.GroupLog.
func (g *group) Entry(index uint64, into *store.LogEntry) error {
	if g.closed.Load() {
		return store.ErrClosed
	}
	g.swap.RLock()
	defer g.swap.RUnlock()
	db := g.db.Load()
	if db == nil {
		return store.ErrNotFound
	}
	var l raft.Log
	switch err := guard(g.path, func() error { return db.GetLog(index, &l) }); {
	case errors.Is(err, raft.ErrLogNotFound):
		return g.missing(db, index)
	case errors.Is(err, bolterrors.ErrDatabaseNotOpen), errors.Is(err, store.ErrCorrupt):
		return err
	case err != nil: // the entry cannot be decoded
		return store.Corrupt(g.path, err)
	}
	e := store.LogEntry{Index: l.Index, Term: l.Term, Type: uint8(l.Type), Extensions: l.Extensions}
	if !l.AppendedAt.IsZero() {
		e.AppendedAtNS = l.AppendedAt.UnixNano()
	}
	n := len(l.Data) - 4
	if n < 0 || l.Index != index || entrySum(&e, l.Data[:n]) != binary.BigEndian.Uint32(l.Data[n:]) {
		return store.Corrupt(g.path, fmt.Errorf("checksum mismatch in Raft log entry %d", index))
	}
	e.Data = l.Data[:n:n]
	*into = e
	return nil
}

// missing returns the error for an entry that is not in the file. The log has no gaps, so a missing entry between the
// first and the last means that its key is corrupt.
func (g *group) missing(db *raftboltdb.BoltStore, index uint64) error {
	return guard(g.path, func() error {
		first, err1 := db.FirstIndex()
		last, err2 := db.LastIndex()
		// Look the entry up again, because it may have been appended in the meantime.
		if errors.Join(err1, err2) != nil || index <= first || index >= last || db.GetLog(index, new(raft.Log)) == nil {
			return store.ErrNotFound
		}
		return store.Corrupt(g.path, fmt.Errorf("the Raft log entry %d is missing", index))
	})
}

// EntryBytes implements store.GroupLog.
func (g *group) EntryBytes(index uint64) int {
	var e store.LogEntry
	if g.Entry(index, &e) != nil { // a later read of the entry reports the error
		return 0
	}
	return len(e.Data) + len(e.Extensions)
}

// DeleteRange implements store.GroupLog.
func (g *group) DeleteRange(low, high uint64) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	first, last, err := store.BoundsAfter(g.first.Load(), g.last.Load(), low, high)
	if g.err != nil || err != nil || first == g.first.Load() && last == g.last.Load() {
		return cmp.Or(g.err, err)
	}
	if err := g.write(func(db *raftboltdb.BoltStore) error { return db.DeleteRange(low, high) }); err != nil {
		return err
	}
	g.first.Store(first)
	g.last.Store(last)
	return nil
}

// Get implements store.GroupLog.
func (g *group) Get(key []byte) ([]byte, error) {
	g.swap.RLock()
	defer g.swap.RUnlock()
	db := g.db.Load()
	if db == nil {
		return nil, store.ErrNotFound
	}
	var v []byte
	err := guard(g.path, func() (err error) {
		v, err = db.Get(key)
		return err
	})
	if errors.Is(err, raftboltdb.ErrKeyNotFound) {
		return nil, store.ErrNotFound
	}
	return v, err
}

// Set implements store.GroupLog.
func (g *group) Set(key, val []byte) error {
	if err := store.CheckStable(key, val); err != nil {
		return err
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.err != nil {
		return g.err
	}
	return g.write(func(db *raftboltdb.BoltStore) error { return db.Set(key, val) })
}
