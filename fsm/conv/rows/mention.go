package rows

import (
	"encoding/binary"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/flat"
)

// Mention identifies a message that mentions a user. It does not imply that the user may still read the message.
type Mention struct {
	TimeMS int64
	Conv   chat.ConvID
	Seq    chat.Seq
}

// MentionKey returns the key of a mention row. If m.Conv is empty, it returns the common prefix of the user's mention
// rows, which are sorted latest message first.
func MentionKey[T ~string | ~[]byte](group uint32, user T, m Mention) []byte {
	p := PrefixOf(group, user)
	p[fsm.GroupBytes] = fsm.AreaMention
	key := flat.AppendStr8(append(make([]byte, 0, 96), p[:]...), user)
	if m.Conv == "" {
		return key
	}
	key = binary.BigEndian.AppendUint64(key, ^uint64(m.TimeMS))
	return binary.BigEndian.AppendUint64(append(append(key, m.Conv...), 0), ^uint64(m.Seq))
}

// ReadMentions returns a user's mentions in a Raft group, latest first. The parameter `most` limits the number of results. The
// list continues after the mention `behind`, or starts at the latest mention if `behind` is the zero value.
func ReadMentions(r fsm.Reader, group uint32, user chat.UserID, behind Mention, most int) (list []Mention, err error) {
	return readMentions(r, group, user, behind, most, true)
}

// ReadCountedMentions returns a user's latest mentions in a Raft group, excluding those in thread-only replies. The excluded
// mentions are marked as read when the user reads their thread, not when the user reads the conversation; see [InThread].
func ReadCountedMentions(r fsm.Reader, group uint32, user chat.UserID, most int) ([]Mention, error) {
	return readMentions(r, group, user, Mention{}, most, false)
}

// InThread returns the value of the row that records a mention of a user. The value is empty unless the mention is in a
// thread-only reply, or in a message that extends an import ([Import.Late]).
func InThread(threadOnly bool) Row {
	if threadOnly {
		return new(Number(1))
	}
	return nil
}

func readMentions(r fsm.Reader, group uint32, user chat.UserID, behind Mention, most int, inThreads bool) (list []Mention, err error) {
	all := MentionKey(group, user, Mention{})
	upper := slices.Clone(all)
	upper[len(upper)-1]++ // IDs are ASCII, so this cannot overflow
	lower := all
	if behind.Conv != "" {
		lower = append(MentionKey(group, user, behind), 0)
	}
	err = r.Scan(lower, upper, false, func(k, val []byte) (bool, error) {
		most--
		if !inThreads && len(val) > fsm.SumBytes {
			return most > 0, nil
		}
		k = k[len(all):]
		n := len(k) - 9
		list = append(list, Mention{
			TimeMS: int64(^binary.BigEndian.Uint64(k)), Conv: chat.ConvID(k[8:n]), Seq: chat.Seq(^binary.BigEndian.Uint64(k[n+1:])),
		})
		return most > 0, nil
	})
	return list, err
}
