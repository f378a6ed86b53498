package reads

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/sabotage"
	"github.com/chatnode/chatnode/wire"
)

// App is the reader of a query that is made with the application role. It sees every conversation as an owner who has been a member from
// the start. Unlike with [Query.All], deleted conversations and expired messages stay hidden. App is not a valid user ID, so no user can
// authenticate as App.
const App chat.UserID = "~app"

// reading is one reader's view of a conversation in one snapshot.
type reading struct {
	r      fsm.Reader
	prefix rows.Prefix
	row    rows.Conv
	head   rows.HeadInfo // the conversation's latest entry
	see    rows.Access
	joined bool // the reader is a current member

	pick     picker        // selects the entries of a filtered page; nil for all entries
	messages bool          // omit entries that only modify messages
	timeline bool          // also omit thread-only replies
	rows     int           // number of rows examined
	looked   rows.Interval // the range of entries examined
	unpacker rows.Unpacker
}

func notFound(op string) error {
	return chat.E(op, chat.NotFound, "no such conversation, or you are not a member of it", nil)
}

const bannedText = "you are banned from this conversation"

// checkBan returns an error if the user is banned. A ban hides even a public channel. The error code is the one that every caller
// already treats as the end of a user's access.
func (in *reading) checkBan(op string, user chat.UserID, role chat.Role) error {
	if role != chat.NoRole {
		return nil
	}
	banned, err := rows.Banned(in.r, &in.prefix, &in.row, user)
	if banned {
		return chat.E(op, chat.NotFound, bannedText, nil).WithReason(chat.ReasonBanned)
	}
	return err
}

// isBan reports whether err is the error that [open] returns for a banned user.
func isBan(err error) bool {
	reason, _ := chat.ReasonOf(err)
	return reason == chat.ReasonBanned
}

// open loads a conversation and determines which entries the user may read. A user who has never been a member gets the
// same error as for a conversation that does not exist.
//
// A former member may read only the entry that ended their membership, from which their clients learn of it. Leaving counts like a
// removal, or someone who was added by mistake could keep the history by leaving first.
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
	if all || user == App {
		in.see = rows.FullAccess()
	} else {
		member, ok, err := rows.ReadMember(r, &in.prefix, string(user))
		if err != nil {
			return in, err
		}
		public := row.Open || chat.KeyLogUser(conv) != ""
		if !ok && !public || user == "" {
			return in, notFound(op)
		}
		if err := in.checkBan(op, user, member.Role); err != nil {
			return in, err
		}
		in.see, in.joined = row.Widen(member.Access), member.Role != chat.NoRole
		switch {
		case public:
			in.see = rows.Access{Role: max(member.Role, chat.Reader), Intervals: []rows.Interval{{From: 1}}}
		case !in.joined && len(member.Intervals) > 0 && !sabotage.KeepHistory():
			removal := member.Intervals[len(member.Intervals)-1].To
			in.see.Intervals = []rows.Interval{{From: removal, To: removal}}
		}
		if sabotage.NoAccess() {
			in.see.Intervals = []rows.Interval{{From: 1}}
		}
	}
	in.head, err = readHead(r, &in.prefix)
	if !all {
		in.see = row.Remaining(in.see, in.head.Seq)
	}
	return in, err
}

// readHead returns the position of the latest entry. It takes the position from the [rows.Head] row if the conversation has
// one.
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

// visibleHead returns the latest entry that the reader may see. For a former member, that is the entry that removed
// them, so they learn nothing about later activity.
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

// openFresh opens a conversation for a query and returns the latest entry that the reader may see. It fails with the error code
// `behind` if that entry is below MinSeq, even if later entries exist that the reader may not see. A stale replica may not know
// yet that the reader is a member, so a stale read by a non-member also fails with `behind` whenever MinSeq is set.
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
