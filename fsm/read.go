package fsm

import (
	"math"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/wire"
)

// readMark is the first byte of a read request. Any value but 0 is accepted, because the previous release sends others.
const readMark = 1

// ReadHeader starts every request to read a Raft group's rows, whether it comes from this node or another. The rest of
// the request is defined by the state machine that serves it. The encoding is:
//
//	1 u8 ‖ kind u8 ‖ level u8 ‖ options 2 ‖ key str8
type ReadHeader struct {
	Kind    uint8      // see readkinds.go
	Level   wire.Level // the read consistency
	Options [2]byte    // the meaning of the options depends on Kind
	Key     string     // selects the Raft group that serves the read; "" for the meta group
}

// Append appends the encoded header. It returns an error if the key is longer than 255 bytes.
func (h *ReadHeader) Append(dst []byte) ([]byte, error) {
	if len(h.Key) > math.MaxUint8 {
		return dst, chat.E("read", chat.Invalid, "an ID in the request is longer than 255 bytes", nil)
	}
	return flat.AppendStr8(append(dst, readMark, h.Kind, byte(h.Level), h.Options[0], h.Options[1]), h.Key), nil
}

// CutReadHeader decodes the header of a request and returns the rest of the request.
func CutReadHeader(req []byte) (h ReadHeader, rest []byte, err error) {
	const fixed = 6
	if len(req) < fixed || len(req) < fixed+int(req[fixed-1]) || req[0] == 0 || wire.Level(req[2]) > wire.Stale {
		return h, nil, ErrRead()
	}
	rest = req[fixed+int(req[fixed-1]):]
	return ReadHeader{
		Kind: req[1], Level: wire.Level(req[2]), Options: [2]byte(req[3:]),
		Key: string(req[fixed : len(req)-len(rest)]),
	}, rest, nil
}

// ErrRead returns the error for a malformed or unknown read request.
func ErrRead() error { return chat.E("read", chat.Invalid, "the read request is malformed", nil) }
