package store

import (
	"encoding/binary"
	"encoding/hex"
	"errors"
	"io"
	"maps"
	"slices"

	"github.com/chatnode/chatnode/internal/flat"
)

// A stream of tables is a snapshot stream of format 2. It carries a group's table files instead of its rows, and leaves out what the
// receiver's [Inventory] lists. The size in its header is that of all tables, and these frames follow:
//
//	own    rows u64 | bytes u64 | the row of pending purges
//	rows   as in a stream of rows; only for readers that cannot open tables, or empty between two tables as a sign of life
//	keep   sums of the inventory that this snapshot uses
//	table  sum 32 | size u64 | offset u64 | layer u32 | uniform u8
//	data   the next bytes of that table, starting at its offset
//	end    as in a stream of rows, but no zeros follow
//
// Zeros may precede the header. Backups contain such streams, so that every later version reads this format.
const (
	tablesFormat = 2
	frameOwn     = 'O'
	frameKeep    = 'K'
	frameTable   = 'T'
	frameData    = 'D'

	tablesMax = 1 << 18 // of one group: 16 TB in tables of the usual size
)

// TableSum is the SHA-256 of a table file.
type TableSum [32]byte

// String returns the sum in hexadecimal.
func (s TableSum) String() string { return hex.EncodeToString(s[:]) }

// Table describes one table file of a Raft group.
type Table struct {
	Sum     TableSum
	Size    uint64
	Layer   uint32 // tables of one layer do not overlap, and their rows replace those of lower layers
	Uniform bool   // all rows have the same sequence number in the sender's database
}

// Held says how much of a table a receiver has.
type Held struct {
	Size  uint64 // of the whole table
	Bytes uint64
}

// Inventory lists the tables that the receiver of a snapshot already has, completely or in part.
type Inventory map[TableSum]Held

const heldBytes = len(TableSum{}) + 16

// InventoryBytesMax is the maximum size of an encoded [Inventory].
const InventoryBytesMax = tablesMax * heldBytes

// Append encodes the inventory. It leaves out what exceeds [InventoryBytesMax], which is then sent again.
func (v Inventory) Append(dst []byte) []byte {
	sums := slices.SortedFunc(maps.Keys(v), func(a, b TableSum) int { return slices.Compare(a[:], b[:]) })
	for _, sum := range sums[:min(len(sums), tablesMax)] {
		dst = binary.BigEndian.AppendUint64(append(dst, sum[:]...), v[sum].Size)
		dst = binary.BigEndian.AppendUint64(dst, v[sum].Bytes)
	}
	return dst
}

// DecodeInventory decodes the result of [Inventory.Append].
func DecodeInventory(b []byte) (Inventory, error) {
	if len(b) > InventoryBytesMax || len(b)%heldBytes != 0 {
		return nil, Corrupt("table inventory", nil)
	}
	v := make(Inventory, len(b)/heldBytes)
	for c := (flat.Cursor[[]byte]{Rest: b}); len(c.Rest) > 0; {
		sum := TableSum(c.Take(len(TableSum{})))
		v[sum] = Held{Size: c.BigEndian(8), Bytes: c.BigEndian(8)}
		if v[sum].Bytes > v[sum].Size {
			return nil, Corrupt("table inventory", nil)
		}
	}
	return v, nil
}

// Listing is a stream of tables without their content.
type Listing struct {
	Header
	Tables []Table

	rows, bytes uint64   // see [position]
	erased      []erased // data that the tables may still contain, although newer tables replace it
}

// Write writes a complete stream, with the content that `open` returns for each table. If `open` is nil, the stream is the one that a
// receiver with all tables would get.
func (l *Listing) Write(to io.Writer, open func(Table) (io.ReadCloser, error)) error {
	w := streamWriter{to: to}
	if err := w.begin(l); err != nil {
		return err
	}
	for _, t := range l.Tables {
		if open == nil {
			if err := w.table(t, t.Size, nil); err != nil {
				return err
			}
			continue
		}
		content, err := open(t)
		if err != nil {
			return err
		}
		if err = w.table(t, 0, content); err == nil {
			_, err = io.Copy(io.Discard, content) // a reader may verify the content only at its end
		}
		if err := errors.Join(err, content.Close()); err != nil {
			return err
		}
	}
	return w.end(0, 0)
}

