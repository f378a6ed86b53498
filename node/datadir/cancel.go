package datadir

import (
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"

	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/internal/permanent"
	"github.com/chatnode/chatnode/service/files"
	"github.com/chatnode/chatnode/shard/store"
)

// A cancellation has two steps. One atomic change puts the directory into [dirCanceling], which records the decision. The next start of the
// node, which follows at once in the same process, carries it out in [FinishCancel] before anything else is open.

// Cancel durably decides that a directory without an identity leaves its restore or recovery, whether or not that has begun. The caller must
// know that the new cluster does not exist; see [Restoring.Uncommitted].
func Cancel(dir *store.Dir) error {
	if exists(dir.Disk(), dir.Join(restoringFile)) {
		return markCanceled(dir, restoringFile)
	}
	if IsCanceling(dir) {
		return disk.SyncDir(dir.Disk(), dir.Path())
	}
	return dir.ReplaceFile(canceledFile, nil)
}

// markCanceled renames the file that binds the directory to the new cluster. Unlike a write, this works on a full disk.
func markCanceled(dir *store.Dir, binding string) error {
	if err := dir.Disk().Rename(dir.Join(binding), dir.Join(canceledFile)); err != nil {
		return err
	}
	return disk.SyncDir(dir.Disk(), dir.Path())
}

// IsCanceling reports whether the directory is waiting for [FinishCancel].
func IsCanceling(dir *store.Dir) bool {
	return exists(dir.Disk(), dir.Join(canceledFile)) && !exists(dir.Disk(), dir.Join(store.IdentityFile))
}

// Settings are those of a node's settings that decide about a cancellation.
type Settings struct {
	Abandon  string // cluster.abandon
	Discard  string // cluster.discard
	FilesDir string // the directory of the attachments, even if files.dir is not set
}

// FinishCancel deletes what a canceled restore or recovery has written to a data directory that is not open. [Abandon] must follow, and
// moves the old data back. Apart from [Cancel], two changes of the settings cancel:
//
//   - cluster.abandon is withdrawn, and the directory proves that the new cluster was never created, and has no [Restoring.Obstacle].
//   - cluster.discard names the new cluster.
func FinishCancel(on store.Disk, path string, s Settings, log *slog.Logger) (err error) {
	on = on.OrLocal()
	if s.Discard == "" && !existsAny(on, path, AbandonedDir, canceledFile) {
		return nil
	}
	dir, err := openToMove(on, path, log)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, dir.Close()) }()

	if err := cancelBySettings(dir, s, log); err != nil || !IsCanceling(dir) {
		return err
	}
	log.Warn("deleting what the canceled restore or recovery has written", "data_dir", path)
	if err := discardNewCluster(dir); err != nil {
		return err
	}
	if err := returnAttachments(dir, s.FilesDir); err != nil {
		return err
	}
	if old, ok := ReadAbandoned(dir); ok && old.Cluster == ClusterIn(s.Abandon) {
		if err := dir.ReplaceFile(spentFile, []byte(s.Abandon)); err != nil {
			return err
		}
	}
	// This must be durable before the old data moves back, because the next call would delete that data too.
	return removeDurably(dir, canceledFile)
}

// cancelBySettings puts the directory into [dirCanceling] if the settings ask for that.
func cancelBySettings(dir *store.Dir, s Settings, log *slog.Logger) error {
	status := statusOf(dir)
	if s.Abandon != "" && ClusterIn(s.Abandon) == status.abandoned { // the next withdrawal is a new decision
		if err := dir.Disk().RemoveAll(filepath.Join(dir.Join(AbandonedDir), keepFile)); err != nil {
			return err
		}
	}
	if status.current != "" {
		return cancelMember(dir, status, s, log)
	}
	record, err := ReadRestoring(dir)
	if record == nil {
		return err
	}
	discarded := s.Discard != "" && s.Discard == record.Cluster
	withdrawn := s.Abandon == "" && status.abandoned != ""
	switch obstacle := record.Obstacle(dir); {
	case discarded && record.lostOldData(dir):
		return refuseDiscard(dir, record.Cluster)
	case discarded:
		return Cancel(dir)
	case !withdrawn:
		return nil
	case obstacle != "":
		log.Warn("cluster.abandon was withdrawn, but the node does not return to the old cluster: finish the restore or recovery", "reason", obstacle)
	case record.Uncommitted(dir):
		return Cancel(dir)
	default:
		log.Warn("cluster.abandon was withdrawn, but the new cluster may already exist, in which case this node joins it: "+
			"to return to the old cluster then, stop all nodes, and start them with cluster.discard", "discard", record.Cluster)
	}
	return keepAbandoned(dir)
}

