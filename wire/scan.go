package wire

import (
	"fmt"
	"math/bits"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
)

// scanner reads JSON from an immutable string, so it can return substrings without copying. On malformed JSON, a method sets
// fault and returns false, and nothing more can be read. A value that is well-formed but unacceptable is read to its end, and
// its error is stored in refused for the enclosing object.
type scanner struct {
	s       string
	i       int
	depth   int
	fault   *chat.Error
	refused *chat.Error
}

func (p *scanner) fail(code chat.Code, msg string) bool {
	if p.fault == nil {
		p.fault = chat.E("decode", code, msg, nil)
	}
	return false
}

func (p *scanner) refuse(code chat.Code, msg string) {
	if p.refused == nil {
		p.refused = chat.E("decode", code, msg, nil)
	}
}

func (p *scanner) malformed() bool {
	return p.fail(chat.Invalid, "the JSON is malformed or incomplete")
}

// peek skips whitespace and returns the next byte, or 0 at the end of the input.
func (p *scanner) peek() byte {
	for ; p.i < len(p.s); p.i++ {
		if b := p.s[p.i]; b > ' ' || b != ' ' && b != '\n' && b != '\t' && b != '\r' {
			return b
		}
	}
	return 0
}

func (p *scanner) expect(b byte) bool {
	if p.peek() != b {
		return p.malformed()
	}
	p.i++
	return true
}

// open enters the object or array at the current position. Use more to iterate over it.
func (p *scanner) open() {
	p.i++
	p.depth++
}

// more reports whether another member or element follows, and consumes the
// comma before it, or the closing byte.
func (p *scanner) more(first *bool, closing byte) bool {
	if p.fault != nil {
		return false
	}
	b := p.peek()
	if b == closing {
		p.i++
		p.depth--
		return false
	}
	if *first {
		*first = false
		return true
	}
	if b != ',' {
		return p.malformed()
	}
	p.i++
	if p.peek() == closing {
		return p.malformed()
	}
	return true
}

// key reads the name of an object member and the colon after it.
func (p *scanner) key() (string, bool) {
	if p.peek() != '"' {
		return "", p.malformed()
	}
	k, ok := p.str()
	if !ok {
		return "", false
	}
	return k, p.expect(':')
}

// plainKey is a fast path for more followed by key. It reads ,"name": if the name is lowercase and there is no whitespace.
func (p *scanner) plainKey() (string, bool) {
	s := p.s[p.i:]
	if len(s) < 2 || s[:2] != `,"` || p.fault != nil {
		return "", false
	}
	end := 2
	for end < len(s) && '_' <= s[end] && s[end] <= 'z' {
		end++
	}
	if end+2 > len(s) || s[end:end+2] != `":` {
		return "", false
	}
	p.i += end + 2
	return s[2:end], true
}

const (
	ones  = 0x0101010101010101
	highs = 0x8080808080808080
)

// plain returns the length of a prefix of s that is ASCII and needs no escaping in JSON. It checks eight bytes at a time, so it
// may not examine the last seven bytes.
func plain(s string) int {
	n := 0
	for ; len(s)-n >= 8; n += 8 {
		t := s[n : n+8]
		w := uint64(t[0]) | uint64(t[1])<<8 | uint64(t[2])<<16 | uint64(t[3])<<24 |
			uint64(t[4])<<32 | uint64(t[5])<<40 | uint64(t[6])<<48 | uint64(t[7])<<56
		quote := w ^ ones*'"'
		slash := w ^ ones*'\\'
		if special := (w | (w - ones*0x20) | (quote - ones) | (slash - ones)) & highs; special != 0 {
			return n + bits.TrailingZeros64(special)/8
		}
	}
	return n
}

// str reads the string at the current position, which must be a quote.
func (p *scanner) str() (string, bool) {
	p.i++
	start := p.i
	p.i += plain(p.s[p.i:])
	ascii := true
	for p.i < len(p.s) {
		switch b := p.s[p.i]; {
		case b == '"':
			v := p.s[start:p.i]
			p.i++
			if !ascii && !utf8.ValidString(v) {
				p.refuse(chat.InvalidUTF8, "a JSON string is not valid UTF-8")
			}
			return v, true
		case b == '\\':
			return p.escaped(start)
		case b < 0x20:
			return "", p.malformed()
		case b >= utf8.RuneSelf:
			ascii = false
		}
		p.i++
	}
	return "", p.malformed()
}

// escaped continues to read a string that began at start and has an escape sequence at the current position.
func (p *scanner) escaped(start int) (string, bool) {
	var b strings.Builder
	rest := p.s[start:]
	if end := strings.IndexByte(p.s[p.i:], '"'); end >= 0 {
		b.Grow(p.i - start + end)
	}
	b.WriteString(rest[:p.i-start])
	for p.i < len(p.s) {
		switch c := p.s[p.i]; {
		case c == '"':
			p.i++
			v := b.String()
			if !utf8.ValidString(v) {
				p.refuse(chat.InvalidUTF8, "a JSON string is not valid UTF-8")
			}
			return v, true
		case c == '\\':
			if !p.escape(&b) {
				return "", false
			}
		case c < 0x20:
			return "", p.malformed()
		default:
			run := p.i
			for p.i < len(p.s) && p.s[p.i] != '"' && p.s[p.i] != '\\' && p.s[p.i] >= 0x20 {
				p.i++
			}
			b.WriteString(p.s[run:p.i])
		}
	}
	return "", p.malformed()
}

