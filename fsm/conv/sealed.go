package conv

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
)

// The rules for what is written in a private conversation. No refusal here is kept (V7). Those for the form follow from the
// command, and a key that is stale stays so: the same id may then come again with a text under the right one.

var (
	notSealed = fsm.Refuse(chat.Forbidden, "a private conversation accepts only end-to-end encrypted content: send it with an SDK")
	staleKey  = fsm.Refuse(chat.StaleKey, "")
)

// DeletedDevice is the device in whose name the service has a deleted user leave.
const DeletedDevice chat.DeviceID = "deleted"

// checkUnder refuses a text that is not under the key which only the present members have.
func (h *hot) checkUnder(key chat.Seq) fsm.Result {
	switch {
	case key == 0:
		return notSealed
	case key != h.Keys.Newest || h.Keys.Closed:
		return staleKey
	}
	return fsm.Result{}
}

// checkSealed holds a message to the rules of its conversation, if that is private.
func (h *hot) checkSealed(v *AppendView) fsm.Result {
	if !chat.IsPrivate(h.ID) {
		return fsm.Result{}
	}
	telling := slices.ContainsFunc(v.Attachments, func(a chat.Attachment) bool { return !a.IsSealed() })
	if telling || len(v.ContentType) > 0 || v.Forward != nil || v.Preview != nil {
		return notSealed
	}
	return h.checkUnder(chat.SealedUnder(v.Text))
}

// checkSealedAct is [Act.check] for a private conversation. Taking something back needs no text, since readers and former
// members cannot make the key that it may need.
func (h *hot) checkSealedAct(c *Act) fsm.Result {
	text := c.Text
	switch {
	case !chat.ValidID(c.Device):
		return badDevice
	case len(text) > chat.TextBytesMax || c.Type != chat.Edit && len(text) > chat.SealedActBytesMax:
		return fsm.Refuse(chat.TooLarge, "the encrypted content is too large: the limit is 400 KB for a message and 1 KB for a reaction or deletion")
	case c.Type < chat.Edit || c.Type > chat.React:
		return fsm.Refuse(chat.Invalid, "unsupported action on a message: it must be an edit, a reaction, or a deletion without text")
	case c.Type != chat.Edit && text == "":
		return fsm.Result{}
	case c.Type == chat.React:
		_, text = chat.CutReaction(text)
	}
	return h.checkUnder(chat.SealedUnder(text))
}

// needsKey reports whether a change of members in a private conversation has to come with a key. Only leaving and removing do
// not, so that nobody can stay in by making keys all the time; nor the new owner whom a deleted one leaves behind.
func (c *ChangeMembers) needsKey() bool {
	return chat.IsPrivate(c.Conv) && slices.ContainsFunc(c.Changes, func(ch chat.Change) bool {
		return ch.Role != chat.NoRole && (ch.Role != chat.Owner || c.Device != DeletedDevice)
	})
}
