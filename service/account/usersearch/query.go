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
	KeysMax      = 50_000 // the maximum users per list; two full lists fit into one message between nodes
)

const wordsBytesMax = 256 // the length of the name prefix that determines the sort order

// Reach specifies who may find a user. Larger values are more restrictive.
type Reach uint8

// The visibility levels, which determine who can find a user in a search.
const (
	Everyone Reach = iota
	Shared         // only users who share a conversation
	Nobody
)

// Reaches returns the valid values of the visibility setting, in the order of the constants.
func Reaches() []string { return []string{"everyone", "shared", "nobody"} }

// String returns the setting value for r.
func (r Reach) String() string { return Reaches()[min(r, Nobody)] }

// ParseReach parses a value of the setting that determines who may find a user.
func ParseReach(text string) (Reach, bool) {
	i := slices.Index(Reaches(), text)
	return Reach(max(i, 0)), i >= 0
}

// ParseSetting parses the JSON value of a user's [user.FindableSetting]. Applications written for release 0.2.0 may store
// anything under that name, so an invalid value means [Everyone].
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
	Reach    Reach         // the limit that the operator has configured
	Within   bool          // search only the users in Circle and ignore visibility, because the caller already sees them
	Circle   []fsm.UserKey // the users who share a conversation with the caller, sorted
	Blockers []fsm.UserKey // the users who have blocked the caller, sorted

	// IncludeHidden also finds users who have restricted who may find them. The results must not be shown to a user.
	IncludeHidden bool
}

func (q *Query) walk(c *flat.Codec) {
	flat.Str(c, &q.Text, utf8.UTFMax*TextRunesMax)
	flat.Count(c, &q.Limit, FoundMax)
	flat.Byte(c, &q.Reach)
	c.Flags(&q.Within, &q.IncludeHidden)
	fsm.WalkUserKeys(c, &q.Circle, KeysMax)
	fsm.WalkUserKeys(c, &q.Blockers, KeysMax)
}

// Person is a user who matches a search.
type Person struct {
	User    chat.UserID
	Name    string
	Address string // the email address from an identity provider
	Bot     bool
	Shared  bool  // whether the user shares a conversation with the caller
	Reach   Reach // the user's own visibility setting

	rank  rank
	order string
}

// Compare returns a negative number if a is the better match. It orders by match quality, then prefers users who share a conversation with
// the caller, and then orders by name.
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

// Request encodes the query.
func (q Query) Request() ([]byte, error) {
	h := fsm.ReadHeader{Kind: fsm.QueryUserSearch, Level: wire.Leader}
	b, err := h.Append(nil)
	return flat.Encode(b, q.walk), err
}

// Decode decodes the results, which are ordered from best to worst.
func (Query) Decode(b []byte) (found []Person, err error) {
	if !flat.Decode(b, func(c *flat.Codec) { walkFound(&found, c) }) {
		return nil, chat.E("find people", chat.Corrupt, "cannot decode the user search results from another node", nil)
	}
	return found, nil
}

// IsRead reports whether an encoded request should be passed to [Directory.Answer].
func IsRead(req []byte) bool {
	return len(req) > 1 && (req[1] == fsm.QueryUserSearch || req[1] == fsm.QueryAccounts || req[1] == fsm.QueryNamesakes)
}
