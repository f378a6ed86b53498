package liveview

import (
	"context"
	"maps"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/fanout"
	"github.com/chatnode/chatnode/service/queries"
	"github.com/chatnode/chatnode/service/subscription"
)

// news is the meaning of some consecutive entries. Viewers share it, so it is immutable.
type news struct {
	entries []*chat.Entry
	bytes   int // the approximate size of the entries

	head     chat.Seq // the last entry
	arrivals []arrival
	changes  []entryChange
	resets   bool // an entry changes what the viewer may see, or when messages expire

	people   profiles // of the users whom the arrivals name
	departed []string // the keys of the removed members' receipts
}

// entryBytes is the approximate size of an entry without its content.
const entryBytes = 256

// isOf reports whether the news has the same entries as an event. The content of an entry may have been deleted or replaced in the meantime,
// or be hidden from one of the viewers.
func (n *news) isOf(from *subscription.Event) bool {
	if n.head != from.To || len(n.entries) != from.Len() {
		return false
	}
	for i, a := range n.entries {
		if b := from.Entry(i); a != b && !sameEntry(a, b) {
			return false
		}
	}
	return true
}

func sameEntry(a, b *chat.Entry) bool {
	sameContent := a.Body.Text == b.Body.Text && a.Body.Title == b.Body.Title && a.Body.ContentType == b.Body.ContentType
	return a.Seq == b.Seq && a.BodyHash == b.BodyHash && sameContent
}

// arrival is a new message or system message.
type arrival struct {
	sender     chat.UserID
	thread     chat.Seq
	threadOnly bool
	item       []byte
}

// entryChange identifies a message and the entry that has changed it.
type entryChange struct {
	message, by chat.Seq
	deletes     bool
}

func (s *Service) interpret(ctx context.Context, key roomKey, entries []*chat.Entry) *news {
	n := &news{entries: entries, people: make(profiles)}
	var shown []*chat.Entry
	var users []chat.UserID
	for _, e := range entries {
		n.head = e.Seq
		n.bytes += entryBytes + len(e.Body.Text) + len(e.Body.Title)
		n.changes = appendChanges(n.changes, e)
		n.departed = appendDeparted(n.departed, e)
		n.resets = n.resets || needsReset(e)
		if e.Type == chat.Message || isSystemMessage(e) {
			shown, users = append(shown, e), append(users, usersOf(e)...)
		}
	}
	n.changes = withoutRepeats(n.changes)
	maxAge := nameAgeInUpdate
	if len(n.departed) > 0 { // a member may have left because they were erased
		maxAge = 0
	}
	maps.Copy(n.people, s.people.find(ctx, anyMember, users, maxAge)) // even a guest may see who writes or joins in their presence
	for _, e := range shown {
		p := post{entry: e, version: e.Seq}
		if e.Type == chat.Message {
			p.current = queries.CurrentOf(e, &p.note)
			p.current.Bot = p.current.Bot || n.people[e.Sender].Bot
		}
		n.arrivals = append(n.arrivals, arrival{e.Sender, e.Thread(), e.ThreadOnly, p.render(nil, key.retentionMS)})
	}
	return n
}

// appendChanges appends the messages that have to be read because of an entry.
func appendChanges(list []entryChange, e *chat.Entry) []entryChange {
	if e.Erased() {
		list = append(list, entryChange{message: e.Seq, by: e.Seq})
	}
	switch {
	case e.Type == chat.Message && e.Target != 0:
		return append(list, entryChange{message: e.Thread(), by: e.Seq}) // which counts its replies
	case e.Target > 1: // entry 1 stands for the conversation's settings
		return append(list, entryChange{e.Target, e.Seq, e.Type == chat.Redact})
	}
	return list
}

// withoutRepeats keeps only the first and the last of the changes that have the same effect, so that a burst costs each viewer little.
func withoutRepeats(changes []entryChange) (kept []entryChange) {
	effect := func(c entryChange) entryChange { return entryChange{message: c.message, deletes: c.deletes} }
	last := make(map[entryChange]int)
	for i, c := range changes {
		last[effect(c)] = i
	}
	seen := make(map[entryChange]bool)
	for i, c := range changes {
		if !seen[effect(c)] || last[effect(c)] == i {
			kept = append(kept, c)
		}
		seen[effect(c)] = true
	}
	return kept
}

// appendDeparted appends the receipt keys of the members whom an entry removes.
func appendDeparted(keys []string, e *chat.Entry) []string {
	if e.Type != chat.MemberRemoved {
		return keys
	}
	for _, c := range e.Body.Changes {
		keys = append(keys, receiptKey(c.User))
	}
	return keys
}

// needsReset reports whether an entry may change any number of items.
func needsReset(e *chat.Entry) bool {
	return fanout.ChangesAccess(e) || fanout.ChangesSetting(e, "retention_ms")
}
