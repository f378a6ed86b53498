package user

import (
	"cmp"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
)

// Cluster is the rows of all groups of a cluster that does not run yet. Keys say which group they are of. Reads do not
// show the writes, and may happen during a scan.
type Cluster interface {
	fsm.Writer
	GroupOf(id string) uint32
	// Newest gives the numbers of a conversation's newest entry, zero if there is no such conversation.
	Newest(conv chat.ConvID) (chat.Seq, chat.MsgNo, error)
	// IsMember reports whether a user is in any conversation.
	IsMember(u chat.UserID) (bool, error)
}

// Reconcile mends what the groups from 1 on say of each other, after each was restored to a moment of its own. It returns
// the administrator whose account is the oldest, "" if there is none.
func Reconcile(c Cluster, groups uint32) (chat.UserID, error) {
	r := reconciler{Cluster: c}
	for g := uint32(1); g <= groups; g++ {
		err := cmp.Or(scanArea(c, g, fsm.AreaUser, r.userRow), scanArea(c, g, fsm.AreaHandle, r.handleRow), scanArea(c, g, fsm.AreaDue, r.dueRow))
		if err != nil {
			return "", err
		}
	}
	return r.admin.User, nil
}

// RecountTargets writes the number of push targets of a group whose users came from other groups.
func RecountTargets(w fsm.Writer, group uint32) error {
	var n count
	err := scanArea(w, group, fsm.AreaUser, func(key, _ []byte) error {
		if kind, _ := cutKind(key); kind == kindTarget {
			n.n++
		}
		return nil
	})
	if err != nil || n.n == 0 {
		return err
	}
	return set(w, targetsKey(group), fsm.Write(nil, n))
}

// scanArea visits the rows of an area, with their values checked.
func scanArea(r fsm.Reader, group uint32, area byte, fn func(key, val []byte) error) error {
	return r.Scan(fsm.AppendPrefix(nil, group, area), fsm.AppendPrefix(nil, group, area+1), false, func(key, val []byte) (bool, error) {
		val, err := fsm.VerifyChecksum(key, val)
		if err != nil {
			return false, err
		}
		return true, fn(key, val)
	})
}

// cutKind reads what follows the place in a key of [fsm.AreaUser].
func cutKind(key []byte) (kind byte, name string) {
	const at = fsm.GroupBytes + 1 + 16
	if len(key) <= at {
		return 0, ""
	}
	return key[at], string(key[at+1:])
}

type reconciler struct {
	Cluster
	account Account // whose rows are being visited: it is the first of them
	admin   Account
}

func (r *reconciler) userRow(key, val []byte) (err error) {
	switch kind, name := cutKind(key); kind {
	case kindAccount:
		if r.account, err = readRow[Account](val); err == nil {
			err = r.checkAccount()
		}
	case kindHandle:
		err = r.checkNote(key, name)
	case kindHook:
		err = r.checkHook(key, name, val)
	}
	return err
}

// checkAccount has a deleted user leave again where his conversations are of a moment before he left.
func (r *reconciler) checkAccount() error {
	a := &r.account
	if a.Flags&Admin != 0 && (r.admin.User == "" || a.CreatedMS < r.admin.CreatedMS) {
		r.admin = *a
	}
	if a.Flags&Deleted == 0 {
		return nil
	}
	if member, err := r.IsMember(a.User); err != nil || !member {
		return err
	}
	return set(r, leavingKey(r.GroupOf(string(a.User)), a.User), nil)
}

// isAddress tells e-mail addresses, which have a note at their user, from other handles.
func isAddress(handle string) bool { return strings.Contains(handle, "@") }

// checkNote removes the note of an address by which its user cannot sign in.
func (r *reconciler) checkNote(key []byte, handle string) error {
	row, _, err := find[ClaimHandle](r, placeKey(r.GroupOf(handle), fsm.AreaHandle, handle))
	if err != nil || !isAddress(handle) || row.User == r.account.User {
		return err
	}
	return r.Delete(key)
}

// handleRow frees an address whose user does not list it. Nobody else could: it would outlast his account.
func (r *reconciler) handleRow(key, val []byte) error {
	row, err := readRow[ClaimHandle](val)
	if err != nil || !isAddress(row.Handle) {
		return err
	}
	if _, noted, err := r.Get(userKey(r.GroupOf(string(row.User)), row.User, kindHandle, row.Handle)); err != nil || noted {
		return err
	}
	return r.Delete(key)
}

// checkHook moves a hook's cursor back to the end of its conversation. The hook would miss the entries that get those numbers again.
func (r *reconciler) checkHook(key []byte, name string, val []byte) error {
	_, conv, _ := strings.Cut(name, hookSplit)
	cursor, err := readCount(val)
	if err != nil {
		return err
	}
	seq, _, err := r.Newest(chat.ConvID(conv))
	if err != nil || cursor <= uint64(seq) {
		return err
	}
	return set(r, key, fsm.Write(nil, count{uint64(seq)}))
}

// dueRow does the same for the messages of which a user was told.
func (r *reconciler) dueRow(key, val []byte) error {
	d, err := readRow[dueRow](val)
	if err != nil {
		return err
	}
	before := slices.Clone(d.items)
	for i := range d.items {
		item := &d.items[i]
		if item.Conv == "" {
			continue
		}
		_, no, err := r.Newest(item.Conv)
		if err != nil {
			return err
		}
		item.No, item.Pushed = min(item.No, no), min(item.Pushed, no)
	}
	if slices.Equal(before, d.items) {
		return nil
	}
	return set(r, key, fsm.Write(nil, d))
}
