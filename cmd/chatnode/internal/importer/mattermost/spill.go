package mattermost

import (
	"bufio"
	"encoding/binary"
	"fmt"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/archive"
)

// spill is a temporary file of records. Each record points to the previous record of its conversation, so memory holds only one position
// per conversation:
//
//	previous offset u64 ‖ previous size u32 ‖ line
type spill struct {
	file archive.Scratch
	w    *bufio.Writer
	size int64
}

// position locates a record. The zero value means that there is none.
type position struct {
	offset int64
	size   uint32
}

const headerBytes = 8 + 4

func newSpill() (*spill, error) {
	file, err := archive.NewScratch()
	if err != nil {
		return nil, err
	}
	return &spill{file: file, w: bufio.NewWriterSize(file, 1<<20)}, nil
}

func (s *spill) append(previous position, line []byte) (position, error) {
	record := binary.BigEndian.AppendUint64(s.w.AvailableBuffer(), uint64(previous.offset))
	n, err := s.w.Write(append(binary.BigEndian.AppendUint32(record, previous.size), line...))
	at := position{s.size, uint32(n)}
	s.size += int64(n)
	return at, err
}

func (s *spill) flush() error { return s.w.Flush() }

// backward calls fn for the line at a position and for all earlier lines of its conversation, latest first. It is safe for concurrent use
// after flush.
func (s *spill) backward(at position, fn func(line []byte)) error {
	var record []byte
	for at.size > 0 {
		record = append(record[:0], make([]byte, at.size)...)
		if _, err := s.file.ReadAt(record, at.offset); err != nil {
			return fmt.Errorf("cannot read a temporary file: %w", err)
		}
		fn(record[headerBytes:])
		at = position{int64(binary.BigEndian.Uint64(record)), binary.BigEndian.Uint32(record[8:])}
	}
	return nil
}

func (s *spill) close() {
	_ = s.file.Close() // its content is no longer needed
}
