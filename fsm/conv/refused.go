package conv

import (
	"bytes"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/invariant"
)

// checkNewID refuses a client id that is in no entry if it is too old or too far ahead, or was refused before.
func (m *Machine) checkNewID(h *hot, user []byte, id *chat.ClientID) (fsm.Result, error) {
	res := m.checkID(h, id)
	if m.ahead(h) && !res.Refused() {
		var err error
		if res, err = m.checkForgotten(h, id, user); err != nil {
			return res, err
		}
	}
	if res.Refused() {
		return m.mask(h, user, res)
	}
	if h.Refusers == 0 {
		return res, nil
	}
	at := h.place(user)
	if at >= 0 && h.roles[at].clean {
		return res, nil
	}
	var list rows.Refusals
	found, err := rows.Get(m.tx.W, rows.Named(&h.Prefix, rows.KindRefused, user), &list)
	if at >= 0 {
		h.roles[at].clean = !found // saves this read for the member's next messages
	}
	i := slices.IndexFunc(list, func(r rows.Refusal) bool { return r.ID == *id })
	if err != nil || i < 0 && !m.mayBeEvicted(list, id) {
		return res, err
	}
	if m.tx.Level >= fsm.Level2 { // it may be an edit of a deleted message
		m.tx.EraseCommand()
	}
	if i < 0 {
		return m.mask(h, user, fsm.Refuse(chat.Expired, "too many later requests were rejected, so this one may have been too: send it again with a new client ID"))
	}
	if list[i].Code == chat.NotFound { // in the words of a conversation that does not exist
		return notFound, nil
	}
	return fsm.Refuse(list[i].Code, "an earlier request with this client ID was rejected: send it again with a new client ID").
		WithReason(list[i].Reason).WithArgs(list[i].Args), nil
}

// mayBeEvicted reports whether a rejection of id may have been displaced from the list. A client that keeps sending fills the list within
// seconds, while a copy of an earlier request can wait behind a broken link for minutes.
func (m *Machine) mayBeEvicted(list rows.Refusals, id *chat.ClientID) bool {
	if _, timed := id.TimeMS(); !timed || len(list) < rows.RefusalsMax || m.tx.Level < fsm.Level7 || m.extending {
		return false
	}
	later := false
	for _, r := range list {
		if ms, timed := r.ID.TimeMS(); timed && ms <= m.tx.TimeMS { // a device whose clock is ahead must not lock the others out
			if later = bytes.Compare(r.ID[:], id[:]) > 0; !later {
				break
			}
		}
	}
	return later
}

// mask hides a refusal from a user who never was a member, who could tell by it that the conversation exists (V8).
func (m *Machine) mask(h *hot, user []byte, res fsm.Result) (fsm.Result, error) {
	if !m.tx.Want || h.Open || m.kind != rows.ByUser || h.place(user) >= 0 {
		return res, nil
	}
	_, known, err := rows.ReadMember(m.tx.W, &h.Prefix, user)
	res.Masked = !known
	return res, err
}

// refuse refuses a command for good, and keeps the answer. It is for refusals that
// follow from the state only.
func (m *Machine) refuse(h *hot, user []byte, id *chat.ClientID, res fsm.Result) (fsm.Result, error) {
	if !m.tx.Level.ValidUserID(string(user)) || m.extending { // an import must not displace the user's own rejections
		return res, nil
	}
	if !slices.Contains(rows.KeptCodes[:], res.Code) {
		return fsm.Result{}, invariant.Broken("cannot store the rejection of a request: the row format does not support its error code", "code", res.Code)
	}
	var list rows.Refusals
	key := rows.Named(&h.Prefix, rows.KindRefused, user)
	found, err := rows.Get(m.tx.W, key, &list)
	if err == nil && !found {
		err = m.countRefuser(h, key)
	}
	if err != nil {
		return res, err
	}
	if len(list) == rows.RefusalsMax {
		list = list[1:]
	}
	stored := rows.Refusal{ID: *id, Code: res.Code}
	if m.tx.Level >= fsm.Level4 {
		stored.Reason, stored.Args = res.Reason()
	}
	list = append(list, stored)
	if at := h.place(user); at >= 0 {
		h.roles[at].clean = false
	}
	return res, m.put(key, &list)
}

// membersOnly refuses a change by who is no member. He must not learn that the conversation
// is there, unless it is open and he reads it anyway.
func (h *hot) membersOnly() fsm.Result {
	if h.Open {
		return fsm.Refuse(chat.Forbidden, "only members can do this: join the conversation first").WithReason(chat.ReasonNotJoined)
	}
	return notFound
}

// countRefuser makes room for one more user with refusals.
func (m *Machine) countRefuser(h *hot, key []byte) error {
	if h.Refusers < rows.RefusersMax {
		h.Refusers++
		return m.setConv(h)
	}
	lower, upper := h.Prefix.Key(nil, rows.KindRefused), h.Prefix.Key(nil, rows.KindRefused+1)
	gone, err := rows.Keys(m.tx.W, key, upper, 1)
	if err == nil && gone == nil {
		gone, err = rows.Keys(m.tx.W, lower, upper, 1)
	}
	if err != nil {
		return err
	}
	if gone == nil {
		return invariant.Broken("a conversation counts users with stored rejected requests, but no such request is stored", "conv", h.ID, "count", h.Refusers)
	}
	return m.tx.W.Delete(gone[0])
}
