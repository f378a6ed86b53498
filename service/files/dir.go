package files

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/internal/wake"
)

// Options configures a [Dir]. The zero value sets no limits.
type Options struct {
	UserBytes   int64                 // the storage quota of a user, which also applies to unsent uploads; 0 means unlimited
	UnsentBytes int64                 // limit on the total declared size of one user's unsent uploads; 0 means unlimited
	FreeBytes   func() (int64, error) // returns the free disk space that may be used, in bytes
	Buffered    bool                  // never use O_DIRECT
	Disk        disk.FS               // nil means the real file system
	Clock       *clustertime.Clock    // nil means the system clock
}

// DefaultDir is the name of the attachment directory in a node's data directory, unless the setting files.dir moves it elsewhere.
const DefaultDir = "files"

// UnsentMax is the maximum number of unsent uploads, including previews, that one user may have on a node.
const UnsentMax = 2000

// UnsentTTL is how long an upload that no message references is kept after it was last written or reserved for a message. The duration far
// exceeds the time that a message can be in flight.
const UnsentTTL = 24 * time.Hour

// Dir is a node's attachment directory. It is created on disk by the first write, so that a node without attachments can still be
// downgraded.
type Dir struct {
	disk     disk.FS
	root     string
	opts     Options
	buffered atomic.Bool // also set once the file system has rejected O_DIRECT

	mu      sync.Mutex // guards the fields below; acquire it after an upload's lock
	uploads map[Key]*upload
	unsent  map[chat.UserID]unsent
	slots   map[uint16]bool // the slots whose directories are known to be synced to disk
	pending map[Name]bool   // copies that have their final name, which is not durable yet; they count as absent
}

type unsent struct {
	count int
	bytes int64
}

// upload is a file that is not yet attached to a message.
type upload struct {
	mu wake.Mutex // guards the fields below, and the upload's part and state files
	State
	touched time.Time
	claimed bool // a message that references the upload may be about to commit
	gone    bool
	writer  *part
}

// Open opens the attachment directory at root and removes files that a crash left incomplete. It makes the others durable, because a
// killed process may have left them only in the page cache (invariant F6). That takes one sync for each slot and each unsent upload.
func Open(root string, opts Options) (*Dir, error) {
	d := &Dir{
		disk: cmp.Or(opts.Disk, disk.OS), root: root, opts: opts,
		uploads: map[Key]*upload{}, unsent: map[chat.UserID]unsent{}, slots: map[uint16]bool{}, pending: map[Name]bool{},
	}
	d.buffered.Store(opts.Buffered)
	slots, err := d.Slots()
	for _, slot := range slots {
		err = cmp.Or(err, d.load(slot))
	}
	if err == nil && len(slots) > 0 {
		err = disk.SyncDir(d.disk, root)
	}
	if err != nil {
		return nil, fmt.Errorf("cannot open the attachment directory: %w", err)
	}
	return d, nil
}

// Slots lists the hash slots that have a subdirectory in the attachment directory.
func (d *Dir) Slots() (slots []uint16, err error) {
	names, err := d.list(d.root)
	for _, name := range names {
		if n, err := strconv.ParseUint(name, 16, 12); err == nil && name == slotName(uint16(n)) {
			slots = append(slots, uint16(n))
		}
	}
	return slots, err
}

func (d *Dir) list(dir string) (names []string, err error) {
	entries, err := disk.ReadDir(d.disk, dir)
	for _, e := range entries {
		names = append(names, e.Name())
	}
	return names, ignoreAbsent(err)
}

