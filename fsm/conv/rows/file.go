package rows

import (
	"encoding/binary"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/flat"
)

// KindFiles is the kind of row that marks a message with uploaded files. After the kind byte, the key has the message's
// sequence number as a u64, and the value is empty.
const KindFiles byte = 0x0c

// KindErasedFile is the kind of tombstone row that prevents the reuse of a deleted file's ID. The key continues with
// the 16-byte file ID, and the value is empty.
const KindErasedFile byte = 0x1c

// FileKey identifies an uploaded file. The key does not include the Raft group, so the key stays the same when the file's
// conversation moves to another Raft group.
type FileKey struct {
	Place [16]byte // the conversation's key prefix, whose first 12 bits are the slot
	ID    chat.ClientID
}

const fileKeyBytes = 32

// FileKeyOf returns the key of a file in a conversation.
func FileKeyOf[T ~string | ~[]byte](conv T, id chat.ClientID) FileKey {
	p := PrefixOf(0, conv)
	return FileKey{Place: [16]byte(p[fsm.GroupBytes+1:]), ID: id}
}

// Slot returns the slot (the hash range of conversation IDs) that the file's conversation belongs to.
func (k FileKey) Slot() uint16 { return binary.BigEndian.Uint16(k.Place[:]) >> 4 }

// Walk encodes or decodes the key.
func (k *FileKey) Walk(c *flat.Codec) {
	c.Fixed(k.Place[:])
	c.Fixed(k.ID[:])
}

// Row returns the key of the file's [File] row.
func (k FileKey) Row(group uint32) []byte {
	return flat.Encode(fsm.AppendPrefix(nil, group, fsm.AreaFile), k.Walk)
}

func (k FileKey) prefix(group uint32) Prefix {
	return Prefix(append(fsm.AppendPrefix(nil, group, fsm.AreaConv), k.Place[:]...))
}

// Erased returns the key of the file's tombstone; see [KindErasedFile].
func (k FileKey) Erased(group uint32) []byte {
	p := k.prefix(group)
	return append(p.Key(nil, KindErasedFile), k.ID[:]...)
}

// Orphan returns the key of the row that queues the file for deletion from the S3 bucket; see [Orphans].
func (k FileKey) Orphan(group uint32) []byte { return flat.Encode(GroupKey(group, 'F', ""), k.Walk) }

// FileKeyAtEnd parses the FileKey at the end of a row key.
func FileKeyAtEnd(key []byte) (k FileKey, err error) {
	if len(key) <= fileKeyBytes {
		return k, malformed(key)
	}
	k.Walk(flat.Reader(key[len(key)-fileKeyBytes:]))
	return k, nil
}

// Where is the storage location of a file's content.
type Where uint8

// The storage locations of a file.
const (
	OnNodes  Where = 1 // on the nodes that hold replicas of the file's Raft group
	InBucket Where = 2 // in the S3 bucket; the preview stays on the nodes
	Expired  Where = 3 // deleted, because the file outlived the cluster's file retention
)

// File is the metadata row of an uploaded file that is attached to a message. The row exists until the message's body is
// erased.
type File struct {
	Key     FileKey // taken from the row key
	Where   Where
	Size    int64
	Sum     chat.Hash // SHA-256
	Preview int64     // size of the preview in bytes; 0 if there is none
	Type    string
	Conv    chat.ConvID
	Seq     chat.Seq // the message that the file is attached to
	TimeMS  int64
	By      chat.UserID
}

func (f *File) walk(c *flat.Codec) {
	flat.Byte(c, &f.Where)
	flat.Uint(c, &f.Size)
	c.Fixed(f.Sum[:])
	flat.Uint(c, &f.Preview)
	flat.Str8(c, &f.Type)
	flat.Str8(c, &f.Conv)
	flat.Uint(c, &f.Seq)
	flat.Uint(c, &f.TimeMS)
	flat.Str8(c, &f.By)
	c.Require(f.Where >= OnNodes && f.Where <= Expired && f.Size >= 0 && f.Preview >= 0)
}

// Walk encodes or decodes the key and all fields, for responses to other nodes.
func (f *File) Walk(c *flat.Codec) {
	f.Key.Walk(c)
	f.walk(c)
}

// ReadFile reads the row of a file, and reports whether there is one.
func ReadFile(r fsm.Reader, group uint32, key FileKey) (f File, ok bool, err error) {
	f.Key = key
	ok, err = Get(r, key.Row(group), &f)
	return f, ok, err
}

