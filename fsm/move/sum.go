package move

import (
	"encoding/binary"
	"math"

	"github.com/cespare/xxhash/v2"

	"github.com/chatnode/chatnode/fsm"
)

// Sum is an order-independent checksum of a set of rows. The source and the target both update it row by row, so neither has to
// read all rows while writes to the moving slots are paused.
type Sum struct {
	Rows  uint64
	Bytes uint64 // total size of the keys and contents
	Hash  uint64 // sum of the rows' hashes
}

// Walk implements [fsm.Walker].
func (s *Sum) Walk(f *fsm.Codec) {
	fsm.Uint(f, 1, &s.Rows, math.MaxUint64)
	fsm.Uint(f, 2, &s.Bytes, math.MaxUint64)
	fsm.Uint(f, 3, &s.Hash, math.MaxUint64)
}

func (s *Sum) add(key, content []byte) {
	content = lasting(key, content)
	s.Rows, s.Bytes, s.Hash = s.Rows+1, s.Bytes+uint64(len(key)+len(content)), s.Hash+hashRow(key, content)
}

func (s *Sum) remove(key, content []byte) {
	content = lasting(key, content)
	s.Rows, s.Bytes, s.Hash = s.Rows-1, s.Bytes-uint64(len(key)+len(content)), s.Hash-hashRow(key, content)
}

// lasting returns the part of a row's content that a slot move preserves. It omits the Raft log index at the start of a
// read state row, which the target replaces on import.
func lasting(key, content []byte) []byte {
	if key[0] != fsm.AreaMark {
		return content
	}
	_, n := binary.Uvarint(content)
	return content[max(n, 0):]
}

func hashRow(key, content []byte) uint64 {
	var both [16]byte
	binary.BigEndian.PutUint64(both[:], xxhash.Sum64(key))
	binary.BigEndian.PutUint64(both[8:], xxhash.Sum64(content))
	return xxhash.Sum64(both[:])
}
