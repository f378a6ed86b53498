package store

import (
	"runtime"

	"github.com/cockroachdb/pebble/v2"
)

// OpenTables makes the cache by which a Pebble keeps up to most tables open, 0 for
// [DefaultTablesMax]. Its own option has a least value, which is more than half of all files
// that some systems let a process open. Who makes it gives up a reference.
func OpenTables(most int) *pebble.FileCache {
	const shardLeast = 8 // tables that are read at once
	if most <= 0 {
		most = DefaultTablesMax
	}
	return pebble.NewFileCache(max(1, min(runtime.GOMAXPROCS(0), most/shardLeast)), most)
}
