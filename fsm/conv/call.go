package conv

import (
	"math"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
)

// This file applies the commands of voice and video calls. A call is one row ([rows.ActiveCall]) and one message (see callmessage.go).
// Its times are those of the Raft log, not of the conversation's entries, which stay in the future after a wrong clock.

var (
	callEnded = fsm.Refuse(chat.Invalid, "this call has ended").WithReason(chat.ReasonCallEnded)
	callFull  = fsm.Refuse(chat.MemberLimit, "this call has reached the limit of 12 participants: try again when somebody has left").
			WithReason(chat.ReasonCallFull).WithArgs(chat.Args{Limit: chat.CallSeatsMax})
	callOnOtherDevice = fsm.Refuse(chat.AlreadyMember, "you are in this call on another device: set take_over to move it to this one").
				WithReason(chat.ReasonCallAnsweredElsewhere)
	callHasOtherHost = fsm.Refuse(chat.Conflict, "another server has become the host of this call").WithReason(chat.ReasonCallSeatLost)
)

// check validates what does not depend on the conversation's state.
func (c *JoinCall) check(kind rows.ActorKind) fsm.Result {
	switch {
	case kind != rows.ByUser:
		return fsm.Refuse(chat.Forbidden, "the application role cannot take part in a call: use a member's token")
	case chat.IsPrivate(c.Conv) || chat.KeyLogUser(c.Conv) != "":
		return fsm.Refuse(chat.Invalid, "an end-to-end encrypted conversation has no calls, because the server could read their media")
	case c.Conv == chat.SavedID(c.User):
		return fsm.Refuse(chat.Invalid, "you cannot call yourself")
	case !chat.ValidID(c.Device):
		return badDevice
	case c.Direct != "" && c.Conv != chat.DirectID(c.User, c.Direct):
		return fsm.Refuse(chat.Invalid, "the conversation ID does not match the direct conversation between the caller and the recipient")
	}
	return fsm.Result{}
}

// joinCall applies [JoinCall].
func (m *Machine) joinCall(c *JoinCall) (fsm.Result, error) {
	if res := c.check(m.kind); res.Refused() {
		return res, nil
	}
	h, _, err := m.find([]byte(c.Conv))
	if err != nil {
		return fsm.Result{}, err
	}
	if h == nil && c.Direct != "" && c.Call == 0 {
		return m.startCall(c)
	}
	a, res, err := m.start(c.Conv, c.User, c.Device, c.ClientID, isCallMessage)
	if a == nil {
		return res, err
	}
	if res, err = m.mayPost(h, []byte(a.user), a.role); err != nil {
		return res, err
	} else if res.Refused() {
		return a.keep(res)
	}
	call, err := m.activeCall(h)
	if err != nil {
		return res, err
	}
	call.Expire(m.tx.TimeMS) // the leader's job may not have noticed yet
	switch {
	case call.Ongoing() && (c.Call == 0 || c.Call == call.ID):
		return a.takeSeat(&call, c.TakeOver)
	case c.Call != 0:
		return a.keep(callEnded)
	case call.ID != 0:
		return a.replaceCall(&call, c)
	}
	return m.startCall(c)
}

// takeSeat seats the user in an ongoing call. A device may always replace its own seat, as it does after the page has been reloaded.
func (a *action) takeSeat(call *rows.ActiveCall, takeOver bool) (fsm.Result, error) {
	i := call.SeatOf(a.user)
	switch {
	case i < 0:
		i = slices.IndexFunc(call.Seats[:], func(s rows.Seat) bool { return !s.Taken() })
	case call.Seats[i].ID == a.id:
		return fsm.Result{}, nil
	case call.Seats[i].Device != a.device && !takeOver:
		return a.keep(callOnOtherDevice)
	}
	if i < 0 {
		return a.keep(callFull)
	}
	call.Take(i, rows.Seat{User: a.user, Device: a.device, ID: a.id, AliveMS: a.m.tx.TimeMS})
	return fsm.Result{}, a.m.storeCall(a.h, call)
}

// replaceCall records the outcome of a call that has ended, and starts the next one.
func (a *action) replaceCall(ended *rows.ActiveCall, c *JoinCall) (fsm.Result, error) {
	m, h := a.m, a.h
	if h.SlowMode() > 0 && !a.may(rows.ExceedLimits) { // checked first, because a rejected command must append nothing
		if res, err := m.slowed(h, []byte(a.user)); err != nil || res.Refused() {
			return res, err
		}
	}
	if _, err := m.withOwnSalt(1, func() (fsm.Result, error) { return fsm.Result{}, m.closeCall(h, ended, chat.CallMissed) }); err != nil {
		return fsm.Result{}, err
	}
	return m.startCall(c)
}

