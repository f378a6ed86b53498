package datadir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard/store"
)

// The names of what a node keeps below its data directory.
const (
	SearchDir        = "search"
	stateDir         = "state"
	discardedDir     = "discarded"
	segmentDir       = "log-segments"
	pebbleDir        = "log-pebble"
	boltDir          = "log-bolt"
	mapFile          = "map"
	planFile         = "bootstrap.pending"
	incarnationFile  = "incarnation"
	identityFile     = "identity" // written by package store
	identityCopyFile = "identity.copy"
	damageFile       = "damaged"
)

// LogKinds are the values of storage.log.
func LogKinds() []string { return []string{"segment", "pebble", "bolt"} }

// logDir is the directory in which a kind of log is kept.
func logDir(kind string) string {
	switch kind {
	case "pebble":
		return pebbleDir
	case "bolt":
		return boltDir
	}
	return segmentDir
}

// CheckLogKind refuses a kind of log that the directory was not begun with. Its
// replicas would find empty logs, as on a wiped disk.
func CheckLogKind(dir *store.Dir, kind string) error {
	kept, err := logKind(dir)
	if err != nil || kept == "" || kept == kind {
		return err
	}
	return chat.E("start", chat.Invalid, fmt.Sprintf(
		"this data directory was created with the Raft log storage engine %q: start the node with storage.log: %s", kept, kept), nil)
}

// KeptID is the id that the directory at path keeps, and that counts where nobody has chosen
// one; "" when it has none.
func KeptID(path string) string {
	id, _ := store.IdentityAt(path)
	return string(id.Node)
}

// CheckNoLogs refuses to begin on a directory that has lost its identity: logs are made
// after it, and another cluster would take them for its own.
func CheckNoLogs(dir *store.Dir) error {
	kept, err := logKind(dir)
	if err != nil || kept == "" {
		return err
	}
	return chat.E("start", chat.Corrupt, fmt.Sprintf(
		"the data directory %s contains Raft logs but no identity file: restore the whole directory, "+
			"or replace the node (new node ID, empty directory)", dir.Path()), nil)
}

// logKind is the kind of log that the directory was begun with, "" for none. Beside the logs
// of bolt there may be a segment log that holds nothing.
func logKind(dir *store.Dir) (string, error) {
	for _, kind := range []string{"bolt", "pebble", "segment"} {
		_, err := os.Stat(dir.Join(logDir(kind)))
		if !errors.Is(err, fs.ErrNotExist) {
			return kind, err
		}
	}
	return "", nil
}

// BytesMin is the free space without which no start is tried: Pebble repeats
// a flush that finds no room for ever while it opens. It is far below what
// operations need, which the reserve keeps.
const BytesMin = 16 << 20

// CheckRoom refuses to start on a full disk, before anything is opened.
func CheckRoom(dir *store.Dir, freeBytes func(dir string) (uint64, error)) error {
	free, err := freeBytes(dir.Path())
	if err != nil {
		return fmt.Errorf("check free disk space in %s: %w", dir.Path(), err)
	}
	if free >= BytesMin {
		return nil
	}
	text := fmt.Sprintf("disk full: %d bytes free in %s; the node needs %d to start", free, dir.Path(), BytesMin)
	if _, err := os.Stat(dir.Join(ballastFile)); err == nil {
		text += ": delete " + dir.Join(ballastFile) + ", a placeholder file that reserves space for this situation"
	}
	return chat.E("start", chat.DiskFull, text, nil)
}
