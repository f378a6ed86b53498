package router

import (
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/shard"
)

// FeedReads returns the reads for a [Router.ReadEach] call that asks each of the given groups for the changes to a user's conversation
// list after the log index that the function `after` returns. An empty response means that the user has no conversation in that group.
// The map `versions` is a result of [Located.Versions], or nil.
func FeedReads(groups []shard.GroupID, q reads.FeedQuery, after func(shard.GroupID) uint64, versions map[shard.GroupID]uint64) (parts []GroupRead, err error) {
	user := fsm.KeyOfUser(q.User)
	parts = make([]GroupRead, len(groups))
	var req []byte
	for i, g := range groups {
		if index := after(g); req == nil || index != q.After || versions[g] != q.MinVersion {
			q.After, q.MinVersion = index, versions[g]
			if req, err = q.Request(); err != nil {
				return nil, err
			}
		}
		parts[i] = GroupRead{Group: g, Request: req}
		if q.MinVersion == 0 {
			parts[i].Member = MemberOf(user, q.After)
		}
	}
	return parts, nil
}