// streamWriter writes a stream of tables.
type streamWriter struct {
	to    io.Writer
	frame []byte
	chain uint32
}

// payload returns an empty frame, to which the caller appends before it calls send.
func (w *streamWriter) payload() []byte { return w.frame[:frameHead] }

func (w *streamWriter) send(kind byte, frame []byte) error {
	w.frame, w.chain = frame, sealFrame(frame, kind, w.chain)
	_, err := w.to.Write(frame)
	return err
}

func (w *streamWriter) begin(l *Listing) error {
	w.frame = l.appendTo(make([]byte, 0, frameHead+frameTarget))
	w.chain = crcOf(w.frame)
	if _, err := w.to.Write(w.frame); err != nil {
		return err
	}
	b := binary.BigEndian.AppendUint64(w.payload(), l.rows)
	return w.send(frameOwn, appendErased(binary.BigEndian.AppendUint64(b, l.bytes), l.erased))
}

// table sends a table, whose content is positioned at the offset.
func (w *streamWriter) table(t Table, offset uint64, content io.Reader) error {
	b := binary.BigEndian.AppendUint64(append(w.payload(), t.Sum[:]...), t.Size)
	b = append(binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint64(b, offset), t.Layer), 0)
	if t.Uniform {
		b[len(b)-1] = 1
	}
	err := w.send(frameTable, b)
	for ; err == nil && offset < t.Size; offset += frameTarget {
		b := w.frame[:frameHead+min(frameTarget, t.Size-offset)]
		if _, err = io.ReadFull(content, b[frameHead:]); err == nil {
			err = w.send(frameData, b)
		}
	}
	return err
}

func (w *streamWriter) end(rows, bytes uint64) error {
	return w.send(frameEnd, binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(w.payload(), rows), bytes))
}

// tableReading is the part of [reading] that parses the frames of a stream of tables.
type tableReading struct {
	keep  func(TableSum)                                       // before the first table
	table func(t Table, offset uint64) (io.WriteCloser, error) // the writer is closed only if the table is complete

	listing *Listing       // nil until the frame with the store's own rows has arrived
	current io.WriteCloser // nil between two tables
	missing uint64         // bytes of the current table
	done    uint64         // bytes of tables that have arrived or were left out
}

func (r *tableReading) take(h Header, kind byte, payload []byte) (err error) {
	c := flat.Cursor[[]byte]{Rest: payload}
	switch {
	case (kind == frameOwn) != (r.listing == nil), (kind == frameData) != (r.current != nil):
	case kind == frameOwn:
		r.listing = &Listing{Header: h, rows: c.BigEndian(8), bytes: c.BigEndian(8)}
		r.listing.erased, err = readErased(c.Rest)
		return err
	case kind == frameKeep && len(r.listing.Tables) == 0 && len(payload)%len(TableSum{}) == 0:
		for sum := range slices.Chunk(payload, len(TableSum{})) {
			r.keep(TableSum(sum))
		}
		return nil
	case kind == frameTable && len(payload) == len(TableSum{})+21 && len(r.listing.Tables) < tablesMax:
		t := Table{Sum: TableSum(c.Take(len(TableSum{}))), Size: c.BigEndian(8)}
		offset := c.BigEndian(8)
		t.Layer, t.Uniform = uint32(c.BigEndian(4)), c.U8() == 1
		if offset > t.Size || t.Size == 0 || t.Size > h.Size-r.done {
			break
		}
		r.listing.Tables, r.missing, r.done = append(r.listing.Tables, t), t.Size-offset, r.done+offset
		if r.current, err = r.table(t, offset); err != nil {
			return err
		}
		return r.data(nil)
	case kind == frameData && uint64(len(payload)) <= r.missing:
		return r.data(payload)
	case kind == frameRows, kind == frameEnd && r.done == h.Size:
		return nil
	}
	return Corrupt("snapshot frame", nil)
}

func (r *tableReading) data(p []byte) error {
	if len(p) > 0 {
		if _, err := r.current.Write(p); err != nil {
			return err
		}
	}
	r.done += uint64(len(p))
	if r.missing -= uint64(len(p)); r.missing > 0 {
		return nil
	}
	complete := r.current
	r.current = nil
	return complete.Close()
}
