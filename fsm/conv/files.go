package conv

import (
	"cmp"
	"encoding/hex"
	"math"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/shard"
)

// FileWatcher is notified when the rows of uploaded files change. The watcher is called on every replica before the change is
// visible in a view, and must not block. The notifications are only hints, and the rows are authoritative.
type FileWatcher interface {
	// FileChanged is called when a command writes or deletes the row of a file.
	FileChanged(key rows.FileKey)
	// RowsReplaced is called when any row may have changed, for example after a snapshot was installed.
	RowsReplaced()
}

// WatchFiles sets the file watcher. It must be called before the first command is applied.
func (m *Machine) WatchFiles(w FileWatcher) *Machine {
	m.files = w
	return m
}

// describesMedia reports whether any attachment uses a field that requires feature level 3.
func describesMedia(list []chat.Attachment) bool {
	return slices.ContainsFunc(list, func(a chat.Attachment) bool { return a.NeedsLevel3() })
}

// checkNewMessage validates a new message and its uploaded files. It rejects the message if one of the files is attached to
// another message or has been deleted.
func (m *Machine) checkNewMessage(v *AppendView) (fsm.Result, error) {
	if res := checkMessage(v); res.Refused() || len(v.Attachments) == 0 {
		return res, nil
	}
	uploads := rows.Uploads(v.Attachments)
	for i, a := range uploads {
		if a.SHA256 == "" || slices.ContainsFunc(uploads[:i], func(b chat.Attachment) bool { return b.File == a.File }) {
			return fsm.Refuse(chat.Invalid, "each uploaded attachment must have its SHA-256 hash and appear only once in the message"), nil
		}
		key := rows.FileOf(v.Conv, &a)
		for _, row := range [...][]byte{key.Row(m.tx.Group), key.Erased(m.tx.Group)} {
			if _, taken, err := m.tx.W.Get(row); err != nil || taken {
				return fsm.Refuse(chat.Exists, "this file is already attached to another message: copy it, or upload it again with a new ID"), err
			}
		}
	}
	return fsm.Result{}, nil
}

// addFiles writes the rows for the uploaded files of the message that was just appended.
func (m *Machine) addFiles(h *hot, sender chat.UserID, attachments []chat.Attachment) (err error) {
	for _, a := range rows.Uploads(attachments) {
		f := rows.File{
			Key: rows.FileOf(h.ID, &a), Where: rows.OnNodes, Size: int64(a.Size), Preview: int64(a.Preview), Type: a.Type,
			Conv: h.ID, Seq: h.Seq, TimeMS: h.TimeMS, By: sender,
		}
		_, _ = hex.Decode(f.Sum[:], []byte(a.SHA256)) // the attachment has already been validated
		err = cmp.Or(err, m.putFile(&f), m.countFile(&f, +1), m.put(h.Prefix.Numbered(rows.KindFiles, h.Seq), nil))
	}
	return err
}

// dropFiles deletes the file rows of a message whose body is being erased, and leaves a tombstone for each file.
func (m *Machine) dropFiles(h *hot, seq chat.Seq, attachments []chat.Attachment) error {
	for _, a := range rows.Uploads(attachments) {
		f, ok, err := rows.ReadFile(m.tx.W, m.tx.Group, rows.FileOf(h.ID, &a))
		if err != nil || !ok {
			return cmp.Or(err, rows.Corrupt("erase", "the metadata row of an attached file is missing"))
		}
		key := f.Key.Row(m.tx.Group)
		err = cmp.Or(m.releaseFile(&f), m.tx.W.Delete(key), m.tx.W.Delete(h.Prefix.Numbered(rows.KindFiles, seq)), m.put(f.Key.Erased(m.tx.Group), nil))
		if err != nil {
			return err
		}
		m.tx.Erase(key, key) // purge the row, or anyone with a copy of the file could match its hash
		m.fileChanged(f.Key)
	}
	return nil
}

// releaseFile subtracts a file from the storage usage counters. If the file is in the S3 bucket, it also queues the
// object for deletion.
func (m *Machine) releaseFile(f *rows.File) error {
	if f.Where == rows.InBucket {
		if err := m.put(f.Key.Orphan(m.tx.Group), nil); err != nil {
			return err
		}
	}
	return m.countFile(f, -1)
}

