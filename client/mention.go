package client

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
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
	// The pattern also matches Markdown code and URLs, but only so that mentions inside them are skipped.
	atSign = regexp.MustCompile("(?s)```.*?```|``[^\n]+?``|`[^`\n]+`|(?i:https?)://[!-_a-~]+|@")
	// A user ID without trailing punctuation: bob, staff:bob, cas@example.org, auth0|17.
	bareID      = regexp.MustCompile(`^\w+(?:(?:[.:@|+=]|-+)\w+)*`)
	lowerStart  = regexp.MustCompile(`^[a-z\d]`)
	capitalized = regexp.MustCompile(`^[A-Z][a-z._-]+\d*$`)
	pathSegment = regexp.MustCompile(`^/\w`)
)

// FindMentions returns the @mentions in text, ignoring code and URLs. For the given people, it also recognizes
// display names, different capitalization and IDs with unusual characters. Any other word that looks like a user
// ID is returned too, because a client may not know all members. The server ignores mentions of non-members.
func FindMentions(text string, people ...Person) []Mention {
	var found []Mention
	end := -2 // end of the previous mention
	for _, at := range atSign.FindAllStringIndex(text, -1) {
		from := at[0]
		before, _ := utf8.DecodeLastRuneInString(text[:from])
		inPath := before == '/' && end != from-1 // an @ inside a path is not a mention, except in a list such as @ann/@bob
		if text[from] != '@' || from < end || inPath || before == '@' || wordPart(before) {
			continue
		}
		if user, length := resolveMention(text[from+1:], people); user != "" {
			end = from + 1 + length
			found = append(found, Mention{From: from, To: end, User: user})
		}
	}
	return found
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

// MentionedEveryone returns the value of [Message.Everyone] for text. It recognizes @all and @here, prefers
// @all, and ignores quoted lines. These words keep their meaning even if a user has the ID "all" or "here".
//
// Set Message.Everyone only if [chat.Permissions.MayAddressEveryone] allows it; otherwise the server rejects the message.
func MentionedEveryone(text string, people ...Person) (everyone chat.Everyone) {
	for _, m := range FindMentions(text, people...) {
		if strings.HasPrefix(text[strings.LastIndexByte(text[:m.From], '\n')+1:], ">") {
			continue
		}
		for _, word := range []string{text[m.From+1 : m.To], string(m.User)} {
			if e := chat.Everyone(word); e == chat.EveryoneAll || e == chat.EveryoneHere && everyone == "" {
				everyone = e
			}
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
		return n > 0 && n >= len(id) && !wordPart(next) && !pathSegment.MatchString(rest[n:])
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

// wordPart reports whether r continues a word. It is false for scripts that put no space between a name and the
// next word. Like the TypeScript SDK, it covers only the Basic Multilingual Plane.
func wordPart(r rune) bool {
	return r <= 0xffff && (r == '_' || unicode.IsLetter(r) || unicode.IsNumber(r)) &&
		!unicode.In(r, unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Hangul, unicode.Thai, unicode.Lm)
}
