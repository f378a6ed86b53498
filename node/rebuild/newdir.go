package rebuild

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// inNewDir lets prepare check the machine of an empty data directory, and calls fill with a builder for it. It then saves the bootstrap plan
// that fill returns.
func inNewDir(
	ctx context.Context, src Source, later *backup.Deletions, o Options, prepare func(Machine) error, fill func(*builder) (*datadir.Plan, error),
) error {
	o.fill()
	if err := vacant(o.Disk, o.DataDir); err != nil {
		return err
	}
	if err := vacant(o.Disk, o.FilesDir); err != nil {
		return err
	}
	made, err := backup.MakeDir(o.Disk, o.DataDir)
	if err != nil {
		remove(o.Disk, made)
		return unusable(err)
	}
	dir, err := open(o.Disk, o.DataDir)
	if err != nil {
		remove(o.Disk, made)
		return err
	}
	b := &builder{o: o, dir: dir, work: dir.Join(datadir.RestoreDir), src: src, later: later}
	b.nodes = []caller{b}
	err = b.fillAlone(ctx, prepare, fill)
	if err = errors.Join(err, dir.Close()); err != nil {
		err = errors.Join(explain(err, o.DataDir), clean(o.Disk, o.DataDir), clean(o.Disk, o.FilesDir))
		remove(o.Disk, made)
	}
	return err
}

func (b *builder) fillAlone(ctx context.Context, prepare func(Machine) error, fill func(*builder) (*datadir.Plan, error)) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	m, err := b.describe(shard.Node{ID: b.o.Node, Client: "unknown", Peer: "unknown", State: shard.Active}) // its start supplies the addresses
	defer b.closeBucket()
	if err == nil {
		m.Bucket = b.openBucket(ctx, b.o.LeaveInBucket)
		err = prepare(m)
	}
	if err == nil {
		err = b.open(ctx)
	}
	if err != nil {
		return err
	}
	bootstrap, err := fill(b)
	if err = errors.Join(err, b.close(), b.o.Disk.RemoveAll(b.work)); err != nil {
		return err
	}
	return datadir.PlanRestored(b.dir, b.o.Node, bootstrap)
}

func explain(err error, path string) error {
	if errors.Is(err, context.Canceled) && !store.IsNoSpace(err) {
		return chat.Plain(op, chat.Canceled, "the command was interrupted and its partial output was removed: run it again", err)
	}
	return explainSpace(err, path)
}

// vacant returns an error unless path is an empty directory or does not exist.
func vacant(on store.Disk, path string) error {
	empty, err := backup.Empty(on, path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return unusable(err)
	case !empty:
		return notEmpty(path)
	}
	return nil
}

func unusable(err error) error {
	return chat.Plain(op, chat.Invalid, "cannot use the data directory (check its path and permissions): "+err.Error(), err)
}

// open locks a data directory that [vacant] accepted, and checks that the directory is still empty.
func open(on store.Disk, path string) (*store.Dir, error) {
	dir, err := store.OpenDir(on, path)
	if err != nil {
		return nil, err
	}
	names, err := disk.ReadDir(on, path) // another process may have written to it since
	isData := func(e fs.DirEntry) bool { return ours(e.Name()) && e.Name() != store.LockFile }
	if err == nil && slices.ContainsFunc(names, isData) {
		err = notEmpty(path)
	}
	if err != nil {
		return nil, errors.Join(err, dir.Close())
	}
	return dir, nil
}

func notEmpty(path string) error {
	return chat.Plain(op, chat.Conflict, fmt.Sprintf("%s is not empty: specify an empty or nonexistent directory", path), nil)
}

// ours reports whether a directory entry may belong to chatnode. This is true of every entry except lost+found, which a
// new file system contains.
func ours(name string) bool { return name != "lost+found" }

// remove deletes the directories that [Build] created, if they are empty.
func remove(on store.Disk, made []string) {
	for _, dir := range made {
		_ = on.Remove(dir) // a directory that is not empty is kept
	}
}

// clean deletes everything that was written to a previously empty directory.
func clean(on store.Disk, path string) error {
	names, err := disk.ReadDir(on, path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	for _, e := range names {
		if ours(e.Name()) {
			err = errors.Join(err, on.RemoveAll(filepath.Join(path, e.Name())))
		}
	}
	return err
}
