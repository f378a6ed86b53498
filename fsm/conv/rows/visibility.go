package rows

import "github.com/chatnode/chatnode/chat"

// Visibility is how much of an entry a reader may see.
type Visibility uint8

// The results of [Access.Show].
const (
	ShowNothing  Visibility = iota
	ShowBodiless            // the entry has the form of an erased one, so that Merkle roots still verify
	ShowWhole
)

// Show decides how much of the entry seq a reader may see. The argument `edited` is the entry's [chat.Entry.EditedMessage]. An edit
// repeats the content of its message, so its body is visible only if the message is.
func (a Access) Show(seq, edited chat.Seq) Visibility {
	switch {
	case !a.Sees(seq):
		return ShowNothing
	case edited != 0 && !a.Sees(edited):
		return ShowBodiless
	}
	return ShowWhole
}

// Conceal removes the body of an entry, unless the reader may see it.
func (a Access) Conceal(e *chat.Entry) {
	if a.Show(e.Seq, e.EditedMessage()) != ShowWhole {
		*e = e.WithoutBody()
	}
}

// IsContent reports whether an entry is a message, an edit of one, or a reaction. Retention ends these, whereas changes of members, settings
// and keys stay in effect.
func IsContent(e *chat.Entry) bool {
	return e.Type == chat.Message || e.Type == chat.React || e.EditedMessage() != 0
}

// FullAccess returns the access of an owner who has been a member from the start.
func FullAccess() Access { return Access{Role: chat.Owner, Intervals: []Interval{{From: 1}}} }

// Remaining returns an access without the expired entries. Of a deleted conversation, it keeps only the latest entry, which records the
// deletion, even if the background job has not erased the others yet.
func (v *Conv) Remaining(a Access, head chat.Seq) Access {
	gone := v.Trimmed
	if v.Deleted {
		gone.Seq = head
	}
	return Access{Role: a.Role, Intervals: gone.After(a.Intervals, head)}
}
