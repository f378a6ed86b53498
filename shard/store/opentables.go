package store

import (
	"runtime"

	"github.com/cockroachdb/pebble/v2"
)

// OpenTables returns a file cache that limits how many tables Pebble keeps open. The argument `most` is the limit, and
// 0 selects [DefaultTablesMax]. Pebble's own option for this limit is not used, because its minimum value exceeds half
// of the file descriptor limit on some systems. The caller must release its reference to the cache.
func OpenTables(most int) *pebble.FileCache {
	const shardLeast = 8 // minimum tables per cache shard, which may be read concurrently
	if most <= 0 {
		most = DefaultTablesMax
	}
	return pebble.NewFileCache(max(1, min(runtime.GOMAXPROCS(0), most/shardLeast)), most)
}
