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

// circleMax limits the length of each list of users in a [Circle]. The members of the conversations with the fewest members are
// collected first.
const circleMax = 32_000

// CircleQuery asks a Raft group for the users who share a conversation with User, or only for the members of Conv.
type CircleQuery struct {
	User chat.UserID
	Conv chat.ConvID // "" for all of the user's conversations
}

func (q *CircleQuery) walk(c *flat.Codec) { flat.Str8(c, &q.User) }

// Circle is the response to a [CircleQuery]. Its lists are unordered.
type Circle struct {
	Members  []fsm.UserKey
	Blockers []fsm.UserKey // users who have blocked the querying user
}

func (l *Circle) walk(c *flat.Codec) {
	fsm.WalkUserKeys(c, &l.Members, circleMax)
	fsm.WalkUserKeys(c, &l.Blockers, circleMax)
}

// Request encodes the query.
func (q CircleQuery) Request() ([]byte, error) {
	return request(fsm.ReadHeader{Kind: fsm.QueryCircle, Level: wire.Leader, Key: string(q.Conv)}, q.walk)
}

// Decode decodes the response.
func (CircleQuery) Decode(b []byte) (Circle, error) { return decode(opMembers, b, (*Circle).walk) }

func answerCircle(dst []byte, r fsm.Reader, group uint32, conv chat.ConvID, req []byte) ([]byte, error) {
	var q CircleQuery
	if !flat.Decode(req, q.walk) {
		return dst, fsm.ErrRead()
	}
	g := gathering{r: r, group: group, members: make(map[fsm.UserKey]bool)}
	var err error
	if conv == "" {
		err = g.addAll(q.User)
	} else {
		err = g.addOne(q.User, conv)
	}
	return flat.Encode(dst, g.walk), err
}

// gathering collects the users for a [Circle].
type gathering struct {
	Circle
	r       fsm.Reader
	group   uint32
	members map[fsm.UserKey]bool
	rows    int // number of member rows examined
}

func (g *gathering) addOne(user chat.UserID, conv chat.ConvID) error {
	in, err := open(opMembers, g.r, g.group, conv, user, false)
	if err == nil && in.see.Role == chat.NoRole {
		err = notFound(opMembers)
	}
	if err != nil {
		return err
	}
	return g.addMembers(conv)
}

func (g *gathering) addAll(user chat.UserID) error {
	l, err := ListOf(g.r, g.group, user)
	if err != nil {
		return err
	}
	own := slices.DeleteFunc(slices.Clone(l.items), func(c *Listed) bool { return c.Deleted || c.Role == chat.NoRole })
	slices.SortStableFunc(own, func(a, b *Listed) int { return cmp.Compare(a.card.Members, b.card.Members) })
	for _, c := range own {
		if rows.IsDirect(c.Conv) {
			err = g.addPeer(c, rows.PeerOf(c.Conv, user))
		} else {
			err = g.addMembers(c.Conv)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (g *gathering) addPeer(c *Listed, peer chat.UserID) error {
	mark, _, err := rows.ReadMark(g.r, g.group, peer, c.Conv)
	switch {
	case mark.Flags&rows.Blocks == 0 && c.NewAfter(0): // skip a conversation that only the other user can see so far
		g.add(peer)
	case mark.Flags&rows.Blocks != 0 && len(g.Blockers) < circleMax:
		g.Blockers = append(g.Blockers, fsm.KeyOfUser(peer))
	}
	return err
}

func (g *gathering) addMembers(conv chat.ConvID) error {
	p := rows.PrefixOf(g.group, conv)
	return rows.Each(g.r, &p, rows.KindMember, func(user []byte, row rows.Member) bool {
		if row.Role != chat.NoRole {
			g.add(chat.UserID(user))
		}
		g.rows++
		return g.rows < MemberRowsMax && len(g.Members) < circleMax
	})
}

func (g *gathering) add(u chat.UserID) {
	if k := fsm.KeyOfUser(u); !g.members[k] && len(g.Members) < circleMax {
		g.members[k] = true
		g.Members = append(g.Members, k)
	}
}