// startCall appends the message of a new call, under the rules of any other message, and seats the caller.
func (m *Machine) startCall(c *JoinCall) (fsm.Result, error) {
	summary := chat.CallSummary{Video: c.Video}
	res, err := m.append(&AppendView{
		Conv: []byte(c.Conv), Sender: []byte(c.User), Device: []byte(c.Device), ClientID: c.ClientID, Direct: []byte(c.Direct),
		Text: []byte(callText(&summary)), KeepUnread: true, call: &summary,
	})
	if err != nil || res.Refused() {
		return res, err
	}
	h, now := m.hot.get([]byte(c.Conv)), m.tx.TimeMS
	call := rows.ActiveCall{Conv: h.ID, ID: h.Seq, Caller: c.User, Video: c.Video, StartedMS: now, AloneMS: now}
	if h.Kind != chat.Channel && h.Members > 1 && h.Members <= chat.CallSeatsMax {
		call.RingUntilMS = now + chat.CallRingTime.Milliseconds()
	}
	call.Take(0, rows.Seat{User: c.User, Device: c.Device, ID: c.ClientID, AliveMS: now})
	return res, m.storeCall(h, &call)
}

// leaveCall applies [LeaveCall].
func (m *Machine) leaveCall(c *LeaveCall) (res fsm.Result, err error) {
	h, call, err := m.findCall(c.Conv, c.Call)
	if err != nil || h == nil {
		return notFound, err
	}
	who, err := h.role(m.tx.W, []byte(c.User))
	if err != nil || who.role == chat.NoRole {
		return h.membersOnly(), err
	}
	if !call.Ongoing() {
		return res, nil
	}
	if i := call.SeatWithID(c.User, c.SeatID); i >= 0 {
		call.Free(i, m.tx.TimeMS)
		return res, m.settleCall(h, &call)
	}
	declines := c.SeatID.IsZero() && call.SeatOf(c.User) < 0
	if !declines || !call.Decline(c.User) {
		return res, nil
	}
	if call.AnsweredMS == 0 && len(call.Declined) >= h.Members-1 {
		call.End(m.tx.TimeMS)
		return res, m.closeCall(h, &call, chat.CallDeclined)
	}
	return res, m.storeCall(h, &call)
}

// hostCall applies [HostCall].
func (m *Machine) hostCall(c *HostCall) (fsm.Result, error) {
	if c.Host.Node == "" || len(c.Host.Node) > math.MaxUint8 || len(c.Host.URL) > rows.CallHostURLBytesMax {
		return fsm.Refuse(chat.Invalid, "the host of a call needs an ID of at most 255 bytes, and a URL of at most 2,048 bytes"), nil
	}
	h, call, err := m.findCall(c.Conv, c.Call)
	if err != nil || !call.Ongoing() {
		return callEnded, err
	}
	if call.Epoch == c.Epoch {
		call.Host, call.Epoch = c.Host, c.Epoch+1
		err = m.storeCall(h, &call)
	}
	return resultWith(&call), err
}

// renewCall applies [RenewCall]. Lists show nothing that it changes, so it leaves the head row alone.
func (m *Machine) renewCall(c *RenewCall) (fsm.Result, error) {
	h, call, err := m.findCall(c.Conv, c.Call)
	switch {
	case err != nil || !call.Ongoing():
		return callEnded, err
	case call.Epoch != c.Epoch:
		return callHasOtherHost, nil
	}
	for i := range call.Seats {
		if s := &call.Seats[i]; s.Taken() && slices.Contains(c.Seats, s.ID) {
			s.AliveMS = m.tx.TimeMS
		}
	}
	return resultWith(&call), m.put(h.Prefix.ActiveCallKey(), &call)
}

func resultWith(call *rows.ActiveCall) fsm.Result {
	return fsm.Result{Data: flat.Encode(nil, call.Walk)}
}

// expireCall applies [ExpireCall].
func (m *Machine) expireCall(c *ExpireCall) (res fsm.Result, err error) {
	h, call, err := m.findCall(c.Conv, c.Call)
	if err != nil || call.ID == 0 {
		return res, err
	}
	if call.Ongoing() && !call.Expire(m.tx.TimeMS) {
		return res, nil
	}
	return res, m.settleCall(h, &call)
}

