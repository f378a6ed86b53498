package conv

import (
	"fmt"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// highestLimit returns the highest member limit of a group conversation or channel at feature level 5.
func highestLimit(kind chat.Kind) uint32 {
	if kind == chat.Channel {
		return chat.LargeChannelMembersMax
	}
	return chat.GroupMembersMax
}

func limitTooHigh(kind chat.Kind, most uint32) fsm.Result {
	return fsm.Refuse(chat.TooLarge, fmt.Sprintf("members_max of a %s must be at most %d", kind, most))
}

func (m *Machine) tooManyMembers(kind chat.Kind, limit uint32) fsm.Result {
	msg := fmt.Sprintf("this conversation is limited to %d members", limit)
	switch {
	case m.tx.Level < fsm.Level5:
		msg += " (members_max, set when it was created)"
	case limit < highestLimit(kind):
		msg += fmt.Sprintf(": an admin can raise its setting members_max up to %d", highestLimit(kind))
	case kind == chat.Group:
		msg += ", the highest members_max of a group: remove members, or use a channel"
	default:
		msg += ", the highest members_max of a channel: remove members, or make the channel public so that users can read it without joining"
	}
	return fsm.Refuse(chat.MemberLimit, msg).WithReason(chat.ReasonConversationFull).WithArgs(chat.Args{Limit: int64(limit)})
}

// indexBatchRows is the number of rows of current and former members that one command adds to incomplete member indexes.
const indexBatchRows = 2500

// extendIndexes adds the next members to a large channel's incomplete indexes. The caller must store the conversation's row afterwards.
//
// Every change of settings or members calls it, so no background job is needed: a channel cannot grow without completing its indexes.
func (m *Machine) extendIndexes(h *hot) error {
	if !h.Large() || h.Indexed() {
		return nil
	}
	var batch []chat.Member
	lower, upper := rows.Named(&h.Prefix, rows.KindMember, h.Indexing.Through+"\x00"), h.Prefix.Key(nil, rows.KindMember+1)
	err := rows.Scan(m.tx.W, lower, upper, func(key []byte, row rows.Member) bool {
		batch = append(batch, chat.Member{User: chat.UserID(key[rows.PrefixBytes+1:]), Role: row.Role, Seq: row.Seq})
		return len(batch) < indexBatchRows
	})
	if err != nil {
		return err
	}
	h.Indexing = rows.Indexing{Since: h.Indexing.Since, Complete: len(batch) < indexBatchRows}
	if !h.Indexed() {
		h.Indexing.Through = batch[len(batch)-1].User
	}
	for _, member := range batch {
		if err := m.indexRole(h, chat.NoRole, member); err != nil {
			return err
		}
	}
	return nil
}

// indexRole updates the member indexes for a user whose role was `was` and is now that of `is`.
func (m *Machine) indexRole(h *hot, was chat.Role, is chat.Member) error {
	if !h.Indexing.Covers(is.User) {
		return nil
	}
	wasMember, isMember := was != chat.NoRole, is.Role != chat.NoRole
	if wasMember {
		if err := m.tx.W.Delete(rows.IndexOf(was).Key(&h.Prefix, is.User)); err != nil {
			return err
		}
	}
	if isMember {
		if err := m.put(rows.IndexOf(is.Role).Key(&h.Prefix, is.User), &rows.Member{Access: rows.Access{Role: is.Role}, Seq: is.Seq}); err != nil {
			return err
		}
	}
	if wasMember == isMember {
		return nil
	}
	mark, _, err := m.findMark(h.ID, []byte(is.User)) // the notification setting outlasts a membership
	if err != nil || mark.Notify != chat.NotifyAll {
		return err
	}
	return m.indexNotifyAll(h, is.User, isMember)
}

// indexNotifyAll adds a user to [rows.NotifyAllIndex], or removes them.
func (m *Machine) indexNotifyAll(h *hot, user chat.UserID, listed bool) error {
	switch {
	case !h.Indexing.Covers(user):
		return nil
	case listed:
		return m.put(rows.NotifyAllIndex.Key(&h.Prefix, user), nil)
	}
	return m.tx.W.Delete(rows.NotifyAllIndex.Key(&h.Prefix, user))
}
