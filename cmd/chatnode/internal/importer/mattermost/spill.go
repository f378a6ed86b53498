package mattermost

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/archive"
)

// spill is a temporary file of records. Each record points to the previous record of its conversation, so memory holds only one position
// per conversation:
//
//	previous offset u64 ‖ previous size u32 ‖ lines, each preceded by a line feed
type spill struct {
	file archive.Scratch
	w    *bufio.Writer
	size int64

	// The lines in buffer become one record per conversation, which saves most of the reads.
	buffer  []byte
	pending map[*position][][]byte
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
	return &spill{file: file, w: bufio.NewWriterSize(file, 64<<10), buffer: make([]byte, 0, 1<<20), pending: map[*position][][]byte{}}, nil
}

// append adds a line to the conversation whose latest record is at last. It or flush updates last.
func (s *spill) append(last *position, line []byte) error {
	start := len(s.buffer)
	if start+len(line) > cap(s.buffer) {
		s.pending[last] = append(s.pending[last], line)
		return s.flush()
	}
	s.buffer = append(s.buffer, line...)
	s.pending[last] = append(s.pending[last], s.buffer[start:])
	return nil
}

func (s *spill) flush() error {
	for last, lines := range s.pending {
		record := binary.BigEndian.AppendUint64(s.w.AvailableBuffer(), uint64(last.offset))
		size, _ := s.w.Write(binary.BigEndian.AppendUint32(record, last.size)) // Flush returns the errors
		for _, line := range lines {
			_ = s.w.WriteByte('\n')
			_, _ = s.w.Write(line)
			size += 1 + len(line)
		}
		*last = position{s.size, uint32(size)}
		s.size += int64(size)
	}
	clear(s.pending)
	s.buffer = s.buffer[:0]
	return s.w.Flush()
}

// finish writes the remaining lines, and releases the buffers.
func (s *spill) finish() error {
	err := s.flush()
	s.w, s.buffer, s.pending = nil, nil, nil
	return err
}

// backward calls fn for the lines at a position and for all earlier lines of its conversation, latest first. It is safe for concurrent use
// after finish.
func (s *spill) backward(at position, fn func(line []byte)) error {
	var record []byte
	for at.size > 0 {
		record = append(record[:0], make([]byte, at.size)...)
		if _, err := s.file.ReadAt(record, at.offset); err != nil {
			return fmt.Errorf("cannot read a temporary file: %w", err)
		}
		for _, line := range slices.Backward(bytes.Split(record[headerBytes+1:], []byte("\n"))) {
			fn(line)
		}
		at = position{int64(binary.BigEndian.Uint64(record)), binary.BigEndian.Uint32(record[8:])}
	}
	return nil
}

func (s *spill) close() {
	_ = s.file.Close() // its content is no longer needed
}
