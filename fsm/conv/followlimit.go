package conv

import (
	"fmt"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

var threadFull = fsm.Refuse(chat.MemberLimit,
	fmt.Sprintf("this thread has %d followers, which is the limit: you can still read it, reply and be mentioned", chat.ThreadFollowersMax)).
	WithReason(chat.ReasonThreadFull).WithArgs(chat.Args{Limit: chat.ThreadFollowersMax})

// countFollower counts a user who is about to follow or unfollow a thread, and returns false if the thread has no room for them. One reply
// may update all followers, so a large channel limits them. In other conversations, the member limit has the same effect.
func (m *Machine) countFollower(h *hot, thread chat.Seq, user chat.UserID, follows bool, limit rows.Number) (bool, error) {
	if !h.Large() {
		return true, nil
	}
	_, followed, err := m.tx.W.Get(rows.CaughtUpKey(&h.Prefix, thread, user))
	if err == nil && !followed {
		_, followed, err = m.tx.W.Get(rows.BehindKey(&h.Prefix, thread, user))
	}
	if err != nil || followed == follows {
		return true, err
	}
	var count rows.Number
	key := h.Prefix.Numbered(rows.KindFollowerCount, thread)
	if _, err := rows.Get(m.tx.W, key, &count); err != nil {
		return false, err
	}
	switch {
	case !follows:
		count = max(count, 1) - 1
	case count >= limit:
		return false, nil
	default:
		count++
	}
	return true, m.put(key, &count)
}
