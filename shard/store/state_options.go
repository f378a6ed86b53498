package store

import (
	"log/slog"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/chatnode/chatnode/internal/tuning/cpubudget"
)

// StateOptions configure [OpenState]. The zero value is usable.
type StateOptions struct {
	Logger      *slog.Logger
	OnFatal     func(error) // told the first write error, once; the owner ends the process
	CacheBytes  int64       // of blocks in memory; 0 means DefaultCacheBytes
	TablesMax   int         // that are kept open; 0 means DefaultTablesMax
	BufferBytes int64       // of rows in memory that are in no table yet; 0 means DefaultBufferBytes
	FS          vfs.FS      // nil means the real file system

	// CPU paces flushes, compactions and backups. With nil, they run at full speed.
	CPU *cpubudget.Budget

	// CacheBytesMax, if it exceeds CacheBytes, is the size up to which the block cache grows with the tables.
	CacheBytesMax int64

	LevelBytes, TableBytes int64 // see [Sizes]

	// BlockBytes is the size of the blocks in which tables are compressed, read and cached. 0 means a size that suits messages.
	BlockBytes int

	// Compactions is the number of compactions that may run at once. 0 derives it from the number of cores.
	Compactions int

	// FullDepthPurges makes purges compact every level, which needs only Pebble's exported API but rewrites old history.
	FullDepthPurges bool

	// CopyRows makes [GroupState.Tables] fail with [ErrRowsOnly].
	CopyRows bool

	// OpaqueKeys reports whether the keys of an erased range reveal nothing that was erased. A purge may then leave their deletion markers
	// above the old history. It may be nil.
	OpaqueKeys func(first, last []byte) bool

	// OnDamage is told when [State.Damaged] has news, and must not block. The owner then drops
	// those groups. With nil, damage that a merge meets is fatal.
	OnDamage func()

	// Reserve says what an install and merging have to leave free of the disk, and is where
	// writes wait for space that nothing can do without. With nil they wait all the same.
	Reserve *Reserve

	// Number gives the number in which the key of a row ends, 8 bytes in big endian,
	// for rows that have one. Of two such keys that differ only there, all keys
	// between are such keys, too. A scan between them reads only what has numbers
	// of its range. It may be nil.
	Number func(key []byte) (number uint64, ok bool)
}

// The defaults of [StateOptions].
const (
	DefaultCacheBytes  = 32 << 20
	DefaultTablesMax   = 1024
	DefaultBufferBytes = 128 << 20
)

const (
	bufferBytesMax     = 1 << 30
	coresPerCompaction = 4
)