func (m *Machine) putFile(f *rows.File) error {
	m.fileChanged(f.Key)
	return m.put(f.Key.Row(m.tx.Group), f)
}

func (m *Machine) fileChanged(key rows.FileKey) {
	if m.files != nil {
		m.files.FileChanged(key)
	}
}

func (m *Machine) countFile(f *rows.File, sign int64) error {
	keys := f.UsageKeys(m.tx.Group)
	return m.countIn(f.Usage(), sign, keys[:]...)
}

func (m *Machine) countIn(usage rows.Usage, sign int64, keys ...[]byte) error {
	for _, key := range keys {
		var u rows.Usage
		_, err := rows.Get(m.tx.W, key, &u)
		u.Add(usage, sign)
		if u.Files == 0 {
			err = cmp.Or(err, m.tx.W.Delete(key))
		} else {
			err = cmp.Or(err, m.put(key, &u))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// MoveFile records that a file has been copied to the S3 bucket or has expired. The command must be proposed to the file's Raft
// group.
type MoveFile struct {
	Key rows.FileKey
	Sum chat.Hash // SHA-256 of the bytes that were copied
	To  rows.Where
}

// ForgetObject removes a file from the queue of pending S3 deletions ([rows.Orphans]) after its object has been deleted from
// the S3 bucket. The command must be proposed to the file's Raft group.
type ForgetObject struct {
	Key rows.FileKey
}

// Tag implements [fsm.Command].
func (MoveFile) Tag() fsm.Tag { return fsm.TagMoveFile }

// Tag implements [fsm.Command].
func (ForgetObject) Tag() fsm.Tag { return fsm.TagForgetObject }

// AppendBody implements [fsm.Command].
func (c MoveFile) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// AppendBody implements [fsm.Command].
func (c ForgetObject) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *MoveFile) Walk(f *fsm.Codec) {
	walkFileKey(f, &c.Key)
	fsm.Hash(f, 3, c.Sum[:])
	fsm.Uint(f, 4, &c.To, math.MaxUint8)
}

// Walk implements [fsm.Walker].
func (c *ForgetObject) Walk(f *fsm.Codec) { walkFileKey(f, &c.Key) }

func walkFileKey(f *fsm.Codec, k *rows.FileKey) {
	fsm.Hash(f, 1, k.Place[:])
	fsm.ID(f, 2, &k.ID)
}

// moveFile applies [MoveFile]. It is idempotent.
func (m *Machine) moveFile(c *MoveFile) (res fsm.Result, err error) {
	if !m.tx.Holding().Serves(shard.Slot(c.Key.Slot())) {
		return m.tx.Moved(), nil
	}
	f, ok, err := rows.ReadFile(m.tx.W, m.tx.Group, c.Key)
	kept := ok && f.Sum == c.Sum && f.Where != rows.Expired
	switch {
	case err != nil:
		return res, err
	case c.To == rows.InBucket:
		return res, m.moveToBucket(&f, kept)
	case c.To != rows.Expired:
		return fsm.Refuse(chat.Invalid, "invalid file state: a file can only be marked as moved to the S3 bucket or as expired"), nil
	case !kept:
		return res, nil
	}
	err = m.releaseFile(&f)
	f.Where = rows.Expired
	return res, cmp.Or(err, m.putFile(&f))
}

func (m *Machine) moveToBucket(f *rows.File, kept bool) error {
	if f.Where == rows.InBucket {
		return nil
	}
	orphan := f.Key.Orphan(m.tx.Group)
	if !kept { // the file was deleted during the copy, so its object must be deleted too
		return m.put(orphan, nil)
	}
	if _, doomed, err := m.tx.W.Get(orphan); err != nil || doomed { // an object with this name is already queued for deletion
		return err
	}
	f.Where = rows.InBucket
	return m.putFile(f)
}

// forgetObject applies [ForgetObject].
func (m *Machine) forgetObject(c *ForgetObject) (fsm.Result, error) {
	if !m.tx.Holding().Serves(shard.Slot(c.Key.Slot())) {
		return m.tx.Moved(), nil
	}
	return fsm.Result{}, m.tx.W.Delete(c.Key.Orphan(m.tx.Group))
}
