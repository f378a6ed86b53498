package convlist

import (
	"encoding/binary"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/wire"
)

// A conversation list with last messages hides the content of blocked users' messages. A block is stored in a different conversation than
// the message, so it does not raise the version of the affected rows. The sync token therefore has a digest of the blocked users, and all
// rows are sent again if it differs.

// blockedUsers is the set of users whom a user has blocked.
type blockedUsers map[chat.UserID]bool

// noteBlocked records the blocks in the responses of some Raft groups, and returns the blocks in all groups.
func (u *unreadSums) noteBlocked(answers groupFeeds) blockedUsers {
	for g, f := range answers {
		delete(u.blocked, g)
		if len(f.Blocked) == 0 {
			continue
		}
		if u.blocked == nil {
			u.blocked = make(map[shard.GroupID][]chat.UserID)
		}
		u.blocked[g] = f.Blocked
	}
	all := make(blockedUsers)
	for _, users := range u.blocked {
		for _, user := range users {
			all[user] = true
		}
	}
	return all
}

// digest returns a hash of the set that is the same on all nodes.
func (b blockedUsers) digest() uint64 {
	var sum uint64
	for user := range b {
		hash := reads.PlaceOf(chat.ConvID(user))
		sum ^= binary.BigEndian.Uint64(hash[8:])
	}
	return max(sum, digestLeast)
}

// trim removes the last messages that have expired, which retention deletes only later, and the content of those from blocked users.
func (b blockedUsers) trim(rows []wire.FeedRow, nowMS int64) {
	for i := range rows {
		switch m := rows[i].Last; {
		case m == nil:
		case m.ExpiresMS != 0 && m.ExpiresMS <= nowMS:
			rows[i].Last = nil
		case b[m.Sender]:
			removeContent(m)
			m.Blocked = true
		}
	}
}

// withholdUnchecked removes the content of the last messages whose sender may be blocked in a Raft group that did not respond. It reports
// whether there were any.
func withholdUnchecked(rows []wire.FeedRow, user chat.UserID, m *shard.Map, silent []shard.GroupID) (some bool) {
	for i := 0; i < len(rows) && len(silent) > 0; i++ {
		if last := rows[i].Last; last != nil && last.Sender != user && slices.Contains(silent, m.GroupOfKey(string(chat.DirectID(user, last.Sender)))) {
			removeContent(last)
			some = true
		}
	}
	return some
}

func removeContent(m *wire.LastMessage) {
	m.Text, m.ContentType, m.Attachments, m.AttachmentType = "", "", 0, ""
	m.Device, m.Salt = "", chat.Salt{}
}
