package client

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/markdown"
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

const atSigns = "@＠"

var (
	// A user ID without trailing punctuation: bob, staff:bob, cas@example.org, auth0|17.
	bareID      = regexp.MustCompile(`^\w+(?:(?:[.:@|+=]|-+)\w+)*`)
	lowerStart  = regexp.MustCompile(`^[a-z\d]`)
	capitalized = regexp.MustCompile(`^[A-Z][a-z._-]+\d*$`)
	nameOrPath  = regexp.MustCompile(`^[\pL\pM\pN_-]+(/\w)?`)
	quotedLine  = regexp.MustCompile(`(?m)^>.*`)
	pathSegment = regexp.MustCompile(`^/\w`)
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
	end := -2 // end of the previous mention
	for from, sign := range prose {
		if from < end || !strings.ContainsRune(atSigns, sign) {
			continue
		}
		before, _ := utf8.DecodeLastRuneInString(prose[:from])
		inPath := before == '/' && end != from-1 // an @ inside a path is not a mention, except in a list such as @ann/@bob
		if inPath || strings.ContainsRune(atSigns, before) || continuesWord(before, '@') {
			continue
		}
		start := from + utf8.RuneLen(sign)
		user, length := resolveMention(prose[start:], people)
		end = start + length
		found = append(found, Mention{From: from, To: end, User: user})
	}
	return found
}

// word returns the mention without its at sign.
func (m Mention) word(text string) string { return strings.TrimLeft(text[m.From:m.To], atSigns) }

// audience returns the value of [Message.Everyone] that the mention stands for, if any.
func (m Mention) audience(text string) chat.Everyone {
	switch strings.ToLower(m.word(text)) {
	case "all", "channel", "everyone":
		return chat.EveryoneAll
	case "here":
		return chat.EveryoneHere
	}
	return ""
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

// resolveMention finds the user to whom the text after an @ refers. It returns that user and the length of the match
// in bytes.
func resolveMention(rest string, people []Person) (user chat.UserID, length int) {
	id := bareID.FindString(rest[:min(len(rest), chat.UserIDBytesMax+2)])
	endsAt := func(n int) bool {
		next, _ := utf8.DecodeRuneInString(rest[n:])
		return n > 0 && n >= len(id) && !continuesWord(next, rest[n-1]) && !pathSegment.MatchString(rest[n:])
	}
	// Never match a display name against text that looks like an ID. Otherwise users could rename themselves to
	// receive another user's mentions.
	byName := !lowerStart.MatchString(id) || !endsAt(len(id))
	best := 0
	for _, p := range people {
		firstName, _, _ := strings.Cut(p.Name, " ")
		forms := []string{string(p.User), p.Name, firstName}
		if !byName {
			forms = forms[:1]
		}
		for _, form := range forms {
			typed := rest[:min(len(form), len(rest))]
			if !strings.EqualFold(typed, form) || !endsAt(len(typed)) {
				continue
			}
			if rank := mentionRank(typed, form, p.User); rank > best {
				user, length, best = p.User, len(typed), rank
			} else if rank == best && p.User != user {
				user = "" // an ambiguous match mentions no one
			}
		}
	}
	if best > 0 || len(id) > chat.UserIDBytesMax || !endsAt(len(id)) {
		return user, length
	}
	if capitalized.MatchString(id) { // phone keyboards capitalize words automatically
		id = strings.ToLower(id)
	}
	return chat.UserID(id), len(id)
}

// mentionRank ranks the matches for a mention. An exact user ID ranks first, followed by the longest match. If the
// lengths are equal, a user ID ranks above a display name.
func mentionRank(typed, form string, user chat.UserID) int {
	rank := 2 * len(typed)
	if typed == string(user) {
		rank += 1e6
	}
	if form == string(user) {
		rank++
	}
	return rank
}

// continuesWord reports whether r continues the word of the neighboring byte. Arabic attaches short words to an at sign or a Latin
// name. Like the TypeScript SDK, it covers only the Basic Multilingual Plane.
func continuesWord(r rune, neighbor byte) bool {
	return r <= 0xffff && (r == '_' || unicode.IsLetter(r) || unicode.IsNumber(r)) && !markdown.Unspaced(r) &&
		(neighbor > '~' || !unicode.Is(unicode.Arabic, r))
}
