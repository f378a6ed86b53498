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

// CircleLargeMax limits [Circle.Large].
const CircleLargeMax = 8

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

	// These fields require feature level 5.
	Large     []chat.ConvID // conversations with too many current or former members to list; see [RolesQuery]
	Truncated bool          // users are missing for another reason
}

func (l *Circle) walk(c *flat.Codec) {
	fsm.WalkUserKeys(c, &l.Members, circleMax)
	fsm.WalkUserKeys(c, &l.Blockers, circleMax)
	if c.More(len(l.Large) > 0 || l.Truncated) {
		for i := range flat.List(c, &l.Large, CircleLargeMax) {
			flat.Str8(c, &l.Large[i])
		}
		c.Flags(&l.Truncated)
	}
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
	level, err := fsm.ReadLevel(r, group)
	if err != nil {
		return dst, err
	}
	if conv == "" {
		err = g.addAll(q.User)
	} else {
		err = g.addOne(q.User, conv)
	}
	if level < fsm.Level5 {
		g.Large, g.Truncated = nil, false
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
	in, err := openMembers(g.r, g.group, conv, user)
	if err != nil {
		return err
	}
	return g.addMembers(conv, in.row.Members)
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
			err = g.addMembers(c.Conv, c.card.Members)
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
		g.Truncated = !g.add(peer) || g.Truncated
	case mark.Flags&rows.Blocks != 0 && len(g.Blockers) < circleMax:
		g.Blockers = append(g.Blockers, fsm.KeyOfUser(peer))
	}
	return err
}

// addMembers adds the members of a conversation. If they do not all fit, it lists the conversation in Large.
func (g *gathering) addMembers(conv chat.ConvID, missing int) (err error) {
	if missing <= chat.ChannelMembersMax {
		p := rows.PrefixOf(g.group, conv)
		err = rows.Each(g.r, &p, rows.KindMember, func(user []byte, row rows.Member) bool {
			if row.Role != chat.NoRole && g.add(chat.UserID(user)) {
				missing--
			}
			g.rows++
			return missing > 0 && g.rows < MemberRowsMax && len(g.Members) < circleMax
		})
	}
	switch {
	case missing == 0:
	case len(g.Large) < CircleLargeMax:
		g.Large = append(g.Large, conv)
	default:
		g.Truncated = true
	}
	return err
}

// add adds a user, and returns false if there is no room.
func (g *gathering) add(u chat.UserID) bool {
	k := fsm.KeyOfUser(u)
	if !g.members[k] && len(g.Members) < circleMax {
		g.members[k] = true
		g.Members = append(g.Members, k)
	}
	return g.members[k]
}
