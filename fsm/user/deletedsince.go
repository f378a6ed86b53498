package user

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
)

// AllActive lists the users in some slots of a Raft group who have an account that is not deleted.
func AllActive(r fsm.Reader, group uint32, slots *shard.SlotSet) (active []chat.UserID, err error) {
	err = eachAccountIn(r, group, slots, func(a *Account) error {
		if a.Flags&Deleted == 0 {
			active = append(active, a.User)
		}
		return nil
	})
	return active, err
}

// AllDeleted lists the deleted users in some slots of a Raft group.
func AllDeleted(r fsm.Reader, group uint32, slots *shard.SlotSet) (deleted []chat.UserID, err error) {
	err = eachAccountIn(r, group, slots, func(a *Account) error {
		if a.Flags&Deleted != 0 {
			deleted = append(deleted, a.User)
		}
		return nil
	})
	return deleted, err
}

func eachAccountIn(r fsm.Reader, group uint32, slots *shard.SlotSet, fn func(*Account) error) error {
	return fsm.ScanSlots(r, group, fsm.AreaUser, slots, func(key, val []byte) error {
		if kind, _ := cutKind(key); kind != kindAccount {
			return nil
		}
		val, err := fsm.VerifyChecksum(key, val)
		if err != nil {
			return err
		}
		a, err := readRow[Account](val)
		if err != nil {
			return err
		}
		return fn(&a)
	})
}