// reviewCall follows every accepted command other than a message, and frees the seats of those who have lost the right to post. Asking
// here covers removals, bans, restrictions, roles, permissions, blocks and archiving alike.
//
// If that ends the call, the leader's job records the outcome. An entry here would derive a secret seed from a salt that the command's
// own entry may have published; see [writtenAlone].
func (m *Machine) reviewCall(tag fsm.Tag, body []byte) error {
	f := fsm.ReadFields(body)
	changesNoRights := tag == fsm.TagMarks || tag == fsm.TagRenewCall // the frequent ones
	if m.tx.Level < fsm.Level9 || changesNoRights {
		return nil
	}
	if !tag.Keyed() || !f.Next() {
		return nil
	}
	h, _, err := m.lookUp(f.Bytes())
	if err != nil || h == nil || !h.inCall {
		return err
	}
	if h.Deleted {
		return m.deleteCall(h)
	}
	call, err := m.activeCall(h)
	if err != nil {
		return err
	}
	if changed, err := m.enforceCallRights(h, &call); err != nil || !changed {
		return err
	}
	return m.storeCall(h, &call)
}

// enforceCallRights removes from a call the participants who cannot post, and forgets that former members have declined it.
func (m *Machine) enforceCallRights(h *hot, call *rows.ActiveCall) (changed bool, _ error) {
	defer m.actAs(rows.ByUser, "")() // the command's caller may be the application
	for i := range call.Seats {
		if !call.Seats[i].Taken() {
			continue
		}
		user := []byte(call.Seats[i].User)
		who, err := h.role(m.tx.W, user)
		if err != nil {
			return false, err
		}
		res, err := m.mayPost(h, user, who.role)
		if err != nil {
			return false, err
		}
		if res.Refused() {
			call.Free(i, m.tx.TimeMS)
			changed = true
		}
	}
	for i, user := range slices.Backward(call.Declined) {
		who, err := h.role(m.tx.W, []byte(user))
		if err != nil {
			return false, err
		}
		if who.role == chat.NoRole {
			call.Declined, changed = slices.Delete(call.Declined, i, i+1), true
		}
	}
	return changed, nil
}

// findCall returns a conversation, which may be nil, and its call if that has the given ID.
func (m *Machine) findCall(conv chat.ConvID, id chat.Seq) (*hot, rows.ActiveCall, error) {
	h, _, err := m.find([]byte(conv))
	if err != nil || h == nil {
		return nil, rows.ActiveCall{}, err
	}
	call, err := m.activeCall(h)
	if call.ID != id {
		call = rows.ActiveCall{}
	}
	return h, call, err
}

func (m *Machine) activeCall(h *hot) (rows.ActiveCall, error) {
	if !h.inCall {
		return rows.ActiveCall{}, nil
	}
	return rows.ReadActiveCall(m.tx.W, &h.Prefix)
}

// settleCall stores a call that continues, and closes one that has ended.
func (m *Machine) settleCall(h *hot, call *rows.ActiveCall) error {
	if call.Ongoing() {
		return m.storeCall(h, call)
	}
	return m.closeCall(h, call, chat.CallMissed)
}

// storeCall writes a call's row, and updates the members' lists.
func (m *Machine) storeCall(h *hot, call *rows.ActiveCall) error {
	h.inCall = true
	m.headChanged(h)
	return m.put(h.Prefix.ActiveCallKey(), call)
}

func (m *Machine) deleteCall(h *hot) error {
	h.inCall = false
	m.headChanged(h)
	return m.tx.W.Delete(h.Prefix.ActiveCallKey())
}

// DueCalls returns the commands for at most `most` calls of a Raft group that have ended or reached a time limit, and reports whether the
// group has any call. It skips the slots that the group does not serve.
func DueCalls(r fsm.Reader, group uint32, nowMS int64, most int) (due []ExpireCall, anyCall bool, _ error) {
	holding, err := fsm.ReadHolding(r, group)
	if err != nil {
		return nil, false, err
	}
	err = rows.ScanActiveCalls(r, group, func(_ []byte, call rows.ActiveCall) bool {
		anyCall = true
		isDue := !call.Ongoing() || call.Expire(nowMS)
		if isDue && holding.ServesKey(string(call.Conv)) {
			due = append(due, ExpireCall{Conv: call.Conv, Call: call.ID})
		}
		return len(due) < most
	})
	return due, anyCall, err
}
