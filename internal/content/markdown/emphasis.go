package markdown

import (
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"
)

var (
	identifier = regexp.MustCompile(`^_[a-zA-Z\d]+_\w`)
	pathRest   = regexp.MustCompile(`^(?:[/(]|\.\w)`)
)

func (p *parser) emphasis(from int) int {
	to := p.runEnd(p.line, from)
	run := opener{sign: p.line[from], size: to - from, from: from, to: to, inWord: isLetter(last(p.line[:from])) && isLetter(first(p.line[to:]))}
	opens, closes := Roles(p.line, from, to)
	for closes && run.from < to {
		i := p.latest(func(o opener) bool { return p.pairs(o, run) })
		if i < 0 {
			break
		}
		o := &p.openers[i]
		kind, used := Italic, min(2, to-run.from, o.to-o.from)
		if run.sign == '~' {
			kind = Struck
		} else if used > 1 {
			kind = Bold
		}
		p.add(kind, o.to-used, o.to, run.from, run.from+used)
		o.to, run.from = o.to-used, run.from+used
		if o.to > o.from {
			i++
		}
		p.openers = p.openers[:i]
	}
	if opens && run.from < to {
		p.open(run)
	}
	return to
}

// pairs reports whether a run closes an opener.
func (p *parser) pairs(o, run opener) bool {
	both, oneWord, after := o.inWord && run.inWord, p.space < o.from, first(p.line[run.to:])
	switch {
	case o.sign != run.sign || o.size+run.size == 3 || p.openers[len(p.openers)-1].to == run.from && isLetter(after):
		return false
	case !o.inWord && !run.inWord:
		return true
	case run.size == 1: // a*b*c, 长*宽*高
		return oneWord && (!both || run.sign == '*' && Unspaced(after) && run.from-o.to > utf8.RuneLen(first(p.line[o.to:])))
	case both: // f**k s**t
		return oneWord || !isCased(after)
	}
	return run.sign == '*' || run.inWord || !isSpace(after) // 好的~~谢谢~~
}

// Roles reports whether the run of markers line[from:to] can open and close emphasis. The exceptions keep paths, patterns, formulas and
// identifiers as they are.
func Roles(line string, from, to int) (opens, closes bool) {
	run, before, after, rest := line[from:to], last(line[:from]), first(line[to:]), head(line[to:], 32)
	opensPhrase := unicode.In(before, unicode.Ps, unicode.Pi) || in(before, "¿¡")
	opens = flanks(run, before, after) && !in(before, ")]") && !in(after, ",;)]")
	closes = flanks(run, after, before) && !in(before, `/(\`) && (!opensPhrase || !isLetter(after))
	switch {
	case run == "~~":
		return flanks(run, before, after) && after != '/', flanks(run, after, before)
	case run == "**", run == "***":
		return opens && (before != '/' || isLetter(after)), closes && (after != '/' || isLetter(before))
	case run != "*" && run != "_", strings.HasPrefix(rest, "\u2060"+run): // internal/content/slackmsg escapes a marker by putting a word joiner before it
		return false, false
	}
	earlier, joined := strings.CutSuffix(line[:from], "\u2060")
	escaped := joined && (isSpace(last(earlier)) || last(earlier) == '*')
	return opens && !in(before, "/}=.@$\u2060") && !in(after, "/.:=_-") && !identifier.MatchString(run+rest),
		closes && !escaped && !in(before, "_-") && !pathRest.MatchString(rest)
}

// flanks reports whether a run of markers can be an end of emphasis, given the characters outside and inside of it.
func flanks(run string, outer, inner rune) bool {
	switch {
	case isSpace(inner) || outer == '\\':
		return false
	case !isLetter(outer): // ^_^ and "*"
		return outer != inner || !in(outer, `^"'*+|>`)
	case run == "_": // snake_case
		return Unspaced(outer)
	case '0' <= outer && outer <= '9': // 2*x
		return inner > '~'
	}
	return !isCased(outer) || isLetter(inner)
}
