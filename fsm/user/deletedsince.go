package user

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
)

// HasAccount reports whether a user has an account that is not deleted.
func HasAccount(r fsm.Reader, group uint32, u chat.UserID) (bool, error) {
	a, known, err := findAccount(r, group, u)
	return known && a.Flags&Deleted == 0, err
}

// AllDeleted lists the deleted users of a Raft group.
func AllDeleted(r fsm.Reader, group uint32) (deleted []chat.UserID, err error) {
	keyBytes := len(userKey(group, "", kindAccount, ""))
	err = r.Scan(fsm.AppendPrefix(nil, group, fsm.AreaUser), fsm.AppendPrefix(nil, group, fsm.AreaUser+1), false, func(k, v []byte) (bool, error) {
		if len(k) != keyBytes || k[keyBytes-1] != kindAccount {
			return true, nil
		}
		val, err := fsm.VerifyChecksum(k, v)
		if err != nil {
			return false, err
		}
		now, err := readRow[Account](val)
		if err == nil && now.Flags&Deleted != 0 {
			deleted = append(deleted, now.User)
		}
		return true, err
	})
	return deleted, err
}
