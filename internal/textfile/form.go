package textfile

import (
	"bytes"
	"errors"
	"io"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"
	"golang.org/x/text/transform"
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
// a mark the first character must be ASCII, as in every file that a node reads. A dot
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

// headMax is the length of the longest head of a form.
const headMax = 4

// formOf tells the form of a text by its first bytes. It is not sure when more of them
// could still change it.
func formOf(head []byte) (f form, sure bool) {
	for i := range forms {
		switch n := common(forms[i].head, head); {
		case n == len(forms[i].head):
			return forms[i].form, true
		case n == len(head):
			return shorter(head), false
		}
	}
	return form{}, true
}

// shorter is the form of a text that has ended with head.
func shorter(head []byte) form {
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

// ErrDamaged says that a text in UTF-16 or UTF-32 holds what is no character.
var ErrDamaged = errors.New("the text begins as UTF-16 or UTF-32 but contains invalid characters: save it as UTF-8")

// Decode gives a text in UTF-8 without a mark. What is in none of the forms that this
// package knows comes back as it is.
func Decode(b []byte) ([]byte, error) {
	f, _ := formOf(b[:min(len(b), headMax)])
	b = b[f.mark:]
	if f.other == nil {
		return b, nil
	}
	out, _, err := transform.Bytes(strict{f.other.NewDecoder()}, b)
	return out, err
}

// strict refuses what a decoder would replace.
type strict struct{ transform.Transformer }

// Transform implements [transform.Transformer].
func (s strict) Transform(dst, src []byte, atEOF bool) (nDst, nSrc int, err error) {
	nDst, nSrc, err = s.Transformer.Transform(dst, src, atEOF)
	if i := bytes.IndexRune(dst[:nDst], utf8.RuneError); i >= 0 {
		return i, nSrc, ErrDamaged
	}
	return nDst, nSrc, err
}

// NewReader decodes a stream as [Decode] does. It asks for no more than it needs, so
// that a line can be read as soon as it was written.
func NewReader(r io.Reader) io.Reader { return &reader{from: r} }

type reader struct {
	from io.Reader
	to   io.Reader // nil until the form is known
}

// Read implements [io.Reader].
func (r *reader) Read(p []byte) (int, error) {
	if r.to == nil {
		if err := r.begin(); err != nil {
			return 0, err
		}
	}
	return r.to.Read(p)
}

// begin finds out the form.
func (r *reader) begin() error {
	head := make([]byte, 0, headMax)
	var f form
	for sure := false; !sure; {
		n, err := io.ReadAtLeast(r.from, head[len(head):len(head)+1], 1)
		head = head[:len(head)+n]
		f, sure = formOf(head)
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return err
		}
	}
	r.to = io.MultiReader(bytes.NewReader(head[f.mark:]), r.from)
	if f.other != nil {
		r.to = transform.NewReader(r.to, strict{f.other.NewDecoder()})
	}
	return nil
}
