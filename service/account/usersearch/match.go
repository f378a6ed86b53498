package usersearch

import (
	"encoding/json"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/search"
)

// An entry's text has all that can match, so that every kind of match is a search for substrings: a space before each word,
// then each id and checked address between two idMarks, then each unchecked address between two wholeMarks.
const (
	idMark    = "\x01"
	wholeMark = "\x02"
)

// entry is a user in the directory.
type entry struct {
	Person
	key      fsm.UserKey
	text     string
	wordsEnd int // in text
}

// entryOf returns nil for a user whom nobody may find.
func entryOf(l *user.Listing) *entry {
	if l.Flags&(user.Disabled|user.Deleted) != 0 {
		return nil
	}
	var profile struct{ Name string }
	_ = json.Unmarshal(l.Profile, &profile) // without a profile the id is the name
	e := &entry{Person: Person{User: l.User, Name: chat.CleanName(profile.Name), Bot: l.Flags&user.Bot != 0}, key: fsm.KeyOfUser(l.User)}
	e.Reach = ParseSetting(l.Findable)
	id := string(l.User)
	local := id[strings.IndexByte(id, ':')+1:] // an issuer's prefix would match the whole company
	words, ids := nameWords(e.Name), idMark+identifier(id)+idMark+identifier(local)+idMark
	if !chat.OpaqueID(l.User) { // its letters would match by chance
		words += addressWords(local)
	}
	e.order = words[:min(len(words), wordsBytesMax)]
	if e.order == "" {
		e.order = "\xff" // without a name, behind all who have one
	}
	if e.Reach != Nobody {
		if e.Address = l.Address; e.Address != "" {
			words, ids = words+addressWords(e.Address), ids+identifier(e.Address)+idMark
		}
		for _, handle := range l.Handles {
			ids += wholeMark + identifier(handle) + wholeMark
		}
	}
	e.text, e.wordsEnd = words+ids, len(words)
	return e
}

// identifier is an id or an address as it is compared.
func identifier(text string) string {
	if isPlain(text) && !strings.Contains(text, " ") {
		return strings.ToLower(text)
	}
	return fold(chat.CleanName(text))
}

// isPlain reports whether a text is printable ASCII, as most are. It needs no tables of Unicode then.
func isPlain(text string) bool {
	return !strings.ContainsFunc(text, func(r rune) bool { return r < ' ' || r > '~' })
}

func fold(text string) string {
	if isPlain(text) {
		return strings.ToLower(text)
	}
	return norm.NFC.String(search.Fold(text)) // half-width kana have their sound marks apart
}

// addressWords leaves out the domain, which all colleagues have.
func addressWords(address string) string {
	local, _, _ := strings.Cut(address, "@")
	return joinWords(split(local))
}

var withoutUmlauts = strings.NewReplacer("ä", "ae", "ö", "oe", "ü", "ue")

// nameWords also has the spelling that German has for keyboards without umlauts.
func nameWords(name string) string {
	words := joinWords(split(name))
	if name = strings.ToLower(norm.NFC.String(name)); strings.ContainsAny(name, "äöü") {
		words += joinWords(split(withoutUmlauts.Replace(name)))
	}
	return words
}

// joinWords puts a space before each word, but not within Chinese, Japanese and Korean, where people type a name with or without.
func joinWords(words []string) string {
	var b strings.Builder
	for _, word := range words {
		last, _ := utf8.DecodeLastRuneInString(b.String())
		if first, _ := utf8.DecodeRuneInString(word); !unspaced(last) || !unspaced(first) {
			b.WriteByte(' ')
		}
		b.WriteString(word)
	}
	return b.String()
}

func unspaced(r rune) bool {
	return r >= utf8.RuneSelf && unicode.In(r, unicode.Han, unicode.Hiragana, unicode.Hangul)
}

// split gives the words of a text without case, accents, width and apostrophes, and with hiragana for katakana.
func split(text string) []string {
	const katakanaFirst, katakanaLast, toHiragana = 'ァ', 'ヶ', 'ぁ' - 'ァ'
	return strings.Fields(strings.Map(func(r rune) rune {
		switch {
		case strings.ContainsRune("'’ʼ`", r):
			return -1
		case katakanaFirst <= r && r <= katakanaLast:
			return r + toHiragana
		case unicode.In(r, unicode.Letter, unicode.Number, unicode.Mark, unicode.So):
			return r
		}
		return ' '
	}, fold(text)))
}

// rank says how a text matches, the best first.
type rank uint8

const (
	isID        rank = iota // or a checked address
	isAddress               // an unchecked one
	beginsWords             // each word of the text begins a word
	beginsID                // or a checked address
	withinWords             // each word of the text is a part of a word
)

// pattern is one way in which a text can match.
type pattern struct {
	rank    rank
	needles []string
}

func (p *pattern) matches(e *entry) bool {
	text := e.text
	if p.rank == beginsWords || p.rank == withinWords {
		text = text[:e.wordsEnd]
	}
	for _, needle := range p.needles {
		if !strings.Contains(text, needle) {
			return false
		}
	}
	return true
}

// patternsOf lists the ways for a text by their ranks. An empty one matches everybody.
func patternsOf(text string) []pattern {
	id := strings.TrimPrefix(identifier(text), "@")
	if id == "" {
		return []pattern{{rank: beginsWords}}
	}
	all := []pattern{{isID, []string{idMark + id + idMark}}, {isAddress, []string{wholeMark + id + wholeMark}}}
	begins, within := pattern{rank: beginsWords}, pattern{rank: withinWords}
	for _, word := range split(text) {
		begins.needles = append(begins.needles, " "+word)
		if len(word) < gramBytes { // within a word it would match nearly everybody
			word = " " + word
		}
		within.needles = append(within.needles, word)
	}
	if len(begins.needles) > 0 {
		all = append(all, begins)
	}
	if len(id) >= gramBytes && strings.ContainsAny(id, ":@0123456789") {
		all = append(all, pattern{beginsID, []string{idMark + id}})
	}
	if len(within.needles) > 0 {
		all = append(all, within)
	}
	return all
}
