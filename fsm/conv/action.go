package conv

import (
	"cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// Rejections that several commands share.
var (
	notFound     = fsm.Refuse(chat.NotFound, "")
	badDevice    = fsm.Refuse(chat.Invalid, "the device ID is malformed")
	noMessage    = fsm.Refuse(chat.Invalid, "the message does not exist in this conversation")
	fixedMembers = fsm.Refuse(chat.FixedMembers, "the members of a direct conversation cannot be changed")
)

// action is the context for applying a user's command that appends an entry other than a message. An action is created only for
// the first attempt of a command, not for a retry.
type action struct {
	m      *Machine
	h      *hot
	user   chat.UserID
	role   chat.Role // the role with which the user acts; see [Machine.actingRole]
	device chat.DeviceID
	id     chat.ClientID

	unnamed   bool        // omit the client ID, because a later entry of the same command will carry it
	successor chat.UserID // see [ChangeMembers.Successor]
	unread    bool        // see [ChangeMembers.Unread]
}

// walkAction encodes or decodes the leading fields that are common to all commands that are applied as an [action].
func walkAction(f *fsm.Codec, conv *chat.ConvID, user *chat.UserID, device *chat.DeviceID, id *chat.ClientID) {
	fsm.Text(f, 1, conv)
	fsm.Text(f, 2, user)
	fsm.Text(f, 3, device)
	fsm.ID(f, 4, id)
}

// sameEntry is a function that detects a retry. It receives the existing entry that has the command's client ID, and reports
// whether the command would write that same entry.
type sameEntry func(e *rows.View) bool

// start looks up the conversation and checks the client ID of a command. It returns an action if the command is new.
// Otherwise it returns nil and the command's result, which for a retry is the result of the first attempt.
func (m *Machine) start(conv chat.ConvID, user chat.UserID, device chat.DeviceID, id chat.ClientID, same sameEntry) (*action, fsm.Result, error) {
	h, _, err := m.find([]byte(conv))
	if err != nil || h == nil {
		return nil, notFound, err
	}
	seq, err := m.seen(h, &id, []byte(user))
	if err != nil {
		return nil, fsm.Result{}, err
	}
	if seq != 0 {
		res, err := m.retry(h, seq, []byte(user), same)
		return nil, res, err
	}
	res, err := m.checkNewID(h, []byte(user), &id)
	if err != nil || res.Refused() {
		return nil, res, err
	}
	who, err := m.actingRole(h, []byte(user))
	if err != nil {
		return nil, res, err
	}
	return &action{m: m, h: h, user: cmp.Or(who.user, user), role: who.role, device: device, id: id}, res, nil
}

// keep rejects the action because of the conversation's state, and stores the rejection so that retries get the same result
// (invariant V7: a rejected command never succeeds later).
func (a *action) keep(res fsm.Result) (fsm.Result, error) {
	return a.m.refuse(a.h, []byte(a.user), &a.id, res)
}

func (a *action) refuse(code chat.Code, msg string) (fsm.Result, error) {
	return a.keep(fsm.Refuse(code, msg))
}

func (a *action) write(e rows.View) (fsm.Result, error) {
	e.Sender, e.Device, e.ClientID = []byte(a.user), []byte(a.device), a.id
	if a.unnamed {
		e.ClientID = chat.ClientID{}
	}
	return a.m.write(a.h, a.user, &e)
}

// alter stores the conversation's changed main row and appends an entry that records the change. That entry is an edit of the
// conversation's first entry, and its text is the change as JSON.
func (a *action) alter(change string) (fsm.Result, error) {
	if err := a.m.setConv(a.h); err != nil {
		return fsm.Result{}, err
	}
	return a.write(rows.View{Type: chat.Edit, Target: 1, ContentType: []byte("application/json"), Text: []byte(change)})
}

// alters returns a sameEntry function that matches the entry that [action.alter] writes for the given change.
func alters(change string) sameEntry {
	return func(e *rows.View) bool { return e.Alters() && string(e.Text) == change }
}
