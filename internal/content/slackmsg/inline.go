package slackmsg

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/chatnode/chatnode/internal/content/markdown"
)

// This file writes Markdown for the parser in internal/content/markdown. testdata/rendered.json tests it with the web client's renderer.

var (
	backticks   = regexp.MustCompile("`+")
	afterItalic = regexp.MustCompile(`^[.,;:!?)”“»…؟،؛]*(?:[\s。，、！？：；）]|$)`)
)

// nesting lists the styles from the outermost to the innermost.
var nesting = []style{italic, strike, bold}

// lineWriter writes the spans of one line as Markdown.
type lineWriter struct {
	// risky contains the signs that could pair up with another sign in the line. Only these are escaped, so that most text has
	// no word joiners.
	risky string
}

// piece is a part of a line, already written as Markdown except for the signs of one style.
type piece struct {
	text   string
	styled bool
}

func writeLine(spans []span) string {
	var w lineWriter
	var used style
	for _, s := range spans {
		used |= s.style
	}
	text := flatten(spans).text
	for sign, styles := range map[string]style{"*": bold | italic, "_": italic, "~": strike, "`": code} {
		if used&styles != 0 || strings.Count(text, sign) > 1 {
			w.risky += sign
		}
	}
	spans = slices.Clone(spans)
	for i, s := range spans {
		spans[i].detected = s.url != "" && !s.needsMarkup(textAfter(spans, i))
	}
	return w.write(spans, nesting)
}

// write writes spans with the given styles, from the outermost to the innermost.
func (w lineWriter) write(spans []span, styles []style) string {
	var out strings.Builder
	if len(styles) == 0 {
		for _, s := range spans {
			w.writeSpan(&out, s)
		}
		return out.String()
	}
	var pieces []piece
	for len(spans) > 0 {
		styled, n := spans[0].style&styles[0] != 0, 1
		for n < len(spans) && (spans[n].style&styles[0] != 0) == styled {
			n++
		}
		pieces, spans = append(pieces, piece{w.write(spans[:n], styles[1:]), styled}), spans[n:]
	}
	for i, p := range pieces {
		inner := strings.TrimSpace(p.text)
		if !p.styled || inner == "" {
			out.WriteString(p.text)
			continue
		}
		leading, trailing, _ := strings.Cut(p.text, inner)
		out.WriteString(leading)
		after := trailing
		if i+1 < len(pieces) {
			after += pieces[i+1].text
		}
		if i+2 < len(pieces) {
			after += "*" // unknown markup follows
		}
		out.WriteString(wrap(styles[0], lastRune(out.String()), inner, after) + trailing)
	}
	return out.String()
}

// wrap adds the signs of a style. It omits italics and bold where clients would show their signs as text. It always keeps the
// signs of struck text, which would otherwise say the opposite.
func wrap(st style, before rune, inner, after string) string {
	first, last, next := firstRune(inner), lastRune(inner), firstRune(after)
	padded := joinerIf(strings.ContainsRune("/.,:;)]=_-", first)) + inner + joinerIf(strings.ContainsRune(`/(\_-`, last))
	switch {
	case st == strike:
		return "~~" + joinerIf(first == '/') + inner + "~~" + joinerIf(inWord(next) || strings.ContainsRune("_~/(", next))
	case st == bold && !strings.Contains(inner, "*"):
		return joinerIf(inWord(before) || strings.ContainsRune(`*/)]\`, before)) + "**" + padded + "**" +
			joinerIf(inWord(next) || strings.ContainsRune("*/(", next))
	case st == bold, !startsWord(before), !afterItalic.MatchString(after):
	case !strings.Contains(inner, "_") && strings.ContainsFunc(inner, inWord):
		return "_" + padded + joinerIf(last == '.' && !inWord(first)) + "_"
	case !strings.Contains(inner, "*"):
		return "*" + padded + "*"
	}
	// The text and its neighbors were written separately, and now have no sign between them.
	return joinerIf(!startsWord(before) && touches(before, first)) + inner + joinerIf(touches(last, next))
}

// touches reports whether two adjacent characters could form or break markup.
func touches(a, b rune) bool {
	const signs = "*`~]"
	return !unicode.IsSpace(a) && !unicode.IsSpace(b) && (strings.ContainsRune(signs, a) || strings.ContainsRune(signs, b))
}

// startsWord reports whether italics can start after the character.
func startsWord(r rune) bool {
	return unicode.IsSpace(r) || strings.ContainsRune("(“„«¿¡。，、！？：；（\ufeff", r)
}

func joinerIf(condition bool) string {
	if condition {
		return joiner
	}
	return ""
}

func (w lineWriter) writeSpan(out *strings.Builder, s span) {
	switch {
	case s.detected, s.url != "" && !isLabel(s.text): // the latter is a URL that is its own label
		if !s.detected {
			s.text = encodeURL(s.url)
		}
		out.WriteString(s.text)
	case s.url != "":
		var label strings.Builder
		w.writeSpan(&label, span{text: s.text, style: s.style})
		out.WriteString("[" + label.String() + "](" + encodeURL(s.url) + ")")
	case s.style&code != 0:
		writeCode(out, s.text)
	case strings.Contains(w.risky, "`"): // no neighbor keeps a backtick from starting code, so it is shown as code itself
		pos := 0
		for _, match := range backticks.FindAllStringIndex(s.text, -1) {
			w.escape(out, s.text[pos:match[0]])
			writeCode(out, s.text[match[0]:match[1]])
			pos = match[1]
		}
		w.escape(out, s.text[pos:])
	default:
		w.escape(out, s.text)
	}
}

func writeCode(out *strings.Builder, text string) {
	before, delimiter := lastRune(out.String()), "`"
	if strings.Contains(text, "`") {
		text, delimiter = strings.ReplaceAll(text, "`", joiner+"`"+joiner), "``"
	}
	out.WriteString(joinerIf(inWord(before) || before == '_' || before == '`') + delimiter + text + delimiter)
}

// escape writes literal text.
func (w lineWriter) escape(out *strings.Builder, text string) {
	for i, r := range text {
		before, next := lastRune(text[:i]), firstRune(text[min(i+1, len(text)):])
		opens := i == 0 || i+1 == len(text) && startsWord(before) // the neighboring span is unknown
		if !opens && (r == '*' || r == '_') {
			opens, _ = markdown.Roles(text, i, i+1)
		}
		switch {
		case r == '(' && (i == 0 || before == ']'):
			out.WriteString(joinerIf(lastRune(out.String()) == ']'))
		case !strings.ContainsRune(w.risky, r):
		case r == '*' && (opens || before == '*'), r == '_' && opens && next != '_', r == '~' && (i == 0 || before == '~'):
			out.WriteString(joiner)
		}
		out.WriteRune(r)
	}
}
