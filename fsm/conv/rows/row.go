// Package rows owns the stored form of conversations: the key and the bytes of every row. It decides nothing.
//
// A row grows only at its end, and the new end is written only from the level on that brings it.
package rows

import (
	"encoding/hex"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/flat"
)

// Row is a pointer to one of the row types here; nil is a row that says everything in its key.
type Row interface{ walk(c *flat.Codec) }

// walk names the types because a call through the interface would move the row and the codec to the heap.
func walk(c *flat.Codec, row Row) {
	switch row := row.(type) {
	case nil:
	case *Mark:
		row.walk(c)
	case *Head:
		row.walk(c)
	case *Summary:
		row.walk(c)
	case *IDBlock:
		row.walk(c)
	case *Number:
		row.walk(c)
	case *Conv:
		row.walk(c)
	case *Member:
		row.walk(c)
	case *Note:
		row.walk(c)
	case *Behind:
		row.walk(c)
	case *Reaction:
		row.walk(c)
	case *Invitation:
		row.walk(c)
	case *File:
		row.walk(c)
	case *Usage:
		row.walk(c)
	case *Refusals:
		row.walk(c)
	case *Picture:
		row.walk(c)
	case *KeyEvent:
		row.walk(c)
	case *KeyDebt:
		row.walk(c)
	case *Box:
		row.walk(c)
	default:
		panic("rows: walk does not handle this row type")
	}
}

// Number is a row of one number, such as the seq that a client id has got.
type Number uint64

func (n *Number) walk(c *flat.Codec) { flat.Uint(c, n) }

// Append appends a row without its checksum.
func Append(dst []byte, row Row) []byte {
	c := flat.Writer(dst)
	walk(c, row)
	return c.Bytes()
}

// Decode verifies the checksum of a stored value and reads it into a zero row.
func Decode(key, val []byte, row Row) error {
	body, err := fsm.VerifyChecksum(key, val)
	if err != nil {
		return err
	}
	c := flat.Reader(body)
	walk(c, row)
	if !c.OK() {
		return malformed(key)
	}
	return nil
}

// Get reads a row, and reports whether it is there.
func Get(r fsm.Reader, key []byte, row Row) (bool, error) {
	val, ok, err := r.Get(key)
	if ok && err == nil {
		err = Decode(key, val, row)
	}
	return ok && err == nil, err
}

type pointer[T any] interface {
	*T
	Row
}

// Scan visits the rows in [lower, upper) until fn returns false. fn may neither keep the key nor use r.
func Scan[T any, P pointer[T]](r fsm.Reader, lower, upper []byte, fn func(key []byte, row T) bool) error {
	return r.Scan(lower, upper, false, func(k, val []byte) (bool, error) {
		var row T
		err := Decode(k, val, P(&row))
		return err == nil && fn(k, row), err
	})
}

// Each is [Scan] for a conversation's rows of one kind. fn gets the part of the key after the kind.
func Each[T any, P pointer[T]](r fsm.Reader, p *Prefix, kind byte, fn func(name []byte, row T) bool) error {
	return Scan[T, P](r, p.Key(nil, kind), p.Key(nil, kind+1), func(k []byte, row T) bool { return fn(k[PrefixBytes+1:], row) })
}

// Keys returns the first keys in [lower, upper).
func Keys(r fsm.Reader, lower, upper []byte, most int) (keys [][]byte, err error) {
	err = r.Scan(lower, upper, false, func(k, _ []byte) (bool, error) {
		keys = append(keys, slices.Clone(k))
		return len(keys) < most, nil
	})
	return keys, err
}

const opRow = "read conversation"

// Corrupt is the error for stored or received bytes that make no sense.
func Corrupt(op, msg string) error { return chat.E(op, chat.Corrupt, msg, nil) }

// malformed leaves out the end of the key, which may name a user.
func malformed(key []byte) error {
	return Corrupt(opRow, "a stored row is malformed, key prefix "+hex.EncodeToString(key[:min(len(key), PrefixBytes+1)]))
}
