package reads

import (
	"cmp"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/wire"
)

// Tie is the relation between a user and a conversation, or between two users who share one.
type Tie uint8

// The ties, from the weakest to the strongest.
const (
	NoTie Tie = iota
	FormerTie
	CurrentTie
)

// TieQuery asks whether a user is or was a member of a conversation. Unlike other queries, it treats public channels like private ones.
type TieQuery struct {
	Conv chat.ConvID
	User chat.UserID
}

func (q *TieQuery) walk(c *flat.Codec) { flat.Str8(c, &q.User) }

func (t *Tie) walk(c *flat.Codec) { flat.Byte(c, t) }

// Request encodes the query.
func (q TieQuery) Request() ([]byte, error) {
	return request(fsm.ReadHeader{Kind: fsm.QueryTie, Level: wire.Linearizable, Key: string(q.Conv)}, q.walk)
}

// Decode decodes the response.
func (TieQuery) Decode(b []byte) (Tie, error) { return decode(opMembers, b, (*Tie).walk) }

func answerTie(dst []byte, r fsm.Reader, group uint32, conv chat.ConvID, req []byte) ([]byte, error) {
	var q TieQuery
	if !flat.Decode(req, q.walk) {
		return dst, fsm.ErrRead()
	}
	p := rows.PrefixOf(group, conv)
	member, known, err := rows.ReadMember(r, &p, q.User)
	unseen := false
	if err == nil && known {
		unseen, err = unseenDirect(r, group, conv, q.User)
	}
	tie := NoTie
	switch {
	case unseen:
	case member.Role != chat.NoRole:
		tie = CurrentTie
	case known:
		tie = FormerTie
	}
	return flat.Encode(dst, tie.walk), err
}

// unseenDirect reports whether conv is a direct conversation that is not in the user's list yet ([Listed.NewAfter]). The other user may
// have created it only to block this one.
func unseenDirect(r fsm.Reader, group uint32, conv chat.ConvID, user chat.UserID) (bool, error) {
	if !rows.IsDirect(conv) {
		return false, nil
	}
	mark, _, err := rows.ReadMark(r, group, user, conv)
	if err != nil || mark.Read != 0 {
		return false, err
	}
	p := rows.PrefixOf(group, conv)
	head, err := readHead(r, &p)
	return head.MsgNo == 0, err
}

// AcquaintancesMax is the maximum number of users in an [AcquaintancesQuery].
const AcquaintancesMax = wire.KeyLogsMax

// AcquaintancesQuery asks a Raft group for the tie between User and each of Others in the conversations that User is a member of. A former
// member counts only if User can read a part of their membership, and so may have to display their name or verify their signature. An author
// who is no member, such as the application, counts as a former member if User can read one of their entries.
type AcquaintancesQuery struct {
	User   chat.UserID
	Others []chat.UserID
}

func (q *AcquaintancesQuery) walk(c *flat.Codec) {
	flat.Str8(c, &q.User)
	flat.Str8s(c, &q.Others, AcquaintancesMax)
}

func walkTies(ties *[]Tie, c *flat.Codec) {
	for i := range flat.List(c, ties, AcquaintancesMax) {
		(*ties)[i].walk(c)
	}
}

// Request encodes the query.
func (q AcquaintancesQuery) Request() ([]byte, error) {
	return request(fsm.ReadHeader{Kind: fsm.QueryAcquaintances, Level: wire.Leader}, q.walk)
}

// Decode decodes the response, which has one tie for each of Others.
func (AcquaintancesQuery) Decode(b []byte) ([]Tie, error) { return decode(opMembers, b, walkTies) }

func answerAcquaintances(dst []byte, r fsm.Reader, group uint32, req []byte) ([]byte, error) {
	var q AcquaintancesQuery
	if !flat.Decode(req, q.walk) {
		return dst, fsm.ErrRead()
	}
	ties := make([]Tie, len(q.Others))
	var err error
	for i := 0; i < len(ties) && err == nil; i++ {
		ties[i], err = strongestTie(r, group, q.User, q.Others[i])
	}
	return flat.Encode(dst, func(c *flat.Codec) { walkTies(&ties, c) }), err
}

func strongestTie(r fsm.Reader, group uint32, user, other chat.UserID) (Tie, error) {
	tie := NoTie
	search := func(list rows.ListByUser, enough Tie) error {
		return rows.EachShared(r, group, user, other, list, func(conv chat.ConvID) (bool, error) {
			found, err := tieIn(r, group, conv, user, other)
			tie = max(tie, found)
			return tie < enough, err
		})
	}
	err := search(rows.MarkedBy, CurrentTie)
	if err == nil && tie == NoTie { // every current member has a read state row
		err = search(rows.AuthoredBy, FormerTie)
	}
	return tie, err
}

// tieIn returns the tie between two users in one conversation.
func tieIn(r fsm.Reader, group uint32, conv chat.ConvID, user, other chat.UserID) (Tie, error) {
	if mark, _, err := rows.ReadMark(r, group, user, conv); err != nil || mark.Role == chat.NoRole {
		return NoTie, err
	}
	if unseen, err := unseenDirect(r, group, conv, user); err != nil || unseen {
		return NoTie, err
	}
	in, err := open(opMembers, r, group, conv, user, false)
	if chat.CodeOf(err) == chat.NotFound { // the conversation has been deleted
		return NoTie, nil
	} else if err != nil {
		return NoTie, err
	}
	member, known, err := rows.ReadMember(r, &in.prefix, other)
	switch {
	case err != nil:
		return NoTie, err
	case member.Role != chat.NoRole:
		return CurrentTie, nil
	case known && (chat.IsPrivate(conv) || in.seesAnyOf(member.Intervals)): // every member reads all keys of an encrypted conversation
		return FormerTie, nil
	case known:
		return NoTie, nil
	}
	seen, err := in.seesEntryOf(other)
	if !seen {
		return NoTie, err
	}
	return FormerTie, err
}

// authorScanMax is the number of entries in which seesEntryOf looks for an author. It covers those that the sender index lacks.
const authorScanMax = 2 * rows.SegmentEntries

// seesEntryOf reports whether the reader can read an entry of an author who is listed in the conversation.
func (in *reading) seesEntryOf(author chat.UserID) (seen bool, err error) {
	left := authorScanMax
	visit := func(e *rows.Stored) (bool, error) {
		seen, left = string(e.Sender) == string(author), left-1
		return !seen && left > 0, nil
	}
	for _, see := range in.see.Intervals {
		if see.From <= 1 && see.To == 0 {
			return true, nil
		}
		last := cmp.Or(see.To, in.head.Seq)
		for after := see.From - 1; after < last && !seen && left > 0; {
			next, err := rows.NextSent(in.r, &in.prefix, author, after)
			if after = min(next.To, last); err == nil && next.From <= after {
				err = rows.ScanEntries(in.r, &in.prefix, next.From, after, false, visit)
			}
			if err != nil {
				return false, err
			}
		}
	}
	return seen, nil
}

// seesAnyOf reports whether the reader can read an entry in one of the closed intervals.
func (in *reading) seesAnyOf(closed []rows.Interval) bool {
	return slices.ContainsFunc(in.see.Intervals, func(see rows.Interval) bool {
		return slices.ContainsFunc(closed, func(i rows.Interval) bool { return i.To >= see.From && i.From <= cmp.Or(see.To, in.head.Seq) })
	})
}
