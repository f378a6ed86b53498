package store

import (
	"fmt"

	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard"
)

// The tables of a snapshot have between tableBytesMin and tableBytes. How large the current one is, which
// takes adding up the columns of a block, is asked once in tableAskBytes of rows.
const (
	tableBytesMin = 4 << 20
	tableBytes    = 64 << 20
	tableAskBytes = 64 << 10
)

// tables writes rows of a group, in the order of keys, to tables that are to be
// ingested together.
type tables struct {
	s      *State
	fs     vfs.FS // in which writes of a flush wait for space
	prefix string // of the names
	group  shard.GroupID
	level  int          // they are written as for this level
	room   func() error // asked before each table, nil: there always is
	limit  uint64       // the size at which another table begins
	splits [][]byte     // sorted keys at which another table begins
	added  int          // bytes of rows since the size of table was asked
	table  *sstable.Writer
	paths  []string
}

// put adds a row, or the deletion of one.
func (t *tables) put(key, val []byte, deleted bool) error {
	rest := splitsAfter(t.splits, key)
	ends := len(rest) < len(t.splits)
	if !ends && t.added >= tableAskBytes && t.table != nil {
		t.added, ends = 0, t.table.Raw().EstimatedSize() >= t.limit
	}
	if ends {
		t.splits = rest
		if err := t.close(); err != nil {
			return err
		}
	}
	t.added += len(key) + len(val)
	if t.table == nil {
		if err := t.open(key); err != nil {
			return err
		}
	}
	var err error
	if deleted {
		err = t.table.Delete(key)
	} else {
		err = t.table.Set(key, val)
	}
	if err != nil {
		return t.fail("write table", err)
	}
	return nil
}

// putOwn adds the store's own rows.
func (t *tables) putOwn(own storeRows) error {
	if err := t.put(appliedKey(t.group), own.pos.appendTo(nil), false); err != nil {
		return err
	}
	if own.cfg.data != nil || own.cfg.index != 0 {
		if err := t.put(configurationKey(t.group), own.cfg.appendTo(nil), false); err != nil {
			return err
		}
	}
	if len(own.erased) == 0 && !own.purged {
		return nil
	}
	return t.put(erasedKey(t.group), appendErased(nil, own.erased), own.purged)
}

// fail gives what a failed write comes to: the end of the store, unless the tables may be
// given up.
func (t *tables) fail(op string, err error) error {
	if t.prefix == installPrefix && IsNoSpace(err) {
		return chat.E("install", chat.DiskFull, "not enough disk space for a snapshot: free some space or use a larger disk", err)
	}
	return t.s.fatal.Fail(op, err)
}

// open starts the table that begins with the given key.
func (t *tables) open(key []byte) error {
	s := t.s
	if err := s.fatal.Err(); err != nil {
		return err
	}
	if t.room != nil {
		if err := t.room(); err != nil {
			return err
		}
	}
	path := s.fs.PathJoin(s.dir, fmt.Sprintf("%s%d-%d.sst", t.prefix, t.group, s.tables.Add(1)))
	f, err := t.fs.Create(path, vfs.WriteCategoryUnspecified)
	if err != nil {
		return t.fail("create table", err)
	}
	f = vfs.NewSyncingFile(f, vfs.SyncingFileOptions{BytesPerSync: bytesPerSync})
	t.paths = append(t.paths, path)
	o := s.opts.MakeWriterOptions(t.level, s.db.TableFormat())
	switch {
	case isCurrentRow(key):
		o.Compression = sstable.FastestCompression
	case o.Compression == forGood: // a replica waits for its snapshot
		o.Compression = tightly
	}
	t.table = sstable.NewWriter(newTableFile(f), o)
	return nil
}

// close ends the current table, which makes its bytes durable.
func (t *tables) close() error {
	if t.table == nil {
		return nil
	}
	err := t.table.Close()
	t.table = nil
	if err != nil {
		return t.fail("close table", err)
	}
	return nil
}

// remove gives the tables up.
func (t *tables) remove() {
	if t.table != nil {
		_ = t.table.Close() // the table is removed
		t.table = nil
	}
	for _, path := range t.paths {
		// What cannot be removed now is removed at the next start.
		if err := t.s.fs.Remove(path); err != nil {
			t.s.log.Warn("failed to remove an unused table file; it will be removed at the next start", "file", path, "err", err)
		}
	}
	t.paths = nil
}