// FileErased reports whether a file without a row was deleted, along with its message or its conversation. Such a file
// will never get a row.
func FileErased(r fsm.Reader, group uint32, key FileKey) (bool, error) {
	if _, erased, err := r.Get(key.Erased(group)); err != nil || erased {
		return erased, err
	}
	var conv Conv
	p := key.prefix(group)
	_, err := Get(r, p.Numbered(KindConv), &conv)
	return conv.Deleted, err
}

// DecodeFile decodes the metadata row of an uploaded file, as stored in the key range [fsm.AreaFile].
func DecodeFile(key, val []byte) (f File, err error) {
	if f.Key, err = FileKeyAtEnd(key); err == nil {
		err = Decode(key, val, &f)
	}
	return f, err
}

// ScanFiles calls fn for each file of a Raft group whose key is greater than the key `after`, in key order, until fn returns
// false. fn must not use r.
func ScanFiles(r fsm.Reader, group uint32, after FileKey, fn func(File) bool) error {
	return r.Scan(append(after.Row(group), 0), fsm.AppendPrefix(nil, group, fsm.AreaFile+1), false, func(k, val []byte) (bool, error) {
		f, err := DecodeFile(k, val)
		return err == nil && fn(f), err
	})
}

// Orphans returns files whose objects must still be deleted from the S3 bucket. The parameter `most` limits the number of
// results.
func Orphans(r fsm.Reader, group uint32, most int) (list []FileKey, err error) {
	keys, err := Keys(r, GroupKey(group, 'F', ""), GroupKey(group, 'F'+1, ""), most)
	for _, key := range keys {
		k, err := FileKeyAtEnd(key)
		if err != nil {
			return nil, err
		}
		list = append(list, k)
	}
	return list, err
}

// Usage is a storage usage counter: a number of files and their total size, including previews. Expired files are not
// counted. A zero counter has no row.
type Usage struct {
	Files int64
	Bytes int64
}

// Walk encodes or decodes the counter.
func (u *Usage) Walk(c *flat.Codec) {
	flat.Uint(c, &u.Files)
	flat.Uint(c, &u.Bytes)
}

func (u *Usage) walk(c *flat.Codec) { u.Walk(c) }

// Add adds the usage `other`, multiplied by `sign`, to the counter.
func (u *Usage) Add(other Usage, sign int64) {
	u.Files += sign * other.Files
	u.Bytes += sign * other.Bytes
}

// Usage returns the file's contribution to the usage counters.
func (f *File) Usage() Usage {
	if f.Where == Expired {
		return Usage{}
	}
	return Usage{Files: 1, Bytes: f.Size + f.Preview}
}

// The letters that identify the kind of storage usage counter ([Usage]) in a row's key. These rows belong to the Raft group as
// a whole.
const (
	UsageOfUser byte = 'U' // followed by the user ID, or by nothing for the whole group's total
	UsageOfConv byte = 'V' // followed by the conversation ID
)

// UsageKey returns the key of a [Usage] row.
func UsageKey[T ~string](group uint32, letter byte, of T) []byte {
	return GroupKey(group, letter, chat.ConvID(of))
}

// UsageKeys returns the keys of the counters that include the file: those of its Raft group, its uploader and its
// conversation.
func (f *File) UsageKeys(group uint32) [3][]byte {
	return [...][]byte{UsageKey(group, UsageOfUser, ""), UsageKey(group, UsageOfUser, f.By), UsageKey(group, UsageOfConv, f.Conv)}
}

// ReadUsage returns a user's storage usage in a Raft group, or the group's total if user is "".
func ReadUsage(r fsm.Reader, group uint32, user chat.UserID) (u Usage, err error) {
	_, err = Get(r, UsageKey(group, UsageOfUser, user), &u)
	return u, err
}

// ScanUsage calls fn for each storage usage counter of one kind. The parameter `letter` selects the kind: [UsageOfUser] or
// [UsageOfConv].
func ScanUsage(r fsm.Reader, group uint32, letter byte, fn func(of string, u Usage)) error {
	lower := GroupKey(group, letter, "")
	return Scan(r, lower, GroupKey(group, letter+1, ""), func(key []byte, u Usage) bool {
		fn(string(key[len(lower):]), u)
		return true
	})
}

// Uploads returns the attachments that refer to uploaded files.
func Uploads(list []chat.Attachment) []chat.Attachment {
	return slices.DeleteFunc(slices.Clone(list), func(a chat.Attachment) bool { return a.File == "" })
}

// FileOf returns the key of the file that an attachment refers to. The attachment must have been validated.
func FileOf[T ~string | ~[]byte](conv T, a *chat.Attachment) FileKey {
	id, _ := chat.ParseClientID(a.File)
	return FileKeyOf(conv, id)
}
