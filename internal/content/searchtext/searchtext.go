// Package searchtext defines which text of a message is searched, and how that text is normalized. The server and the Go SDK both use it.
// client/ts/src/searchtext.ts implements the same rules, and client/testdata/search.json tests both.
//
// The server's search index depends on these rules. If you change them, increase the index format in service/search.
package searchtext

import (
	"bytes"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
)

var (
	link    = regexp.MustCompile(`(?i:https?)://[!-~]+`)
	escapes = regexp.MustCompile(`(?:%[0-9A-Fa-f]{2})+`)
)

// Of returns the searchable text of a message. It begins with the body, which is followed by one line for each file name and caption, for
// the title of the link preview, for each button's label, and for the decoded form of each URL that has percent escapes. The preview may
// be nil. Encrypted messages have no buttons, so the SDKs, which search only those, pass none.
func Of(body []byte, attachments []chat.Attachment, preview *chat.LinkPreview, buttons ...chat.Button) []byte {
	text := slices.Clip(body) // appending must not modify the caller's memory
	add := func(line string) {
		if line != "" && len(text) > 0 {
			text = append(text, '\n')
		}
		text = append(text, line...)
	}
	for i := range attachments {
		add(attachments[i].Name)
		add(attachments[i].Alt)
	}
	if preview != nil {
		add(preview.Title)
	}
	for _, b := range buttons {
		add(b.Label)
	}
	if bytes.IndexByte(body, '%') >= 0 {
		for _, address := range link.FindAll(body, -1) {
			if escapes.Match(address) {
				add(escapes.ReplaceAllStringFunc(string(address), unescape))
			}
		}
	}
	return text
}

// unescape decodes a run of percent escapes. It returns a space for anything but printable text, because search results display it.
func unescape(run string) string {
	text, err := url.PathUnescape(run)
	if err != nil || !utf8.ValidString(text) || strings.ContainsFunc(text, func(r rune) bool { return unicode.In(r, unicode.Cc, unicode.Bidi_Control) }) {
		return " "
	}
	return text
}

// Shown returns the text to display in a search result: only the body if it contains all matches, and otherwise the whole searchable text.
func Shown(body, searchable []byte, matches []chat.Span) []byte {
	if len(body) == 0 || slices.ContainsFunc(matches, func(m chat.Span) bool { return m.To > len(body) }) {
		return searchable
	}
	return body
}
