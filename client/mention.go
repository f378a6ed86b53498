package client

import (
	"regexp"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/content/markdown"
	"github.com/chatnode/chatnode/internal/content/mention"
)

// Mention parsing. ts/src/mention.ts implements the same rules, and testdata/mentions.json tests both.

// Person is a user who can be mentioned by ID or by display name.
type Person struct {
	User chat.UserID // the user's ID
	Name string      // the display name; may be empty
}

// Mention is an @mention that was found in a text.
type Mention struct {
	From, To int         // byte offsets; text[From:To] is the mention, including the @
	User     chat.UserID // the mentioned user
}

var (
	nameOrPath = regexp.MustCompile(`^[\pL\pM\pN_-]+(/\w)?`)
	quotedLine = regexp.MustCompile(`(?m)^>.*`)
)

// FindMentions returns the @mentions in text, ignoring code and URLs. For the given people, it also recognizes
// display names, different capitalization and IDs with unusual characters. Any other word that looks like a user
// ID is returned too, because a client may not know all members. The server ignores mentions of non-members.
func FindMentions(text string, people ...Person) []Mention {
	return slices.DeleteFunc(scanMentions(markdown.Prose(text), people), func(m Mention) bool { return m.User == "" })
}

// UnmatchedMentions returns what looks like a mention but refers neither to one of the given members nor to everyone, so that you can
// warn the sender. User is empty unless the word could be a user ID.
func UnmatchedMentions(text string, members ...Person) (unmatched []Mention) {
	prose := markdown.Prose(text)
	for _, m := range scanMentions(prose, members) {
		if m.audience(text) != "" || slices.ContainsFunc(members, func(p Person) bool { return p.User == m.User }) {
			continue
		}
		if m.word(text) == "" {
			match := nameOrPath.FindStringSubmatch(prose[m.To:])
			if match == nil || match[1] != "" {
				continue
			}
			m.To += len(match[0])
		}
		unmatched = append(unmatched, m)
	}
	return unmatched
}

// scanMentions returns what looks like a mention in the result of [markdown.Prose]. User is empty for an unknown or ambiguous name.
func scanMentions(prose string, people []Person) (found []Mention) {
	mention.Scan(prose, people, func(from, to int, user chat.UserID) { found = append(found, Mention{From: from, To: to, User: user}) })
	return found
}

// word returns the mention without its at sign.
func (m Mention) word(text string) string {
	return strings.TrimLeft(text[m.From:m.To], mention.AtSigns)
}

// audience returns the value of [Message.Everyone] that the mention stands for, if any.
func (m Mention) audience(text string) chat.Everyone {
	return mention.Audience(m.word(text))
}

// MentionedUsers returns the value of [Message.Mentions] for text: the distinct users that [FindMentions] finds,
// up to [chat.MentionsMax].
func MentionedUsers(text string, people ...Person) []chat.UserID {
	var users []chat.UserID
	for _, m := range FindMentions(text, people...) {
		if len(users) < chat.MentionsMax && !slices.Contains(users, m.User) {
			users = append(users, m.User)
		}
	}
	return users
}

// MentionedEveryone returns the value of [Message.Everyone] for text. It recognizes @all, its synonyms @channel and @everyone, and
// @here. It prefers @all and ignores quoted lines. These words keep their meaning even if they are also the ID of a user.
//
// Set Message.Everyone only if [chat.Permissions.MayAddressEveryone] allows it; otherwise the server rejects the message.
func MentionedEveryone(text string, people ...Person) (everyone chat.Everyone) {
	prose := quotedLine.ReplaceAllString(markdown.Prose(text), "")
	for _, m := range scanMentions(prose, people) {
		if e := m.audience(prose); e == chat.EveryoneAll || everyone == "" {
			everyone = e
		}
	}
	return everyone
}
