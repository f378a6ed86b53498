package backup

import (
	"archive/tar"
	"context"
	"errors"
	"io"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/internal/ops/humanize"
)

const (
	tarBlock   = 512
	tarTrailer = 2 * tarBlock
	tarSumEnd  = 156 // end offset of the checksum field in a tar header
)

// tarFile stores backup objects as the members of a tar file, which unpacks to a directory repository. Members can only be
// appended, so it supports only full backups.
type tarFile struct {
	path string
	temp *tempSpace

	mu         sync.Mutex        // guards the fields below
	file       *os.File          // nil if the file does not exist yet
	members    map[string]member // except attachments
	files      *fileIndex        // the attachments, tagged with their offsets; their modification times are not kept
	end        int64             // offset after the last complete member
	began      int64             // value of the `end` field when the current backup started
	corruption error             // corruption found in the tar structure, outside the members' contents
	broken     bool              // true if more members may follow the corruption
}

type member struct {
	object
	offset int64
}

func (t *tarFile) addMember(m member) error {
	if id, ok := parseFileID(m.name); ok {
		return t.files.put(id, fileInfo{m.size, m.offset})
	}
	t.members[m.name] = m
	return nil
}

func fileMember(name string, info fileInfo) member {
	return member{object{name: name, size: info.size}, info.tag}
}

func (t *tarFile) findMember(name string) (m member, found bool, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if id, ok := parseFileID(name); ok {
		info, found, err := t.files.get(id)
		return fileMember(name, info), found, err
	}
	m, found = t.members[name]
	return m, found, nil
}

// eachMember visits the members whose names begin with prefix. No attachment may be added while attachments are being visited.
func (t *tarFile) eachMember(prefix string, visit func(member) error) error {
	visitMatching := func(m member) error {
		if !strings.HasPrefix(m.name, prefix) {
			return nil
		}
		return visit(m)
	}
	t.mu.Lock()
	others := slices.Collect(maps.Values(t.members))
	t.mu.Unlock()
	for _, m := range others {
		if err := visitMatching(m); err != nil {
			return err
		}
	}
	if !strings.HasPrefix(filesDir, prefix) && !strings.HasPrefix(prefix, filesDir) {
		return nil
	}
	return t.files.each(func(id fileID, info fileInfo) error { return visitMatching(fileMember(id.name(), info)) })
}

func openTar(path string, temp *tempSpace) (*tarFile, error) {
	t := &tarFile{path: path, temp: temp, files: temp.newIndex()}
	f, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return t, nil
	}
	if err != nil {
		return nil, err
	}
	return t, t.index(f)
}

// index scans f for tar members and keeps the file open. It skips a truncated final member.
func (t *tarFile) index(f *os.File) error {
	t.close()
	t.file, t.members, t.end, t.corruption, t.broken = f, map[string]member{}, 0, nil, false
	t.files = t.temp.newIndex()
	info, err := f.Stat()
	if err != nil {
		return err
	}
	whole := io.NewSectionReader(f, 0, info.Size())
	for r := tar.NewReader(whole); ; {
		h, err := r.Next()
		offset, _ := whole.Seek(0, io.SeekCurrent) // cannot fail
		switch {
		case errors.Is(err, io.EOF) && offset-t.end == tarTrailer:
			return nil
		case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF), err == nil && offset+h.Size > info.Size():
			t.corruption = corruptf("the tar file is truncated")
			return nil
		case errors.Is(err, tar.ErrHeader):
			t.corruption, t.broken = corruptf("the file is corrupt after byte %d or is not a tar file", t.end), true
			return nil
		case err != nil:
			return err
		}
		if h.Typeflag == tar.TypeReg {
			if err := t.addMember(member{object{name: path.Clean(h.Name), size: h.Size, modified: h.ModTime}, offset}); err != nil {
				return err
			}
		}
		t.end = offset + h.Size + -h.Size&(tarBlock-1)
	}
}

// check reports corruption in the tar structure. It does not verify the members' contents.
func (t *tarFile) check() error {
	if t.corruption != nil {
		return t.corruption
	}
	return t.eachMember("", func(m member) error {
		var last [1]byte // last byte of the checksum field, which neither the checksum nor the tar reader checks
		if _, err := t.file.ReadAt(last[:], m.offset-tarBlock+tarSumEnd-1); err != nil {
			return err
		}
		if last[0] != ' ' && last[0] != 0 {
			return corruptf("the tar file is corrupt before %s", m.name)
		}
		padding := make([]byte, -m.size&(tarBlock-1))
		if _, err := t.file.ReadAt(padding, m.offset+m.size); err != nil {
			return err
		}
		if slices.ContainsFunc(padding, func(b byte) bool { return b != 0 }) {
			return corruptf("the tar file is corrupt after %s", m.name)
		}
		return nil
	})
}

