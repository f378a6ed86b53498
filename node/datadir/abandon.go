package datadir

import (
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"time"

	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/internal/permanent"
	"github.com/chatnode/chatnode/service/files"
	"github.com/chatnode/chatnode/shard/store"
)

// Abandon applies the setting cluster.abandon, whose value is `setting`, to a data directory that is not open:
//
//   - If the directory belongs to that cluster, its data moves to [AbandonedDir], and the node is then like a new one.
//   - If the setting is withdrawn before a restore or recovery has begun, the data moves back. So it does after [FinishCancel].
//   - If it is withdrawn after the node has become part of a restored cluster, the data is deleted; but see [keepAbandoned].
//
// A crash at any point leaves one of the states of [dirState], from which the next call continues.
func Abandon(on store.Disk, path, setting string, log *slog.Logger) (err error) {
	on = on.OrLocal()
	if setting == "" && !existsAny(on, path, AbandonedDir, spentFile) {
		return nil
	}
	dir, err := openToMove(on, path, log)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, dir.Close()) }()

	status, aside := statusOf(dir), dir.Join(AbandonedDir)
	cluster, err := clusterToAbandon(dir, status.state, setting, log)
	if err != nil {
		return err
	}
	namesCurrent, namesAbandoned := cluster == status.current, cluster == status.abandoned
	switch status.state {
	case dirNoCluster, dirRestoring, dirCanceling:
		// There is nothing to abandon, and only a cancellation ends a restore that has begun.
	case dirMember:
		if namesCurrent {
			return setAside(dir, log)
		}
		if cluster != "" {
			log.Warn("ignoring cluster.abandon, because this node belongs to another cluster: correct or remove the setting",
				"abandon", cluster, "cluster", status.current)
		}
	case dirMoving:
		if namesCurrent {
			return setAside(dir, log)
		}
		return takeBack(dir, log)
	case dirAbandoned:
		if !namesAbandoned {
			return takeBack(dir, log)
		}
	case dirReplaced:
		switch {
		case namesCurrent:
			return refuseSecondCluster(status, aside)
		case namesAbandoned:
			warnOfKeptData(log, aside, "remove cluster.abandon and restart the node to delete it")
		case setting != "":
			warnOfKeptData(log, aside, "cluster.abandon names neither that cluster nor the current one: correct it, or remove it to delete the data")
		case exists(on, aside, keepFile):
			warnOfKeptData(log, aside, "to return to it, set cluster.discard to "+status.current+" on all nodes; otherwise delete the directory")
		default:
			log.Info("deleting the data of the abandoned cluster", "cluster", status.abandoned, "dir", aside)
			return discardAbandoned(dir)
		}
	case dirTwoClusters:
		if namesCurrent {
			return refuseSecondCluster(status, aside)
		}
		warnOfKeptData(log, aside, "delete the directory if you no longer need it")
	case dirWithRemnant:
		if namesCurrent {
			return setAsideBesideRemnant(dir, log)
		}
		warnOfKeptData(log, aside, "delete the directory if you no longer need it")
	case dirOnlyRemnant:
		return takeBack(dir, log)
	}
	return nil
}

// HasAbandoned reports whether the directory contains data that [Abandon] has set aside.
func HasAbandoned(dir *store.Dir) bool { return exists(dir.Disk(), dir.Join(AbandonedDir)) }

// canReturn reports whether the data in [AbandonedDir] still has its identity, state and Raft log. An operator who is short of space may have
// deleted some of them.
func canReturn(dir *store.Dir) bool {
	on, aside := dir.Disk(), dir.Join(AbandonedDir)
	_, hasIdentity := store.IdentityAt(on, aside)
	return hasIdentity && exists(on, aside, stateDir) && existsAny(on, aside, segmentDir, pebbleDir, boltDir)
}

// Abandoned describes the data that [Abandon] has set aside.
type Abandoned struct {
	Cluster   string
	LastWrite time.Time // to its Raft log, by the machine's clock; zero if that is unknown
}

