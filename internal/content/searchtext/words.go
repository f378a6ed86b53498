package searchtext

import (
	"bytes"
	"unicode"
	"unicode/utf8"
)

// Word is a token of a text: an unbroken run of letters and digits. In scripts without spaces between words, each character is a
// token. So is each emoji.
type Word struct {
	Letters    []byte // normalized for case, accents and width
	Start, End int    // byte offsets in the text
}

// Splitter tokenizes texts. It reuses its buffers.
type Splitter struct {
	words []Word
	fold  []byte // the normalized letters of all words
	from  int    // start of the current word in the `fold` buffer
	start int    // start of the current word in the text
}

// Split returns the words of a text. The result is valid until the next call.
func (s *Splitter) Split(text []byte) []Word {
	s.words, s.fold, s.from = s.words[:0], s.fold[:0], 0
	for i := 0; i < len(text); {
		c := text[i]
		if c < utf8.RuneSelf {
			switch {
			case asciiFold[c] != 0:
				i = s.asciiLetters(text, i)
				continue
			case (c == '*' || c == '_' || c == '~' || c == '`') && s.inWord():
				if n := markersWithin(text, i); n > 0 {
					i += n
					continue
				}
				s.end(i)
			default:
				s.end(i)
			}
			i++
			continue
		}
		r, size := utf8.DecodeRune(text[i:])
		switch {
		case Ignored(r):
		case Alone(r):
			s.end(i)
			size = composed(text[i:], size)
			s.letter(i, FoldChar(text[i:i+size])...)
			size = toned(text[i:], size)
			s.end(i + size)
		case unicode.IsLetter(r), unicode.IsNumber(r), unicode.IsMark(r) && s.inWord():
			s.letter(i, FoldChar(text[i:i+size])...)
		default:
			s.end(i)
		}
		i += size
	}
	s.end(len(text))
	return s.words
}

// asciiFold maps ASCII letters and digits to lower case, and every other byte to 0.
var asciiFold = func() (table [256]byte) {
	for r := range rune(utf8.RuneSelf) {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			table[r] = byte(unicode.ToLower(r))
		}
	}
	return table
}()

// asciiLetters adds the run of ASCII letters and digits at an offset to the current word, and returns the offset after it.
func (s *Splitter) asciiLetters(text []byte, at int) int {
	s.letter(at)
	fold := s.fold
	for ; at < len(text) && asciiFold[text[at]] != 0; at++ {
		fold = append(fold, asciiFold[text[at]])
	}
	s.fold = fold
	return at
}

func (s *Splitter) inWord() bool { return len(s.fold) > s.from }

func (s *Splitter) letter(at int, folded ...byte) {
	if !s.inWord() {
		s.start = at
	}
	s.fold = append(s.fold, folded...)
}

func (s *Splitter) end(at int) {
	if s.inWord() {
		s.words = append(s.words, Word{s.fold[s.from:], s.start, at})
		s.from = len(s.fold)
	}
}

// Alone reports whether the character r counts as a whole word by itself, as Chinese characters and emoji do.
func Alone(r rune) bool {
	switch {
	case r < 0x0e00:
		return false
	case 0x4e00 <= r && r <= 0x9fff, 0xac00 <= r && r <= 0xd7a3, 0x3040 <= r && r <= 0x30ff && r != 0x30fb, 0xff66 <= r && r <= 0xff9f:
		return true
	}
	return unicode.In(r, unicode.Han, unicode.Hangul, unicode.Hiragana, unicode.Katakana, unicode.Bopomofo, unicode.Yi,
		unicode.Thai, unicode.Lao, unicode.Khmer, unicode.Myanmar, unicode.So)
}

// markersWithin returns the length of the Markdown markers at the offset if the word continues after them, and otherwise 0. It does so after
// asterisks between letters, as in **ket**tle but not in 2*3, and after any markers with the zero-width space that a formatting shortcut adds.
func markersWithin(text []byte, at int) int {
	const gap, joiner = "\u200b", "\u2060" // internal/content/slackmsg puts the latter next to asterisks
	if text[at] != '*' && at+1 < len(text) && asciiFold[text[at-1]] != 0 && asciiFold[text[at+1]] != 0 {
		return 0 // a fast path for snake_case
	}
	head, rest := bytes.TrimRight(text[:at], gap+joiner), bytes.TrimLeft(text[at:], "*_~`"+gap+joiner)
	markers := text[len(head) : len(text)-len(rest)]
	before, _ := utf8.DecodeLastRune(head)
	behind, _ := utf8.DecodeRune(rest)
	asterisks := !bytes.ContainsAny(markers, "_~`") && unicode.In(before, unicode.L, unicode.M) && unicode.IsLetter(behind)
	shortcut := bytes.Contains(markers, []byte(gap)) && unicode.In(behind, unicode.L, unicode.N)
	if Alone(behind) || !asterisks && !shortcut {
		return 0
	}
	return len(text) - len(rest) - at
}

// composed extends the byte size of a character to include any following Japanese voicing marks or Korean jamo, which belong to
// the same character in decomposed form.
func composed(text []byte, size int) int {
	for {
		r, n := utf8.DecodeRune(text[size:])
		switch {
		case r == 0x3099, r == 0x309a, r == 0xff9e, r == 0xff9f, 0x1160 <= r && r <= 0x11ff:
			size += n
		default:
			return size
		}
	}
}

// toned extends the byte size of an emoji to include its skin tone modifier. The emoji matches without the modifier, but is
// highlighted with it.
func toned(text []byte, size int) int {
	if r, n := utf8.DecodeRune(text[size:]); 0x1f3fb <= r && r <= 0x1f3ff {
		size += n
	}
	return size
}
