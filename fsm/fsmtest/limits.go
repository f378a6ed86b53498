package fsmtest

import (
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv"
)

func badID(id chat.ClientID, now int64) chat.Code {
	ms, timed := id.TimeMS()
	switch {
	case id == (chat.ClientID{}):
		return chat.Invalid
	case timed && ms < now-oldAge:
		return chat.Expired
	case timed && ms > now+day:
		return chat.Invalid
	}
	return chat.OK
}

func badMessage(c conv.Append) chat.Code {
	switch {
	case !chat.ValidID(string(c.Device)), c.Text == "" && len(c.Attachments) == 0, len(c.ContentType) > chat.ContentTypeMax:
		return chat.Invalid
	case len(c.Text) > chat.TextBytesMax:
		return chat.TooLarge
	case !utf8.ValidString(c.Text):
		return chat.InvalidUTF8
	case utf8.RuneCountInString(c.Text) > chat.TextRunesMax:
		return chat.TooLarge
	}
	if badCall(c) {
		return chat.Invalid
	}
	if code := badData(c.Data); code != chat.OK {
		return code
	}
	for _, a := range c.Attachments {
		if a.Name == "c/d" {
			return chat.Invalid
		}
	}
	return chat.OK
}
