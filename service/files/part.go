package files

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"syscall"
	"unsafe"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/content/sniff"
	"github.com/chatnode/chatnode/internal/fs/disk"
)

// Writer appends to an upload on one node. It is not safe for concurrent use.
type Writer interface {
	// Write appends a piece of at most [PieceBytes]. The piece is not durable until Sync succeeds.
	Write(piece []byte) error
	// Sync makes all written pieces durable. The caller hashes the pieces and passes the checkpoint (offset and hash state) for the end of
	// the last piece. A checkpoint at the upload's full length finishes the upload.
	Sync(m Checkpoint) (State, error)
	Close()
}

// These constants set the sizes in which upload data is written to disk.
const (
	PieceBytes          = 256 << 10
	blockBytes          = 4096     // O_DIRECT requires buffers, offsets and lengths aligned to this size
	directBytesMin      = 1 << 20  // files below this size use the page cache, because they will be read soon
	preallocateBytesMax = 64 << 20 // space is preallocated so that direct writes rarely change file metadata
)

// Pieces is a pool of buffers of size [PieceBytes] that are aligned for O_DIRECT. The zero value is ready to use.
type Pieces struct{ pool sync.Pool }

// Get returns a buffer.
func (p *Pieces) Get() *[PieceBytes]byte {
	if b, ok := p.pool.Get().(*[PieceBytes]byte); ok {
		return b
	}
	return new([PieceBytes]byte) // Go page-aligns large objects; an unaligned buffer would only be slower to write
}

// Put returns a buffer to the pool.
func (p *Pieces) Put(b *[PieceBytes]byte) { p.pool.Put(b) }

// Begin makes the caller the only writer of an upload, and creates the upload if it is new. The argument `from` must be this node's last
// checkpoint, or zero to start over.
func (d *Dir) Begin(_ context.Context, want Upload, from Checkpoint) (Writer, error) {
	u, isNew, err := d.lockOrAdd(want)
	if err != nil {
		return nil, err
	}
	defer u.mu.Unlock()
	switch {
	case u.Upload != want:
		return nil, ErrIDInUse()
	case u.Done:
		return nil, errSuperseded()
	case from != u.Checkpoint && from != (Checkpoint{}):
		err = errSuperseded()
	default:
		err = d.checkFreeSpace(want.Length - from.Offset)
	}
	p := &part{dir: d, u: u, offset: from.Offset, allocated: from.Offset}
	if err == nil {
		err = p.open(from, isNew)
	}
	if err != nil {
		p.closeFiles()
		if isNew {
			err = errors.Join(err, d.remove(u))
		}
		return nil, diskError(err)
	}
	u.writer, u.touched = p, d.opts.Clock.Now()
	return p, nil
}

// ErrIDInUse returns the error for an upload whose ID is already in use.
func ErrIDInUse() error {
	return chat.E(opUpload, chat.Exists, "this file ID belongs to another user's upload, an upload of a different length or a deleted file: choose a new ID", nil)
}

func errSuperseded() error {
	return chat.E(opUpload, chat.Conflict, "a newer request has taken over this upload: query the current offset and resume from there", nil)
}

// lockOrAdd returns the requested upload with its lock held, and creates it if it does not exist.
func (d *Dir) lockOrAdd(want Upload) (u *upload, isNew bool, err error) {
	for {
		if u := d.lock(want.Key); u != nil {
			return u, false, nil
		}
		u := &upload{State: State{Upload: want}}
		u.mu.Lock()
		added, err := d.add(u)
		if added {
			return u, true, nil
		}
		u.mu.Unlock()
		if err != nil {
			return nil, false, err
		}
	}
}

func (d *Dir) add(u *upload) (bool, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	switch n := d.unsent[u.By]; {
	case d.uploads[u.Key] != nil:
		return false, nil
	case u.By == "" || len(u.By) > chat.UserIDBytesMax:
		return false, chat.E(opUpload, chat.Invalid, "the upload's user ID is missing or too long", nil)
	case n.count >= UnsentMax:
		return false, chat.E(opUpload, chat.TooLarge, fmt.Sprintf("you have reached the limit of %d unsent uploads: send or delete some of them", UnsentMax), nil).
			WithReason(chat.ReasonTooManyUploads)
	case d.opts.UnsentBytes > 0 && n.bytes+u.Length > d.opts.UnsentBytes:
		return false, chat.E(opUpload, chat.TooLarge, fmt.Sprintf(
			"your unsent uploads would exceed the limit of %d bytes in total: send or delete some of them", d.opts.UnsentBytes), nil).
			WithReason(chat.ReasonTooManyUploads)
	case d.opts.UserBytes > 0 && n.bytes+u.Length > d.opts.UserBytes:
		return false, chat.E(opUpload, chat.TooLarge, fmt.Sprintf(
			"your unsent uploads would exceed your storage quota of %d bytes (files.user_bytes): send or delete some of them", d.opts.UserBytes), nil).
			WithReason(chat.ReasonTooManyUploads)
	}
	d.uploads[u.Key] = u
	d.count(&u.Upload, +1)
	return true, nil
}

// part implements [Writer] for a local [Dir].
type part struct {
	dir       *Dir
	u         *upload
	file      disk.File
	direct    disk.File // the same file opened with O_DIRECT, or nil
	offset    int64
	allocated int64 // disk space is preallocated up to this offset
}

