package reads

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/sabotage"
	"github.com/chatnode/chatnode/wire"
)

// reading is a conversation as one reader sees it in one snapshot.
type reading struct {
	r      fsm.Reader
	prefix rows.Prefix
	row    rows.Conv
	head   rows.HeadInfo // of the conversation
	see    rows.Access

	pick     picker        // of a page that has not all entries
	messages bool          // leave out what only changes messages
	timeline bool          // and thread-only answers
	rows     int           // that were looked at
	looked   rows.Interval // from the lowest of them to the highest
	unpacker rows.Unpacker
}

func notFound(op string) error {
	return chat.E(op, chat.NotFound, "no such conversation, or you are not a member of it", nil)
}

// open finds a conversation and what a user may see of it. A user who never was
// a member gets the same answer as for a conversation that is not there.
func open(op string, r fsm.Reader, group uint32, conv chat.ConvID, user chat.UserID, all bool) (reading, error) {
	in := reading{r: r, prefix: rows.PrefixOf(group, string(conv))}
	if !chat.ValidConvID(conv) {
		return in, notFound(op)
	}
	row, ok, _, err := rows.ReadConv(r, &in.prefix, string(conv))
	if err != nil {
		return in, err
	}
	if !ok || row.Deleted && !all {
		return in, notFound(op)
	}
	in.row = row
	if all {
		in.see = rows.Access{Role: chat.Owner, Intervals: []rows.Interval{{From: 1}}}
	} else {
		member, ok, err := rows.ReadMember(r, &in.prefix, string(user))
		if err != nil {
			return in, err
		}
		public := row.Open || chat.KeyLogUser(conv) != ""
		if !ok && !public || user == "" {
			return in, notFound(op)
		}
		in.see = member.Access
		if public {
			in.see = rows.Access{Role: max(member.Role, chat.Reader), Intervals: []rows.Interval{{From: 1}}}
		}
		if sabotage.NoAccess() {
			in.see.Intervals = []rows.Interval{{From: 1}}
		}
	}
	in.head, err = readHead(r, &in.prefix)
	if !all {
		in.see.Intervals = row.Trimmed.After(in.see.Intervals, in.head.Seq)
	}
	return in, err
}

// readHead reads the newest entry, from the row for feeds where the conversation has one.
func readHead(r fsm.Reader, p *rows.Prefix) (rows.HeadInfo, error) {
	row, ok, err := rows.ReadHead(r, p)
	if err != nil || ok {
		return row.Newest, err
	}
	err = rows.ScanEntries(r, p, 1, rows.End, true, func(e *rows.Stored) (bool, error) {
		row.Newest = e.Head()
		return false, nil
	})
	return row.Newest, err
}

// visibleHead is the newest entry that the reader may see: for a former member
// the one that removed it, so that nothing tells how the conversation went on.
func (in *reading) visibleHead() (rows.HeadInfo, error) {
	n := len(in.see.Intervals)
	if n == 0 {
		return rows.HeadInfo{}, nil
	}
	last := in.see.Intervals[n-1]
	if last.To == 0 || last.To >= in.head.Seq {
		return in.head, nil
	}
	v, err := rows.ReadEntry(in.r, &in.prefix, last.To)
	return v.Head(), err
}

// openFresh opens a conversation for a query, and gives the newest entry that the reader
// may see. The answer is behind when that is below MinSeq: where others see more, the
// reader learns nothing of it. A stale replica may not have heard yet that somebody is a
// member, so there a stranger meets behind for any MinSeq.
func openFresh(op string, r fsm.Reader, group uint32, q *Query) (in reading, head rows.HeadInfo, err error) {
	if in, err = open(op, r, group, q.Conv, q.User, q.All); err == nil {
		head, err = in.visibleHead()
	}
	stranger := q.Level == wire.Stale && chat.CodeOf(err) == chat.NotFound
	if q.MinSeq > 0 && (stranger || err == nil && head.Seq < q.MinSeq) {
		err = chat.E(op, chat.Behind, "this replica has not caught up to min_seq yet: try again", nil)
	}
	return in, head, err
}
