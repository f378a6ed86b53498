package datadir

import (
	"errors"
	"fmt"
	"io/fs"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/node/frontends"
	"github.com/chatnode/chatnode/shard/store"
)

// Names of the files and subdirectories in a node's data directory. A package that this one can import declares its own names.
const (
	SearchDir        = "search"
	RestoreDir       = "restore"      // the progress of an unfinished restore
	AbandonedDir     = "abandoned"    // see [Abandon]
	BackupsFile      = "backups.json" // the progress of backups, which package admin records
	ScrubFile        = "scrub"        // the number of a recently verified table, which package jobs records
	StorageKeysFile  = "storage.keys" // what opens the stored secrets that earlier auth secrets have sealed; see package credentials
	stateDir         = "state"
	discardedDir     = "discarded"
	segmentDir       = "log-segments"
	pebbleDir        = "log-pebble"
	boltDir          = "log-bolt"
	mapFile          = "map"
	planFile         = "bootstrap.pending"
	incarnationFile  = "incarnation"
	identityCopyFile = "identity.copy"
	lineageFile      = "lineage"
	clockFile        = "clock"
	damageFile       = "damaged"
	canceledFile     = "restore.canceled" // see [Cancel]
	spentFile        = "abandon.spent"    // see [SpentAbandon]
	keepFile         = "keep"             // in AbandonedDir; see [keepAbandoned]
)

// clusterEntries lists the entries that belong to the directory's cluster, and that [Abandon] therefore moves. It leaves out the identity
// file, which moves separately, and the attachments, which a recovered cluster needs in the same place; see [KeepAttachments].
//
// A new entry belongs here unless it is valid in any cluster. TestAbandonLeavesNothingOfTheCluster lists those that stay.
var clusterEntries = []string{
	stateDir, segmentDir, pebbleDir, boltDir, SearchDir, mapFile, planFile, incarnationFile, identityCopyFile, lineageFile, clockFile, damageFile,
	CertificateFile, store.PromiseFile, frontends.KeptFile, BackupsFile, ScrubFile,
}

// LogKinds returns the valid values of storage.log.
func LogKinds() []string { return []string{"segment", "pebble", "bolt"} }

// logDir returns the subdirectory that a Raft log storage engine uses.
func logDir(kind string) string {
	switch kind {
	case "pebble":
		return pebbleDir
	case "bolt":
		return boltDir
	}
	return segmentDir
}

// CheckLogKind returns an error if the directory was created with a different Raft log storage engine. The replicas
// would otherwise find empty logs, as if the disk had been wiped.
func CheckLogKind(dir *store.Dir, kind string) error {
	kept, err := logKind(dir)
	if err != nil || kept == "" || kept == kind {
		return err
	}
	return chat.E("start", chat.Invalid, fmt.Sprintf(
		"this data directory was created with the Raft log storage engine %q: start the node with storage.log: %s", kept, kept), nil)
}

// KeptID returns the node ID stored in the directory at path, or "" if there is none. The node uses the stored ID if no
// node ID is configured.
func KeptID(path string) string {
	id, _ := store.IdentityAt(disk.OS, path)
	return string(id.Node)
}

// CheckNoLogs returns an error if a directory without an identity file contains Raft logs. Raft logs are always created
// after the identity file, so such a directory has lost that file. A new cluster would mistake the old logs for its
// own.
func CheckNoLogs(dir *store.Dir) error {
	kept, err := logKind(dir)
	if err != nil || kept == "" {
		return err
	}
	return chat.E("start", chat.Corrupt, fmt.Sprintf(
		"the data directory %s contains Raft logs but no identity file: restore the whole directory, "+
			"or replace the node (new node ID, empty directory)", dir.Path()), nil)
}

// logKind returns the Raft log storage engine that the directory was created with, or "" if the directory has no Raft
// log. It checks for the engine "bolt" first, because an empty log of the engine "segment" can exist next to bolt logs.
func logKind(dir *store.Dir) (string, error) {
	for _, kind := range []string{"bolt", "pebble", "segment"} {
		_, err := dir.Disk().Stat(dir.Join(logDir(kind)))
		if !errors.Is(err, fs.ErrNotExist) {
			return kind, err
		}
	}
	return "", nil
}

// BytesMin is the free disk space that a node requires before it attempts to start. With less space, Pebble could retry
// a flush forever while it opens its database. Normal operation needs much more space, which the setting
// storage.reserve_bytes keeps free.
const BytesMin = 16 << 20

// CheckRoom returns an error if the disk is too full to start. Call it before opening any store.
func CheckRoom(dir *store.Dir, freeBytes func(dir string) (uint64, error)) error {
	free, err := freeBytes(dir.Path())
	if err != nil {
		return fmt.Errorf("check free disk space in %s: %w", dir.Path(), err)
	}
	if free >= BytesMin {
		return nil
	}
	text := fmt.Sprintf("disk full: %d bytes free in %s; the node needs %d to start", free, dir.Path(), BytesMin)
	if _, err := dir.Disk().Stat(dir.Join(ballastFile)); err == nil {
		text += ": delete " + dir.Join(ballastFile) + ", a placeholder file that reserves space for this situation"
	}
	return chat.E("start", chat.DiskFull, text, nil)
}
