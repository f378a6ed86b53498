package fsm

import (
	"math"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/wire"
)

// ReadHeader begins every request to read a group's rows, from this node or another. All
// that follows it belongs to the machine that answers.
//
//	wire u8 ‖ kind u8 ‖ level u8 ‖ options 2 ‖ key str8
//
// Kinds are numbered over all machines, and a number is never used again: 0 several reads, 1, 3, 4, 8 to 10 and 16 to 19
// conversations, 7 map, 12 users, 13 search, 23 wrong passwords. Nodes of 0.1.0 take 2, 5 and 6 for reads that are gone.
type ReadHeader struct {
	Wire    uint8 // the wire version that this request needs: older nodes are not asked
	Kind    uint8
	Level   wire.Level // how fresh the state must be
	Options [2]byte    // as the kind defines them
	Key     string     // whose group answers; "" for the meta group
}

// Append appends the encoded header, unless the key is too long for it.
func (h *ReadHeader) Append(dst []byte) ([]byte, error) {
	if len(h.Key) > math.MaxUint8 {
		return dst, chat.E("read", chat.Invalid, "an ID in the request is longer than 255 bytes", nil)
	}
	return flat.AppendStr8(append(dst, h.Wire, h.Kind, byte(h.Level), h.Options[0], h.Options[1]), h.Key), nil
}

// CutReadHeader reads the header of a request and gives what follows it.
func CutReadHeader(req []byte) (h ReadHeader, rest []byte, err error) {
	const fixed = 6
	if len(req) < fixed || len(req) < fixed+int(req[fixed-1]) || req[0] == 0 || wire.Level(req[2]) > wire.Stale {
		return h, nil, ErrRead()
	}
	rest = req[fixed+int(req[fixed-1]):]
	return ReadHeader{
		Wire: req[0], Kind: req[1], Level: wire.Level(req[2]), Options: [2]byte(req[3:]),
		Key: string(req[fixed : len(req)-len(rest)]),
	}, rest, nil
}

// ErrRead refuses a request that is malformed or unknown.
func ErrRead() error { return chat.E("read", chat.Invalid, "the read request is malformed", nil) }
