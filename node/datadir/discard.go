package datadir

import (
	"errors"
	"io/fs"
	"os"

	"github.com/chatnode/chatnode/shard/store"
)

// DamageAdvice is what to do about damage that a node cannot repair.
const DamageAdvice = "keep this directory, because it may be the only copy of the data. If the cluster has other nodes, " +
	"start them and then restart this node, or replace this node once chatnode status shows a leader for every Raft group. Otherwise, " +
	"salvage the intact data with chatnode recover, or restore a backup with chatnode restore"

// DiscardStores removes promises, logs and state of a node that is in no group's configuration.
// Each goes as a whole, in an order after which an interrupted repair leaves a directory that opens
// or is repaired again.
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
		if err := os.Rename(dir.Join(name), dir.Join(discardedDir)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		if err := store.SyncDir(dir.Path()); err != nil {
			return err
		}
	}
	return removeDiscarded(dir)
}

func removeDiscarded(dir *store.Dir) error { return os.RemoveAll(dir.Join(discardedDir)) }

// NoteDamage leaves word for the next start that the node has ended for damage at a place. That start may not
// read the place itself, and the node would end again and again.
func NoteDamage(dir *store.Dir, place string) error {
	return store.ReplaceFile(dir.Path(), damageFile, []byte(place))
}

// TakeDamage gives the damage that was noted as a [store.ErrCorrupt], and removes the note: if no repair is
// possible now, the start after this one serves what it can.
func TakeDamage(dir *store.Dir) error {
	place, err := os.ReadFile(dir.Join(damageFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err := errors.Join(err, os.Remove(dir.Join(damageFile))); err != nil {
		return err
	}
	return store.Corrupt(string(place), nil)
}
