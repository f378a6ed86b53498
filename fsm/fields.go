package fsm

import (
	"encoding/binary"
	"fmt"
	"math/bits"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/chatnode/chatnode/chat"
)

// Fields reads the fields of one protobuf message in its only accepted form:
// numbers ascending (a repeated one may follow itself), minimal varints, no
// field with the default value, varint and bytes types only. After a fault Next
// returns false and Err says where it was.
type Fields struct {
	Num int // of the field that Next moved to

	b        []byte
	text     string // a copy of b that strings are cut from
	pos      int
	val      []byte // of a field of bytes
	start    int    // of val
	uint     uint64
	varint   bool
	repeated bool
	bad      bool
}

// ReadFields reads a message whose fields are used before b changes.
func ReadFields(b []byte) Fields { return Fields{b: b} }

// CopyFields reads a message for [Fields.String], whose results outlive b.
func CopyFields(b []byte) Fields { return Fields{b: b, text: string(b)} }

// Next moves to the next field. It returns false at the end and at a fault.
func (f *Fields) Next() bool {
	if f.pos == len(f.b) || f.bad {
		return false
	}
	v, n := consumeVarint(f.b[f.pos:])
	if n <= 0 || v>>3 > uint64(protowire.MaxValidNumber) || v>>3 < 1 || int(v>>3) < f.Num {
		f.bad = true
		return false
	}
	f.pos += n
	f.repeated, f.Num, f.val = int(v>>3) == f.Num, int(v>>3), nil
	u, n := consumeVarint(f.b[f.pos:])
	if n <= 0 {
		f.bad = true
		return false
	}
	f.pos += n
	f.uint, f.varint = u, protowire.Type(v&7) == protowire.VarintType
	switch {
	case f.varint:
		f.bad = u == 0
	case protowire.Type(v&7) == protowire.BytesType && u <= uint64(len(f.b)-f.pos):
		f.start = f.pos
		f.val = f.b[f.pos : f.pos+int(u)]
		f.pos += int(u)
	default:
		f.bad = true
	}
	return !f.bad
}

// Refuse makes the present field a fault: one that the message does not have, or
// whose value it cannot have.
func (f *Fields) Refuse() { f.bad = true }

// Bytes is the value of a field of bytes that is there once, as a part of the message.
func (f *Fields) Bytes() []byte {
	if f.varint || f.repeated || len(f.val) == 0 {
		f.bad = true
	}
	return f.val
}

// RepeatedBytes is Bytes for a field that may be there many times.
func (f *Fields) RepeatedBytes() []byte {
	f.repeated = false
	return f.Bytes()
}

// String is Bytes as a string: a part of the copy, if [CopyFields] made one.
func (f *Fields) String() string {
	b := f.Bytes()
	if f.text == "" {
		return string(b)
	}
	return f.text[f.start : f.start+len(b)]
}

// RepeatedString is String for a field that may be there many times.
func (f *Fields) RepeatedString() string {
	f.repeated = false
	return f.String()
}

// Uint is the value of a number that is there once, and is at most most.
func (f *Fields) Uint(most uint64) uint64 {
	if !f.varint || f.repeated || f.uint > most {
		f.bad = true
	}
	return f.uint
}

// ID is the value of a field that holds a client id.
func (f *Fields) ID() (id chat.ClientID) {
	if copy(id[:], f.Bytes()) != len(id) || len(f.val) != len(id) || id.IsZero() {
		f.bad = true
	}
	return id
}

// Message reads one of a repeated field of messages.
func (f *Fields) Message() Fields {
	if f.varint {
		f.bad = true
		return Fields{}
	}
	in := Fields{b: f.val}
	if f.text != "" {
		in.text = f.text[f.start : f.start+len(f.val)]
	}
	return in
}

// Err is the fault that ended the reading, if there was one.
func (f *Fields) Err() error {
	if f.bad {
		return malformed(fmt.Sprintf("invalid field %d", f.Num))
	}
	return nil
}

// consumeVarint reads a varint in its shortest form. n ≤ 0 means it is none.
func consumeVarint(b []byte) (v uint64, n int) {
	if len(b) > 0 && b[0] < 0x80 {
		return uint64(b[0]), 1
	}
	v, n = binary.Uvarint(b)
	if n > 0 && n != (bits.Len64(v|1)+6)/7 {
		return 0, 0
	}
	return v, n
}

// AppendBytes appends a field of bytes or text, unless it is empty.
func AppendBytes[T ~string | ~[]byte](b []byte, num protowire.Number, v T) []byte {
	if len(v) == 0 {
		return b
	}
	b = binary.AppendUvarint(binary.AppendUvarint(b, protowire.EncodeTag(num, protowire.BytesType)), uint64(len(v)))
	return append(b, v...)
}

// AppendID appends a field that holds a client id, unless it is zero.
func AppendID(b []byte, num protowire.Number, id chat.ClientID) []byte {
	if id.IsZero() {
		return b
	}
	return AppendBytes(b, num, id[:])
}

// AppendUint appends a field that holds a number, unless it is 0.
func AppendUint(b []byte, num protowire.Number, v uint64) []byte {
	if v == 0 {
		return b
	}
	return binary.AppendUvarint(binary.AppendUvarint(b, protowire.EncodeTag(num, protowire.VarintType)), v)
}
