package fsmtest

import (
	"fmt"
	"maps"
	"reflect"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
)

// Refusal is the answer to a client id that was refused.
type Refusal struct {
	ID   chat.ClientID
	Code chat.Code

	// From feature level 4, a retry gets the reason that the state machine gave for the first attempt.
	Reason chat.Reason
	Args   chat.Args
}

const refusalsPerUser = 64

// storedRejection is the message with which the model marks the result of a retry whose rejection was stored.
const storedRejection = "stored rejection"

// checkRetryReason checks that a retry gets the stored reason.
func checkRetryReason(got, want fsm.Result) error {
	reason, args := got.Reason()
	if wantReason, wantArgs := want.Reason(); want.Msg == storedRejection && (reason != wantReason || args != wantArgs) {
		return fmt.Errorf("the retry got the reason %q %+v, want %q %+v", reason, args, wantReason, wantArgs)
	}
	return nil
}

// refuse refuses a command for what the conversation is now, for good.
func (m *Model) refuse(cmd fsm.Command, code chat.Code) fsm.Result {
	const users = 1024
	e := origin(cmd)
	c, user, id := m.Convs[e.Conv], e.Sender, e.ClientID
	if !m.user(user) {
		return refuse(code)
	}
	if c.Refused == nil {
		c.Refused = map[chat.UserID][]Refusal{}
	}
	if len(c.Refused[user]) == 0 && len(c.Refused) == users {
		names := slices.Sorted(maps.Keys(c.Refused))
		at, _ := slices.BinarySearch(names, user)
		delete(c.Refused, names[at%users])
	}
	stored := Refusal{ID: id, Code: code}
	if m.level >= fsm.Level4 {
		stored.Reason, stored.Args = m.got.Reason()
	}
	list := append(c.Refused[user], stored)
	c.Refused[user] = list[max(0, len(list)-refusalsPerUser):]
	return refuse(code)
}

// told is the code by which a caller hears of an answer: who never was a member hears
// of nothing but that there is no such conversation.
func (m *Model) told(cmd fsm.Command, code chat.Code) chat.Code {
	id, user := origin(cmd).Conv, origin(cmd).Sender
	message, _ := cmd.(conv.Append)
	switch tag := cmd.Tag(); {
	case m.rights.App, tag == fsm.TagReport:
		return code
	case id == "", tag.Creates(), message.Direct != "", tag == fsm.TagDelete && m.Deleted[id] != nil:
		return code
	case tag == fsm.TagPostWebhook, tag == fsm.TagReject && cmd.(conv.Reject).Direct != "":
		return code
	case tag == fsm.TagJoin && code == chat.OK: // includes automatic joins without effect, whose result only the server sees
		return code
	case tag == fsm.TagAccept && (code == chat.MemberLimit || code == chat.Forbidden): // the code has told that the conversation exists
		return code
	}
	if c := m.Convs[id]; c != nil && (c.Shown().Open || c.Standings()[user] != nil) {
		return code
	}
	return chat.NotFound
}

// origin is the part of a command's entry that says where it comes from; zero for a command without a client id.
func origin(cmd fsm.Command) (e chat.Entry) {
	switch c := cmd.(type) {
	case conv.Revise:
		cmd = c.Act
	case conv.Edit:
		cmd = c.Act
	case conv.ReplacePreview:
		cmd = c.SetPreview
	case conv.AlterWithPermissions:
		cmd = c.Alter
	case conv.CreateWithPermissions:
		cmd = c.Create
	}
	v := reflect.ValueOf(cmd)
	if v.FieldByName("ClientID").IsValid() {
		e.Conv, e.Sender = first[chat.ConvID](v), first[chat.UserID](v)
		e.Device, e.ClientID = first[chat.DeviceID](v), first[chat.ClientID](v)
	}
	return e
}

// first is the first field of a type.
func first[T any](v reflect.Value) (none T) {
	for _, field := range v.Fields() {
		if value, ok := reflect.TypeAssert[T](field); ok {
			return value
		}
	}
	return none
}

// entry is the entry that a command writes.
func entry(cmd fsm.Command, typ chat.EntryType, target chat.Seq, body chat.Body) chat.Entry {
	e := origin(cmd)
	e.Type, e.Target, e.Body = typ, target, body
	return e
}

// retried answers a command whose conversation is missing, or whose client id is known or unusable.
func (c *Conversation) retried(
	level fsm.Level, ms int64, user chat.UserID, id chat.ClientID, got fsm.Result, differs func(*chat.Entry) bool,
) (fsm.Result, bool) {
	if c == nil {
		return refuse(chat.NotFound), true
	}
	if e := c.find(ms, user, id, got); e != nil {
		if differs(e) {
			return refuse(chat.Conflict), true
		}
		return c.ack(e.Seq, true), true
	}
	code := c.badID(id, ms)
	var past []string // the rejected IDs that have a time, which is not in the future
	for _, r := range c.Refused[user] {
		if at, timed := r.ID.TimeMS(); timed && at <= ms {
			past = append(past, r.ID.String())
		}
		if r.ID == id && code == chat.OK {
			return fsm.Refuse(r.Code, storedRejection).WithReason(r.Reason).WithArgs(r.Args), true
		}
	}
	_, timed := id.TimeMS()
	if code == chat.OK && level >= fsm.Level7 && timed && len(c.Refused[user]) == refusalsPerUser && past != nil && id.String() < slices.Min(past) {
		code = chat.Expired
	}
	return refuse(code), code != chat.OK
}
