package chat

import (
	"strings"
	"unicode/utf8"
)

// LinkPreview is the metadata of a linked web page, as fetched by the node that received the message. All fields
// are plain text. The zero value means that the preview was removed.
type LinkPreview struct {
	URL   string `json:"url,omitempty"`   // the link, exactly as it appears in the message
	Title string `json:"title,omitempty"` // the page's title
	Text  string `json:"text,omitempty"`  // the page's description
	Site  string `json:"site,omitempty"`  // the name that the site declares for itself; clients should also show the host of URL
}

// Maximum lengths of the fields of a [LinkPreview]: the URL in bytes, and the other fields in Unicode code
// points.
const (
	PreviewURLBytesMax   = 2048
	PreviewTitleRunesMax = 160
	PreviewTextRunesMax  = 300
	PreviewSiteRunesMax  = 60
)

// ValidPreviewURL reports whether s is eligible for a link preview. It must start with https:// or http:// and a
// host, and must not contain a user name, password, space or control character. All replicas must agree on the
// result.
func ValidPreviewURL(s string) bool {
	return len(s) <= PreviewURLBytesMax && webAddress(s) && !strings.ContainsAny(s, " \\") && plainLine(s, PreviewURLBytesMax)
}

// Valid reports whether p has a valid URL and a title, and is within the length limits. All replicas must agree
// on the result.
func (p *LinkPreview) Valid() bool {
	return ValidPreviewURL(p.URL) && p.Title != "" &&
		plainLine(p.Title, PreviewTitleRunesMax) && plainLine(p.Text, PreviewTextRunesMax) && plainLine(p.Site, PreviewSiteRunesMax)
}

func plainLine(s string, runesMax int) bool {
	return utf8.ValidString(s) && utf8.RuneCountInString(s) <= runesMax && !strings.ContainsFunc(s, hidden)
}

// HasLink reports whether text contains the given link as a complete URL, not merely as the prefix of a longer one.
// All replicas must agree on the result.
func HasLink(text, link string) bool {
	for link != "" {
		_, rest, found := strings.Cut(text, link)
		if !found {
			break
		}
		next := strings.TrimLeft(rest, ".,:;!?'*_~") // trailing punctuation or Markdown syntax
		if next == "" || !idByte(next[0]) && !strings.Contains("/#&=%", next[:1]) {
			return true
		}
		text = rest
	}
	return false
}

// Preview returns the message's current link preview, or nil if it has none. note is the message's [Note], and
// may be nil.
func (e *Entry) Preview(note *Note) *LinkPreview {
	p := e.Structure().Preview
	if note != nil && note.Preview != nil {
		p = note.Preview
	}
	if p == nil || p.URL == "" || note != nil && note.Erased {
		return nil
	}
	return p
}
