package chat

import (
	"cmp"
	"slices"
	"strings"
)

// Note summarizes the edits, deletion, replies and reactions of one message, so that a client can display the
// message without reading the later entries.
type Note struct {
	Seq       Seq        // sequence number of the message
	Text      string     // text of the latest edit; empty if the message was never edited
	Edit      Seq        // sequence number of the latest edit; 0 if none
	EditedMS  int64      // time of the latest edit, in Unix milliseconds
	Erased    bool       // the message was deleted
	Replies   uint64     // number of replies in the thread that the message started
	RepliedMS int64      // time of the latest reply, in Unix milliseconds
	Repliers  []UserID   // the most recent distinct users who replied; at most [RepliersMax]
	Reactions []Reaction // reaction counts, by emoji
	Own       string     // the reaction that the caller's latest React entry added, if any
	OwnOthers []string   // the caller's other reactions, oldest first; see [Note.OwnReactions]

	Preview *LinkPreview // if not nil, replaces the message's link preview; see [Entry.Preview]

	Buttons    []Button // if not nil, replaces the message's buttons; see [Entry.Buttons]
	PollClosed bool     // the message is a poll that has been closed

	Call *CallSummary // the outcome of the call that the message records; nil until the call has ended

	// The remaining fields describe the latest edit. [Entry.Content] combines them with the message.
	ContentType string // if not empty, replaces the message's content type
	Data        Data   // if not empty, replaces the message's custom data
	More        bool   // the message is still being streamed
	Streamed    bool   // the edit continued or finished a streamed message
}

// ReactionBytesMax is the maximum length of a reaction in bytes. The longest emoji takes 35 bytes.
const ReactionBytesMax = 64

// Limits on the reactions to one message at feature level 5. Below it, they are 1 and 20.
const (
	OwnReactionsMax  = 50  // reactions of one user
	ReactionKindsMax = 100 // different reactions; released clients reject a longer list
)

// RepliersMax is the maximum number of users in [Note.Repliers].
const RepliersMax = 3

// Empty reports whether the message has no edits, replies, reactions or preview changes, and is not deleted.
func (n *Note) Empty() bool {
	return n.Edit == 0 && !n.Erased && n.Replies == 0 && len(n.Reactions) == 0 && n.Preview == nil && !n.PollClosed
}

// OwnReactions returns all of the caller's reactions to the message, oldest first.
func (n *Note) OwnReactions() []string {
	all := slices.Clone(n.OwnOthers)
	if n.Own != "" {
		all = append(all, n.Own)
	}
	return all
}

// Reaction is the number of users who reacted to a message with one emoji.
type Reaction struct {
	Text  string // the emoji
	Count uint64 // number of users who chose the emoji
}

// Apply updates the note with a later entry. That entry must be an edit of the message, its deletion, a reaction to
// it, or a reply in its thread. The parameter `self` is the user whose reactions are tracked in Own and OwnOthers.
func (n *Note) Apply(e *Entry, self UserID) {
	if e.Opened != nil && e.Opened.Err != nil && (e.Type == Edit || e.Type == React) {
		return
	}
	switch e.Type {
	case Message:
		n.Replies++
		n.RepliedMS, n.Repliers = e.TimeMS, AddReplier(n.Repliers, e.Sender)
	case Edit:
		s := e.Structure()
		n.Preview, n.PollClosed = cmp.Or(s.Preview, n.Preview), n.PollClosed || s.PollClosed
		if !e.Erased() && !s.AsSent { // an erased edit is always followed by a later edit or the deletion
			n.Text, n.Edit, n.EditedMS = e.Body.Text, e.Seq, e.TimeMS
			n.ContentType, n.Data, n.More, n.Streamed = e.Body.ContentType, s.Data, s.More, s.Streamed
			n.Buttons, n.Call = s.Buttons, s.Call
		}
	case Redact:
		n.Text, n.Edit, n.EditedMS, n.Erased = "", 0, 0, true
		n.Reactions, n.Own, n.OwnOthers, n.Preview = nil, "", nil, nil
		n.ContentType, n.Data, n.More, n.Streamed = "", "", false, false
		n.Buttons, n.PollClosed, n.Call = nil, false, nil
	case React:
		n.Reactions = ReplaceReaction(n.Reactions, e.Body.Title, e.Body.Text)
		if e.Sender == self {
			others := n.OwnReactions()
			if i := slices.Index(others, e.Body.Title); i >= 0 {
				others = slices.Concat(others[:i], others[i+1:]) // nil if none remain, as in a page
			}
			n.Own, n.OwnOthers = e.Body.Text, others
		}
	}
}

// AddReplier returns a copy of the list in which the given user comes first. The copy is truncated to [RepliersMax]
// users.
func AddReplier(list []UserID, user UserID) []UserID {
	others := slices.DeleteFunc(slices.Clone(list), func(u UserID) bool { return u == user })
	return append([]UserID{user}, others[:min(len(others), RepliersMax-1)]...)
}

// SameReaction reports whether two emoji are equal when variation selectors are ignored. Only some keyboards add
// these selectors.
func SameReaction(a, b string) bool {
	bare := func(r rune) rune {
		if r == '\ufe0e' || r == '\ufe0f' {
			return -1
		}
		return r
	}
	return strings.Map(bare, a) == strings.Map(bare, b)
}

// ReplaceReaction returns a copy of the reaction counts in list after one user changed their reaction from the emoji
// `was` to the emoji `text`. An empty string means no reaction.
func ReplaceReaction(list []Reaction, was, text string) []Reaction {
	list = slices.Clone(list)
	at := func(text string) int {
		return slices.IndexFunc(list, func(r Reaction) bool { return r.Text == text })
	}
	if i := at(was); i >= 0 {
		if list[i].Count--; list[i].Count == 0 {
			list = slices.Delete(list, i, i+1)
		}
	}
	if text == "" {
		return list
	}
	i := at(text)
	if i < 0 {
		i = len(list)
		list = append(list, Reaction{Text: text})
	}
	list[i].Count++
	return list
}
