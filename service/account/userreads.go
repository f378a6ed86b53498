package account

import (
	"context"
	"maps"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
)

// userRead is a kind of query about several users of one Raft group.
type userRead struct {
	usersMax int // in one query
	request  func(users []chat.UserID) ([]byte, error)
	take     func(users []chat.UserID, answer []byte) error
}

// readUsers runs each kind of query for all the users, with one request to each node.
func (s *Directory) readUsers(ctx context.Context, users []chat.UserID, kinds ...userRead) error {
	var takes []func(answer []byte) error // one for each part
	parts, err := router.WithStableMap(s.deps.Store, func(m *shard.Map) (parts []router.GroupRead, _ error) {
		takes = nil
		for g, own := range usersByGroup(m, users) {
			for _, kind := range kinds {
				for some := range slices.Chunk(own, kind.usersMax) {
					req, err := kind.request(some)
					if err != nil {
						return nil, err
					}
					parts = append(parts, router.GroupRead{Group: g, Request: req})
					takes = append(takes, func(answer []byte) error { return kind.take(some, answer) })
				}
			}
		}
		return parts, router.ReadAll(ctx, s.deps.Store, parts, proposeWait)
	})
	for i := 0; err == nil && i < len(parts); i++ {
		err = takes[i](parts[i].Answer)
	}
	return err
}

func usersByGroup(m *shard.Map, users []chat.UserID) map[shard.GroupID][]chat.UserID {
	byGroup := make(map[shard.GroupID][]chat.UserID)
	for _, u := range users {
		g := m.GroupOfKey(string(u))
		byGroup[g] = append(byGroup[g], u)
	}
	return byGroup
}

// rowsInto returns the query that adds one row of each user to a map.
func rowsInto[T any](all map[chat.UserID]T, request func([]chat.UserID) ([]byte, error), decode func([]byte) (map[chat.UserID]T, error)) userRead {
	return userRead{usersMax: user.ProfilesMax, request: request, take: func(_ []chat.UserID, answer []byte) error {
		some, err := decode(answer)
		maps.Copy(all, some)
		return err
	}}
}

// readUserRows reads one row of each user.
func readUserRows[T any](
	ctx context.Context, s *Directory, users []chat.UserID,
	request func([]chat.UserID) ([]byte, error), decode func([]byte) (map[chat.UserID]T, error),
) (map[chat.UserID]T, error) {
	all := make(map[chat.UserID]T)
	return all, s.readUsers(ctx, users, rowsInto(all, request, decode))
}
