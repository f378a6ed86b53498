package liveview

import (
	"context"
	"maps"
	"strings"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/fanout"
	"github.com/chatnode/chatnode/service/queries"
	"github.com/chatnode/chatnode/wire"
)

// news is the meaning of one frame of a session. Viewers share it, so it is immutable.
type news struct {
	text string

	start    chat.Seq // in the first frame, the entry after which the subscription begins
	head     chat.Seq // the latest entry that the frame covers; 0 if it has none
	arrivals []arrival
	changes  []entryChange
	resets   bool // the frame changes what the viewer may see, or when messages expire

	people   profiles // of the users whom the arrivals name
	receipts [][]byte
	departed []string // the keys of the removed members' receipts
	typists  []chat.UserID

	err error // the viewer has lost access, or the session has failed or closed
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

func (s *Service) decode(ctx context.Context, key roomKey, text string) (*news, error) {
	n := &news{text: text, people: make(profiles)}
	for d := wire.NewDecoder(text); d.Next(); {
		var r wire.Reply
		if err := d.Reply(&r); err != nil {
			return nil, chat.E("live", chat.Internal, "", err)
		}
		switch r.Type {
		case wire.Subscribed:
			n.start, n.head = r.Head, r.Head
		case wire.Entries:
			s.addEntries(ctx, n, key, r.Entries)
		case wire.MarksType:
			for _, m := range r.Marks {
				n.receipts = append(n.receipts, renderReceipt(m))
			}
		case wire.Typing:
			n.typists = append(n.typists, r.User)
		case wire.Unsubscribed:
			n.err = errRemoved()
		case wire.Error, wire.Bye:
			n.err = &chat.Error{Code: r.Code, Reason: r.Reason, Args: r.Args, Msg: r.Message, RetryAfter: time.Duration(r.RetryAfterMS) * time.Millisecond}
		}
	}
	return n, nil
}

func (s *Service) addEntries(ctx context.Context, n *news, key roomKey, entries []chat.Entry) {
	var shown []*chat.Entry
	var users []chat.UserID
	for i := range entries {
		e := &entries[i]
		e.Conv, n.head = key.conv, e.Seq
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
}

// appendChanges appends the messages that have to be read because of an entry.
func appendChanges(list []entryChange, e *chat.Entry) []entryChange {
	if e.Erased() { // a frame does not tell whether it was a message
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
	return fanout.ChangesAccess(e) || changesSettings(e) && strings.Contains(e.Body.Text, `"retention_ms":`)
}
