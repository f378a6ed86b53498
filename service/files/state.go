package files

import (
	"crypto/sha256"
	"encoding"
	"encoding/binary"
	"hash"
	"hash/crc32"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/service/files/sniff"
)

// Mark is a point of an upload with the state of SHA-256 there. Equal marks mean equal bytes before them, and any node can
// go on hashing from one. The zero mark is the beginning.
type Mark struct {
	Offset int64
	Hash   string
}

// MarkOf takes the mark of a hash that has seen offset bytes.
func MarkOf(h hash.Hash, offset int64) Mark {
	if offset == 0 {
		return Mark{}
	}
	b, _ := h.(encoding.BinaryMarshaler).MarshalBinary() // SHA-256 never fails
	return Mark{offset, string(b)}
}

// Resume returns the hash of the bytes before the mark.
func (m Mark) Resume() hash.Hash {
	h := sha256.New()
	if m.Offset > 0 {
		_ = h.(encoding.BinaryUnmarshaler).UnmarshalBinary([]byte(m.Hash)) // checked when the mark was decoded
	}
	return h
}

// Sum is the SHA-256 of the bytes before the mark.
func (m Mark) Sum() chat.Hash { return chat.Hash(m.Resume().Sum(nil)) }

// Walk lists the fields.
func (m *Mark) Walk(c *flat.Codec) {
	flat.Uint(c, &m.Offset)
	flat.Str8(c, &m.Hash)
	c.Require(*m == Mark{} || m.Offset > 0 && sha256.New().(encoding.BinaryUnmarshaler).UnmarshalBinary([]byte(m.Hash)) == nil)
}

// Upload is what stays the same in all requests of an upload.
type Upload struct {
	Key
	By     chat.UserID
	Length int64
}

// Walk lists the fields.
func (u *Upload) Walk(c *flat.Codec) {
	u.Key.Walk(c)
	flat.Str8(c, &u.By)
	flat.Uint(c, &u.Length)
	c.Require(u.Length >= 0)
}

// State is what one node has of an upload. The zero value is nothing.
type State struct {
	Upload
	Mark Mark
	Done bool
	Info sniff.Info // if Done
}

// Exists reports whether the node knows the upload.
func (s *State) Exists() bool { return s.By != "" }

// Walk lists the fields.
func (s *State) Walk(c *flat.Codec) {
	s.Upload.Walk(c)
	s.Mark.Walk(c)
	c.Flags(&s.Done)
	flat.Str8(c, &s.Info.Type)
	for _, side := range [...]*int{&s.Info.Width, &s.Info.Height} {
		n := int64(*side)
		flat.Uint(c, &n)
		*side = int(n)
	}
	c.Require(s.Mark.Offset <= s.Length)
}

// A state file is one sector, so that it is replaced as a whole or not at all:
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

// Checksum is the CRC-32C of b.
func Checksum(b []byte) uint32 { return crc32.Checksum(b, crc32.MakeTable(crc32.Castagnoli)) }

func (s *State) encode() []byte {
	b := flat.Encode(make([]byte, stateHeader, stateBytes), s.walkFile)
	binary.LittleEndian.PutUint16(b[4:], uint16(len(b)-stateHeader))
	b = b[:stateBytes]
	binary.LittleEndian.PutUint32(b, Checksum(b[4:]))
	return b
}

func decodeState(b []byte) (s State, ok bool) {
	if len(b) != stateBytes || binary.LittleEndian.Uint32(b) != Checksum(b[4:]) {
		return s, false
	}
	end := min(stateHeader+int(binary.LittleEndian.Uint16(b[4:])), stateBytes)
	ok = flat.Decode(b[stateHeader:end], s.walkFile)
	return s, ok && s.Exists()
}