func (p *part) open(from Checkpoint, isNew bool) (err error) {
	if _, err := p.dir.makeSlot(p.u.Slot()); err != nil {
		return err
	}
	path := p.dir.uploadPath(p.u.Key, partSuffix)
	if p.file, err = p.dir.disk.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600); err != nil {
		return err
	}
	if isNew || from != p.u.Checkpoint {
		// The old checkpoint must be durably removed before the bytes that it covers are overwritten.
		if err := p.setState(State{Upload: p.u.Upload}, !isNew); err != nil {
			return err
		}
	}
	if p.u.Length >= directBytesMin && !p.dir.buffered.Load() {
		if p.direct, err = openDirect(p.file); err != nil {
			p.disableDirect(err)
		}
	}
	return nil
}

// disableDirect falls back to writing through the page cache. If the file system does not support O_DIRECT, the fallback applies
// to all later uploads too. Syncing at every checkpoint limits the number of dirty pages.
func (p *part) disableDirect(err error) {
	if errors.Is(err, syscall.EINVAL) || errors.Is(err, errors.ErrUnsupported) {
		p.dir.buffered.Store(true)
	}
	if p.direct != nil {
		p.direct.Close() // the file is synced through the other descriptor
		p.direct = nil
	}
}

func (p *part) setState(s State, durable bool) error {
	f, err := p.dir.disk.OpenFile(p.dir.uploadPath(s.Key, stateSuffix), os.O_WRONLY|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	if _, err = f.Write(s.encode()); err == nil && durable {
		err = f.Sync()
	}
	if err = cmp.Or(err, f.Close()); err == nil && s.Done {
		err = disk.SyncDir(p.dir.disk, filepath.Dir(f.Name()))
	}
	if err == nil {
		p.u.State = s
	}
	return err
}

// step runs fn if no newer request has taken over the upload from p. After a failure p stops being the writer, because the file's content
// is then unknown.
func (p *part) step(fn func() error) error {
	p.u.mu.Lock()
	defer p.u.mu.Unlock()
	if p.u.writer != p {
		return errSuperseded()
	}
	p.u.touched = p.dir.opts.Clock.Now()
	err := fn()
	if err != nil || p.u.Done {
		p.u.writer = nil
	}
	return diskError(err)
}

// Write implements [Writer].
func (p *part) Write(piece []byte) error {
	return p.step(func() error {
		end := p.offset + int64(len(piece))
		if end > p.u.Length {
			return chat.E(opUpload, chat.TooLarge, "the upload contains more bytes than its declared length", nil)
		}
		if end > p.allocated && p.u.Length >= directBytesMin {
			// Never preallocate more than has been received, so that a declared length alone cannot reserve disk space.
			n := min(preallocateBytesMax, max(p.offset, int64(len(piece))), p.u.Length-p.offset)
			if err := p.dir.checkFreeSpace(n); err != nil {
				return err
			}
			if err := allocate(p.file, p.offset, n); err != nil {
				return err
			}
			p.allocated = p.offset + n
		}
		err := p.writeAt(piece)
		p.offset = end
		return err
	})
}

func (p *part) writeAt(piece []byte) error {
	address := uintptr(unsafe.Pointer(unsafe.SliceData(piece)))
	if p.direct != nil && address%blockBytes == 0 && p.offset%blockBytes == 0 && len(piece)%blockBytes == 0 {
		_, err := p.direct.WriteAt(piece, p.offset)
		if !errors.Is(err, syscall.EINVAL) {
			return err
		}
		p.disableDirect(err)
	}
	_, err := p.file.WriteAt(piece, p.offset)
	return err
}

// Sync implements [Writer].
func (p *part) Sync(m Checkpoint) (s State, err error) {
	err = p.step(func() error {
		s = State{Upload: p.u.Upload, Checkpoint: m, Done: m.Offset == p.u.Length}
		if m.Offset != p.offset {
			return chat.E(opUpload, chat.Invalid, "cannot save the upload's progress: the offset to save does not match the number of bytes received", nil)
		}
		if m == p.u.Checkpoint && !s.Done {
			return nil
		}
		if err := syncData(p.file); err != nil {
			return err
		}
		if s.Done {
			s.Info = sniff.At(p.file)
		}
		// The state file of an unfinished upload need not be synced. If a power failure loses the update, the previous checkpoint is still
		// valid.
		return p.setState(s, s.Done)
	})
	return s, err
}

// Close implements [Writer].
func (p *part) Close() {
	p.u.mu.Lock()
	defer p.u.mu.Unlock()
	if p.u.writer == p {
		p.u.writer = nil
	}
	if p.u.writer == nil && !p.u.gone && p.allocated > p.u.Checkpoint.Offset {
		_ = p.file.Truncate(p.u.Checkpoint.Offset) // releases preallocated space; on failure, it is released when the upload is removed
	}
	if !p.u.gone { // the kernel has stamped the file with the system clock
		_ = p.dir.disk.Chtimes(p.file.Name(), p.u.touched, p.u.touched)
	}
	p.closeFiles()
}

// closeFiles ignores errors, because only synced data is relied on.
func (p *part) closeFiles() {
	for _, f := range [...]disk.File{p.file, p.direct} {
		if f != nil {
			f.Close()
		}
	}
}
