package rowbuf

import "encoding/binary"

// Mark returns the position in the write buffer at which this snapshot of the buffer ends.
func (s *Snap) Mark() Mark { return s.limit }

// KeysSince calls fn with the key of each row that was added after the position `from`, which is where an earlier
// snapshot of the buffer ends.
func (s *Snap) KeysSince(from Mark, fn func(key []byte)) {
	if s.Empty() {
		return
	}
	s.b.mu.RLock()
	mem := s.b.mem // keys and lengths never change (R4), so the scan does not need to block the writer
	s.b.mu.RUnlock()
	for at := max(from, firstMark); at < s.limit; {
		row, size := mem.row(at), chunkBytes
		if len(row) > headBytes && len(keyOf(row)) > 0 { // otherwise the rest of the chunk is unused
			key := keyOf(row)
			fn(key)
			size = headBytes + len(key) + int(binary.LittleEndian.Uint32(row[offVal:])&^deletedBit)
		}
		at += Mark(min(size, chunkBytes-int(at%chunkBytes)))
	}
}
