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

// Plain decodes a text that people write, and says what is wrong with one that
// is none.
func Plain(b []byte) ([]byte, error) {
	b, err := Decode(b)
	if err != nil {
		return nil, err
	}
	if kind := kindOf(b); kind != "" {
		return nil, fmt.Errorf("the file is %s, not plain text: save it as plain text", kind)
	}
	b = Lines(b)
	for at := 0; at < len(b); {
		r, n := utf8.DecodeRune(b[at:])
		if r == utf8.RuneError && n == 1 {
			return nil, fmt.Errorf("line %d is not valid UTF-8 (it may be Latin-1 or Windows-1252): save the file as UTF-8", lineOf(b, at))
		}
		if r == 0 {
			return nil, fmt.Errorf("line %d contains a NUL byte: save the file as UTF-8 text", lineOf(b, at))
		}
		at += n
	}
	return b, nil
}

// Lines ends the lines of a text with a line feed where it has carriage returns only.
func Lines(b []byte) []byte {
	if bytes.IndexByte(b, '\n') >= 0 {
		return b
	}
	return bytes.ReplaceAll(b, []byte("\r"), []byte("\n"))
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

// kindOf names what a file is instead of plain text, "" when nothing speaks against it.
func kindOf(b []byte) string {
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
		if s != "" && r != ' ' && (unicode.IsSpace(r) || invisible(r)) {
			return fmt.Sprintf("an invisible character (U+%04X)", r)
		}
	}
	return curly(s)
}

// Suspect names the first character of a text that programs refuse and people do not see:
// a no-break space, a zero-width one, a quote that an editor has made curly. It is "" or
// " (line …)", for the end of a message about such a text.
func Suspect(b []byte) string {
	for at, r := range string(b) {
		switch what := curly(string(r)); {
		case what != "":
			return fmt.Sprintf(" (line %d has %s)", lineOf(b, at), what)
		case r > unicode.MaxASCII && (unicode.IsSpace(r) || invisible(r)):
			return fmt.Sprintf(" (line %d has an invisible character, U+%04X)", lineOf(b, at), r)
		}
	}
	return ""
}

// curly names the quote that s begins with, when it is one that editors make of a
// straight one.
func curly(s string) string {
	if r, _ := utf8.DecodeRuneInString(s); strings.ContainsRune("“”„‟‘’‚‛«»", r) {
		return fmt.Sprintf("a curly quote (%c)", r)
	}
	return ""
}

// invisible reports whether nothing is drawn for r.
func invisible(r rune) bool { return unicode.In(r, unicode.Cc, unicode.Cf, unicode.Zl, unicode.Zp) }
