package user

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/wire"
)

// TargetsQuery asks for the push subscriptions and webhooks of a user's devices.
type TargetsQuery struct{ User chat.UserID }

// ReachedQuery asks which users have a push subscription or webhook. All users must belong to the same Raft group.
type ReachedQuery struct {
	Users []chat.UserID
	Email bool // ask instead which users receive email notices; feature level 5
}

// TargetCountQuery asks a Raft group for the total number of its users' push subscriptions and webhooks.
type TargetCountQuery struct{}

// Request encodes the query.
func (q TargetsQuery) Request() ([]byte, error) {
	return request(aboutTargets, string(q.User), wire.Linearizable, "")
}

// Request encodes the query.
func (q ReachedQuery) Request() ([]byte, error) {
	if len(q.Users) == 0 || len(q.Users) > ListMax {
		return nil, fsm.ErrRead()
	}
	about := aboutReached
	if q.Email {
		about = aboutEmailReached
	}
	b, err := request(about, string(q.Users[0]), wire.Leader, "")
	return fsm.Write(b, q), err
}

// Walk implements [fsm.Walker].
func (q *ReachedQuery) Walk(f *fsm.Codec) { fsm.Texts(f, 1, &q.Users, ListMax) }

// Request encodes the query.
func (TargetCountQuery) Request() ([]byte, error) { return request(aboutCount, "", wire.Leader, "") }

// Decode decodes the response.
func (TargetsQuery) Decode(b []byte) ([]Target, error) { return readList(b, readTarget) }

// Decode reports, for each user in the query, whether they have a push subscription or webhook.
func (q ReachedQuery) Decode(b []byte) ([]bool, error) { return readBools(b, len(q.Users)) }

// Decode decodes the response.
func (TargetCountQuery) Decode(b []byte) (uint64, error) { return readCount(b) }

func reached(dst []byte, r fsm.Reader, group uint32, query []byte, is func(fsm.Reader, uint32, chat.UserID) (bool, error)) ([]byte, error) {
	q, err := fsm.Read[ReachedQuery](query)
	if err != nil {
		return dst, fsm.ErrRead()
	}
	return appendBools(dst, q.Users, func(u chat.UserID) (bool, error) { return is(r, group, u) })
}
