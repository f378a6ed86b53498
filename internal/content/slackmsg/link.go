package slackmsg

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"unicode/utf8"
)

const labelRunesMax = 400 // clients accept 500 characters, which leaves room for word joiners

var (
	clickable   = regexp.MustCompile(`^(?i:https?://[^/?#\s]+|mailto:\S)`)
	ipv6Origin  = regexp.MustCompile(`^(?i:https?://\[[\da-f:.]+\])`)
	detectedURL = regexp.MustCompile(urlPattern)
	validLabel  = regexp.MustCompile(`^(?:[^\[\]]|\[[^\[\]]*\])+$`) // clients accept one level of balanced brackets
	// afterURL matches the text that may follow a URL without becoming a part of it.
	afterURL = regexp.MustCompile(`^[.,;:!?]*(?:[\s)]|$)`)
)

// link returns the span for a link. If clients would not open the destination or accept the label, both are shown as text.
func link(label, url string, st style) span {
	if strings.TrimSpace(label) == "" {
		label = strings.TrimPrefix(url, "mailto:")
	}
	switch {
	case url == "", url == "mailto:"+label, url == "tel:"+label: // clients detect email addresses
		return span{text: label, style: st}
	case clickable.MatchString(url) && (label == url || isLabel(label)):
		return span{text: label, url: url, style: st}
	case label == url:
		return span{text: label, style: st}
	}
	return span{text: label + " (" + url + ")", style: st}
}

func isLabel(text string) bool {
	return utf8.RuneCountInString(text) <= labelRunesMax && validLabel.MatchString(text)
}

// media returns a link to an image or a video. Messages cannot embed remote content. In an export, a file that is stored by Slack
// is only named, because its URL stops working when the workspace is closed.
func (d *document) media(kind, label, url string) []span {
	if label == "" && url == "" {
		return nil
	}
	if d.request == nil && strings.HasPrefix(url, "https://files.slack.com/") || url == "" {
		return []span{{text: strings.TrimSuffix(kind+": "+label, ": ")}}
	}
	return []span{link(cmp.Or(label, kind), url, 0)}
}

// detectLinks splits the URLs in ordinary text into spans of their own.
func detectLinks(s span) (spans []span) {
	pos := 0
	if s.url == "" && s.style&code == 0 && mayHaveURL(s.text) {
		for _, match := range detectedURL.FindAllStringIndex(s.text, -1) {
			text := s.text[match[0]:match[1]]
			url := text
			if !clickable.MatchString(url) {
				url = "https://" + url
			}
			spans = append(spans, span{text: s.text[pos:match[0]], style: s.style}, span{text: text, url: url, style: s.style, detected: true})
			pos = match[1]
		}
	}
	s.text = s.text[pos:]
	return append(spans, s)
}

// mayHaveURL is a fast test that is true for every text in which urlPattern matches.
func mayHaveURL(text string) bool {
	return strings.Contains(text, "://") || strings.Contains(text, "w.") || strings.Contains(text, "W.")
}

// needsMarkup reports whether a link must be written as [label](url), given the text that follows it.
func (s span) needsMarkup(next string) bool {
	if s.url == "" || s.style != 0 {
		return s.url != ""
	}
	return !s.detected && (s.text != s.url || detectedURL.FindString(s.url) != s.url || !afterURL.MatchString(next))
}

// encodeURL percent-encodes the characters that would end the destination of a Markdown link, a style or a table cell.
func encodeURL(url string) string {
	var out strings.Builder
	origin := ipv6Origin.FindString(url)
	out.WriteString(origin)
	for _, c := range []byte(url[len(origin):]) {
		if c <= ' ' || c >= 0x7f || strings.IndexByte("<>\"`()[]{}*|\\", c) >= 0 {
			fmt.Fprintf(&out, "%%%02X", c)
		} else {
			out.WriteByte(c)
		}
	}
	return out.String()
}
