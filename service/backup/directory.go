package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/chatnode/chatnode/internal/fs/disk"
)

const (
	lostFound   = "lost+found" // exists on a newly created file system
	draftSuffix = ".new"
	// syncBytes limits the unsynced data in the page cache. A larger flush would stall the writes of a node on the same disk.
	syncBytes = 2 << 20

	namesPerRead   = 1024 // of a directory
	createTriesMax = 100
)

// directory stores backup objects as files under a root directory.
type directory struct {
	root string

	mu   sync.Mutex // held while creating or removing directories; guards the `made` field
	made []string   // the root and its parents, if this process created them; innermost first
}

func (d *directory) locate(name string) string {
	return filepath.Join(d.root, filepath.FromSlash(name))
}

func (d *directory) close() {}

func (d *directory) create(name string) (draft, error) {
	for try := 1; ; try++ {
		f, err := d.createOnce(name)
		// Another process removes a directory as soon as it is empty, which it is until the file has been created.
		lostRace := errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrExist)
		if !lostRace || try == createTriesMax {
			return f, err
		}
	}
}

func (d *directory) createOnce(name string) (draft, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	made, err := MakeDir(disk.OS, d.root)
	d.made = append(made, d.made...)
	target := d.locate(name)
	if err == nil {
		_, err = MakeDir(disk.OS, filepath.Dir(target))
	}
	if err != nil {
		return nil, err
	}
	f, err := os.CreateTemp(filepath.Dir(target), filepath.Base(target)+".*"+draftSuffix)
	if err != nil {
		return nil, err
	}
	disk.InheritOwner(f.Name(), f.Fd())
	return &fileDraft{in: d, name: name, file: f}, nil
}

type fileDraft struct {
	in        *directory
	name      string
	file      *os.File
	unsynced  int
	committed bool
}

// Write implements [io.Writer].
func (f *fileDraft) Write(p []byte) (int, error) {
	for piece := range slices.Chunk(p, syncBytes) {
		_, err := f.file.Write(piece)
		if f.unsynced += len(piece); err == nil && f.unsynced >= syncBytes {
			err = f.sync()
		}
		if err != nil {
			return 0, err
		}
	}
	return len(p), nil
}

func (f *fileDraft) rewriteStart(p []byte) error {
	_, err := f.file.WriteAt(p, 0)
	return err
}

func (f *fileDraft) sync() error {
	defer uncache(f.file)
	f.unsynced = 0
	return f.file.Sync()
}

func (f *fileDraft) commit(ctx context.Context) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	if err := errors.Join(f.sync(), f.file.Close()); err != nil {
		return err
	}
	if err := os.Rename(f.file.Name(), f.in.locate(f.name)); err != nil {
		return err
	}
	f.committed = true
	return disk.SyncDir(disk.OS, filepath.Dir(f.file.Name()))
}

func (f *fileDraft) discard() {
	if !f.committed {
		_ = f.file.Close()
		_ = f.in.remove(context.Background(), path.Join(path.Dir(f.name), filepath.Base(f.file.Name()))) // on failure, pruning removes the file
	}
}

func (d *directory) open(ctx context.Context, name string, offset, length int64) (io.ReadCloser, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	f, err := os.Open(d.locate(name))
	if err != nil {
		return nil, err
	}
	return readCloser{io.NewSectionReader(f, offset, length), f}, nil
}

type readCloser struct {
	io.Reader
	io.Closer
}

func (d *directory) stat(_ context.Context, name string) (*object, error) {
	info, err := os.Stat(d.locate(name))
	if err != nil || info.IsDir() {
		return nil, d.unlessAbsent(name, err)
	}
	return &object{name: name, size: info.Size(), modified: info.ModTime()}, nil
}

// unlessAbsent returns nil if the error means that nothing has the given name. A broken symbolic link remains an error: its disk may not be
// mounted, and pruning would remove the attachments of the backups on it.
func (d *directory) unlessAbsent(name string, err error) error {
	if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if target, err := os.Readlink(d.locate(name)); err == nil {
		return fmt.Errorf("%s links to %s, which does not exist: mount its disk, or remove the link", d.locate(name), target)
	}
	return nil
}

func (d *directory) list(ctx context.Context, prefix string) ([]object, error) {
	return collect(ctx, d, prefix)
}

func (d *directory) walk(ctx context.Context, prefix string, visit func(object) error) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	dir, err := os.Open(d.locate(prefix))
	if err != nil {
		return d.unlessAbsent(prefix, err)
	}
	defer dir.Close()
	for ctx.Err() == nil {
		names, err := dir.Readdirnames(namesPerRead)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return d.unlessAbsent(prefix, err) // another process may have removed the directory
		}
		for _, name := range names {
			if name == lostFound {
				continue
			}
			if err := d.walkEntry(ctx, prefix+name, dir.Name()+string(filepath.Separator)+name, visit); err != nil {
				return err
			}
		}
	}
	return ctx.Err()
}

// walkEntry follows symbolic links, so that operators can put part of a repository on another disk.
func (d *directory) walkEntry(ctx context.Context, name, path string, visit func(object) error) error {
	switch info, err := os.Stat(path); {
	case err != nil:
		return d.unlessAbsent(name, err)
	case info.IsDir():
		return d.walk(ctx, name+"/", visit)
	default:
		return visit(object{name: name, size: info.Size(), modified: info.ModTime()})
	}
}

func (d *directory) findConfig(ctx context.Context) (config *object, others bool, err error) {
	config, errConfig := d.stat(ctx, configFile)
	if config != nil {
		return config, false, nil
	}
	entries, err := os.ReadDir(d.root)
	err = cmp.Or(d.unlessAbsent("", err), errConfig)
	return nil, slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return e.Name() != lostFound && !strings.HasPrefix(e.Name(), configFile) }), err
}

// remove also removes parent directories that become empty. It removes the root and its parents only if this process created them.
func (d *directory) remove(_ context.Context, name string) error {
	if err := os.Remove(d.locate(name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	var above []string
	for dir := path.Dir(name); dir != "."; dir = path.Dir(dir) {
		above = append(above, d.locate(dir))
	}
	for _, dir := range append(above, d.made...) {
		if info, err := os.Lstat(dir); err == nil && (!info.IsDir() || os.Remove(dir) != nil) {
			break
		}
	}
	return nil // a directory that could not be removed is simply not empty
}

// Empty reports whether a directory is empty, ignoring lost+found.
func Empty(fsys disk.FS, dir string) (bool, error) {
	names, err := disk.ReadDir(fsys, dir)
	return !slices.ContainsFunc(names, func(e fs.DirEntry) bool { return e.Name() != lostFound }), err
}

// MakeDir creates a directory and any missing parents, and syncs them to disk. It returns the new directories innermost first,
// which is the order in which to remove them.
func MakeDir(fsys disk.FS, path string) (made []string, err error) {
	path, err = filepath.Abs(path)
	if err != nil {
		return nil, err
	}
	for dir := path; ; dir = filepath.Dir(dir) {
		if _, err := fsys.Stat(dir); !errors.Is(err, fs.ErrNotExist) || dir == filepath.Dir(dir) {
			break
		}
		made = append(made, dir)
	}
	if err := fsys.MkdirAll(path, 0o700); err != nil {
		return made, err
	}
	for _, dir := range made {
		if err := disk.SyncDir(fsys, filepath.Dir(dir)); err != nil {
			return made, err
		}
	}
	return made, nil
}
