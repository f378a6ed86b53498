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

const (
	opSuccession = "succession"

	dutiesPageMax = 500 // conversations examined for one response

	// RankingMax is the maximum number of members in the response to a [RankingQuery].
	RankingMax = 2000
)

// DutiesQuery asks a Raft group for the conversations that need attention when a user is disabled: the ones that the user owns together
// with other members, and the ones in which the user has an unrevoked invitation or incoming webhook.
// The server reads it for itself.
type DutiesQuery struct {
	User  chat.UserID
	After chat.ConvID // [Duties.Next] from the previous page

	OnlyWebhooks bool // only the conversations in which the user has an incoming webhook, without [Duty.Owns]; feature level 10
}

func (q *DutiesQuery) walk(c *flat.Codec) {
	flat.Str8(c, &q.User)
	flat.Str8(c, &q.After)
	if c.More(q.OnlyWebhooks) {
		c.Flags(&q.OnlyWebhooks)
	}
}

// Duty is one conversation in the response to a [DutiesQuery].
type Duty struct {
	Conv    chat.ConvID
	Owns    bool // the user is an owner, and the conversation has other members
	Invites bool // the user has created an invitation that has uses left, or an incoming webhook that works
}

// Duties is a page of the response to a [DutiesQuery]. It may be empty although more pages follow.
type Duties struct {
	List []Duty
	Next chat.ConvID // "" on the last page
}

func (p *Duties) walk(c *flat.Codec) {
	for i := range flat.List(c, &p.List, dutiesPageMax) {
		flat.Str8(c, &p.List[i].Conv)
		c.Flags(&p.List[i].Owns, &p.List[i].Invites)
	}
	flat.Str8(c, &p.Next)
}

// Request encodes the query.
func (q DutiesQuery) Request() ([]byte, error) {
	return request(fsm.ReadHeader{Kind: fsm.QueryDuties, Level: wire.Linearizable}, q.walk)
}

// Decode decodes the response.
func (DutiesQuery) Decode(b []byte) (Duties, error) { return decode(opSuccession, b, (*Duties).walk) }

func answerDuties(dst []byte, r fsm.Reader, group uint32, req []byte) ([]byte, error) {
	var q DutiesQuery
	if !flat.Decode(req, q.walk) {
		return dst, fsm.ErrRead()
	}
	if q.OnlyWebhooks {
		page, err := webhookDuties(r, group, &q)
		return flat.Encode(dst, page.walk), err
	}
	var page Duties
	var joined []Duty
	err := eachMark(r, group, q.User, func(conv []byte, mark rows.Mark) {
		if id := chat.ConvID(conv); id > q.After && mark.Role != chat.NoRole && !rows.IsDirect(id) {
			joined = append(joined, Duty{Conv: id, Owns: mark.Role == chat.Owner})
		}
	})
	if err != nil {
		return dst, err
	}
	if len(joined) > dutiesPageMax {
		joined, page.Next = joined[:dutiesPageMax], joined[dutiesPageMax-1].Conv
	}
	for _, d := range joined {
		p := rows.PrefixOf(group, d.Conv)
		row, err := rows.ConvAt(r, &p)
		if err == nil {
			err = rows.Each(r, &p, rows.KindInvitation, func(_ []byte, i rows.Invitation) bool {
				d.Invites = i.By == q.User && i.Left > 0
				return !d.Invites
			})
		}
		if err == nil && !d.Invites {
			d.Invites, err = hasWebhook(r, &p, q.User)
		}
		if err != nil {
			return dst, err
		}
		if d.Owns = d.Owns && row.Members > 1; !row.Deleted && (d.Owns || d.Invites) {
			page.List = append(page.List, d)
		}
	}
	return flat.Encode(dst, page.walk), nil
}

// webhookDuties looks only where the user is an admin, because a webhook stops when its creator loses that role.
func webhookDuties(r fsm.Reader, group uint32, q *DutiesQuery) (page Duties, err error) {
	l, err := ListOf(r, group, q.User)
	if err != nil {
		return page, err
	}
	for _, c := range l.items {
		if c.Conv <= q.After || c.Role < chat.Admin || c.card.Kind == chat.Direct {
			continue
		}
		if has, err := hasWebhook(r, rows.PrefixAt(group, c.At[:]), q.User); err != nil {
			return page, err
		} else if has {
			page.List = append(page.List, Duty{Conv: c.Conv, Invites: true})
		}
	}
	slices.SortFunc(page.List, func(a, b Duty) int { return cmp.Compare(a.Conv, b.Conv) })
	if len(page.List) > dutiesPageMax {
		page.List, page.Next = page.List[:dutiesPageMax], page.List[dutiesPageMax-1].Conv
	}
	return page, nil
}

// hasWebhook reports whether a conversation has a working incoming webhook that depends on a user's access.
func hasWebhook(r fsm.Reader, p *rows.Prefix, user chat.UserID) (has bool, err error) {
	err = rows.Each(r, p, rows.KindWebhook, func(_ []byte, w rows.Webhook) bool {
		has = w.By == user && !w.ByApp && !w.Revoked()
		return !has
	})
	return has, err
}

// RankingQuery asks for the first [RankingMax] members of a conversation in the order of succession: by descending role, and then by how
// long they have held that role. The server reads it for itself.
type RankingQuery struct {
	Conv    chat.ConvID
	MinRole chat.Role // omit the members with a lower role
}

func (q *RankingQuery) walk(c *flat.Codec) { flat.Byte(c, &q.MinRole) }

func walkRanking(list *[]chat.Member, c *flat.Codec) {
	for i := range flat.List(c, list, RankingMax) {
		m := &(*list)[i]
		flat.Str8(c, &m.User)
		flat.Byte(c, &m.Role)
		flat.Uint(c, &m.Seq)
	}
}

// Request encodes the query.
func (q RankingQuery) Request() ([]byte, error) {
	return request(fsm.ReadHeader{Kind: fsm.QueryRanking, Level: wire.Linearizable, Key: string(q.Conv)}, q.walk)
}

// Decode decodes the response.
func (RankingQuery) Decode(b []byte) ([]chat.Member, error) {
	return decode(opSuccession, b, walkRanking)
}

// BySuccession compares two members by their place in the order of succession.
func BySuccession(a, b chat.Member) int {
	return cmp.Or(cmp.Compare(b.Role, a.Role), cmp.Compare(a.Seq, b.Seq), cmp.Compare(a.User, b.User))
}

func answerRanking(dst []byte, r fsm.Reader, group uint32, conv chat.ConvID, req []byte) ([]byte, error) {
	var q RankingQuery
	if !flat.Decode(req, q.walk) {
		return dst, fsm.ErrRead()
	}
	in, err := open(opSuccession, r, group, conv, "", true)
	if err != nil {
		return dst, err
	}
	if in.row.Deleted {
		return dst, notFound(opSuccession)
	}
	var list []chat.Member
	err = rows.EachMember(r, &in.prefix, &in.row, q.MinRole, func(m chat.Member) bool {
		list = append(list, m)
		return true
	})
	slices.SortFunc(list, BySuccession)
	list = list[:min(len(list), RankingMax)]
	return flat.Encode(dst, func(c *flat.Codec) { walkRanking(&list, c) }), err
}