// cancelMember applies cluster.discard to a directory that belongs to a cluster. It deletes nothing unless there is old data to return to.
func cancelMember(dir *store.Dir, status dirStatus, s Settings, log *slog.Logger) error {
	switch {
	case s.Discard == "":
		return nil
	case s.Discard != status.current:
		log.Warn("ignoring cluster.discard, because this node belongs to another cluster: correct or remove the setting",
			"discard", s.Discard, "cluster", status.current)
		if status.state == dirReplaced && s.Abandon == "" { // the value may be mistyped
			return keepAbandoned(dir)
		}
		return nil
	case !canReturn(dir):
		return refuseDiscard(dir, status.current)
	}
	if !exists(dir.Disk(), dir.Join(AbandonedDir), files.DefaultDir) && exists(dir.Disk(), s.FilesDir) {
		log.Warn("the old cluster lacks the attachments that the discarded one has deleted, because they could not be kept, "+
			"as when files.dir is on another file system: copy them back if you have a copy", "dir", s.FilesDir)
	}
	return markCanceled(dir, store.IdentityFile)
}

func refuseDiscard(dir *store.Dir, cluster string) error {
	return permanent.Error(fmt.Errorf("cluster.discard names this node's cluster, but %s has no complete data of an older cluster to return to: "+
		"remove the setting to stay in cluster %s, or empty the data directory and files.dir to leave it", dir.Path(), cluster))
}

// keepAbandoned stops [Abandon] from deleting the old data, because the operator may have withdrawn cluster.abandon in order to return to it.
func keepAbandoned(dir *store.Dir) error {
	return dir.ReplaceFile(filepath.Join(AbandonedDir, keepFile), nil)
}

// discardNewCluster deletes everything that would be in the way of the old data.
func discardNewCluster(dir *store.Dir) error {
	names := slices.Concat([]string{RestoreDir, restoringFile, discardedDir}, clusterEntries)
	if !HasAbandoned(dir) { // the node stays the one that the others know, and keeps a node ID that was derived from this file
		names = slices.DeleteFunc(names, func(name string) bool { return name == incarnationFile })
	}
	return removeDurably(dir, names...)
}

// returnAttachments brings back the attachments that [KeepAttachments] has kept. The old cluster deletes the added ones, because it does not
// reference them. A node without old data has nobody to do that.
func returnAttachments(dir *store.Dir, root string) error {
	if HasAbandoned(dir) {
		return relinkAttachments(dir, root)
	}
	text, err := dir.ReadFile(canceledFile)
	if err != nil {
		return err
	}
	var record Restoring
	if json.Unmarshal(text, &record) != nil || record.EmptyFilesDir != root {
		return nil //nolint:nilerr // without a record, no restore has begun
	}
	return removeAttachments(dir.Disk(), root)
}

func removeDurably(dir *store.Dir, names ...string) error {
	for _, name := range names {
		if err := dir.Disk().RemoveAll(dir.Join(name)); err != nil {
			return err
		}
	}
	return disk.SyncDir(dir.Disk(), dir.Path())
}

func existsAny(on disk.FS, path string, names ...string) bool {
	return slices.ContainsFunc(names, func(name string) bool { return exists(on, path, name) })
}
