package rows

import (
	"encoding/binary"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
)

// BackfillKey is the key of the row that says how far the rows for feeds are written.
func BackfillKey(group uint32) []byte { return GroupKey(group, 'B', "") }

// GroupKey is the key of a row about the whole group, or of one conversation in a list of the group.
func GroupKey(group uint32, letter byte, conv chat.ConvID) []byte {
	return append(append(fsm.AppendPrefix(nil, group, fsm.AreaGroup), letter), conv...)
}

// ReadBackfill returns the place of the next conversation that needs rows for feeds, empty once all have them.
func ReadBackfill(r fsm.Reader, group uint32) (next []byte, begun bool, err error) {
	key := BackfillKey(group)
	next, begun, err = r.Get(key)
	if begun && err == nil {
		next, err = fsm.VerifyChecksum(key, next)
	}
	return slices.Clone(next), begun && err == nil, err
}

// HasFeeds reports whether all conversations of a group have their rows for feeds.
func HasFeeds(r fsm.Reader, group uint32) (bool, error) {
	next, ok, err := ReadBackfill(r, group)
	return ok && len(next) == 0, err
}

// NextConv gives the place of the first conversation whose rows begin at from or later.
func NextConv(r fsm.Reader, from []byte) (place []byte, err error) {
	upper := fsm.AppendPrefix(nil, binary.BigEndian.Uint32(from), fsm.AreaConv+1)
	err = r.Scan(from, upper, false, func(k, _ []byte) (bool, error) {
		if len(k) <= PrefixBytes {
			return false, Corrupt(opRow, "a stored row key is too short")
		}
		place = append(place, k[fsm.GroupBytes+1:PrefixBytes]...)
		return false, nil
	})
	return place, err
}

// DeletedKey lists a conversation in [Deleted].
func DeletedKey(group uint32, conv chat.ConvID) []byte { return GroupKey(group, 'E', conv) }

// Deleted gives up to most deleted conversations of a group whose texts are yet to be erased.
func Deleted(r fsm.Reader, group uint32, most int) ([]chat.ConvID, error) {
	return listed(r, DeletedKey(group, ""), DeletedKey(group, "\xff"), most)
}

// RetainedKey lists a conversation in [Retained].
func RetainedKey(group uint32, conv chat.ConvID) []byte { return GroupKey(group, 'R', conv) }

// Retained gives up to most conversations of a group, behind the one after, that keep texts for
// a time only.
func Retained(r fsm.Reader, group uint32, after chat.ConvID, most int) ([]chat.ConvID, error) {
	return listed(r, RetainedKey(group, after+"\x00"), RetainedKey(group, "\xff"), most)
}

func listed(r fsm.Reader, lower, upper []byte, most int) (list []chat.ConvID, err error) {
	keys, err := Keys(r, lower, upper, most)
	for _, k := range keys {
		list = append(list, chat.ConvID(k[len(upper)-1:]))
	}
	return list, err
}
