package datadir

import (
	"errors"
	"io/fs"

	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/shard/store"
)

// DamageAdvice tells the operator what to do about corruption that a node cannot repair.
const DamageAdvice = "keep this directory, because it may be the only copy of the data. If the cluster has other nodes, " +
	"start them and then restart this node, or replace this node once chatnode status shows a leader for every Raft group. Otherwise, " +
	"restart the nodes with cluster.abandon, and salvage the intact data with chatnode init --recover, or restore a backup with " +
	"chatnode init --restore (docs/operations/disaster-recovery.md)"

// DiscardStores deletes the watermarks (the terms and indexes that the replicas have acknowledged), Raft logs and state
// of a node that has left all its Raft groups. Each store is removed atomically. The order of removal ensures that the
// directory is either usable or repairable after a crash.
func DiscardStores(dir *store.Dir) error {
	kind, err := logKind(dir)
	if err != nil {
		return err
	}
	if err := dir.ForgetAll(); err != nil {
		return err
	}
	for _, name := range []string{SearchDir, logDir(kind), stateDir} {
		if err := removeDiscarded(dir); err != nil {
			return err
		}
		if err := dir.Disk().Rename(dir.Join(name), dir.Join(discardedDir)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		if err := disk.SyncDir(dir.Disk(), dir.Path()); err != nil {
			return err
		}
	}
	return removeDiscarded(dir)
}

func removeDiscarded(dir *store.Dir) error { return dir.Disk().RemoveAll(dir.Join(discardedDir)) }

// NoteDamage records that the node stopped because of corruption at the given location, so that the next start repairs
// the data. Without the record, the next start might not read the corrupt location, and the node would crash
// repeatedly.
func NoteDamage(dir *store.Dir, place string) error {
	return dir.ReplaceFile(damageFile, []byte(place))
}

// TakeDamage returns the corruption recorded by [NoteDamage] as a [store.ErrCorrupt], and deletes the record. Because
// the record is deleted, a node that cannot repair the corruption during this start serves whatever data is intact
// after its next start.
func TakeDamage(dir *store.Dir) error {
	place, err := dir.ReadFile(damageFile)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err := errors.Join(err, dir.Disk().Remove(dir.Join(damageFile))); err != nil {
		return err
	}
	return store.Corrupt(string(place), nil)
}
