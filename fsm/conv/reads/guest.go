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
// member counts only if User can read a part of their membership, and so may have to display their name or verify their signature.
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
	var own []chat.ConvID
	err := EachConversation(r, group, q.User, func(conv []byte) { own = append(own, chat.ConvID(conv)) })
	ties := make([]Tie, len(q.Others))
	for i := 0; i < len(own) && err == nil; i++ {
		err = q.strengthen(ties, r, group, own[i])
	}
	return flat.Encode(dst, func(c *flat.Codec) { walkTies(&ties, c) }), err
}

// strengthen raises the ties to those in one conversation.
func (q *AcquaintancesQuery) strengthen(ties []Tie, r fsm.Reader, group uint32, conv chat.ConvID) error {
	if unseen, err := unseenDirect(r, group, conv, q.User); err != nil || unseen {
		return err
	}
	in, err := open(opMembers, r, group, conv, q.User, false)
	if chat.CodeOf(err) == chat.NotFound { // the conversation has been deleted
		return nil
	}
	for i := 0; i < len(ties) && err == nil; i++ {
		if ties[i] == CurrentTie {
			continue
		}
		var other rows.Member
		var known bool
		switch other, known, err = rows.ReadMember(r, &in.prefix, q.Others[i]); {
		case other.Role != chat.NoRole:
			ties[i] = CurrentTie
		case known && (chat.IsPrivate(conv) || in.seesAnyOf(other.Intervals)): // every member reads all keys of an encrypted conversation
			ties[i] = FormerTie
		}
	}
	return err
}

// seesAnyOf reports whether the reader can read an entry in one of the closed intervals.
func (in *reading) seesAnyOf(closed []rows.Interval) bool {
	return slices.ContainsFunc(in.see.Intervals, func(see rows.Interval) bool {
		return slices.ContainsFunc(closed, func(i rows.Interval) bool { return i.To >= see.From && i.From <= cmp.Or(see.To, in.head.Seq) })
	})
}
