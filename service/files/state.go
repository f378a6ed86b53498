package files

import (
	"crypto/sha256"
	"encoding"
	"encoding/binary"
	"hash"
	"hash/crc32"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/content/sniff"
	"github.com/chatnode/chatnode/internal/flat"
)

// Checkpoint is an upload checkpoint: an offset and the SHA-256 state at that offset. Equal checkpoints imply equal content up to the
// offset, and any node can resume hashing from one. The zero value is the start of the file.
type Checkpoint struct {
	Offset int64
	Hash   string
}

// CheckpointOf returns the checkpoint for a hash that has consumed `offset` bytes.
func CheckpointOf(h hash.Hash, offset int64) Checkpoint {
	if offset == 0 {
		return Checkpoint{}
	}
	b, _ := h.(encoding.BinaryMarshaler).MarshalBinary() // marshaling a SHA-256 state never fails
	return Checkpoint{offset, string(b)}
}

// Resume returns a SHA-256 hash in the state that it had at the checkpoint, so that hashing can continue from there.
func (m Checkpoint) Resume() hash.Hash {
	h := sha256.New()
	if m.Offset > 0 {
		_ = h.(encoding.BinaryUnmarshaler).UnmarshalBinary([]byte(m.Hash)) // validated when the checkpoint was decoded
	}
	return h
}

// Sum returns the SHA-256 of the bytes before the checkpoint.
func (m Checkpoint) Sum() chat.Hash { return chat.Hash(m.Resume().Sum(nil)) }

// Walk encodes or decodes the fields.
func (m *Checkpoint) Walk(c *flat.Codec) {
	flat.Uint(c, &m.Offset)
	flat.Str8(c, &m.Hash)
	c.Require(*m == Checkpoint{} || m.Offset > 0 && sha256.New().(encoding.BinaryUnmarshaler).UnmarshalBinary([]byte(m.Hash)) == nil)
}

// Upload holds the properties that are the same in all requests of an upload.
type Upload struct {
	Key
	By     chat.UserID
	Length int64

	// Metadata is the value of the tus header Upload-Metadata.
	Metadata string
}

// MetadataBytesMax is the maximum size of [Upload.Metadata].
const MetadataBytesMax = 1500

// Walk encodes or decodes the fields.
func (u *Upload) Walk(c *flat.Codec) {
	hasMetadata := u.Metadata != ""
	u.FileKey.Walk(c)
	c.Flags(&u.Preview, &hasMetadata)
	flat.Str8(c, &u.By)
	flat.Uint(c, &u.Length)
	if hasMetadata {
		flat.Str(c, &u.Metadata, MetadataBytesMax)
	}
	c.Require(u.Length >= 0)
}

// State is one node's state of an upload. The zero value means that the upload does not exist.
type State struct {
	Upload
	Checkpoint Checkpoint
	Done       bool
	Info       sniff.Info // set only if Done
}

// Exists reports whether the node has the upload.
func (s *State) Exists() bool { return s.By != "" }

// Walk encodes or decodes the fields.
func (s *State) Walk(c *flat.Codec) {
	s.Upload.Walk(c)
	s.Checkpoint.Walk(c)
	c.Flags(&s.Done)
	flat.Str8(c, &s.Info.Type)
	for _, side := range [...]*int{&s.Info.Width, &s.Info.Height} {
		n := int64(*side)
		flat.Uint(c, &n)
		*side = int(n)
	}
	c.Require(s.Checkpoint.Offset <= s.Length)
}

// A state file fills one disk sector, so that it is replaced atomically. The file of an upload with metadata is longer by the size of the
// metadata. If a power failure tears such a file, its checksum fails and this node discards its copy of the unfinished upload.
//
//	crc32c u32 ‖ length u16 ‖ format u8 = 1 ‖ State ‖ zeros
const (
	stateBytes  = 512
	stateHeader = 6
	stateFormat = 1
)

func (s *State) walkFile(c *flat.Codec) {
	format := uint8(stateFormat)
	flat.Byte(c, &format)
	c.Require(format == stateFormat)
	s.Walk(c)
}

// Checksum returns the CRC-32C of b.
func Checksum(b []byte) uint32 { return crc32.Checksum(b, crc32.MakeTable(crc32.Castagnoli)) }

func (s *State) encode() []byte {
	size := stateBytes + len(s.Metadata)
	b := flat.Encode(make([]byte, stateHeader, size), s.walkFile)
	binary.LittleEndian.PutUint16(b[4:], uint16(len(b)-stateHeader))
	b = b[:size]
	binary.LittleEndian.PutUint32(b, Checksum(b[4:]))
	return b
}

func decodeState(b []byte) (s State, ok bool) {
	if len(b) < stateBytes || binary.LittleEndian.Uint32(b) != Checksum(b[4:]) {
		return s, false
	}
	end := min(stateHeader+int(binary.LittleEndian.Uint16(b[4:])), len(b))
	ok = flat.Decode(b[stateHeader:end], s.walkFile)
	return s, ok && s.Exists()
}
