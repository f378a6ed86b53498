package wire

import (
	"cmp"
	"slices"

	"github.com/chatnode/chatnode/chat"
)

// Check implements [Request].
func (v *KeyRequest) Check() error {
	badUser := slices.ContainsFunc(v.Changes, func(c chat.Change) bool { return !chat.ValidUserID(string(c.User)) })
	return cmp.Or(
		v.checkChange(),
		require(chat.HasKeys(v.Conv), "conv must be an encrypted conversation or a user's key log"),
		require(!badUser, "each item of changes requires a user ID of "+chat.UserIDRule),
		checkStatement(v.Text, v.Boxes),
	)
}

func checkStatement(text string, boxes []chat.Box) error {
	if len(text) > chat.StatementBytesMax || slices.ContainsFunc(boxes, func(b chat.Box) bool { return len(b.Box) > chat.BoxBytesMax }) {
		return tooLarge("a key statement must be at most %d bytes long, and a wrapped key (box) at most %d bytes", chat.StatementBytesMax, chat.BoxBytesMax)
	}
	badBox := slices.ContainsFunc(boxes, func(b chat.Box) bool { return !chat.ValidUserID(b.For) || !chat.IsBase64URL(b.Box) })
	return cmp.Or(
		require(text != "" && chat.IsBase64URL(text), "text must be a key statement in base64url; use an SDK to create it"),
		require(!badBox, "each item of boxes requires a user or device ID in its for field, and a base64url wrapped key in its box field"),
	)
}

// checkPrivate applies the additional rules for creating an end-to-end encrypted conversation.
func (v *CreateRequest) checkPrivate() error {
	if !chat.IsPrivate(v.Conv) {
		return nil
	}
	return cmp.Or(
		require(v.Kind == chat.Direct || v.Kind == chat.Group && chat.IsPrivateGroup(v.Conv),
			"an encrypted conversation must be a direct conversation, or a group whose ID is d~~ followed by a name without ~"),
		checkStatement(v.Text, v.Boxes),
	)
}

// Check implements [Request].
func (v *KeysRequest) Check() error {
	badConv := slices.ContainsFunc(v.Of, func(o KeysOf) bool { return !chat.ValidConvID(o.Conv) || !chat.HasKeys(o.Conv) })
	return require(len(v.Of) > 0 && !badConv, "the field named of must list 1 to 200 encrypted conversations or user key logs")
}
