package markdown

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

var (
	urlStart         = regexp.MustCompile(`^(?i:(https?://)|(www\.)[^\s\pZ.]{1,63}\.\pL)`)
	destinationStart = regexp.MustCompile(`^\]\((?i:https?://|mailto:)[^)]`)
)

func (p *parser) link(end int) int {
	isBracket := func(o opener) bool { return o.sign == '[' }
	i := p.latest(isBracket)
	if i < 0 {
		return end + 1
	}
	label := p.openers[i]
	p.openers = slices.Delete(p.openers, i, i+1)
	if label.to == end || !destinationStart.MatchString(head(p.line[end:], 11)) {
		return end + 1
	}
	to := p.urlEnd(end+2, func(int) bool { return false })
	if first(p.line[to:]) != ')' {
		return end + 1
	}
	p.add(Link, label.from, label.to, end, to+1)
	p.openers = slices.DeleteFunc(p.openers[:i], isBracket) // links do not nest
	return to + 1
}

func (p *parser) url(from int) int {
	before, prefix := last(p.line[:from]), urlStart.FindStringSubmatch(head(p.line[from:], 70))
	if prefix == nil || prefix[2] != "" && (isAlphanumeric(before) || in(before, ".@/-")) {
		return from + 1
	}
	start, inPath := from+len(prefix[1])+len(prefix[2]), false
	isOpen := func(r rune) bool {
		return in(r, "*_~") && p.latest(func(o opener) bool { return rune(o.sign) == r }) >= 0
	}
	to := p.urlEnd(start, func(at int) bool {
		previous, r := last(p.line[:at]), first(p.line[at:])
		inPath = inPath || in(r, "/?#")
		// A change of script ends the host. It also ends the path if the writer put no space before the URL.
		if unicode.Is(unicode.Lo, r) {
			return isAlphanumeric(previous) && (!inPath || Unspaced(before))
		}
		return r == '@' && previous > '~' || r != '_' && r == first(p.line[at+1:]) && isOpen(r)
	})
	to = start + len(strings.TrimRightFunc(p.line[start:to], func(r rune) bool { return in(r, ".,;:!?'’*।") || isOpen(r) }))
	if to == start {
		return from + 1
	}
	p.add(URL, from, from, to, to)
	return to
}

// urlEnd returns where a URL ends: before a character that URLs do not contain, before an unbalanced bracket, or where stops says.
func (p *parser) urlEnd(at int, stops func(at int) bool) int {
	bracket := 0
	for ; at < len(p.line); p.steps++ {
		r, size := utf8.DecodeRuneInString(p.line[at:])
		switch {
		case endsURL(r, first(p.line[at+size:])), stops(at), in(r, "([{") && bracket > 0, in(r, ")]}") && bracket == 0:
			return cmp.Or(bracket, at)
		case in(r, "([{"):
			bracket = at
		case in(r, ")]}"):
			bracket = 0
		}
		at += size
	}
	return cmp.Or(bracket, at)
}

func endsURL(r, next rune) bool {
	fullWidth := 0x3000 <= r && r <= 0x3004 || 0x3008 <= r && r <= 0x303f || 0xff00 <= r && r <= 0xffef
	return fullWidth || isSpace(r) || in(r, "<>\"`«»‹›‘“”„…—\u200b\u2060") || unicode.In(r, unicode.Bidi_Control, unicode.So) ||
		in(r, "،؛؟") && next != '_'
}
