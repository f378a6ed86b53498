package rowbuf

import "encoding/binary"

// Mark is where the snap ends.
func (s *Snap) Mark() Mark { return s.limit }

// KeysSince calls fn with the key of each row that was put since an earlier snap of the buffer ended.
func (s *Snap) KeysSince(from Mark, fn func(key []byte)) {
	if s.Empty() {
		return
	}
	s.b.mu.RLock()
	mem := s.b.mem // keys and lengths never change (R4), so the writer need not wait for the walk
	s.b.mu.RUnlock()
	for at := max(from, firstMark); at < s.limit; {
		row, size := mem.row(at), chunkBytes
		if len(row) > headBytes && len(keyOf(row)) > 0 { // or the rest of the chunk is unused
			key := keyOf(row)
			fn(key)
			size = headBytes + len(key) + int(binary.LittleEndian.Uint32(row[offVal:])&^deletedBit)
		}
		at += Mark(min(size, chunkBytes-int(at%chunkBytes)))
	}
}
