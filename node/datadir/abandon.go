package datadir

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"path/filepath"
	"slices"
	"syscall"

	"github.com/chatnode/chatnode/internal/disk"
	"github.com/chatnode/chatnode/internal/permanent"
	"github.com/chatnode/chatnode/shard/store"
)

// ofCluster lists the entries of a data directory that belong to its cluster, apart from the identity file. Attachments are not among them,
// because a recovered cluster needs them in the same place; see [KeepAttachments].
var ofCluster = []string{
	stateDir, segmentDir, pebbleDir, boltDir, SearchDir, mapFile, planFile, incarnationFile, identityCopyFile, lineageFile, clockFile, damageFile,
	CertificateFile, "promises", "frontends", "backups.json", "scrub",
}

// Abandon applies the setting cluster.abandon to a data directory that is not open:
//
//   - If the directory belongs to that cluster, its data moves to [AbandonedDir], and the node is then like a new one.
//   - If the setting is withdrawn before a restore or recovery has begun, the data moves back.
//   - If it is withdrawn after the node has become part of a restored cluster, the data is deleted.
//
// The data is set aside once its identity file has moved, which is the last to go and the first to return.
func Abandon(on store.Disk, path, cluster string, log *slog.Logger) (err error) {
	on = on.OrLocal()
	aside := filepath.Join(path, AbandonedDir)
	if cluster == "" && !exists(on, aside) {
		return nil
	}
	dir, err := store.OpenDamagedDir(on, path)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, dir.Close()) }()
	id, known := dir.Identity()
	old, complete := store.IdentityAt(on, aside)
	switch {
	case known && id.Cluster == cluster && complete:
		return permanent.Error(fmt.Errorf("%s still has the data of cluster %s, which may include writes that cluster %s lacks: "+
			"move it out of the data directory, or start the node once without cluster.abandon to delete it", aside, old.Cluster, cluster))
	case known && id.Cluster == cluster:
		log.Warn("setting the data of this node's cluster aside, as cluster.abandon requests", "cluster", cluster, "dir", aside)
		return setAside(on, path, aside)
	case known && !exists(on, aside):
		log.Warn("ignoring cluster.abandon, because this node belongs to another cluster: correct or remove the setting",
			"abandon", cluster, "cluster", id.Cluster)
		return nil
	case !exists(on, aside) || !known && complete && (old.Cluster == cluster || exists(on, path, restoringFile)):
		return nil
	case !known || !exists(on, aside, identityFile) && !overlap(on, path, aside):
		log.Warn("returning to the data that was set aside, because cluster.abandon no longer names its cluster", "dir", aside)
		return takeBack(on, aside, path)
	case complete && old.Cluster != cluster && IsRestored(id.Cluster):
		log.Info("deleting the data of the abandoned cluster", "cluster", old.Cluster, "dir", aside)
		return discardAbandoned(dir)
	}
	log.Warn("the data of the abandoned cluster takes disk space and keeps deleted messages: remove cluster.abandon and restart the node to delete it",
		"dir", aside)
	return nil
}

// overlap reports whether both directories have data of a cluster, which an interrupted move never causes. A waiting node does create an
// incarnation ID of its own.
func overlap(on store.Disk, path, aside string) bool {
	return slices.ContainsFunc(ofCluster, func(name string) bool {
		return name != incarnationFile && exists(on, path, name) && exists(on, aside, name)
	})
}

func setAside(on store.Disk, path, aside string) error {
	if err := errors.Join(on.MkdirAll(aside, 0o700), disk.SyncDir(on, path)); err != nil {
		return err
	}
	if err := moveAll(on, path, aside, ofCluster...); err != nil {
		return err
	}
	return moveAll(on, path, aside, identityFile)
}

func takeBack(on store.Disk, aside, path string) error {
	if err := moveAll(on, aside, path, identityFile); err != nil {
		return err
	}
	if err := moveAll(on, aside, path, ofCluster...); err != nil {
		return err
	}
	return on.RemoveAll(aside)
}

func moveAll(on store.Disk, from, to string, names ...string) error {
	for _, name := range names {
		if !exists(on, from, name) {
			continue
		}
		if err := on.Rename(filepath.Join(from, name), filepath.Join(to, name)); err != nil {
			return err
		}
	}
	return errors.Join(disk.SyncDir(on, to), disk.SyncDir(on, from))
}

// discardAbandoned renames the directory first, because the remains of a deletion would look like an interrupted move.
func discardAbandoned(dir *store.Dir) error {
	if err := removeDiscarded(dir); err != nil {
		return err
	}
	if err := errors.Join(dir.Disk().Rename(dir.Join(AbandonedDir), dir.Join(discardedDir)), disk.SyncDir(dir.Disk(), dir.Path())); err != nil {
		return err
	}
	return removeDiscarded(dir)
}

// HasAbandoned reports whether the directory contains data that [Abandon] has set aside.
func HasAbandoned(dir *store.Dir) bool { return exists(dir.Disk(), dir.Join(AbandonedDir)) }

// KeepAttachments gives the abandoned data hard links to the attachments in root, because a new cluster deletes those that it does not
// reference. It reports false if root is on another file system, and does nothing if there is no such data.
func KeepAttachments(dir *store.Dir, root string) (kept bool, _ error) {
	on, target := dir.Disk(), filepath.Join(dir.Join(AbandonedDir), "files")
	if !HasAbandoned(dir) || !exists(on, root) || exists(on, target) {
		return true, nil
	}
	draft := target + ".new"
	err := linkTree(on, root, draft)
	if errors.Is(err, syscall.EXDEV) {
		return false, on.RemoveAll(draft)
	}
	if err == nil {
		err = errors.Join(on.Rename(draft, target), disk.SyncDir(on, filepath.Dir(target)))
	}
	return err == nil, err
}

func linkTree(on store.Disk, from, to string) error {
	entries, err := disk.ReadDir(on, from)
	if err = errors.Join(err, on.MkdirAll(to, 0o700)); err != nil {
		return err
	}
	for _, e := range entries {
		source, link := filepath.Join(from, e.Name()), filepath.Join(to, e.Name())
		switch {
		case e.Name() == "lost+found":
		case e.IsDir():
			err = linkTree(on, source, link)
		default:
			err = on.Pebble.Link(source, link)
		}
		if err != nil && !errors.Is(err, fs.ErrExist) {
			return err
		}
	}
	return disk.SyncDir(on, to)
}
