package usersearch

import (
	"cmp"
	"math"

	"github.com/cespare/xxhash/v2"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/content/searchtext"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/wire"
)

// NameHash identifies a display name regardless of case and accents. A collision only makes two names look alike.
type NameHash uint64

// HashName returns the hash of a display name.
func HashName(name string) NameHash { return NameHash(xxhash.Sum64String(searchtext.Fold(name))) }

// NameHash returns the hash of the name under which the user is shown.
func (p *Person) NameHash() NameHash { return HashName(cmp.Or(p.Name, string(p.User))) }

// Namesakes summarizes a set of users who have the same name.
type Namesakes struct {
	count int
	keys  fsm.UserKey // the XOR of the users' keys, which is the key itself if there is only one user
}

// Add adds a user who is not in the set.
func (n *Namesakes) Add(u chat.UserID) { n.Merge(Namesakes{1, fsm.KeyOfUser(u)}) }

// Merge adds a disjoint set.
func (n *Namesakes) Merge(other Namesakes) { n.count, n.keys = n.count+other.count, n.keys^other.keys }

// HasOtherThan reports whether the set contains any user except u.
func (n *Namesakes) HasOtherThan(u chat.UserID) bool {
	return n.count > 1 || n.count == 1 && n.keys != fsm.KeyOfUser(u)
}

func (n *Namesakes) walk(c *flat.Codec) {
	flat.Count(c, &n.count, math.MaxInt32)
	flat.Uint(c, &n.keys)
}

// countName adds an entry to its name's set if delta is 1, and removes it if delta is -1.
func (x *index) countName(e *entry, delta int) {
	if e == nil || x.names == nil {
		return
	}
	name := e.NameHash()
	n := x.names[name]
	n.Merge(Namesakes{delta, e.key})
	if n.count == 0 {
		delete(x.names, name)
		return
	}
	x.names[name] = n
}

// NamesakesQuery asks a Raft group for its enabled users who have a name, whatever their visibility settings. It takes constant time.
type NamesakesQuery struct{ Name NameHash }

func (q *NamesakesQuery) walk(c *flat.Codec) { flat.Uint(c, &q.Name) }

// Request encodes the query.
func (q NamesakesQuery) Request() ([]byte, error) {
	h := fsm.ReadHeader{Kind: fsm.QueryNamesakes, Level: wire.Leader}
	b, err := h.Append(nil)
	return flat.Encode(b, q.walk), err
}

// Decode decodes the response.
func (NamesakesQuery) Decode(b []byte) (n Namesakes, err error) {
	if !flat.Decode(b, n.walk) {
		return n, chat.E("find people", chat.Corrupt, "cannot decode the users with the same name from another node", nil)
	}
	return n, nil
}