// escape reads one escape sequence.
func (p *scanner) escape(b *strings.Builder) bool {
	if p.i+1 >= len(p.s) {
		return p.malformed()
	}
	c := p.s[p.i+1]
	if c == 'u' {
		return p.unicode(b)
	}
	at := strings.IndexByte(`"\/bfnrt`, c)
	if at < 0 {
		return p.malformed()
	}
	b.WriteByte("\"\\/\b\f\n\r\t"[at])
	p.i += 2
	return true
}

// unicode reads one \uXXXX escape, or two that form a surrogate pair. It rejects an unpaired surrogate, which typically results
// from truncating a string within a character.
func (p *scanner) unicode(b *strings.Builder) bool {
	r, ok := p.hex4()
	if !ok {
		return p.malformed()
	}
	if r >= 0xD800 && r < 0xE000 {
		low, next := rune(0), p.i
		if r < 0xDC00 && strings.HasPrefix(p.s[p.i:], `\u`) {
			if low, ok = p.hex4(); !ok {
				return p.malformed()
			}
		}
		if low < 0xDC00 || low >= 0xE000 {
			p.refuse(chat.InvalidUTF8, "a JSON string contains an unpaired UTF-16 surrogate")
			p.i = next // decode the next escape separately
			return true
		}
		r = (r-0xD800)<<10 + (low - 0xDC00) + 0x10000
	}
	b.WriteRune(r)
	return true
}

// hex4 reads \uXXXX at i.
func (p *scanner) hex4() (rune, bool) {
	if len(p.s)-p.i < 6 {
		return 0, false
	}
	r, err := strconv.ParseUint(p.s[p.i+2:p.i+6], 16, 16)
	p.i += 6
	return rune(r), err == nil
}

// skip reads and discards any value.
func (p *scanner) skip() bool {
	switch p.peek() {
	case '"':
		_, ok := p.str()
		return ok
	case '{', '[':
		return p.skipNested()
	case 't':
		return p.word("true")
	case 'f':
		return p.word("false")
	case 'n':
		return p.word("null")
	default:
		return p.number()
	}
}

// skipMax is how deeply a rejected value can be nested without making the rest of the frame unreadable.
const skipMax = 1024

var tooDeep = fmt.Sprintf("JSON arrays and objects must be nested at most %d levels deep", DepthMax)

// skipNested reads an array or object without recursion.
func (p *scanner) skipNested() bool {
	var objects [DepthMax + skipMax]bool // for each open level: whether it is an object
	for n := 0; ; {
		first := false
		switch b := p.peek(); {
		case b != '{' && b != '[':
			if !p.skip() {
				return false
			}
		case p.depth == len(objects):
			return p.fail(chat.Invalid, tooDeep)
		default:
			if p.depth >= DepthMax {
				p.refuse(chat.Invalid, tooDeep)
			}
			objects[n], first = b == '{', true
			p.open()
			n++
		}
		for n > 0 {
			closing := byte(']')
			if objects[n-1] {
				closing = '}'
			}
			if p.more(&first, closing) {
				break
			}
			if p.fault != nil {
				return false
			}
			n--
			first = false
		}
		if n == 0 {
			return true
		}
		if objects[n-1] {
			if _, ok := p.key(); !ok {
				return false
			}
		}
	}
}

func (p *scanner) word(w string) bool {
	if !strings.HasPrefix(p.s[p.i:], w) {
		return p.malformed()
	}
	p.i += len(w)
	return true
}

func (p *scanner) digits() bool {
	start := p.i
	for p.i < len(p.s) && p.s[p.i]-'0' <= 9 {
		p.i++
	}
	return p.i > start
}

// number skips a number of any form.
func (p *scanner) number() bool {
	if p.i < len(p.s) && p.s[p.i] == '-' {
		p.i++
	}
	zero := p.i < len(p.s) && p.s[p.i] == '0'
	start := p.i
	if !p.digits() || zero && p.i-start > 1 {
		return p.malformed()
	}
	if p.i < len(p.s) && p.s[p.i] == '.' {
		p.i++
		if !p.digits() {
			return p.malformed()
		}
	}
	if p.i < len(p.s) && p.s[p.i]|0x20 == 'e' {
		p.i++
		if p.i < len(p.s) && (p.s[p.i] == '+' || p.s[p.i] == '-') {
			p.i++
		}
		if !p.digits() {
			return p.malformed()
		}
	}
	return true
}

// uint reads an integer from 0 to [RefMax]. For any other value, it skips the value and returns false.
func (p *scanner) uint() (n uint64, ok bool) {
	p.peek()
	start := p.i
	for p.i < len(p.s) && p.s[p.i]-'0' <= 9 && p.i-start < 17 {
		n = n*10 + uint64(p.s[p.i]-'0')
		p.i++
	}
	leading := p.i-start > 1 && p.s[start] == '0'
	ends := p.i < len(p.s) && (p.s[p.i] == ',' || p.s[p.i] == '}' || p.s[p.i] == ']' || p.s[p.i] <= ' ')
	if p.i > start && ends && !leading && n <= RefMax {
		return n, true
	}
	p.i = start
	p.skip()
	return 0, false
}
