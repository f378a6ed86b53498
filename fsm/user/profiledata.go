package user

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/wire"
)

// The custom data of a profile has its own row. Released clients, avatar uploads and identity providers all replace the whole profile
// row, and none of them may erase the data.

const (
	kindProfileData  byte = 0x21 // feature level 4
	aboutProfileData byte = 54
)

// SetProfileData replaces the custom data of a user's profile. An empty object deletes the data.
type SetProfileData struct {
	User chat.UserID
	Data chat.Data
}

// Walk implements [fsm.Walker].
func (c *SetProfileData) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.User)
	fsm.Text(f, 2, &c.Data)
}

// Tag implements [fsm.Command].
func (SetProfileData) Tag() fsm.Tag { return fsm.TagSetProfileData }

// AppendBody implements [fsm.Command].
func (c SetProfileData) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

func (c SetProfileData) user() chat.UserID { return c.User }

func (in *change) profileData(c SetProfileData) (fsm.Result, error) {
	if code, msg := c.Data.Check(); code != chat.OK {
		return fsm.Refuse(code, msg), nil
	}
	if c.Data == chat.EmptyData {
		c.Data = ""
	}
	return in.put(kindProfileData, "", []byte(c.Data), nil, 1)
}

// ProfileDataQuery asks a Raft group for the custom data of up to [ProfilesMax] of its users.
type ProfileDataQuery struct{ Users []chat.UserID }

// Request encodes the query.
func (q ProfileDataQuery) Request() ([]byte, error) {
	b, err := request(aboutProfileData, "", wire.Linearizable, "")
	return fsm.Write(b, ProfilesQuery(q)), err
}

// Decode decodes the response. It omits users without data.
func (ProfileDataQuery) Decode(b []byte) (map[chat.UserID]chat.Data, error) {
	all := make(map[chat.UserID]chat.Data)
	return all, eachRow(b, func(user string, data []byte) error {
		all[chat.UserID(user)] = chat.Data(data)
		return nil
	})
}

// answerRowOfEach returns the row with the given kind and name for each user in a [ProfilesQuery] who has such a row.
func answerRowOfEach(dst []byte, r fsm.Reader, group uint32, query []byte, kind byte, name string) ([]byte, error) {
	q, err := fsm.Read[ProfilesQuery](query)
	if err != nil {
		return dst, fsm.ErrRead()
	}
	for _, u := range q.Users {
		data, found, err := get(r, userKey(group, u, kind, name))
		if err != nil {
			return dst, err
		}
		if found {
			dst = appendRow(dst, string(u), data)
		}
	}
	return dst, nil
}
