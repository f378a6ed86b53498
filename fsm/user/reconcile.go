package user

import (
	"cmp"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
)

// Cluster provides offline access to the rows of all Raft groups of a cluster that is being restored. Each row key includes the
// ID of its Raft group. Reads do not see the writes that were made through the Cluster. Reads are allowed during a scan.
type Cluster interface {
	fsm.Writer
	GroupOf(id string) uint32
	// Newest returns the sequence number and message number of a conversation's latest entry, or zeros if the
	// conversation does not exist.
	Newest(conv chat.ConvID) (chat.Seq, chat.MsgNo, error)
	// Members returns those of the users who are in any conversation.
	Members(users []chat.UserID) ([]chat.UserID, error)
}

// Reconcile repairs the references from one Raft group to the others, after each group was restored to a different point in time. It writes
// only to that group, and its result does not depend on whether the others have been repaired. It returns the group's administrator with the
// oldest account, whose User is "" if there is none.
func Reconcile(c Cluster, g uint32) (admin Account, _ error) {
	r := reconciler{Cluster: c}
	err := cmp.Or(scanArea(c, g, fsm.AreaUser, r.userRow), scanArea(c, g, fsm.AreaHandle, r.handleRow),
		scanArea(c, g, fsm.AreaDue, r.dueRow), scanArea(c, g, fsm.AreaEmailDue, r.dueRow))
	if err != nil {
		return admin, err
	}
	return r.admin, r.removeDeleted()
}

// RecountTargets recomputes the number of push subscriptions in a Raft group whose users were restored from other
// groups.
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

// scanArea calls fn for each row in one section (area) of a Raft group's key space, after verifying the row's checksum.
func scanArea(r fsm.Reader, group uint32, area byte, fn func(key, val []byte) error) error {
	return r.Scan(fsm.AppendPrefix(nil, group, area), fsm.AppendPrefix(nil, group, area+1), false, func(key, val []byte) (bool, error) {
		val, err := fsm.VerifyChecksum(key, val)
		if err != nil {
			return false, err
		}
		return true, fn(key, val)
	})
}

// cutKind parses the key of a user's row ([fsm.AreaUser]). It returns the row's type byte and name, which follow the hash of
// the user ID.
func cutKind(key []byte) (kind byte, name string) {
	const at = fsm.GroupBytes + 1 + 16
	if len(key) <= at {
		return 0, ""
	}
	return key[at], string(key[at+1:])
}

type reconciler struct {
	Cluster
	account Account // the account whose rows are being scanned; its own row comes first
	admin   Account
	deleted []chat.UserID
}

func (r *reconciler) userRow(key, val []byte) (err error) {
	switch kind, name := cutKind(key); kind {
	case kindAccount:
		if r.account, err = readRow[Account](val); err == nil {
			r.noteAccount()
		}
	case kindHandle:
		err = r.checkNote(key, name)
	case kindHook:
		err = r.checkHook(key, name, val)
	}
	return err
}

// noteAccount tracks the deleted users, and the administrator with the oldest account.
func (r *reconciler) noteAccount() {
	a := &r.account
	if a.Flags&Admin != 0 && (r.admin.User == "" || a.CreatedMS < r.admin.CreatedMS) {
		r.admin = *a
	}
	if a.Flags&Deleted != 0 {
		r.deleted = append(r.deleted, a.User)
	}
}

// removeDeleted schedules the removal of deleted users from their conversations again, which may have been restored to an earlier time.
func (r *reconciler) removeDeleted() error {
	members, err := r.Members(r.deleted)
	for _, u := range members {
		if err == nil {
			err = set(r, leavingKey(r.GroupOf(string(u)), u), nil)
		}
	}
	return err
}

// IsAddress reports whether a handle is an email address. Unlike other handles, email addresses are also listed in
// their user's account.
func IsAddress(handle string) bool { return strings.Contains(handle, "@") }

// checkNote removes an email address from a user's account if the address is not claimed for that user.
func (r *reconciler) checkNote(key []byte, handle string) error {
	row, _, err := find[ClaimHandle](r, placeKey(r.GroupOf(handle), fsm.AreaHandle, handle))
	if err != nil || !IsAddress(handle) || row.User == r.account.User {
		return err
	}
	if err := r.Delete(userKey(r.GroupOf(string(r.account.User)), r.account.User, kindAddress, handle)); err != nil {
		return err
	}
	return r.Delete(key)
}

// handleRow frees an email address that is claimed for a user but is missing from that user's account. Otherwise the address
// would stay claimed even after the account is deleted.
func (r *reconciler) handleRow(key, val []byte) error {
	row, err := readRow[ClaimHandle](val)
	if err != nil || !IsAddress(row.Handle) {
		return err
	}
	if _, noted, err := r.Get(userKey(r.GroupOf(string(row.User)), row.User, kindHandle, row.Handle)); err != nil || noted {
		return err
	}
	return r.Delete(key)
}

// checkHook rewinds a webhook's delivery position if the position is past the end of the conversation. Otherwise the webhook
// would miss the new entries that reuse those sequence numbers.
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

// dueRow repairs a user's push notification state after a restore. It lowers each message number that is past the end of its
// conversation.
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
		if item.Bulk && key[fsm.GroupBytes] == fsm.AreaEmailDue { // the old cluster has probably mailed this whole audience already
			item.Pushed = item.No
		}
	}
	if slices.Equal(before, d.items) {
		return nil
	}
	return set(r, key, fsm.Write(nil, d))
}
