package move

import (
	"bytes"
	"encoding/binary"
	"slices"

	"github.com/chatnode/chatnode/fsm"
)

// The kinds of rows in [fsm.AreaMove], in addition to the source's journal. These rows exist only during a slot move.
const (
	rowState  byte = 'p' // a single row with the target's [State]
	rowFormer byte = 'f' // followed by the key of a former member's read state row, without the group prefix; the value is empty
)

func moveKey(group uint32, kind byte) []byte {
	return append(fsm.AppendPrefix(nil, group, fsm.AreaMove), kind)
}

// inGroup returns key with the group prefix prepended.
func inGroup[T ~string | ~[]byte](group uint32, key T) []byte {
	return append(binary.BigEndian.AppendUint32(make([]byte, 0, fsm.GroupBytes+len(key)), group), key...)
}

// spans tracks the lowest key and the highest key in a set of keys, separately for each key area (a section of the Raft group's
// key space).
type spans []span

type span struct{ first, last []byte }

func (s *spans) add(key []byte) {
	i := slices.IndexFunc(*s, func(in span) bool { return in.first[fsm.GroupBytes] == key[fsm.GroupBytes] })
	switch {
	case i < 0:
		*s = append(*s, span{key, key})
	case bytes.Compare(key, (*s)[i].first) < 0:
		(*s)[i].first = key
	case bytes.Compare(key, (*s)[i].last) > 0:
		(*s)[i].last = key
	}
}

func (s *spans) erase(tx *fsm.Tx) {
	for _, in := range *s {
		tx.Erase(in.first, in.last)
	}
}
