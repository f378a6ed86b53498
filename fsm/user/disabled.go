package user

import (
	"encoding/binary"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/wire"
)

const aboutDisabled byte = 65

// disabledKey returns the key of a user's row in the index of disabled accounts. The row holds the time at which the account was last
// disabled. A background job uses the index to revoke the invitations of those users and to find successors for disabled owners.
func disabledKey(group uint32, user chat.UserID) []byte {
	return append(append(fsm.AppendPrefix(nil, group, fsm.AreaGroup), 'O'), user...)
}

// indexDisabled updates the index of disabled accounts after a command that may have changed the flag [Disabled].
func (in *change) indexDisabled() error {
	switch {
	case in.Level < fsm.Level4:
		return nil
	case in.Flags&Disabled == 0:
		return in.W.Delete(disabledKey(in.Group, in.User))
	}
	return setDisabled(in.Tx, in.User)
}

func setDisabled(tx *fsm.Tx, user chat.UserID) error {
	return set(tx.W, disabledKey(tx.Group, user), binary.AppendUvarint(nil, uint64(tx.TimeMS)))
}

// indexAllDisabled builds the index of disabled accounts when a Raft group is raised to feature level 4.
func indexAllDisabled(tx *fsm.Tx) error {
	return eachAccount(tx.W, tx.Group, func(a *Account) error {
		if a.Flags&Disabled == 0 {
			return nil
		}
		return setDisabled(tx, a.User)
	})
}

// DisabledQuery asks a Raft group for up to [ListMax] disabled accounts, sorted by user ID and starting after the user in the field After.
type DisabledQuery struct{ After chat.UserID }

// DisabledUser is one item in the response to a [DisabledQuery].
type DisabledUser struct {
	User    chat.UserID
	SinceMS int64
}

// Request encodes the query.
func (q DisabledQuery) Request() ([]byte, error) {
	return request(aboutDisabled, "", wire.Leader, q.After)
}

// Decode decodes the response.
func (DisabledQuery) Decode(b []byte) ([]DisabledUser, error) {
	return readList(b, func(name string, val []byte) (DisabledUser, error) {
		ms, n := binary.Uvarint(val)
		if n != len(val) {
			return DisabledUser{}, fsm.ErrRead()
		}
		return DisabledUser{User: chat.UserID(name), SinceMS: int64(ms)}, nil
	})
}

func appendDisabled(dst []byte, r fsm.Reader, group uint32, after chat.UserID) ([]byte, error) {
	prefix, n := len(disabledKey(group, "")), 0
	err := r.Scan(append(disabledKey(group, after), 0), disabledKey(group, "\xff"), false, func(key, val []byte) (bool, error) {
		body, err := fsm.VerifyChecksum(key, val)
		dst = appendRow(dst, string(key[prefix:]), body)
		n++
		return n < ListMax, err
	})
	return dst, err
}
