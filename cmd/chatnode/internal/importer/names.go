package importer

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"strconv"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
)

// hashOf returns 32 hexadecimal digits that identify an origin without revealing it.
func hashOf(origin string) string {
	sum := sha256.Sum256([]byte(origin))
	return hex.EncodeToString(sum[:16])
}

// slug converts a name to at most n lowercase ASCII letters, digits and "._-". It returns "" if the name is mostly in another script.
func slug(name string, n int) string {
	var out []byte
	foreign := 0
	for _, r := range norm.NFKD.String(strings.ToLower(name)) {
		switch {
		case 'a' <= r && r <= 'z', '0' <= r && r <= '9', r == '.', r == '_':
			out = append(out, byte(r))
		case unicode.IsMark(r):
		case unicode.IsLetter(r):
			foreign++
		case len(out) > 0 && out[len(out)-1] != '-':
			out = append(out, '-')
		}
	}
	if foreign > len(out) {
		return ""
	}
	return strings.Trim(string(out[:min(len(out), n)]), "._-")
}

// accountName returns the name of a user's new account. Each later attempt returns another name, in case the earlier ones are taken.
func accountName(u *source.User, attempt int) chat.UserID {
	const nameBytesMax = 30
	suffix := ""
	if attempt > 0 {
		suffix = "-" + strconv.Itoa(attempt+1)
	}
	for _, name := range []string{u.Username, u.Name, u.ID} {
		if name = slug(name, nameBytesMax-len(suffix)); len(name) > 1 {
			return chat.UserID(name + suffix)
		}
	}
	return chat.UserID("user-" + hashOf(u.Origin)[:6] + suffix)
}

// Limits on the parts of a conversation ID, which add up to less than [chat.IDBytesMax].
const (
	PrefixBytesMax = 16
	idAttemptsMax  = 50
	suffixBytes    = len("-123456-50")
)

// conversationID returns the ID and kind under which a conversation is imported. Each later attempt returns another ID, in case the earlier
// ones are taken. A direct conversation has only one possible ID, so it then becomes a group conversation.
func conversationID(c *source.Conversation, idPrefix string, attempt int) (chat.ConvID, chat.Kind) {
	if c.Kind == chat.Direct && attempt == 0 {
		return chat.DirectID(c.Members[0].Account, c.Members[len(c.Members)-1].Account), chat.Direct
	}
	hash := hashOf(c.Origin)
	id, kind := "group-"+hash[:12], chat.Group
	if c.Kind == chat.Channel {
		id, kind = cmp.Or(slug(c.Name, chat.IDBytesMax-len(idPrefix)-suffixBytes), "channel-"+hash[:12]), chat.Channel
		if attempt > 0 {
			id += "-" + hash[:6]
		}
	}
	if attempt > 1 || attempt == 1 && c.Kind == chat.Group {
		id += "-" + strconv.Itoa(attempt)
	}
	return chat.ConvID(idPrefix + id), kind
}

// describe gives a conversation a valid kind, title and topic, once its members have accounts.
func describe(c *source.Conversation, t *source.Tally) {
	if c.RedactTopic != nil {
		c.RedactTopic()
	}
	if c.Kind == chat.Direct && (len(c.Members) == 0 || len(c.Members) > chat.DirectMembers) {
		c.Kind = chat.Group
	}
	if c.Kind == chat.Direct { // in case it becomes a group conversation; clients recognize a group message by its lack of a title
		var names []string
		for _, u := range c.Members {
			names = append(names, cmp.Or(u.Name, string(u.Account)))
		}
		c.Title = prefix(source.Join(", ", names...), chat.TitleRunesMax)
	}
	fit := func(text string, n int) string {
		short := prefix(text, n)
		if short != text {
			t.Add(longDescription, 1, c.Name)
		}
		return short
	}
	c.Title, c.Topic = chat.CleanName(fit(chat.CleanName(c.Title), chat.TitleRunesMax)), fit(cleanText(c.Topic), chat.TopicRunesMax)
}
