package importer

import (
	"hash/maphash"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
	"github.com/chatnode/chatnode/wire/imports"
)

// This file finds the messages of an export among the stored ones. A message is identified by its original time, which is all that remains
// of it after a deletion. The sender and the text only distinguish messages with the same time.

// fileReplyRef marks a reply that adds attachments to a message.
const fileReplyRef = 1

// refOf returns the [imports.Entry.Ref] of a message with the given time in the export, which need not be valid.
func refOf(timeUS int64) uint64 { return uint64(min(max(timeUS, fileReplyRef+1), imports.RefMax)) }

var textSeed = maphash.MakeSeed()

// textHash identifies a text within this process, without what the importer adds to it.
func textHash(text string) uint64 {
	text, _ = cutNotes(text)
	if text == emptyText {
		text = ""
	}
	return maphash.String(textSeed, text)
}

// identity is a message's ref, or its time if it was imported without one.
type identity struct {
	ref    uint64
	timeMS int64
}

func (m *storedMessage) identity() identity {
	if m.ref == 0 {
		return identity{timeMS: m.timeMS}
	}
	return identity{ref: m.ref}
}

// likeness has the properties that one round of matching compares.
type likeness struct {
	identity
	sender chat.UserID
	text   uint64
}

// candidate is a part of an exported message that has no stored counterpart yet.
type candidate struct {
	*source.Message
	text  uint64
	found **storedMessage
}

// match returns the stored entry of each part of each message, or nil for a new one. It returns nil if no messages are stored.
func (st *stored) match(messages []source.Message) (found [][]*storedMessage) {
	if len(st.messages) == 0 {
		return nil
	}
	found = make([][]*storedMessage, len(messages))
	var open []candidate
	rest := slices.Clone(st.messages)
	for i := range messages {
		m, parts := &messages[i], partsOf(&messages[i])
		found[i] = make([]*storedMessage, len(parts))
		for j := range parts {
			text := textHash(parts[j].text)
			if len(rest) > 0 && rest[0].ref == m.Ref && rest[0].sender == m.Author.Account && rest[0].text.imported == text && !rest[0].erased {
				found[i][j], rest[0].matched, rest = rest[0], true, rest[1:] // the unchanged beginning needs no search
				continue
			}
			open = append(open, candidate{m, text, &found[i][j]})
		}
	}
	for _, by := range []criteria{{sender: true, text: true}, {text: true}, {sender: true}, {}} {
		open = by.match(open, rest)
		rest = slices.DeleteFunc(rest, func(m *storedMessage) bool { return m.matched })
	}
	st.matchMisdated(open, rest)
	return found
}

// matchMisdated finds the messages with a time in the future that were imported without a ref. They were given the time of that export's
// last message, which is different in a later export.
func (st *stored) matchMisdated(open []candidate, rest []*storedMessage) {
	var lastMS int64
	for _, m := range st.messages {
		if m.ref == 0 {
			lastMS = m.timeMS
		}
	}
	rest = slices.DeleteFunc(rest, func(m *storedMessage) bool { return m.identity() != identity{timeMS: lastMS} })
	for _, c := range open {
		if c.Ref <= refOf(c.TimeUS) {
			continue
		}
		if i := slices.IndexFunc(rest, func(m *storedMessage) bool {
			return !m.matched && m.sender == c.Author.Account && (m.erased || m.text.imported == c.text)
		}); i >= 0 {
			*c.found, rest[i].matched = rest[i], true
		}
	}
}

// criteria selects what must be equal besides the identity.
type criteria struct{ sender, text bool }

func (by criteria) likeness(id identity, sender chat.UserID, text uint64) likeness {
	l := likeness{identity: id}
	if by.sender {
		l.sender = sender
	}
	if by.text {
		l.text = text
	}
	return l
}

// match pairs alike messages in their order, and returns the remaining candidates.
func (by criteria) match(open []candidate, stored []*storedMessage) []candidate {
	if len(open) == 0 {
		return nil
	}
	alike := make(map[likeness][]*storedMessage, len(stored))
	for _, m := range stored {
		if !by.text || !m.erased {
			l := by.likeness(m.identity(), m.sender, m.text.imported)
			alike[l] = append(alike[l], m)
		}
	}
	return slices.DeleteFunc(open, func(c candidate) bool {
		for _, id := range [...]identity{{timeMS: c.TimeUS / 1000}, {ref: c.Ref}} {
			l := by.likeness(id, c.Author.Account, c.text)
			if list := alike[l]; len(list) > 0 && (by != criteria{} || list[0].erased || c.Deleted || c.Edited) {
				*c.found, list[0].matched, alike[l] = list[0], true, list[1:]
				return true
			}
		}
		return false
	})
}

// absent holds the stored messages that are not in the export, but to which it may refer.
type absent map[identity][]*storedMessage

// absent must be called after [stored.match].
func (st *stored) absent() absent {
	all := absent{}
	for _, m := range st.messages {
		if !m.matched {
			all[m.identity()] = append(all[m.identity()], m)
		}
	}
	return all
}

// at returns the message with the given time in the export, or nil if there is none or the time is ambiguous.
func (a absent) at(timeUS int64) []*storedMessage {
	if list := a[identity{timeMS: timeUS / 1000}]; len(list) == 1 {
		return list
	}
	return a[identity{ref: refOf(timeUS)}]
}
