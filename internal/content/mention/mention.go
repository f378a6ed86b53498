// Package mention finds @mentions in text, for the Go SDK and for incoming webhooks. client/ts/src/mention.ts implements the same rules,
// and client/testdata/mentions.json tests both.
package mention

import (
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/content/markdown"
)

// Person is a user who can be mentioned by ID or by display name.
type Person = struct {
	User chat.UserID
	Name string
}

// AtSigns contains the characters that start a mention.
const AtSigns = "@＠"

var (
	// A user ID without trailing punctuation: bob, staff:bob, cas@example.org, auth0|17.
	bareID      = regexp.MustCompile(`^\w+(?:(?:[.:@|+=]|-+)\w+)*`)
	lowerStart  = regexp.MustCompile(`^[a-z\d]`)
	capitalized = regexp.MustCompile(`^[A-Z][a-z._-]+\d*$`)
	pathSegment = regexp.MustCompile(`^/\w`)
)

// Scan reports each range that looks like a mention in the result of [markdown.Prose]. The user is empty for an unknown or ambiguous name.
func Scan[P ~Person](prose string, people []P, found func(from, to int, user chat.UserID)) {
	end := -2 // end of the previous mention
	for from, sign := range prose {
		if from < end || !strings.ContainsRune(AtSigns, sign) {
			continue
		}
		before, _ := utf8.DecodeLastRuneInString(prose[:from])
		inPath := before == '/' && end != from-1 // an @ inside a path is not a mention, except in a list such as @ann/@bob
		if inPath || strings.ContainsRune(AtSigns, before) || continuesWord(before, '@') {
			continue
		}
		start := from + utf8.RuneLen(sign)
		user, length := resolveMention(prose[start:], people)
		end = start + length
		found(from, end, user)
	}
}

// Audience returns the part of a conversation that a word such as "here" stands for, if any.
func Audience(word string) chat.Everyone {
	switch strings.ToLower(word) {
	case "all", "channel", "everyone":
		return chat.EveryoneAll
	case "here":
		return chat.EveryoneHere
	}
	return ""
}

// resolveMention finds the user to whom the text after an @ refers. It returns that user and the length of the match
// in bytes.
func resolveMention[P ~Person](rest string, people []P) (user chat.UserID, length int) {
	id := bareID.FindString(rest[:min(len(rest), chat.UserIDBytesMax+2)])
	endsAt := func(n int) bool {
		next, _ := utf8.DecodeRuneInString(rest[n:])
		return n > 0 && n >= len(id) && !continuesWord(next, rest[n-1]) && !pathSegment.MatchString(rest[n:])
	}
	// Never match a display name against text that looks like an ID. Otherwise users could rename themselves to
	// receive another user's mentions.
	byName := !lowerStart.MatchString(id) || !endsAt(len(id))
	best := 0
	for _, person := range people {
		p := Person(person)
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
