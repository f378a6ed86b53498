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

// ActiveInRow returns the user of a row, if it is the row of an account that is not deleted.
func ActiveInRow(key, val []byte) (u chat.UserID, ok bool) {
	if kind, _ := cutKind(key); kind != kindAccount || key[fsm.GroupBytes] != fsm.AreaUser {
		return "", false
	}
	a, err := readAccount(key, val)
	return a.User, err == nil && a.Flags&Deleted == 0
}

func readAccount(key, val []byte) (Account, error) {
	val, err := fsm.VerifyChecksum(key, val)
	if err != nil {
		return Account{}, err
	}
	return readRow[Account](val)
}

func eachAccountIn(r fsm.Reader, group uint32, slots *shard.SlotSet, fn func(*Account) error) error {
	return fsm.ScanSlots(r, group, fsm.AreaUser, slots, func(key, val []byte) error {
		if kind, _ := cutKind(key); kind != kindAccount {
			return nil
		}
		a, err := readAccount(key, val)
		if err != nil {
			return err
		}
		return fn(&a)
	})
}
