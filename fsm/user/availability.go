package user

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/wire"
)

// A user's custom status and do-not-disturb settings are JSON values in two rows of their own, because released clients replace the whole
// profile. No job clears them: readers compare their deadlines with the current time.

const (
	kindAvailability  byte = 0x27 // feature level 4
	aboutStatuses     byte = 90
	aboutDoNotDisturb byte = 91

	availabilityBytesMax = 1024
)

// The values of [SetAvailability.Name].
const (
	StatusRow       = "s" // a [chat.CustomStatus]
	DoNotDisturbRow = "d" // a [chat.DoNotDisturb]
)

// SetAvailability replaces a user's custom status or do-not-disturb settings. An empty Value deletes the row.
type SetAvailability struct {
	User  chat.UserID
	Name  string
	Value string // JSON
}

// Walk implements [fsm.Walker].
func (c *SetAvailability) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.User)
	fsm.Text(f, 2, &c.Name)
	fsm.Text(f, 3, &c.Value)
}

// Tag implements [fsm.Command].
func (SetAvailability) Tag() fsm.Tag { return fsm.TagSetAvailability }

// Subjects implements [fsm.Overwriter].
func (c SetAvailability) Subjects() []string { return fsm.SubjectOf("availability", c.Name) }

// AppendBody implements [fsm.Command].
func (c SetAvailability) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

func (c SetAvailability) user() chat.UserID { return c.User }

func (in *change) availability(c SetAvailability) (fsm.Result, error) {
	if c.Name != StatusRow && c.Name != DoNotDisturbRow || len(c.Value) > availabilityBytesMax {
		return fsm.Refuse(chat.Invalid, "the status or do-not-disturb setting is malformed"), nil
	}
	return in.put(kindAvailability, c.Name, []byte(c.Value), nil, 1)
}

// ReadDoNotDisturb returns a user's do-not-disturb settings as JSON, or nil if there are none.
func ReadDoNotDisturb(r fsm.Reader, group uint32, u chat.UserID) ([]byte, error) {
	val, _, err := get(r, userKey(group, u, kindAvailability, DoNotDisturbRow))
	return val, err
}

// AvailabilityQuery asks a Raft group for the row with the given name of up to [ProfilesMax] of its users.
type AvailabilityQuery struct {
	Name  string
	Users []chat.UserID
}

// Request encodes the query.
func (q AvailabilityQuery) Request() ([]byte, error) {
	about := aboutStatuses
	if q.Name == DoNotDisturbRow {
		about = aboutDoNotDisturb
	}
	b, err := request(about, "", wire.Linearizable, "")
	return fsm.Write(b, ProfilesQuery{Users: q.Users}), err
}

// Decode decodes the response. It omits users without the row.
func (AvailabilityQuery) Decode(b []byte) (map[chat.UserID][]byte, error) {
	return ProfilesQuery{}.Decode(b)
}
