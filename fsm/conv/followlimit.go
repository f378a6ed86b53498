package conv

import (
	"errors"
	"fmt"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

var threadFull = fsm.Refuse(chat.MemberLimit,
	fmt.Sprintf("this thread has %d followers, which is the limit: you can still read it, reply and be mentioned", chat.ThreadFollowersMax)).
	WithReason(chat.ReasonThreadFull).WithArgs(chat.Args{Limit: chat.ThreadFollowersMax})

// indexFollower updates a large channel's index for a user who is about to follow or unfollow a thread. It returns false if the thread has
// no room for them. The limit is needed because one reply may update all followers. Elsewhere, the member limit has the same effect.
func (m *Machine) indexFollower(h *hot, thread chat.Seq, user chat.UserID, follows bool, limit rows.Number) (bool, error) {
	if !h.Large() {
		return true, nil
	}
	key, countKey := rows.ThreadIndexKey(&h.Prefix, thread, user), rows.ThreadIndexKey(&h.Prefix, thread, "")
	if listed, err := rows.Get(m.tx.W, key, nil); err != nil || listed == follows {
		return true, err
	}
	var count rows.Number
	switch _, err := rows.Get(m.tx.W, countKey, &count); {
	case err != nil, follows && count >= limit:
		return false, err
	case follows:
		return true, errors.Join(m.put(key, nil), m.put(countKey, new(count+1)))
	}
	return true, errors.Join(m.tx.W.Delete(key), m.put(countKey, new(count-1)))
}

// removeFollower makes a user unfollow a thread. If they may have had unread replies, the caller must update their read state.
func (m *Machine) removeFollower(h *hot, thread chat.Seq, user chat.UserID) error {
	_, err := m.indexFollower(h, thread, user, false, 0)
	if m.tx.Level >= fsm.Level5 {
		err = errors.Join(err, m.tx.W.Delete(rows.FollowedKey(&h.Prefix, thread, user)))
	}
	return errors.Join(err, m.tx.W.Delete(rows.CaughtUpKey(&h.Prefix, thread, user)), m.tx.W.Delete(rows.BehindKey(&h.Prefix, thread, user)))
}

// leave frees the places that a departing member of a large channel has in the latest threads with unread replies. In a thread that
// they have read, the next reply does that.
func (f *follower) leave() error {
	if !f.h.Large() || !f.mark.Behind {
		return nil
	}
	threads, err := rows.ReadBehind(f.m.tx.W, &f.h.Prefix, f.user, rows.ThreadsCounted)
	for _, b := range threads {
		err = errors.Join(err, f.m.removeFollower(f.h, b.Thread, f.user))
	}
	return errors.Join(err, f.updateMark())
}
