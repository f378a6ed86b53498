package verify

import (
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/invariant"
)

// checkActiveCall verifies that the head row announces the conversation's call, that the call has its message, and that its seats belong
// to different members.
func (v *verifier) checkActiveCall() error {
	call, err := rows.ReadActiveCall(v.r, &v.prefix)
	switch {
	case err != nil:
		return err
	case v.head.InCall != (call.ID != 0):
		return v.broken("the head row and the row of the call disagree on whether there is a call")
	case call.ID == 0:
		return nil
	case v.row.Deleted || call.Conv != v.row.ID || call.ID > v.at.Seq:
		return v.broken("a call does not belong to its conversation", "call", call.ID)
	case call.Ongoing() != (call.Participants() > 0):
		return v.broken("a call continues without participants, or has ended with some", "call", call.ID)
	}
	e, err := rows.ReadEntry(v.r, &v.prefix, call.ID)
	if err != nil {
		return err
	}
	if string(e.Sender) != string(call.Caller) || !e.Erased() && rows.StructureOf(&e.View).Call == nil {
		return v.broken("a call does not match its message", "call", call.ID)
	}
	for i, s := range call.Seats {
		if !s.Taken() {
			continue
		}
		if member := v.users[s.User]; member == nil || !v.row.RoleMay(member.Role, rows.Post) || call.SeatOf(s.User) != i {
			return v.broken("a user has two seats in a call, or a seat without the right to post", "user", s.User)
		}
	}
	return nil
}

// checkCallOwners returns an error if a Raft group has a call of a conversation that it does not have.
func checkCallOwners(r fsm.Reader, group uint32) error {
	var places []*rows.Prefix
	err := rows.ScanActiveCalls(r, group, func(key []byte, _ rows.ActiveCall) bool {
		places = append(places, rows.PrefixAt(group, key[fsm.GroupBytes+1:]))
		return true
	})
	if err != nil {
		return err
	}
	for _, p := range places {
		head, _, err := rows.ReadHead(r, p)
		if err != nil {
			return err
		}
		if !head.InCall {
			return invariant.Broken("a stored call belongs to no conversation that is in a call")
		}
	}
	return nil
}