func ignoreAbsent(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

func (d *Dir) load(slot uint16) error {
	dir := filepath.Join(d.root, slotName(slot))
	names, err := d.list(dir)
	if len(names) > 0 && err == nil {
		// Sync before cleaning up: the state file of an adopted upload must not disappear before the rename of its data is durable.
		err = disk.SyncDir(d.disk, dir)
	}
	if err != nil {
		return err
	}
	for _, name := range names {
		switch filepath.Ext(name) {
		case tempSuffix:
			err = cmp.Or(err, d.disk.Remove(filepath.Join(dir, name)))
		case partSuffix, stateSuffix:
			if n, stored, ok := parseName(strings.TrimSuffix(name, filepath.Ext(name))); ok && !stored && d.uploads[n.Key] == nil {
				err = cmp.Or(err, d.loadUpload(n.Key))
			}
		}
	}
	return err
}

// loadUpload loads an upload from disk. It removes the upload if its data file (.part) or metadata file (.state) is missing or corrupt.
func (d *Dir) loadUpload(key Key) error {
	b, errState := disk.ReadFile(d.disk, d.uploadPath(key, stateSuffix))
	info, errPart := d.disk.Stat(d.uploadPath(key, partSuffix))
	if err := cmp.Or(ignoreAbsent(errState), ignoreAbsent(errPart)); err != nil {
		return err
	}
	r, ok := decodeState(b)
	if !ok || errPart != nil || r.Key != key || info.Size() < r.Checkpoint.Offset {
		return d.removeUploadFiles(key)
	}
	// The bytes that the state covers are durable, but the state may not be. It may have finished the upload, or replaced a checkpoint
	// whose bytes are about to be overwritten.
	if err := d.syncFile(d.uploadPath(key, stateSuffix)); err != nil {
		return err
	}
	if !r.Done && r.Length >= directBytesMin {
		// Release the space that was preallocated before a crash or by an earlier version. On failure, it is released with the upload.
		path := d.uploadPath(key, partSuffix)
		_ = disk.Truncate(d.disk, path, r.Checkpoint.Offset)
		_ = d.disk.Chtimes(path, info.ModTime(), info.ModTime())
	}
	// A claim, which reserves an upload for a message, is not persisted, so after a restart every finished upload is treated as claimed.
	d.uploads[key] = &upload{State: r, touched: info.ModTime(), claimed: r.Done}
	d.count(&r.Upload, +1)
	return nil
}

func (d *Dir) syncFile(path string) error {
	f, err := d.disk.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	err = syncData(f)
	return errors.Join(err, f.Close())
}

func (d *Dir) uploadPath(key Key, suffix string) string {
	return filepath.Join(d.root, key.path("")+suffix)
}

func (d *Dir) removeUploadFiles(key Key) (err error) {
	for _, suffix := range [...]string{partSuffix, stateSuffix} {
		err = cmp.Or(err, ignoreAbsent(d.disk.Remove(d.uploadPath(key, suffix))))
	}
	return err
}

// count adds an upload to its user's totals for uploads that are not attached to a message yet (sign +1) or subtracts it (sign -1). The
// caller must hold d.mu.
func (d *Dir) count(u *Upload, sign int) {
	n := d.unsent[u.By]
	if n = (unsent{n.count + sign, n.bytes + int64(sign)*u.Length}); n.count == 0 {
		delete(d.unsent, u.By)
	} else {
		d.unsent[u.By] = n
	}
}

// lock returns the upload for key with its lock held, or nil if there is none.
func (d *Dir) lock(key Key) *upload {
	d.mu.Lock()
	u := d.uploads[key]
	d.mu.Unlock()
	if u == nil {
		return nil
	}
	u.mu.Lock()
	if u.gone {
		u.mu.Unlock()
		return nil
	}
	return u
}

// remove deletes an upload. The caller must hold u.mu.
func (d *Dir) remove(u *upload) error {
	err := d.removeUploadFiles(u.Key)
	u.gone, u.writer = true, nil
	d.mu.Lock()
	defer d.mu.Unlock()
	delete(d.uploads, u.Key)
	d.count(&u.Upload, -1)
	return err
}

// Stat returns this node's state of an upload. The uploader sets `claim` when a message is about to reference the upload. A claimed upload
// can no longer be discarded.
func (d *Dir) Stat(_ context.Context, key Key, by chat.UserID, claim bool) (State, error) {
	u := d.lock(key)
	if u == nil {
		return State{}, nil
	}
	defer u.mu.Unlock()
	if claim && u.Done && u.By == by {
		u.claimed, u.touched = true, d.opts.Clock.Now()
		_ = d.disk.Chtimes(d.uploadPath(key, partSuffix), u.touched, u.touched) // the file's timestamp is only read after a restart
	}
	return u.State, nil
}

// Discard aborts a user's upload. It succeeds if there is no such upload.
func (d *Dir) Discard(_ context.Context, key Key, by chat.UserID) error {
	u := d.lock(key)
	if u == nil {
		return nil
	}
	defer u.mu.Unlock()
	switch {
	case u.By != by:
		return nil
	case u.claimed:
		return chat.E(opUpload, chat.Conflict,
			"cannot delete the upload, because a message may already reference it; an unused upload is deleted automatically after a day", nil)
	}
	return diskError(d.remove(u))
}

// Unsent lists the uploads that are not known to be attached to a message.
func (d *Dir) Unsent() []Key {
	d.mu.Lock()
	defer d.mu.Unlock()
	keys := make([]Key, 0, len(d.uploads))
	for key := range d.uploads {
		keys = append(keys, key)
	}
	return keys
}

// Finished returns the completed uploads that were written or reserved for a message after the given time.
func (d *Dir) Finished(since time.Time) map[Key]State {
	all := map[Key]State{}
	for _, key := range d.Unsent() {
		if u := d.lock(key); u != nil {
			if u.Done && u.touched.After(since) {
				all[key] = u.State
			}
			u.mu.Unlock()
		}
	}
	return all
}

// DropIdle removes an upload if it has been neither written nor reserved for a message since the given time.
func (d *Dir) DropIdle(key Key, since time.Time) error {
	return d.dropIf(key, func(u *upload) bool {
		if now := d.opts.Clock.Now(); u.touched.After(now) { // written under a wrong clock
			u.touched = now
		}
		return u.touched.Before(since)
	})
}

// Drop removes an upload. It succeeds if there is no such upload.
func (d *Dir) Drop(key Key) error { return d.dropIf(key, func(*upload) bool { return true }) }

func (d *Dir) dropIf(key Key, due func(*upload) bool) error {
	u := d.lock(key)
	if u == nil {
		return nil
	}
	defer u.mu.Unlock()
	if !due(u) {
		return nil
	}
	if err := ignoreAbsent(d.disk.Remove(d.uploadPath(key, partSuffix))); err != nil {
		return err // the upload stays listed, so that the next sweep tries again
	}
	return d.remove(u)
}

// makeSlot creates the directory for the files of a hash slot, syncs the directory to disk and returns its path.
func (d *Dir) makeSlot(slot uint16) (string, error) {
	dir := filepath.Join(d.root, slotName(slot))
	d.mu.Lock()
	known := d.slots[slot]
	d.mu.Unlock()
	if err := d.disk.MkdirAll(dir, 0o700); err != nil || known {
		return dir, err
	}
	if err := cmp.Or(disk.SyncDir(d.disk, d.root), disk.SyncDir(d.disk, filepath.Dir(d.root))); err != nil {
		return dir, err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.slots[slot] = true
	return dir, nil
}

// checkFreeSpace returns ENOSPC if writing the given number of bytes would use the disk's free-space reserve.
func (d *Dir) checkFreeSpace(bytes int64) error {
	if d.opts.FreeBytes == nil {
		return nil
	}
	room, err := d.opts.FreeBytes()
	if err == nil && room < bytes {
		err = syscall.ENOSPC
	}
	return err
}

const opUpload = "upload"

// diskError wraps a file system error in a chat.Error with the matching code.
func diskError(err error) error {
	switch _, typed := errors.AsType[*chat.Error](err); {
	case err == nil, typed:
		return err
	case errors.Is(err, syscall.ENOSPC), errors.Is(err, syscall.EDQUOT):
		return chat.E(opUpload, chat.DiskFull, "the server does not have enough disk space for this file; text messages can still be sent", err)
	}
	return chat.E(opUpload, chat.Internal, "", err)
}
