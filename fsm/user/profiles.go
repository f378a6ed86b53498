package user

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/wire"
)

// ProfilesMax is the maximum number of users in a [ProfilesQuery]. It is chosen so that profiles of the maximum size
// fit into one response.
const ProfilesMax = (512 << 10) / ProfileBytesMax

// ProfilesQuery asks a Raft group for the profiles of several of its users.
type ProfilesQuery struct{ Users []chat.UserID }

// Walk implements [fsm.Walker].
func (q *ProfilesQuery) Walk(f *fsm.Codec) { fsm.Texts(f, 1, &q.Users, ProfilesMax) }

// Request encodes the query.
func (q ProfilesQuery) Request() ([]byte, error) {
	b, err := request(aboutProfiles, "", wire.Leader, "")
	return fsm.Write(b, q), err
}

// Decode decodes the response. It omits users without an account, and has an empty value for users without a profile.
func (ProfilesQuery) Decode(b []byte) (map[chat.UserID][]byte, error) {
	all := make(map[chat.UserID][]byte)
	return all, eachRow(b, func(user string, profile []byte) error {
		all[chat.UserID(user)] = profile
		return nil
	})
}

func profiles(dst []byte, r fsm.Reader, group uint32, query []byte) ([]byte, error) {
	q, err := fsm.Read[ProfilesQuery](query)
	if err != nil {
		return dst, fsm.ErrRead()
	}
	for _, u := range q.Users {
		profile, known, err := get(r, userKey(group, u, kindProfile, ""))
		if err == nil && !known {
			_, known, err = findAccount(r, group, u)
		}
		if err != nil {
			return dst, err
		}
		if known {
			dst = appendRow(dst, string(u), profile)
		}
	}
	return dst, nil
}
