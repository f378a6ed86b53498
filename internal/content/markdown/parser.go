package markdown

import (
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

// openersMax bounds both the nesting and the work per marker. Beyond it, the oldest opener becomes text.
const openersMax = 16

// language matches the start of a code block. The first word is a language only if both fences have their own lines.
var language = regexp.MustCompile(`(?s)^([\w+#.-]+\n).+\n$`)

// opener is a run of markers, or a bracket, that has not been closed. Its unused part is line[from:to].
type opener struct {
	sign           byte
	size, from, to int
	inWord         bool
}

// parser reads a text line by line. Its methods code, link, url and emphasis read what starts at an offset of the line, and return the
// offset at which parsing continues.
type parser struct {
	spans []Span
	steps int // the characters and openers that were examined, for the test of linear time

	line    string
	offset  int // of the line in the text
	space   int // the offset of the latest white space in the line
	openers []opener
}

func (p *parser) parse(text string) []Span {
	for p.offset < len(text) {
		fence, found := p.fence(text, p.offset)
		for line := range strings.SplitSeq(text[p.offset:fence.From], "\n") {
			p.parseLine(line)
			p.offset += len(line) + 1
		}
		if found {
			p.spans, p.offset = append(p.spans, fence), fence.To
		}
	}
	if len(p.spans) < 2 {
		return p.spans
	}
	// Placing the spans by offset sorts them in linear time. No two start at the same offset.
	byOffset, sorted := make([]*Span, len(text)), make([]Span, 0, len(p.spans))
	for i, s := range p.spans {
		byOffset[s.From] = &p.spans[i]
	}
	for _, s := range byOffset {
		if s != nil {
			sorted = append(sorted, *s)
		}
	}
	return sorted
}

// index returns the first offset of part that is not before from, or len(text).
func (p *parser) index(text, part string, from int) int {
	from = min(from, len(text))
	skipped, _, _ := strings.Cut(text[from:], part)
	p.steps += len(skipped) + 1
	return from + len(skipped)
}

// runEnd returns the end of the run of equal bytes at an offset.
func (p *parser) runEnd(text string, from int) int {
	to := from
	for ; to < len(text) && text[to] == text[from]; to++ {
		p.steps++
	}
	return to
}

// fence returns the next code block. If there is none, From is len(text). Four or five backticks enclose code that contains three.
func (p *parser) fence(text string, at int) (_ Span, found bool) {
	from := p.index(text, "```", at)
	for start := p.runEnd(text[:min(len(text), from+5)], from); start-from > 2; start-- {
		end := p.index(text, text[from:start], start+1)
		if end == len(text) {
			continue
		}
		s := Span{Fence, from, start, end, end + start - from}
		if match := language.FindStringSubmatch(text[start:end]); match != nil {
			s.Start += len(match[1])
		}
		if end > s.Start+1 && text[s.Start] == '\n' {
			s.Start++
		}
		if end > s.Start+1 && text[end-1] == '\n' {
			s.End--
		}
		return s, true
	}
	return Span{From: len(text)}, false
}

func (p *parser) parseLine(line string) {
	p.line, p.space, p.openers = line, -1, p.openers[:0]
	for at := 0; at < len(line); p.steps++ {
		switch r, size := utf8.DecodeRuneInString(line[at:]); r {
		case 'h', 'H', 'w', 'W':
			at = p.url(at)
		case '`':
			at = p.code(at)
		case '[':
			p.open(opener{sign: '[', size: 1, from: at, to: at + 1})
			at++
		case ']':
			at = p.link(at)
		case '*', '_', '~':
			at = p.emphasis(at)
		default:
			if isSpace(r) {
				p.space = at
			}
			at += size
		}
	}
}

func (p *parser) add(kind Kind, from, start, end, to int) {
	p.spans = append(p.spans, Span{kind, p.offset + from, p.offset + start, p.offset + end, p.offset + to})
}

func (p *parser) open(o opener) {
	if len(p.openers) == openersMax {
		p.openers = slices.Delete(p.openers, 0, 1)
	}
	p.openers = append(p.openers, o)
}

// latest returns the index of the last opener that fits, or -1.
func (p *parser) latest(fits func(opener) bool) int {
	for i, o := range slices.Backward(p.openers) {
		p.steps++
		if fits(o) {
			return i
		}
	}
	return -1
}

func (p *parser) code(from int) int {
	start := p.runEnd(p.line, from)
	if start-from > 2 || isAlphanumeric(last(p.line[:from])) { // don`t
		return start
	}
	// This search fails at most once per line and size, because no run of that size remains afterwards.
	for to := start; to < len(p.line); {
		end := p.index(p.line, "`", to)
		if to = p.runEnd(p.line, end); to-end != start-from {
			continue
		}
		if to-end == 2 && end-start > 2 && p.line[start] == ' ' && p.line[end-1] == ' ' {
			start, end = start+1, end-1
		}
		p.add(Code, from, start, end, to)
		return to
	}
	return start
}
