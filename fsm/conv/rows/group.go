package rows

import (
	"encoding/binary"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
)

// BackfillKey returns the key of the row that records the progress of the backfill job, which adds conversation list rows to
// conversations that were created below feature level 2.
func BackfillKey(group uint32) []byte { return GroupKey(group, 'B', "") }

// GroupKey returns the key of a row that belongs to a Raft group as a whole. The parameter `letter` identifies the kind of row.
// If conv is not empty, the key is for that conversation's item in one of the Raft group's lists, such as [Deleted].
func GroupKey(group uint32, letter byte, conv chat.ConvID) []byte {
	return append(append(fsm.AppendPrefix(nil, group, fsm.AreaGroup), letter), conv...)
}

// ReadBackfill returns the key prefix of the next conversation for which the backfill job must write conversation list rows
// ([Head] and [Mark]). The result `next` is empty when the backfill is complete.
func ReadBackfill(r fsm.Reader, group uint32) (next []byte, begun bool, err error) {
	key := BackfillKey(group)
	next, begun, err = r.Get(key)
	if begun && err == nil {
		next, err = fsm.VerifyChecksum(key, next)
	}
	return slices.Clone(next), begun && err == nil, err
}

// HasFeeds reports whether every conversation in the Raft group has the rows that conversation lists are built from ([Head] and
// [Mark]). That is the case once the backfill job for feature level 2 is complete.
func HasFeeds(r fsm.Reader, group uint32) (bool, error) {
	next, ok, err := ReadBackfill(r, group)
	return ok && len(next) == 0, err
}

// NextConv returns the key prefix of the first conversation that has a row at or after the key `from`.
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

// DeletedKey returns the key of the row that lists a conversation in [Deleted].
func DeletedKey(group uint32, conv chat.ConvID) []byte { return GroupKey(group, 'E', conv) }

// Deleted returns the deleted conversations of a group whose content has not been erased yet. The parameter `most` limits the
// number of results.
func Deleted(r fsm.Reader, group uint32, most int) ([]chat.ConvID, error) {
	return listed(r, DeletedKey(group, ""), DeletedKey(group, "\xff"), most)
}

// RetainedKey returns the key of the row that lists a conversation in [Retained].
func RetainedKey(group uint32, conv chat.ConvID) []byte { return GroupKey(group, 'R', conv) }

// Retained returns the conversations of a Raft group that have a retention period, starting after the conversation ID `after`.
// The parameter `most` limits the number of results.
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
