package files

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"io/fs"
	"path/filepath"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/fs/disk"
)

const opRead = "read file"

// ErrAbsent returns the error for a file or preview that this node does not have.
func ErrAbsent() error {
	return chat.E(opRead, chat.NotFound, "this node has no copy of the file", nil)
}

func errCorrupt() error {
	return chat.E(opRead, chat.Corrupt, "a stored copy of the file does not match its hash", nil)
}

func (d *Dir) storedPath(n Name) string { return filepath.Join(d.root, n.Path()) }

// is reports whether the upload is finished and has the content that the copy c identifies.
func (u *upload) is(c Copy) bool {
	return u.Done && u.Length == c.Size && (c.Preview || u.Checkpoint.Sum() == c.Sum)
}

// Open opens a copy at an offset. It returns the file itself, so that it can be served with sendfile. The caller must stop reading after
// `length` bytes.
func (d *Dir) Open(_ context.Context, c Copy, offset, length int64) (io.ReadCloser, error) {
	f, err := d.open(c, offset+length)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, ErrAbsent()
	}
	if err != nil {
		return nil, diskError(err)
	}
	if _, err := f.Seek(offset, io.SeekStart); err != nil {
		return nil, diskError(errors.Join(err, f.Close()))
	}
	return f, nil
}

func (d *Dir) open(c Copy, end int64) (disk.File, error) {
	// Check the upload first, because an upload can become the final attachment file at any moment (by a rename), whereas the final file
	// never becomes an upload.
	if u := d.lock(c.Key); u != nil {
		defer u.mu.Unlock()
		if u.is(c) || c.Sum == (chat.Hash{}) && end <= u.Checkpoint.Offset {
			return disk.Open(d.disk, d.uploadPath(c.Key, partSuffix))
		}
	}
	f, err := disk.Open(d.disk, d.storedPath(c.Name()))
	if err != nil {
		return nil, err
	}
	if info, err := f.Stat(); err != nil || info.Size() != c.Size || d.isPending(c.Name()) {
		f.Close()
		return nil, cmp.Or(err, fs.ErrNotExist)
	}
	return f, nil
}

// Adopt reports whether the directory has the given copy, which an attachment row references. If the content is still stored as an upload,
// Adopt renames it to its final name.
func (d *Dir) Adopt(c Copy) (has bool, err error) {
	if u := d.lock(c.Key); u != nil {
		defer u.mu.Unlock()
		if u.is(c) {
			path := d.storedPath(c.Name())
			if err := d.disk.Rename(d.uploadPath(c.Key, partSuffix), path); err != nil && !errors.Is(err, fs.ErrNotExist) {
				return false, err
			}
			// Sync the rename before removing the upload's .state file, because a .part file without a .state file is deleted at the next start.
			if err := disk.SyncDir(d.disk, filepath.Dir(path)); err != nil {
				return false, err
			}
			if err := d.remove(u); err != nil {
				return false, err
			}
		}
	}
	info, err := d.disk.Stat(d.storedPath(c.Name()))
	return err == nil && info.Size() == c.Size && !d.isPending(c.Name()), ignoreAbsent(err)
}

// putSyncBytes limits the unsynced data of a copy that is being stored. Flushing more would delay the syncs of the Raft log.
const putSyncBytes = 8 << 20

// Put stores the first c.Size bytes of r as a copy, provided that they match its hash. It replaces any existing copy.
func (d *Dir) Put(c Copy, r io.Reader) (err error) {
	dir, err := d.makeSlot(c.Slot())
	if err = cmp.Or(err, d.checkFreeSpace(c.Size)); err != nil {
		return diskError(err)
	}
	f, err := disk.CreateTemp(d.disk, dir, "*"+tempSuffix)
	if err != nil {
		return diskError(err)
	}
	h := sha256.New()
	for left := c.Size; left > 0 && err == nil; left -= putSyncBytes {
		if _, err = io.CopyN(io.MultiWriter(f, h), r, min(left, putSyncBytes)); err == nil {
			err = syncData(f)
		}
	}
	if err = cmp.Or(err, f.Close()); err == nil && !c.Preview && chat.Hash(h.Sum(nil)) != c.Sum {
		err = errCorrupt()
	}
	if err != nil {
		return diskError(errors.Join(err, d.disk.Remove(f.Name())))
	}
	if err := d.publish(f.Name(), c.Name()); err != nil { // keep the upload until the copy that replaces it is durable
		return diskError(err)
	}
	return diskError(d.Drop(c.Key))
}

// publish durably renames a temporary file to the name of a copy. If that fails, it removes the file, so that the copy is fetched again.
func (d *Dir) publish(temp string, n Name) error {
	d.mu.Lock()
	d.pending[n] = true
	d.mu.Unlock()
	defer func() {
		d.mu.Lock()
		defer d.mu.Unlock()
		delete(d.pending, n)
	}()
	path := d.storedPath(n)
	if err := d.disk.Rename(temp, path); err != nil {
		return errors.Join(err, d.disk.Remove(temp))
	}
	if err := disk.SyncDir(d.disk, filepath.Dir(path)); err != nil {
		return errors.Join(err, d.disk.Remove(path))
	}
	return nil
}

func (d *Dir) isPending(n Name) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.pending[n]
}

// Verify checks the size and hash of a stored copy. It reads the copy through the wrapper `pace`, which may limit the rate.
func (d *Dir) Verify(c Copy, pace func(io.Reader) io.Reader) error {
	f, err := disk.Open(d.disk, d.storedPath(c.Name()))
	if errors.Is(err, fs.ErrNotExist) {
		return ErrAbsent()
	}
	if err != nil {
		return err
	}
	defer f.Close()
	h := sha256.New()
	n, err := io.Copy(h, pace(f))
	if _, unreadable := errors.AsType[*fs.PathError](err); unreadable || err == nil && (n != c.Size || !c.Preview && chat.Hash(h.Sum(nil)) != c.Sum) {
		return errCorrupt()
	}
	return err
}

// Stored lists the attachment files that this node stores for a hash slot, excluding uploads.
func (d *Dir) Stored(slot uint16) (stored []Name, err error) {
	names, err := d.list(filepath.Join(d.root, slotName(slot)))
	for _, name := range names {
		if n, isStored, ok := parseName(name); ok && isStored && !d.isPending(n) {
			stored = append(stored, n)
		}
	}
	return stored, err
}

// Remove deletes a stored copy. It succeeds if the copy does not exist.
func (d *Dir) Remove(n Name) error { return ignoreAbsent(d.disk.Remove(d.storedPath(n))) }