// ReadAbandoned reports false unless the directory has such data, with a readable identity.
func ReadAbandoned(dir *store.Dir) (Abandoned, bool) {
	id, ok := store.IdentityAt(dir.Disk(), dir.Join(AbandonedDir))
	old := Abandoned{Cluster: id.Cluster}
	for _, kind := range LogKinds() {
		entries, _ := disk.ReadDir(dir.Disk(), filepath.Join(dir.Join(AbandonedDir), logDir(kind))) // only one kind exists
		for _, e := range entries {
			if info, err := e.Info(); err == nil && info.ModTime().After(old.LastWrite) {
				old.LastWrite = info.ModTime()
			}
		}
	}
	return old, ok
}

func refuseSecondCluster(status dirStatus, aside string) error {
	return permanent.Error(fmt.Errorf("%s still has the data of cluster %s, which may include writes that cluster %s lacks: "+
		"to return to it, replace cluster.abandon with cluster.discard: %[3]s; to abandon cluster %[3]s too, "+
		"first delete that directory or move it out of the data directory", aside, status.abandoned, status.current))
}

func warnOfKeptData(log *slog.Logger, aside, advice string) {
	log.Warn("the data of the abandoned cluster takes disk space and keeps deleted messages", "dir", aside, "advice", advice)
}

// setAsideBesideRemnant leads from [dirWithRemnant] through [dirMember] to [dirAbandoned], so that the data of two clusters is never mixed.
// It keeps the remnant, which may lack nothing but its identity.
func setAsideBesideRemnant(dir *store.Dir, log *slog.Logger) error {
	remnant := dir.Join(AbandonedDir + "-remnant-" + RandomHex(4))
	if err := dir.Disk().Rename(dir.Join(AbandonedDir), remnant); err != nil {
		return err
	}
	if err := disk.SyncDir(dir.Disk(), dir.Path()); err != nil {
		return err
	}
	warnOfKeptData(log, remnant, "delete the directory if you no longer need it")
	return setAside(dir, log)
}

// setAside leads through [dirMoving] to [dirAbandoned].
func setAside(dir *store.Dir, log *slog.Logger) error {
	on, aside := dir.Disk(), dir.Join(AbandonedDir)
	id, _ := dir.Identity()
	log.Warn("setting the data of this node's cluster aside, as cluster.abandon requests", "cluster", id.Cluster, "dir", aside)
	if err := on.MkdirAll(aside, 0o700); err != nil {
		return err
	}
	if err := disk.SyncDir(on, dir.Path()); err != nil {
		return err
	}
	// [KeepAttachments] would take the links of an earlier attempt for complete.
	if err := on.RemoveAll(filepath.Join(aside, files.DefaultDir)); err != nil {
		return err
	}
	if err := moveAll(on, dir.Path(), aside, clusterEntries...); err != nil {
		return err
	}
	return moveAll(on, dir.Path(), aside, store.IdentityFile)
}

// takeBack leads through [dirMoving] to [dirMember]. It deletes what remains in [AbandonedDir], such as a recovery's links to attachments.
func takeBack(dir *store.Dir, log *slog.Logger) error {
	on, aside := dir.Disk(), dir.Join(AbandonedDir)
	log.Warn("returning to the data that was set aside, because cluster.abandon was withdrawn or the restore was canceled", "dir", aside)
	if err := moveAll(on, aside, dir.Path(), store.IdentityFile); err != nil {
		return err
	}
	if err := moveAll(on, aside, dir.Path(), clusterEntries...); err != nil {
		return err
	}
	return on.RemoveAll(aside)
}

// moveAll durably moves those of the entries that exist. It syncs the destination first, so that a power cut cannot lose an entry.
func moveAll(on store.Disk, from, to string, names ...string) error {
	for _, name := range names {
		if !exists(on, from, name) {
			continue
		}
		if err := on.Rename(filepath.Join(from, name), filepath.Join(to, name)); err != nil {
			return err
		}
	}
	if err := disk.SyncDir(on, to); err != nil {
		return err
	}
	return disk.SyncDir(on, from)
}

// discardAbandoned leads from [dirReplaced] to [dirMember]. It renames the directory first, because a half-deleted one could look like
// [dirMoving].
func discardAbandoned(dir *store.Dir) error {
	if err := removeDiscarded(dir); err != nil {
		return err
	}
	if err := dir.Disk().Rename(dir.Join(AbandonedDir), dir.Join(discardedDir)); err != nil {
		return err
	}
	if err := disk.SyncDir(dir.Disk(), dir.Path()); err != nil {
		return err
	}
	return removeDiscarded(dir)
}
