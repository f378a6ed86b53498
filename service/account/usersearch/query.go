package usersearch

import (
	"cmp"
	"encoding/json"
	"slices"
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/wire"
)

// Limits of a query.
const (
	TextRunesMax = 200
	FoundMax     = 100
	KeysMax      = 50_000 // of each list; two of them fit into an item between nodes
)

const (
	readKind = 28
	readWire = 3

	wordsBytesMax = 256 // of a name, as far as it decides the order
)

// Reach says by whom somebody may be found. A larger one is narrower.
type Reach uint8

// The reaches.
const (
	Everyone Reach = iota
	Shared         // members of common conversations
	Nobody
)

// Reaches are the values of the settings, in the order of the constants.
func Reaches() []string { return []string{"everyone", "shared", "nobody"} }

// String gives the value of the settings.
func (r Reach) String() string { return Reaches()[min(r, Nobody)] }

// ParseReach reads the value of a setting.
func ParseReach(text string) (Reach, bool) {
	i := slices.Index(Reaches(), text)
	return Reach(max(i, 0)), i >= 0
}

// ParseSetting reads a user's setting [user.FindableSetting], which is JSON. Programs for 0.2.0 may store anything there, and that narrows nothing.
func ParseSetting(value []byte) Reach {
	var text string
	if json.Unmarshal(value, &text) != nil {
		return Everyone
	}
	reach, _ := ParseReach(text)
	return reach
}

// Query asks a Raft group for the best matches among its users.
type Query struct {
	Text     string
	Limit    int
	Reach    Reach         // the operator's
	Within   bool          // only the circle is searched, and whatever the reaches say: the asker sees these people anyway
	Circle   []fsm.UserKey // who share a conversation with the asker; ascending
	Blockers []fsm.UserKey // ascending
}

func (q *Query) walk(c *flat.Codec) {
	flat.Str(c, &q.Text, utf8.UTFMax*TextRunesMax)
	flat.Count(c, &q.Limit, FoundMax)
	flat.Byte(c, &q.Reach)
	c.Flags(&q.Within)
	fsm.WalkUserKeys(c, &q.Circle, KeysMax)
	fsm.WalkUserKeys(c, &q.Blockers, KeysMax)
}

// Person is somebody who was found.
type Person struct {
	User    chat.UserID
	Name    string
	Address string // from an identity provider
	Bot     bool
	Shared  bool  // in the circle
	Reach   Reach // their own

	rank  rank
	order string
}

// Compare is negative when a is the better match: by how the text matches, then those of the circle, then by name.
func Compare(a, b Person) int {
	if a.rank == b.rank && a.Shared != b.Shared {
		if a.Shared {
			return -1
		}
		return 1
	}
	return cmp.Or(cmp.Compare(a.rank, b.rank), cmp.Compare(a.order, b.order), cmp.Compare(a.User, b.User))
}

func walkFound(list *[]Person, c *flat.Codec) {
	for i := range flat.List(c, list, FoundMax) {
		p := &(*list)[i]
		flat.Str8(c, &p.User)
		flat.Str(c, &p.Name, user.ProfileBytesMax)
		flat.Str(c, &p.Address, user.ProfileBytesMax)
		c.Flags(&p.Bot, &p.Shared)
		flat.Byte(c, &p.Reach)
		flat.Byte(c, &p.rank)
		flat.Str(c, &p.order, wordsBytesMax)
	}
}

// Request encodes the query for who answers it.
func (q Query) Request() ([]byte, error) {
	h := fsm.ReadHeader{Wire: readWire, Kind: readKind, Level: wire.Leader}
	b, err := h.Append(nil)
	return flat.Encode(b, q.walk), err
}

// Decode reads the answer, the best first.
func (Query) Decode(b []byte) (found []Person, err error) {
	if !flat.Decode(b, func(c *flat.Codec) { walkFound(&found, c) }) {
		return nil, chat.E("find people", chat.Corrupt, "cannot decode the user search results from another node", nil)
	}
	return found, nil
}

// IsRead reports whether a request is for [Directory.Answer].
func IsRead(req []byte) bool { return len(req) > 1 && req[1] == readKind }
