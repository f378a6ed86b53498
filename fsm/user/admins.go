package user

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/invariant"
	"github.com/chatnode/chatnode/wire"
)

const (
	aboutAdmins byte = 110

	adminsListed = 16 // the limit of an [AdminsQuery]
)

// IsEnabledAdmin reports whether the account can sign in as a full administrator. The API key of a bot never has administrative rights.
func (a *Account) IsEnabledAdmin() bool { return a.Flags&(Admin|Disabled|Bot) == Admin }

// adminKey returns the key of a user's row in the index of enabled administrators (feature level 6). The row is empty.
func adminKey(group uint32, user chat.UserID) []byte {
	return append(append(fsm.AppendPrefix(nil, group, fsm.AreaGroup), 'H'), user...)
}

// indexAdmin updates the index of enabled administrators when the account row is written.
func (in *change) indexAdmin() error {
	was := in.wasAdmin
	in.wasAdmin = in.IsEnabledAdmin()
	switch {
	case in.Level < fsm.Level6 || in.wasAdmin == was:
		return nil
	case was:
		return in.W.Delete(adminKey(in.Group, in.User))
	}
	return set(in.W, adminKey(in.Group, in.User), nil)
}

// indexAllAdmins builds the index of enabled administrators when a Raft group is raised to feature level 6.
func indexAllAdmins(tx *fsm.Tx) error {
	admins, err := findAdmins(tx.W, tx.Group)
	for i := 0; i < len(admins) && err == nil; i++ {
		err = set(tx.W, adminKey(tx.Group, admins[i]), nil)
	}
	return err
}

// findAdmins reads all accounts of a Raft group, and returns the sorted IDs of the enabled administrators.
func findAdmins(r fsm.Reader, group uint32) (admins []chat.UserID, err error) {
	err = eachAccount(r, group, func(a *Account) error {
		if a.IsEnabledAdmin() {
			admins = append(admins, a.User)
		}
		return nil
	})
	slices.Sort(admins)
	return admins, err
}

// readAdmins returns the sorted IDs of a Raft group's first enabled administrators.
func readAdmins(r fsm.Reader, group uint32, limit int) (admins []chat.UserID, err error) {
	level, err := fsm.ReadLevel(r, group)
	if err != nil {
		return nil, err
	}
	if level < fsm.Level6 { // the level of a Raft group rises shortly after that of the cluster
		admins, err = findAdmins(r, group)
		return admins[:min(len(admins), limit)], err
	}
	lower := adminKey(group, "")
	err = scanRows(r, lower, adminKey(group, "\xff"), func(key, _ []byte) (bool, error) {
		admins = append(admins, chat.UserID(key[len(lower):]))
		return len(admins) < limit, nil
	})
	return admins, err
}

// VerifyAdmins checks that a Raft group's index of enabled administrators agrees with its accounts.
func VerifyAdmins(r fsm.Reader, group uint32) error {
	want, err := findAdmins(r, group)
	if err != nil {
		return err
	}
	indexed, err := readAdmins(r, group, len(want)+1)
	if err == nil && !slices.Equal(indexed, want) {
		return invariant.Broken("the index of administrators does not match the accounts", "indexed", indexed, "administrators", want)
	}
	return err
}

// AdminsQuery asks a Raft group for up to 16 of its enabled administrators. It requires feature level 6.
type AdminsQuery struct{}

// Request encodes the query.
func (AdminsQuery) Request() ([]byte, error) { return request(aboutAdmins, "", wire.Leader, "") }

// Decode decodes the response.
func (AdminsQuery) Decode(b []byte) ([]chat.UserID, error) { return readList(b, readName[chat.UserID]) }

func appendAdmins(dst []byte, r fsm.Reader, group uint32) ([]byte, error) {
	admins, err := readAdmins(r, group, adminsListed)
	for _, u := range admins {
		dst = appendRow(dst, string(u), nil)
	}
	return dst, err
}
