package conv

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
)

// Rejections of content in end-to-end encrypted conversations. Other rejections are stored so that retries are rejected too
// (invariant V7). These rejections are not stored, because a retry of the same command always gets the same result: format
// errors depend only on the command, and a stale key stays stale. The client may therefore reuse the client ID after encrypting
// the message with the current key.

var (
	notSealed = fsm.Refuse(chat.Forbidden, "an encrypted conversation accepts only end-to-end encrypted content: send it with an SDK")
	staleKey  = fsm.Refuse(chat.StaleKey, "")
)

// DeletedDevice is the device ID that the server uses when it removes a deleted user from conversations.
const DeletedDevice chat.DeviceID = "deleted"

// checkUnder rejects content unless it is encrypted with the latest key and no member has left since that key was
// created.
func (h *hot) checkUnder(key chat.Seq) fsm.Result {
	switch {
	case key == 0:
		return notSealed
	case key != h.Keys.Newest || h.Keys.Closed:
		return staleKey
	}
	return fsm.Result{}
}

// checkSealed rejects a message for an end-to-end encrypted conversation if it has plaintext parts or uses a stale key.
// It accepts any message for other conversations.
func (h *hot) checkSealed(v *AppendView) fsm.Result {
	if !chat.IsPrivate(h.ID) {
		return fsm.Result{}
	}
	telling := slices.ContainsFunc(v.Attachments, func(a chat.Attachment) bool { return !a.IsSealed() })
	if telling || len(v.ContentType) > 0 || v.Forward != nil || v.Preview != nil || v.Data != "" || v.Rewritten || !v.Controls.empty() {
		return notSealed
	}
	return h.checkUnder(chat.SealedUnder(v.Text))
}

// checkSealedAct replaces [Act.check] in an end-to-end encrypted conversation. Deleting a message or removing a reaction needs
// no encrypted text. Encrypted text is optional there because encrypting might require a new key, which read-only members and
// former members cannot create.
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

// needsKey reports whether a member change in an end-to-end encrypted conversation must be made with a [Key] command. Leaving
// and removing a member need no new key, so that a member cannot block their own removal by constantly creating keys.
// Appointing the successor of a deleted owner needs no new key either.
func (c *ChangeMembers) needsKey() bool {
	return chat.IsPrivate(c.Conv) && slices.ContainsFunc(c.Changes, func(ch chat.Change) bool {
		return ch.Role != chat.NoRole && (ch.Role != chat.Owner || c.Device != DeletedDevice)
	})
}
