package reads

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/content/attention"
)

// Absent finds the members of one conversation who have unread messages that may need a push notification. It is valid as long as
// the reader from which it was opened.
type Absent struct {
	in    reading
	group uint32
	head  rows.Head
	shown chat.MsgNo    // the latest message that is not thread-only
	call  rows.HeadInfo // the latest message with @all
}

// Unread identifies the latest message that a user should be notified of.
type Unread struct {
	User  chat.UserID
	MsgNo chat.MsgNo
	// Personal is the latest message that is addressed to the user and not to a channel's audience, or 0 if there is none. In a
	// channel, that is a message that mentions the user by name. Elsewhere, it equals MsgNo.
	Personal chat.MsgNo
}

// OpenAbsent returns the [Absent] of a conversation. It fails with the code `not_found` if the conversation was deleted.
func OpenAbsent(r fsm.Reader, group uint32, conv chat.ConvID) (*Absent, error) {
	in, err := open("push", r, group, conv, "", true)
	if err != nil {
		return nil, err
	}
	if in.row.Deleted {
		return nil, notFound("push")
	}
	head, _, err := rows.ReadHead(r, &in.prefix)
	return &Absent{in: in, group: group, head: head}, err
}

// Head returns the position of the conversation's latest entry.
func (n *Absent) Head() rows.HeadInfo { return n.in.head }

// ActiveCall returns the conversation's voice or video call, or the zero value.
func (n *Absent) ActiveCall() (rows.ActiveCall, error) {
	return rows.ReadActiveCall(n.in.r, &n.in.prefix)
}

// Among returns those of the given users who should be notified of an unread message, according to their notification setting for
// this conversation. It does not apply a user's default setting for all group conversations. That default is stored in the user's
// own Raft group, and the leader of that Raft group applies it later.
func (n *Absent) Among(users []chat.UserID, nowMS int64) (unread []Unread, err error) {
	if len(users) == 0 || n.in.head.MsgNo == 0 {
		return nil, nil
	}
	if err := n.findShown(); err != nil {
		return nil, err
	}
	return n.among(users, nowMS, func(u chat.UserID, k *rows.Mark) (Unread, error) {
		no, err := n.newest(u, k)
		if err != nil || no == 0 {
			return Unread{}, err
		}
		personal, err := n.personal(u, k, no)
		return Unread{u, no, personal}, err
	})
}

// among calls find for each of the users who is a member and has not silenced the conversation, and returns the results that name a message.
func (n *Absent) among(users []chat.UserID, nowMS int64, find func(chat.UserID, *rows.Mark) (Unread, error)) (unread []Unread, err error) {
	for _, u := range users {
		k, ok, err := rows.ReadMark(n.in.r, n.group, u, n.in.row.ID)
		if err != nil {
			return nil, err
		}
		row := attention.Row{Kind: n.in.row.Kind, Notify: k.Notify, MutedUntilMS: k.MutedUntil, Dismissed: k.Role == chat.NoRole}
		if !ok || (attention.Rule{NowMS: nowMS}).Silenced(row) {
			continue
		}
		one, err := find(u, &k)
		if err != nil {
			return nil, err
		}
		if one.MsgNo != 0 {
			unread = append(unread, one)
		}
	}
	return unread, nil
}

func (n *Absent) findShown() error {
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
func (n *Absent) newest(u chat.UserID, k *rows.Mark) (no chat.MsgNo, err error) {
	switch {
	case k.ReadNo >= n.shown:
	case k.Notify.In(n.in.row.Kind, chat.NotifyDefault) == chat.NotifyAll:
		no = n.shown
	default:
		if k.Flags&rows.Mentioned != 0 {
			no, err = n.lastMention(u, k, false)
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
	answers, err := readAnswers(n.in.r, &n.in.prefix, u, k.Progress())
	return max(no, answers.last.MsgNo), err
}

// personal returns [Unread.Personal] for a member who should be notified of the message `newest`.
func (n *Absent) personal(u chat.UserID, k *rows.Mark, newest chat.MsgNo) (chat.MsgNo, error) {
	if n.in.row.Kind != chat.Channel {
		return newest, nil
	}
	if k.Flags&rows.Mentioned == 0 && !k.Behind {
		return 0, nil
	}
	no, err := n.lastMention(u, k, k.Behind)
	return min(no, newest), err
}

// lastMention returns the message number of the latest message that mentions the user. It returns 0 if there is none, if it was
// sent while the conversation was muted, or if the user has read it in the main timeline.
func (n *Absent) lastMention(u chat.UserID, k *rows.Mark, inThreads bool) (no chat.MsgNo, err error) {
	var list []rows.Mention
	if inThreads {
		list, err = rows.ReadMentions(n.in.r, n.group, u, rows.Mention{}, MentionsCounted)
	} else {
		list, err = rows.ReadCountedMentions(n.in.r, n.group, u, MentionsCounted)
	}
	at := slices.IndexFunc(list, func(m rows.Mention) bool { return m.Conv == n.in.row.ID && m.TimeMS >= k.MutedUntil })
	if err != nil || at < 0 {
		return 0, err
	}
	e, err := rows.ReadEntry(n.in.r, &n.in.prefix, list[at].Seq)
	if e.ThreadOnly || e.MsgNo > k.ReadNo {
		no = e.MsgNo
	}
	return no, err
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
