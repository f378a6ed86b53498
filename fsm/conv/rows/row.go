// Package rows defines the storage format of conversations: the key and the encoding of every row. It also holds the
// permission table ([Allowed]), which commands and reads share. docs/internals/key-layout.md lists the keys.
//
// A row format can be extended only by appending fields. The new fields are written only at the feature level that
// introduces them, or later.
package rows

import (
	"encoding/hex"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/flat"
)

// Row is a pointer to one of this package's row types. A nil Row stands for a row with an empty value, whose key holds
// all its information.
type Row interface{ walk(c *flat.Codec) }

// walk encodes or decodes a row. It uses a type switch, because a call through the interface would make the row and the
// codec escape to the heap.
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
	case *Import:
		row.walk(c)
	case *GroupMentioned:
		row.walk(c)
	case *ImportRefs:
		row.walk(c)
	case *Member:
		row.walk(c)
	case *Note:
		row.walk(c)
	case *Behind:
		row.walk(c)
	case *Reactions:
		row.walk(c)
	case *Invitation:
		row.walk(c)
	case *Webhook:
		row.walk(c)
	case *Restriction:
		row.walk(c)
	case *Admission:
		row.walk(c)
	case *Case:
		row.walk(c)
	case *Grant:
		row.walk(c)
	case *File:
		row.walk(c)
	case *Usage:
		row.walk(c)
	case *Reclaim:
		row.walk(c)
	case *Refusals:
		row.walk(c)
	case *Picture:
		row.walk(c)
	case *KeyEvent:
		row.walk(c)
	case *KeyDebt:
		row.walk(c)
	case *Listing:
		row.walk(c)
	case *Senders:
		row.walk(c)
	case *AuthorBackfill:
		row.walk(c)
	case *Erasure:
		row.walk(c)
	case *Tracking:
		row.walk(c)
	case *ActiveCall:
		row.walk(c)
	case *Box:
		row.walk(c)
	default:
		panic("rows: walk does not handle this row type")
	}
}

// Number is a row that holds one number, such as the sequence number for a client ID.
type Number uint64

func (n *Number) walk(c *flat.Codec) { flat.Uint(c, n) }

// Append appends a row without its checksum.
func Append(dst []byte, row Row) []byte {
	c := flat.Writer(dst)
	walk(c, row)
	return c.Bytes()
}

// Decode verifies the checksum of a stored value and decodes it into row, which must point to a zero value.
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

// Get reads and decodes a row, and reports whether it exists.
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

// Scan calls fn for each row in [lower, upper) until fn returns false. fn must not retain the key or use r.
func Scan[T any, P pointer[T]](r fsm.Reader, lower, upper []byte, fn func(key []byte, row T) bool) error {
	return r.Scan(lower, upper, false, func(k, val []byte) (bool, error) {
		var row T
		err := Decode(k, val, P(&row))
		return err == nil && fn(k, row), err
	})
}

// Each is like [Scan] for a conversation's rows of one kind. fn receives the part of the key after the kind.
func Each[T any, P pointer[T]](r fsm.Reader, p *Prefix, kind byte, fn func(name []byte, row T) bool) error {
	return Scan[T, P](r, p.Key(nil, kind), p.Key(nil, kind+1), func(k []byte, row T) bool { return fn(k[PrefixBytes+1:], row) })
}

// Keys returns the first keys in the range [lower, upper). The parameter `most` limits the number of results.
func Keys(r fsm.Reader, lower, upper []byte, most int) (keys [][]byte, err error) {
	err = r.Scan(lower, upper, false, func(k, _ []byte) (bool, error) {
		keys = append(keys, slices.Clone(k))
		return len(keys) < most, nil
	})
	return keys, err
}

const opRow = "read conversation"

// Corrupt returns an error with the code `corrupt`, for stored or received data that is invalid.
func Corrupt(op, msg string) error { return chat.E(op, chat.Corrupt, msg, nil) }

// malformed returns the error for a row that cannot be decoded. It omits the end of the key, which may contain a user
// ID.
func malformed(key []byte) error {
	return Corrupt(opRow, "a stored row is malformed, key prefix "+hex.EncodeToString(key[:min(len(key), PrefixBytes+1)]))
}
