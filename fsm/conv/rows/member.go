package rows

import (
	"cmp"
	"math"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/flat"
)

// Member is the row of a current or former member of a conversation.
type Member struct {
	Access
	Seq chat.Seq // the latest entry that changed this user's membership
}

func (m *Member) walk(c *flat.Codec) {
	flat.Byte(c, &m.Role)
	flat.Uint(c, &m.Seq)
	for i := range flat.List(c, &m.Intervals, chat.MembershipsKept) {
		flat.Uint(c, &m.Intervals[i].From)
		flat.Uint(c, &m.Intervals[i].To)
	}
}

// ReadMember reads a user's member row. ok is false if the user has never been a member.
func ReadMember[T flat.Bytes](r fsm.Reader, p *Prefix, user T) (row Member, ok bool, err error) {
	ok, err = Get(r, Named(p, KindMember, user), &row)
	return row, ok, err
}

// Change sets the user's role as of the entry seq, and opens or closes the interval of entries that the user may read. It
// returns false if the member's stored intervals are inconsistent with the old role.
func (m *Member) Change(seq chat.Seq, role chat.Role, policy chat.HistoryPolicy) bool {
	last := len(m.Intervals) - 1
	switch joins := m.Role == chat.NoRole && role != chat.NoRole; {
	case joins && policy == chat.AllHistory:
		m.Intervals = []Interval{{From: 1}}
	case joins:
		if len(m.Intervals) == chat.MembershipsKept { // drop the shortest interval, which loses the least history
			shortest := slices.MinFunc(m.Intervals, func(a, b Interval) int { return cmp.Compare(a.To-a.From, b.To-b.From) })
			m.Intervals = slices.DeleteFunc(m.Intervals, func(i Interval) bool { return i == shortest })
		}
		m.Intervals = append(m.Intervals, Interval{From: seq})
	case last < 0 || m.Intervals[last].To != 0:
		return false
	case role == chat.NoRole:
		m.Intervals[last].To = seq
	}
	m.Role, m.Seq = role, seq
	return true
}

// Interval is an inclusive range of a conversation's entries.
type Interval struct {
	From chat.Seq
	To   chat.Seq // 0 if the interval is still open
}

// Contains reports whether seq is in the interval.
func (i Interval) Contains(seq chat.Seq) bool {
	return seq >= i.From && (i.To == 0 || seq <= i.To)
}

// Access is a user's role in a conversation and the ranges of entries that the user may read.
type Access struct {
	Role      chat.Role // NoRole for a former member
	Intervals []Interval
}

// Sees reports whether the user may see the entry seq.
func (a Access) Sees(seq chat.Seq) bool {
	for _, i := range a.Intervals {
		if i.Contains(seq) {
			return true
		}
	}
	return false
}

// Invitation is the row of an invitation. The row is kept until the invitation expires, even if no uses remain. Otherwise a
// delayed retry of the command that created the invitation would restore its uses.
type Invitation struct {
	By        chat.UserID
	Role      chat.Role
	ExpiresMS int64
	Left      uint32   // remaining uses
	After     chat.Seq // the latest entry when the invitation was created; 0 below feature level 3
	Limited   bool     // created with a restricted token or a scoped API key, so it cannot create accounts; feature level 5
	Session   uint64   // the epoch of the session or API key that created it, if any; feature level 6
	Guest     bool     // the accounts that it creates are guests; feature level 6
}

func (i *Invitation) walk(c *flat.Codec) {
	flat.Str8(c, &i.By)
	flat.Byte(c, &i.Role)
	flat.Uint(c, &i.ExpiresMS)
	flat.Count(c, &i.Left, math.MaxUint32)
	if c.More(i.After != 0 || i.Session != 0 || i.Guest) {
		flat.Uint(c, &i.After)
	}
	if c.More(i.Limited || i.Session != 0 || i.Guest) {
		c.Flags(&i.Limited, &i.Guest)
	}
	if c.More(i.Session != 0) {
		flat.Uint(c, &i.Session)
	}
}
