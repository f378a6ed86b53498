package usersearch

import (
	"encoding/json"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/content/textindex"
)

// The text of a directory entry contains everything that a query can match, so that every kind of match is a substring search. It consists
// of the words, each preceded by a space; the IDs and verified email addresses, each between two idMarks; and the unverified email
// addresses, each between two wholeMarks.
const (
	idMark    = "\x01"
	wholeMark = "\x02"
)

// entry is a user in the directory.
type entry struct {
	Person
	key      fsm.UserKey
	text     string
	wordsEnd int   // the offset in text at which the words end
	state    State // set only in the administrators' index
}

// entryOf builds a user's directory entry. It returns nil for a disabled or deleted user.
func entryOf(l *user.Listing) *entry {
	if l.Flags&(user.Disabled|user.Deleted) != 0 {
		return nil
	}
	p := Person{User: l.User, Name: displayName(l), Address: l.Address, Bot: l.Flags&user.Bot != 0, Reach: ParseSetting(l.Findable)}
	if p.Reach == Nobody {
		p.Address = ""
		return newEntry(p, nil)
	}
	return newEntry(p, l.Handles)
}

// newEntry builds the entry of a person who has added the given unverified email addresses.
func newEntry(p Person, handles []string) *entry {
	e := &entry{Person: p, key: fsm.KeyOfUser(p.User)}
	id := string(p.User)
	local := id[strings.IndexByte(id, ':')+1:] // drop the issuer's prefix, which would match all of that issuer's users
	words, ids := nameWords(e.Name), idMark+identifier(id)+idMark+identifier(local)+idMark
	if !chat.OpaqueID(p.User) { // the letters of an opaque ID would match by chance
		words += addressWords(local)
	}
	e.order = words[:min(len(words), wordsBytesMax)]
	if e.order == "" {
		e.order = "\xff" // users without a name sort last
	}
	if e.Address != "" {
		words, ids = words+addressWords(e.Address), ids+identifier(e.Address)+idMark
	}
	for _, handle := range handles {
		ids += wholeMark + identifier(handle) + wholeMark
	}
	e.text, e.wordsEnd = words+ids, len(words)
	return e
}

// WithoutAddresses returns the results that a search for text would have if nobody had an email address. Omitting the addresses would not
// be enough, because a caller could guess one letter by letter.
func WithoutAddresses(found []Person, text string) (kept []Person) {
	patterns := patternsOf(text)
	for _, person := range found {
		person.Address = ""
		e := newEntry(person, nil)
		if i := slices.IndexFunc(patterns, func(p pattern) bool { return p.matches(e) }); i >= 0 {
			person.rank = patterns[i].rank
			kept = append(kept, person)
		}
	}
	return kept
}

func displayName(l *user.Listing) string {
	var profile struct{ Name string }
	_ = json.Unmarshal(l.Profile, &profile) // a user without a profile is listed by ID
	return chat.CleanName(profile.Name)
}

// identifier normalizes a user ID or email address for comparison.
func identifier(text string) string {
	if textindex.IsPlain(text) && !strings.Contains(text, " ") {
		return strings.ToLower(text)
	}
	return textindex.Fold(chat.CleanName(text))
}

// addressWords returns the words of an email address without the domain, because all users in an organization share the domain.
func addressWords(address string) string {
	local, _, _ := strings.Cut(address, "@")
	return textindex.Words(local)
}

var withoutUmlauts = strings.NewReplacer("ä", "ae", "ö", "oe", "ü", "ue")

// nameWords returns the words of a display name. It adds the German spellings ae, oe and ue for umlauts.
func nameWords(name string) string {
	words := textindex.Words(name)
	if name = strings.ToLower(norm.NFC.String(name)); strings.ContainsAny(name, "äöü") {
		words += textindex.Words(withoutUmlauts.Replace(name))
	}
	return words
}

// rank is the quality of a match. Lower values are better.
type rank uint8

const (
	isID        rank = iota // the query equals a user ID or a verified email address
	isAddress               // the query equals an unverified email address
	beginsWords             // each word of the query is a prefix of a word
	beginsID                // the query is a prefix of a user ID or a verified email address
	withinWords             // each word of the query is a substring of a word
)

// pattern is one way in which a query can match an entry.
type pattern struct {
	rank    rank
	needles []string
}

func (p *pattern) matches(e *entry) bool {
	text := e.text
	if p.rank == beginsWords || p.rank == withinWords {
		text = text[:e.wordsEnd]
	}
	return textindex.ContainsAll(text, p.needles)
}

// patternsOf returns the patterns for a query, best rank first. An empty query matches all users.
func patternsOf(text string) []pattern {
	id := strings.TrimPrefix(identifier(text), "@")
	if id == "" {
		return []pattern{{rank: beginsWords}}
	}
	all := []pattern{{isID, []string{idMark + id + idMark}}, {isAddress, []string{wholeMark + id + wholeMark}}}
	begins, within := pattern{rank: beginsWords}, pattern{rank: withinWords}
	for _, word := range textindex.Split(text) {
		begins.needles = append(begins.needles, " "+word)
		if len(word) < textindex.GramBytes { // match a short word only as a prefix; as a substring it would match almost everyone
			word = " " + word
		}
		within.needles = append(within.needles, word)
	}
	if len(begins.needles) > 0 {
		all = append(all, begins)
	}
	if len(id) >= textindex.GramBytes && strings.ContainsAny(id, ":@0123456789") {
		all = append(all, pattern{beginsID, []string{idMark + id}})
	}
	if len(within.needles) > 0 {
		all = append(all, within)
	}
	return all
}
