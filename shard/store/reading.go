package store

import (
	"bytes"
	"encoding/binary"

	"github.com/chatnode/chatnode/fsm"
)

// reading is an incremental parser for a snapshot stream. It accepts pieces of any size and verifies every byte.
type reading struct {
	begin func(Header) error           // once, before the first row
	row   func(key, val []byte) error  // key has no group prefix; neither slice may be retained
	end   func() error                 // after the last row
	read  struct{ rows, bytes uint64 } // totals of the rows read so far

	tables tableReading

	header Header
	buf    []byte // the incomplete header or frame
	chain  uint32
	seen   uint64
	stage  readingStage
	last   []byte // key of the last row
}

type readingStage uint8

const (
	wantHeader readingStage = iota
	wantFrame
	wantZeros
)

// write parses the next bytes of the stream. It must not be called again after an error.
func (r *reading) write(p []byte) (err error) {
	for len(p) > 0 && err == nil {
		if r.stage == wantZeros {
			return r.takeZeros(p)
		}
		if r.stage == wantHeader && len(r.buf) == 0 {
			p = bytes.TrimLeft(p, "\x00")
		}
		p, err = r.take(p)
	}
	return err
}

// whole reports whether the complete stream has been read.
func (r *reading) whole() bool {
	return r.stage == wantZeros && (r.header.Tables || r.seen == r.header.Size)
}

// take buffers bytes until it has a complete header or frame, and then processes it.
func (r *reading) take(p []byte) (rest []byte, err error) {
	for {
		need, err := r.need()
		if err != nil {
			return nil, err
		}
		if len(r.buf) == need {
			break
		}
		n := min(need-len(r.buf), len(p))
		r.buf = append(r.buf, p[:n]...)
		p = p[n:]
		if len(r.buf) < need {
			return p, nil
		}
	}
	r.seen += uint64(len(r.buf))
	if r.stage == wantHeader {
		err = r.takeHeader()
	} else {
		err = r.takeFrame()
	}
	r.buf = r.buf[:0]
	return p, err
}

// need returns the length of the snapshot stream's header or frame that is being buffered, as far as the bytes received
// so far reveal that length.
func (r *reading) need() (int, error) {
	if r.stage == wantHeader {
		return headerNeed(r.buf)
	}
	if len(r.buf) < frameHead {
		return frameHead, nil
	}
	n := binary.BigEndian.Uint32(r.buf[1:])
	if n > frameBytesMax || !r.header.Tables && r.buf[0] != frameRows && r.buf[0] != frameEnd {
		return 0, Corrupt("snapshot frame", nil)
	}
	return frameHead + int(n), nil
}

func (r *reading) takeHeader() error {
	h, err := readHeader(r.buf)
	if err != nil {
		return err
	}
	if !h.Tables && h.Size < r.seen {
		return Corrupt("snapshot header", nil)
	}
	if err := r.begin(h); err != nil {
		return err
	}
	r.header, r.chain, r.stage = h, crcOf(r.buf), wantFrame
	return nil
}

func (r *reading) takeFrame() error {
	sum := frameSum(r.buf, r.chain)
	if sum != binary.BigEndian.Uint32(r.buf[5:]) || !r.header.Tables && r.seen > r.header.Size {
		return Corrupt("snapshot frame", nil)
	}
	r.chain = sum
	payload := r.buf[frameHead:]
	if r.header.Tables {
		if err := r.tables.take(r.header, r.buf[0], payload); err != nil {
			return err
		}
	}
	if r.buf[0] == frameRows {
		return r.takeRows(payload)
	}
	if r.buf[0] != frameEnd {
		return nil
	}
	if len(payload) != endBytes || binary.BigEndian.Uint64(payload) != r.read.rows ||
		binary.BigEndian.Uint64(payload[8:]) != r.read.bytes {
		return Corrupt("snapshot end marker", nil)
	}
	r.stage = wantZeros
	return r.end()
}

func (r *reading) takeRows(payload []byte) error {
	for len(payload) > 0 {
		key, val, rest, ok := cutRow(payload)
		if !ok || key[0] <= fsm.AreaStore || bytes.Compare(key, r.last) <= 0 {
			return Corrupt("snapshot row", nil)
		}
		payload = rest
		r.last = append(r.last[:0], key...)
		r.read.rows++
		r.read.bytes += rowBytes(len(key), len(val))
		if err := r.row(key, val); err != nil {
			return err
		}
	}
	return nil
}

func (r *reading) takeZeros(p []byte) error {
	r.seen += uint64(len(p))
	if r.header.Tables || r.seen > r.header.Size {
		return Corrupt("snapshot padding", nil)
	}
	for _, b := range p {
		if b != 0 {
			return Corrupt("snapshot padding", nil)
		}
	}
	return nil
}
