package secretfile

import (
	"bytes"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"
)

// form is how the characters of a text are kept.
type form struct {
	mark  int               // bytes of the byte-order mark
	other encoding.Encoding // nil for UTF-8
}

var (
	utf16LE = unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM)
	utf16BE = unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM)
	utf32LE = utf32.UTF32(utf32.LittleEndian, utf32.IgnoreBOM)
	utf32BE = utf32.UTF32(utf32.BigEndian, utf32.IgnoreBOM)
)

// forms are told apart by the first bytes of a text; the first that fits holds. Without
// a mark the first character must be ASCII. A dot
// stands for any byte but NUL.
var forms = []struct {
	head string
	form
}{
	{"\x00\x00\xfe\xff", form{4, utf32BE}},
	{"\xff\xfe\x00\x00", form{4, utf32LE}},
	{"\x00\x00\x00.", form{0, utf32BE}},
	{".\x00\x00\x00", form{0, utf32LE}},
	{"\xef\xbb\xbf", form{3, nil}},
	{"\xfe\xff", form{2, utf16BE}},
	{"\xff\xfe", form{2, utf16LE}},
	{"\x00.", form{0, utf16BE}},
	{".\x00", form{0, utf16LE}},
}

// formOf tells the form of a text by its first bytes.
func formOf(head []byte) form {
	for i := range forms {
		if common(forms[i].head, head) == len(forms[i].head) {
			return forms[i].form
		}
	}
	return form{}
}

func common(pattern string, head []byte) int {
	n := 0
	for n < len(pattern) && n < len(head) && (pattern[n] == head[n] || pattern[n] == '.' && 0 < head[n] && head[n] < utf8.RuneSelf) {
		n++
	}
	return n
}

// decode returns the text in UTF-8 without a mark. It is not ok if b is not valid in this form.
func (f form) decode(b []byte) (text []byte, ok bool) {
	b = b[f.mark:]
	if f.other == nil {
		return b, utf8.Valid(b)
	}
	text, err := f.other.NewDecoder().Bytes(b)
	return text, err == nil && !bytes.ContainsRune(text, utf8.RuneError)
}
