package reads

import (
	"cmp"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// ReadMentions is like [rows.ReadMentions], but also includes the latest [rows.CallsCounted] messages with @all from each of
// the user's conversations, or only from the conversation conv if conv is not empty. The @all messages are not filtered, so
// they include messages that the user sent and messages that the user may not see.
func ReadMentions(r fsm.Reader, group uint32, user chat.UserID, conv chat.ConvID, behind rows.Mention, most int) ([]rows.Mention, error) {
	all, err := rows.ReadMentions(r, group, user, behind, most)
	if err != nil {
		return nil, err
	}
	if level, err := fsm.ReadLevel(r, group); err != nil || level < fsm.Level3 {
		return all, err
	}
	l, err := ListOf(r, group, user)
	if err != nil {
		return nil, err
	}
	for _, c := range l.items {
		if !c.called || conv != "" && conv != c.Conv {
			continue
		}
		calls, err := rows.ReadCalls(r, rows.PrefixAt(group, c.At[:]), c.Conv, 1, c.Head, rows.CallsCounted)
		if err != nil {
			return nil, err
		}
		all = append(all, slices.DeleteFunc(calls, func(m rows.Mention) bool { return behind.Conv != "" && newestFirst(m, behind) <= 0 })...)
	}
	slices.SortFunc(all, newestFirst)
	all = slices.Compact(all) // a message with @all may also mention the user by name
	return all[:min(len(all), most)], nil
}

func newestFirst(a, b rows.Mention) int {
	return cmp.Or(cmp.Compare(b.TimeMS, a.TimeMS), cmp.Compare(a.Conv, b.Conv), cmp.Compare(b.Seq, a.Seq))
}
