package importer

import (
	"slices"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
)

// This file keeps an import from bringing back a person who was deleted after an earlier import.

var (
	deletedUser   = source.Omitted("users", "deleted after an earlier import; their messages and reactions are not imported again")
	deletedDirect = source.Omitted("conversations", "direct conversations of deleted users")
)

func isDeleted(u *source.User) bool { return u != nil && u.Deleted }

// omitDeletedMembers removes deleted users from a conversation, and reports whether it had any.
func omitDeletedMembers(c *source.Conversation) bool {
	found := isDeleted(c.Creator) || slices.ContainsFunc(c.Members, isDeleted)
	c.Members, c.Admins = slices.DeleteFunc(c.Members, isDeleted), slices.DeleteFunc(c.Admins, isDeleted)
	return found
}

// omitDeletedContent removes the messages and reactions of deleted users.
func omitDeletedContent(messages []source.Message) {
	byDeleted := func(r source.Reaction) bool { return isDeleted(r.User) }
	for i := range messages {
		m := &messages[i]
		m.Reactions = slices.DeleteFunc(m.Reactions, byDeleted)
		if isDeleted(m.Author) {
			m.Deleted, m.Mentions = true, nil
		}
	}
}

// deletedInExport reports whether a message was deleted in the other system. Deleting an account here does not delete its messages.
func deletedInExport(m *source.Message) bool { return m.Deleted && !isDeleted(m.Author) }
