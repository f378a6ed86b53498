package user

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
)

// Erasure is the progress of deleting everything that a deleted user wrote.
type Erasure uint8

// The states of an erasure. The zero value means that none was requested.
const (
	Erasing Erasure = 1
	Erased  Erasure = 2
)

// EraseAccount is like [DeleteUser], but also requests the deletion of the user's messages and reactions. It accepts a user who has already
// been deleted, and one who has no account. The user stays in the list [PendingErasures] until a second EraseAccount has the field Done set.
// From feature level 5, a complete erasure can be repeated, because an import may have added messages since.
type EraseAccount struct {
	User chat.UserID
	Done bool
}

// Tag implements [fsm.Command].
func (EraseAccount) Tag() fsm.Tag { return fsm.TagEraseAccount }

// AppendBody implements [fsm.Command].
func (c EraseAccount) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *EraseAccount) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.User)
	fsm.Bool(f, 2, &c.Done)
}

func (c EraseAccount) user() chat.UserID { return c.User }

// erasingKey returns the key of the row that lists a user in [PendingErasures]. The row holds the time of the request.
func erasingKey(group uint32, user chat.UserID) []byte {
	return append(append(fsm.AppendPrefix(nil, group, fsm.AreaGroup), 'X'), user...)
}

func (in *change) erase(c EraseAccount) (res fsm.Result, err error) {
	key := erasingKey(in.Group, in.User)
	switch {
	case c.Done && in.Erasure == Erasing:
		in.Erasure, err = Erased, in.W.Delete(key)
	case in.Erasure == Erasing: // restart a grace period that begins in the future
		requestedMS, err := findCount(in.W, key)
		if err != nil || !in.Future(int64(requestedMS)) {
			return res, err
		}
		return res, set(in.W, key, fsm.Write(nil, count{uint64(in.TimeMS)}))
	case c.Done || in.Erasure != 0 && in.Level < fsm.Level5:
		return res, nil
	default:
		if !in.known {
			in.known, in.CreatedMS = true, in.TimeMS
		}
		if res, err = in.delete(DeleteUser{User: c.User}); err != nil || res.Refused() {
			return res, err
		}
		in.Erasure, err = Erasing, set(in.W, key, fsm.Write(nil, count{uint64(in.TimeMS)}))
	}
	if err != nil {
		return res, err
	}
	return in.keep()
}

// PendingErasure is a deleted user whose messages are being erased.
type PendingErasure struct {
	User        chat.UserID
	RequestedMS int64
	Leaving     bool // the user may still be a member of some conversations
}

// PendingErasures returns up to `most` unfinished erasures of a Raft group, starting after the user `after`.
func PendingErasures(r fsm.Reader, group uint32, after chat.UserID, most int) (list []PendingErasure, err error) {
	start := len(erasingKey(group, ""))
	err = r.Scan(erasingKey(group, after+"\x00"), erasingKey(group, "\xff"), false, func(key, val []byte) (bool, error) {
		val, err := fsm.VerifyChecksum(key, val)
		if err != nil {
			return false, err
		}
		ms, err := readCount(val)
		list = append(list, PendingErasure{User: chat.UserID(key[start:]), RequestedMS: int64(ms)})
		return len(list) < most, err
	})
	for i := 0; i < len(list) && err == nil; i++ {
		_, list[i].Leaving, err = r.Get(leavingKey(group, list[i].User))
	}
	return list, err
}
