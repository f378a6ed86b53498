// Package textfile reads the text files and the standard input that people give to chatnode. They are UTF-8, or UTF-16 with a byte
// order mark. The package guesses no other encoding, but reports the cause.
package textfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	unicodetext "golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// FileBytesMax bounds what a person writes by hand: a configuration, a secret, a chain
// of certificates.
const FileBytesMax = 1 << 20

// ReadFile reads a file of at most [FileBytesMax] as it is.
func ReadFile(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	b, err := io.ReadAll(io.LimitReader(f, FileBytesMax+1))
	if err = errors.Join(err, f.Close()); err != nil {
		return nil, err
	}
	if len(b) > FileBytesMax {
		return nil, fmt.Errorf("%s is larger than the limit of %d bytes: check that it is the right file", path, FileBytesMax)
	}
	return b, nil
}

// Decode removes a byte order mark and converts the UTF-16 that it announces. A text that has only carriage returns gets line feeds
// instead. Decode checks nothing, which suits formats that skip foreign text, such as PEM. Use [Plain] for all others.
func Decode(b []byte) []byte {
	b, _, _ = transform.Bytes(unicodetext.BOMOverride(transform.Nop), b) // neither decoder fails
	if bytes.IndexByte(b, '\n') >= 0 {
		return b
	}
	return bytes.ReplaceAll(b, []byte("\r"), []byte("\n"))
}

// Plain is like [Decode], but returns an error with the cause if the file is not plain text in a supported encoding.
func Plain(b []byte) ([]byte, error) {
	b = Decode(b)
	if format := Format(b); format != "" {
		return nil, fmt.Errorf("the file is %s, not plain text: save it as plain text", format)
	}
	number := 0
	for line := range bytes.Lines(b) {
		number++
		if err := Check(line); err != nil {
			return nil, fmt.Errorf("line %d: %w", number, err)
		}
	}
	return b, nil
}

// NewReader removes a byte order mark from a stream, and converts the UTF-16 that it announces. Pass the result through [Check] or
// [Checked].
func NewReader(r io.Reader) io.Reader {
	return transform.NewReader(r, &prompt{Transformer: unicodetext.BOMOverride(transform.Nop)})
}

// prompt delivers a short first line, such as "y\n", at once. BOMOverride alone would wait for a third byte.
type prompt struct {
	transform.Transformer
	started bool
}

// Transform implements [transform.Transformer].
func (p *prompt) Transform(dst, src []byte, atEOF bool) (nDst, nSrc int, err error) {
	if !p.started && len(src) > 0 {
		p.started, atEOF = true, atEOF || src[0] < utf8.RuneSelf
	}
	return p.Transformer.Transform(dst, src, atEOF)
}

var (
	errNotUTF8 = errors.New("the text is not valid UTF-8 (it may be Latin-1 or Windows-1252): save it as UTF-8")
	errNUL     = errors.New("the text contains a NUL byte (it may be UTF-32, or UTF-16 without a byte order mark): save it as UTF-8")
)

// Check returns an error with the probable cause if a decoded text is not UTF-8.
func Check(text []byte) error {
	switch {
	case bytes.IndexByte(text, 0) >= 0:
		return errNUL
	case !utf8.Valid(text):
		return errNotUTF8
	}
	return nil
}

// Checked returns a reader that applies [Check] to the decoded stream r.
func Checked(r io.Reader) io.Reader { return transform.NewReader(r, checker{}) }

type checker struct{ transform.NopResetter }

// Transform implements [transform.Transformer].
func (checker) Transform(dst, src []byte, atEOF bool) (nDst, nSrc int, err error) {
	if bytes.IndexByte(src, 0) >= 0 {
		return 0, 0, errNUL
	}
	if nDst, nSrc, err = encoding.UTF8Validator.Transform(dst, src, atEOF); errors.Is(err, encoding.ErrInvalidUTF8) {
		err = errNotUTF8
	}
	return nDst, nSrc, err
}

func lineOf(b []byte, at int) int { return 1 + bytes.Count(b[:at], []byte("\n")) }

// kinds of files that programs write when they are asked to save a text, by their
// beginning in lower case.
var kinds = []struct{ head, name string }{
	{`{\rtf`, "an RTF document"},
	{"<!doctype html", "an HTML page"},
	{"<html", "an HTML page"},
	{"<?xml", "an XML document"},
	{"%pdf-", "a PDF document"},
	{"pk\x03\x04", "a ZIP archive (such as a word processor document)"},
	{"bplist", "a property list"},
}

// Format names what a file is instead of plain text, "" when nothing speaks against it.
func Format(b []byte) string {
	head := bytes.ToLower(bytes.TrimSpace(b[:min(len(b), 64)]))
	for _, k := range kinds {
		if bytes.HasPrefix(head, []byte(k.head)) {
			return k.name
		}
	}
	return ""
}

// Unseen names a character at the ends of s that people do not see, or did not type, ""
// when there is none. Copied text brings such along.
func Unseen(s string) string {
	first, _ := utf8.DecodeRuneInString(s)
	last, _ := utf8.DecodeLastRuneInString(s)
	for _, r := range []rune{first, last} {
		unusualSpace := r != ' ' && unicode.IsSpace(r)
		if s != "" && (unusualSpace || invisible(r)) {
			return fmt.Sprintf("an invisible character (U+%04X)", r)
		}
	}
	return CurlyQuote(s)
}

// Suspect names the first character of a text that programs refuse and people do not see:
// a no-break space, a zero-width one, a quote that an editor has made curly. It is "" or
// " (line …)", for the end of a message about such a text.
func Suspect(b []byte) string {
	for at, r := range string(b) {
		switch what := CurlyQuote(string(r)); {
		case what != "":
			return fmt.Sprintf(" (line %d has %s)", lineOf(b, at), what)
		case r > unicode.MaxASCII && (unicode.IsSpace(r) || invisible(r)):
			return fmt.Sprintf(" (line %d has an invisible character, U+%04X)", lineOf(b, at), r)
		}
	}
	return ""
}

// CurlyQuote names the quote that s begins with, when it is one that editors make of a
// straight one.
func CurlyQuote(s string) string {
	if r, _ := utf8.DecodeRuneInString(s); strings.ContainsRune("“”„‟‘’‚‛«»", r) {
		return fmt.Sprintf("a curly quote (%c)", r)
	}
	return ""
}

// invisible reports whether nothing is drawn for r.
func invisible(r rune) bool { return unicode.In(r, unicode.Cc, unicode.Cf, unicode.Zl, unicode.Zp) }
