// Package flat implements a binary encoding for records whose fields are stored in sequence, without tags. It is used for
// conversation rows and for the responses to reads. A record lists its fields once, in a function that takes a [Codec], and that
// function serves for both encoding and decoding. Malformed input is reported at the end and never causes a panic.
package flat

import (
	"encoding/binary"
	"math"
)

// Codec either encodes or decodes the fields that are passed to it.
type Codec struct {
	in    Cursor[[]byte]
	out   []byte
	text  string // if set, a copy of the input that all decoded strings share
	reads bool
}

// Writer returns a codec that appends to dst.
func Writer(dst []byte) *Codec { return &Codec{out: dst} }

// Reader returns a codec that decodes b. The decoded values do not share memory with b.
func Reader(b []byte) *Codec { return &Codec{in: Cursor[[]byte]{Rest: b}, reads: true} }

// Encode appends a record to dst.
func Encode(dst []byte, walk func(*Codec)) []byte {
	c := Writer(dst)
	walk(c)
	return c.out
}

// Decode reads a record and reports whether it was well-formed. The decoded strings all point into a single copy of b.
func Decode(b []byte, walk func(*Codec)) bool {
	c := Reader(b)
	c.text = string(b)
	walk(c)
	return c.OK()
}

// Bytes returns the encoded data.
func (c *Codec) Bytes() []byte { return c.out }

// OK reports whether every field was well-formed and no input is left.
func (c *Codec) OK() bool { return !c.in.Bad && len(c.in.Rest) == 0 }

// Require marks the record as malformed unless the argument `ok` is true.
func (c *Codec) Require(ok bool) { c.in.Bad = c.in.Bad || !ok }

// More reports whether the record has optional trailing fields. When decoding, it reports whether input remains. When
// encoding, it returns the argument `needed`.
func (c *Codec) More(needed bool) bool {
	if c.reads {
		return len(c.in.Rest) > 0 && !c.in.Bad
	}
	return needed
}

// Fixed encodes or decodes exactly len(v) bytes.
func (c *Codec) Fixed(v []byte) {
	if c.reads {
		copy(v, c.in.Take(len(v)))
	} else {
		c.out = append(c.out, v...)
	}
}

// Flags encodes or decodes flags as one byte, with the first flag in the lowest bit. Unknown bits make the record malformed.
func (c *Codec) Flags(flags ...*bool) {
	var b byte
	for i, f := range flags {
		if *f {
			b |= 1 << i
		}
	}
	Byte(c, &b)
	c.Require(b>>len(flags) == 0)
	for i := 0; c.reads && i < len(flags); i++ {
		*flags[i] = b>>i&1 != 0
	}
}

// Byte encodes or decodes one byte.
func Byte[T ~uint8](c *Codec, v *T) {
	if c.reads {
		*v = T(c.in.U8())
	} else {
		c.out = append(c.out, byte(*v))
	}
}

// Uint encodes or decodes a uvarint.
func Uint[T ~uint64 | ~int64](c *Codec, v *T) {
	if c.reads {
		*v = T(c.in.Uvarint())
	} else {
		c.out = binary.AppendUvarint(c.out, uint64(*v))
	}
}

// Count encodes or decodes a uvarint. A decoded value greater than the limit `most` makes the record malformed.
func Count[T ~int | ~uint32](c *Codec, v *T, most T) {
	if c.reads {
		*v = T(c.in.atMost(uint64(most)))
	} else {
		c.out = binary.AppendUvarint(c.out, uint64(*v))
	}
}

// Str8 encodes or decodes a string with a one-byte length prefix.
func Str8[T ~string](c *Codec, v *T) {
	if c.reads {
		*v = T(c.keep(c.in.Str8()))
	} else {
		c.Require(len(*v) <= math.MaxUint8)
		c.out = AppendStr8(c.out, *v)
	}
}

// Str encodes or decodes a string with a uvarint length prefix.
func Str(c *Codec, v *string, most int) {
	if c.reads {
		*v = c.keep(c.in.Str(most))
	} else {
		c.out = AppendStr(c.out, *v)
	}
}

// keep turns the bytes that were just read into a string.
func (c *Codec) keep(b []byte) string {
	if c.text == "" {
		return string(b)
	}
	end := len(c.text) - len(c.in.Rest)
	return c.text[end-len(b) : end]
}

// List encodes or decodes the length of a list as a uvarint, and returns it. The caller then encodes or decodes the elements.
func List[S ~[]T, T any](c *Codec, list *S, most int) int {
	n := len(*list)
	Count(c, &n, min(most, len(c.in.Rest)))
	if c.reads && n > 0 {
		*list = make(S, n)
	}
	return n
}

// Uints encodes or decodes a [List] of [Uint] values.
func Uints[S ~[]T, T ~uint64](c *Codec, list *S, most int) {
	for i := range List(c, list, most) {
		Uint(c, &(*list)[i])
	}
}

// Str8s encodes or decodes a [List] of [Str8] values.
func Str8s[T ~string](c *Codec, list *[]T, most int) {
	for i := range List(c, list, most) {
		Str8(c, &(*list)[i])
	}
}

// Hashes encodes or decodes a [List] of SHA-256 hashes.
func Hashes(c *Codec, list *[][32]byte, most int) {
	for i := range List(c, list, most) {
		c.Fixed((*list)[i][:])
	}
}
