package email

import (
	"encoding/base64"
	"strings"
	"unicode"
	"unicode/utf8"
)

const (
	popIsolate       = '\u2069'
	encodedWordBytes = 39 // keeps "Subject: " and one encoded-word within the 76 characters of RFC 2047
)

var lineBreaks = strings.NewReplacer("\r\n", "\n", "\r", "\n", "\u0085", "\n", "\u2028", "\n", "\u2029", "\n")

// lines splits text into lines that are safe to display.
func lines(text string) []string {
	all := strings.Split(lineBreaks.Replace(text), "\n")
	for i, line := range all {
		all[i] = clean(line)
	}
	return all
}

// oneLine returns text as a single line that is safe to display, and shortens it to about runesMax characters.
func oneLine(text string, runesMax int) string {
	runes := []rune(strings.Join(strings.Fields(text), " "))
	if len(runes) > runesMax {
		runes = append(runes[:runesMax], '…')
	}
	return strings.TrimSpace(clean(string(runes)))
}

// clean removes control characters and bidirectional overrides, which can disguise text. It keeps the isolates that translations put around
// names, but balances them, so that a line cannot reorder what follows it.
func clean(line string) string {
	open := 0
	line = strings.Map(func(r rune) rune {
		switch {
		case unicode.IsControl(r) && r != '\t', r >= '\u202a' && r <= '\u202e', r == popIsolate && open == 0:
			return -1
		case r == popIsolate:
			open--
		case r >= '\u2066' && r < popIsolate:
			open++
		}
		return r
	}, line)
	return line + strings.Repeat(string(popIsolate), open)
}

// encodeSubject encodes a result of [oneLine] for the header. Package mime never encodes ASCII, so a mail client would decode a user's
// "=?utf-8?q?...?=" into characters that [clean] has not seen.
func encodeSubject(subject string) string {
	if isASCII(subject) && !strings.Contains(subject, "=?") {
		return subject
	}
	var words []string
	for subject != "" {
		n := min(len(subject), encodedWordBytes)
		for n < len(subject) && !utf8.RuneStart(subject[n]) {
			n--
		}
		words = append(words, "=?UTF-8?B?"+base64.StdEncoding.EncodeToString([]byte(subject[:n]))+"?=")
		subject = subject[n:]
	}
	return strings.Join(words, "\r\n ")
}
