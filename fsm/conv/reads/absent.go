package reads

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// Absent lists the members of a conversation who have unread messages that may need a push notification.
type Absent struct {
	MsgNo chat.MsgNo // the conversation's latest message number
	Users []Unread
}

// Unread identifies the latest message that a user should be notified of.
type Unread struct {
	User  chat.UserID
	MsgNo chat.MsgNo
}

// ReadAbsent returns the members who should be notified of an unread message, according to their notification setting for this
// conversation. It considers only the members for whom the function `wanted` returns true. It does not apply a user's default
// setting for all group conversations. That default is stored in the user's own Raft group, and the leader of that Raft group
// applies it later.
func ReadAbsent(r fsm.Reader, group uint32, conv chat.ConvID, nowMS int64, wanted func(chat.UserID) bool) (a Absent, err error) {
	in, err := open("push", r, group, conv, "", true)
	if err != nil || in.head.MsgNo == 0 {
		return a, err
	}
	a.MsgNo = in.head.MsgNo
	var members []chat.UserID
	err = r.Scan(in.prefix.Key(nil, rows.KindMember), in.prefix.Key(nil, rows.KindMember+1), false, func(k, val []byte) (bool, error) {
		u := chat.UserID(k[rows.PrefixBytes+1:])
		if !wanted(u) {
			return true, nil
		}
		var row rows.Member
		err := rows.Decode(k, val, &row)
		if row.Role != chat.NoRole {
			members = append(members, u)
		}
		return true, err
	})
	if err != nil || len(members) == 0 { // a deleted conversation loses its members before the entries that are read below
		return a, err
	}
	head, _, err := rows.ReadHead(r, &in.prefix)
	if err != nil {
		return a, err
	}
	news := newsOf{in: &in, group: group, head: head}
	if err := news.findShown(); err != nil {
		return a, err
	}
	for _, u := range members {
		k, ok, err := rows.ReadMark(r, group, u, conv)
		if err != nil {
			return a, err
		}
		if !ok || k.MutedUntil > nowMS || k.Notify == chat.NotifyNone {
			continue
		}
		no, err := news.newest(u, &k)
		if err != nil {
			return a, err
		}
		if no != 0 {
			a.Users = append(a.Users, Unread{u, no})
		}
	}
	return a, nil
}

// newsOf determines which message each member of one conversation should be notified of.
type newsOf struct {
	in    *reading
	group uint32
	head  rows.Head
	shown chat.MsgNo    // the latest message that is not thread-only
	call  rows.HeadInfo // the latest message with @all
}

func (n *newsOf) findShown() error {
	r, p := n.in.r, &n.in.prefix
	n.shown = n.in.head.MsgNo
	if quiet := n.head.Annotated.Quiet; quiet != 0 {
		e, err := rows.ReadEntry(r, p, quiet-1)
		if err != nil {
			return err
		}
		n.shown = e.MsgNo
	}
	if n.head.Called.All == 0 {
		return nil
	}
	e, err := rows.ReadEntry(r, p, n.head.Called.All)
	n.call = e.Head()
	return err
}

// newest returns the message number of the latest unread message that may trigger a notification for a member, or 0 if there is
// none.
func (n *newsOf) newest(u chat.UserID, k *rows.Mark) (no chat.MsgNo, err error) {
	switch {
	case k.ReadNo >= n.shown:
	case k.Notify.In(n.in.row.Kind, chat.NotifyDefault) == chat.NotifyAll:
		no = n.shown
	default:
		if k.Flags&rows.Mentioned != 0 {
			no, err = lastMention(n.in.r, n.group, n.in.row.ID, u, k.MutedUntil)
		}
		if n.call.TimeMS >= k.MutedUntil {
			no = max(no, n.call.MsgNo)
		}
	}
	if no <= k.ReadNo {
		no = 0
	}
	if err != nil || !k.Behind {
		return no, err
	}
	answers, err := readAnswers(n.in.r, &n.in.prefix, u, k.Read)
	return max(no, answers.last.MsgNo), err
}

// lastMention returns the message number of the latest message at or after sinceMS that mentions the user, or 0 if there is
// none.
func lastMention(r fsm.Reader, group uint32, conv chat.ConvID, u chat.UserID, sinceMS int64) (chat.MsgNo, error) {
	list, err := rows.ReadCountedMentions(r, group, u, MentionsCounted)
	at := slices.IndexFunc(list, func(m rows.Mention) bool { return m.Conv == conv && m.TimeMS >= sinceMS })
	if err != nil || at < 0 {
		return 0, err
	}
	p := rows.PrefixOf(group, conv)
	e, err := rows.ReadEntry(r, &p, list[at].Seq)
	return e.MsgNo, err
}

// ReadMoved returns the conversations of a Raft group that have changed after the given log index and whose latest entry is not
// older than sinceMS. It starts at the key prefix `place`, and the parameter `most` limits how many conversations it examines.
// The result `next` is the key prefix at which to resume, or nil at the end.
func ReadMoved(r fsm.Reader, group uint32, place []byte, index uint64, sinceMS int64, most int) (moved []chat.ConvID, next []byte, err error) {
	var places []*rows.Prefix
	err = rows.ScanHeads(r, group, place, func(at []byte, h rows.Head) bool {
		if most == 0 {
			next = slices.Clone(at)
		} else if h.Index > index && h.Newest.TimeMS >= sinceMS {
			places = append(places, rows.PrefixAt(group, at))
		}
		most--
		return next == nil
	})
	for i := range places {
		if err != nil {
			break
		}
		var row rows.Conv
		row, err = rows.ConvAt(r, places[i])
		moved = append(moved, row.ID)
	}
	return moved, next, err
}
