package fsmtest

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
)

// creationOf returns the first entry that a Create command writes, or an error code if the command is invalid.
func (m *Model) creationOf(c conv.Create) (chat.Entry, chat.Code) {
	e := chat.Entry{Conv: c.Conv, Sender: c.Creator, Device: c.Device, ClientID: c.ClientID, Type: chat.Created}
	switch {
	case c.Kind != chat.Direct && !chat.ValidID(string(c.Conv)), !m.user(c.Creator), !chat.ValidID(string(c.Device)), c.Policy > chat.AllHistory:
		return e, chat.Invalid
	case len(c.Title) > chat.TitleBytesMax:
		return e, chat.TooLarge
	case !utf8.ValidString(c.Title):
		return e, chat.InvalidUTF8
	case len(c.Members) > chat.MembersPerCommand:
		return e, chat.TooLarge
	}
	others := slices.DeleteFunc(slices.Clone(c.Members), func(ch chat.Change) bool { return ch.User == c.Creator })
	if c.Kind == chat.Direct {
		if len(others) == 0 && len(c.Members) > 0 && m.saved(c.Conv, c.Creator) {
			others = c.Members[:1]
		}
		if len(others) != 1 || !m.user(others[0].User) || c.Conv != chat.DirectID(c.Creator, others[0].User) ||
			c.Title != "" || c.MembersMax > 2 {
			return e, chat.Invalid
		}
		e.Body = directBody(c.Creator, others[0].User)
		return e, chat.OK
	}
	most := map[chat.Kind]uint32{chat.Group: 500, chat.Channel: 10_000}[c.Kind]
	usual := map[chat.Kind]uint32{chat.Group: 100, chat.Channel: 10_000}[c.Kind]
	if most == 0 || strings.HasPrefix(string(c.Conv), "d~") {
		return e, chat.Invalid
	}
	if c.MembersMax > most {
		return e, chat.TooLarge
	}
	if c.MembersMax == 0 {
		c.MembersMax = usual
	}
	seen := map[chat.UserID]bool{}
	for _, ch := range c.Members {
		if !m.user(ch.User) || ch.Role == chat.NoRole || ch.Role > chat.Owner || seen[ch.User] && (ch.User != c.Creator || m.rights.App) {
			return e, chat.Invalid
		}
		seen[ch.User] = true
	}
	members := append([]chat.Change{{User: c.Creator, Role: chat.Owner}}, others...)
	if m.rights.App {
		members = slices.SortedFunc(slices.Values(c.Members), func(a, b chat.Change) int { return strings.Compare(string(a.User), string(b.User)) })
	}
	if len(members) > int(c.MembersMax) {
		return e, chat.MemberLimit
	}
	e.Body = chat.Body{
		Title: c.Title, Kind: c.Kind, Policy: max(c.Policy, chat.FromJoin), MembersMax: c.MembersMax,
		Changes: members,
	}
	return e, chat.OK
}

func (m *Model) create(ms int64, salt chat.Salt, c conv.Create, got fsm.Result) fsm.Result {
	e, code := m.creationOf(c)
	if code != chat.OK {
		return refuse(code)
	}
	conv := m.Convs[c.Conv]
	if m.Deleted[c.Conv] != nil {
		return refuse(chat.Exists)
	}
	if conv == nil {
		if code := badID(c.ClientID, ms); code != chat.OK {
			return refuse(code)
		}
		conv = &Conversation{}
		m.Convs[c.Conv] = conv
		return conv.add(ms, salt, e)
	}
	there := conv.Entries[0]
	if c.Kind == chat.Direct || (there.Sender == e.Sender && sameBody(there.Body, e.Body)) {
		return conv.ack(1, true)
	}
	if conv.find(ms, c.Creator, c.ClientID, got) != nil {
		return refuse(chat.Conflict)
	}
	return refuse(chat.Exists)
}