// lockError tells a lock that another process holds from a file system that cannot lock, on which waiting would not help.
func lockError(path string, err error) error {
	if errors.Is(err, syscall.EWOULDBLOCK) {
		return chat.Plain(opTake, chat.Busy, "another backup is being written to "+path+": wait for it to finish", err)
	}
	return humanize.New(opTake, chat.Invalid, "cannot lock "+path+" (use a file system that supports locks, or back up to a directory)", err)
}

// begin opens and locks the file for one backup.
func (t *tarFile) begin() error {
	if _, err := MakeDir(disk.OS, filepath.Dir(t.path)); err != nil {
		return err
	}
	f, err := disk.OpenFile(t.path, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	if err := lockFile(f); err != nil {
		_ = f.Close()
		return lockError(t.path, err)
	}
	if err := t.index(f); err != nil {
		return err
	}
	if err := disk.SyncDir(disk.OS, filepath.Dir(t.path)); err != nil {
		return err
	}
	t.began = t.end
	if t.broken {
		return newError(opTake, chat.Corrupt, "cannot append to %s, because %v: use another file", t.path, t.corruption)
	}
	return nil
}

func (t *tarFile) unlock() {
	if t.file != nil {
		_ = unlockFile(t.file) // on failure, closing the file releases the lock
	}
}

// undo removes what the current backup has appended.
func (t *tarFile) undo() error {
	if t.began == 0 {
		return os.Remove(t.path)
	}
	if err := t.file.Truncate(t.began); err != nil {
		return err
	}
	return errors.Join(t.file.Truncate(t.began+tarTrailer), t.file.Sync())
}

func (t *tarFile) locate(name string) string { return strings.TrimSuffix(t.path+":"+name, ":") }

func (t *tarFile) close() {
	t.files.close()
	if t.file != nil {
		_ = t.file.Close() // all written data is already synced
	}
}

func (t *tarFile) create(name string) (draft, error) {
	return &tarDraft{spool{dir: filepath.Dir(t.path)}, t, name}, nil
}

type tarDraft struct {
	spool
	in   *tarFile
	name string
}

func (d *tarDraft) commit(ctx context.Context) error {
	t := d.in
	t.mu.Lock()
	defer t.mu.Unlock()
	if err := ctx.Err(); err != nil {
		return err
	}
	// Truncate first, so that a crash leaves a file that ends within this member, without stale bytes after it.
	if err := t.file.Truncate(t.end); err != nil {
		return err
	}
	to := io.NewOffsetWriter(t.file, t.end)
	w, now := tar.NewWriter(to), time.Now().Truncate(time.Second)
	if err := w.WriteHeader(&tar.Header{Name: d.name, Size: d.size, Mode: 0o600, ModTime: now}); err != nil {
		return err
	}
	header, _ := to.Seek(0, io.SeekCurrent) // cannot fail
	if _, err := io.Copy(w, d.content()); err != nil {
		return err
	}
	if err := errors.Join(w.Close(), t.file.Sync()); err != nil {
		return err
	}
	written, _ := to.Seek(0, io.SeekCurrent)
	added := member{object{name: d.name, size: d.size, modified: now}, t.end + header}
	t.end, t.corruption = t.end+written-tarTrailer, nil
	return t.addMember(added)
}

func (t *tarFile) open(ctx context.Context, name string, offset, length int64) (io.ReadCloser, error) {
	m, found, err := t.findMember(name)
	if err != nil {
		return nil, err
	}
	if !found {
		return nil, &fs.PathError{Op: "open", Path: t.locate(name), Err: fs.ErrNotExist}
	}
	return io.NopCloser(io.NewSectionReader(t.file, m.offset+offset, max(0, min(length, m.size-offset)))), ctx.Err()
}

func (t *tarFile) stat(_ context.Context, name string) (*object, error) {
	m, found, err := t.findMember(name)
	if !found {
		return nil, err
	}
	return &m.object, nil
}

func (t *tarFile) list(ctx context.Context, prefix string) ([]object, error) {
	return collect(ctx, t, prefix)
}

func (t *tarFile) walk(_ context.Context, prefix string, visit func(object) error) error {
	return t.eachMember(prefix, func(m member) error { return visit(m.object) })
}

func (t *tarFile) findConfig(context.Context) (config *object, others bool, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if m, ok := t.members[configFile]; ok {
		return &m.object, false, nil
	}
	if t.file == nil {
		return nil, false, nil
	}
	info, err := t.file.Stat()
	return nil, err == nil && info.Size() > 0, err
}

func (t *tarFile) remove(context.Context, string) error { return errOnlyFull(t.path) }

func errOnlyFull(path string) error {
	return newError(opTake, chat.Invalid,
		"%s is a tar file, which supports only full backups: use a directory or an S3 bucket for incremental backups and pruning", path)
}
