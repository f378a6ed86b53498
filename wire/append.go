package wire

import (
	"strconv"
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
)

const hexDigits = "0123456789abcdef"

// AppendString appends s to dst as a JSON string. Invalid UTF-8 is replaced with U+FFFD, so that the frame stays valid. Message
// text is validated before it is stored.
func AppendString(dst []byte, s string) []byte {
	dst = append(dst, '"')
	start := 0
	for i := plain(s); i < len(s); {
		b := s[i]
		if b >= 0x20 && b != '"' && b != '\\' && b < utf8.RuneSelf {
			i++
			continue
		}
		if b < utf8.RuneSelf {
			dst = appendEscape(append(dst, s[start:i]...), b)
			i++
			start = i
			continue
		}
		r, size := utf8.DecodeRuneInString(s[i:])
		if r == utf8.RuneError && size == 1 {
			dst = append(append(dst, s[start:i]...), "\uFFFD"...)
			i++
			start = i
			continue
		}
		i += size
	}
	dst = append(dst, s[start:]...)
	return append(dst, '"')
}

func appendEscape(dst []byte, b byte) []byte {
	switch b {
	case '"', '\\':
		return append(dst, '\\', b)
	case '\n':
		return append(dst, '\\', 'n')
	case '\r':
		return append(dst, '\\', 'r')
	case '\t':
		return append(dst, '\\', 't')
	}
	return append(dst, '\\', 'u', '0', '0', hexDigits[b>>4], hexDigits[b&15])
}

func appendID(dst []byte, id chat.ClientID, capitals chat.Capitals) []byte {
	start := len(dst) + 1
	dst = id.Append(append(dst, '"'))
	capitals.Restore(dst[start:])
	return append(dst, '"')
}

func appendHex(dst, b []byte) []byte {
	dst = append(dst, '"')
	for _, c := range b {
		dst = append(dst, hexDigits[c>>4], hexDigits[c&15])
	}
	return append(dst, '"')
}

// braces turns the fields in dst[start:], each of which begins with a comma, into a JSON object.
func braces(dst []byte, start int) []byte {
	if len(dst) == start {
		return append(dst, "{}"...)
	}
	dst[start] = '{'
	return append(dst, '}')
}

// closeList closes a JSON array whose items each end with a comma.
func closeList(dst []byte) []byte {
	if last := len(dst) - 1; dst[last] == ',' {
		dst = dst[:last]
	}
	return append(dst, ']')
}

// begin appends the opening brace, type and ref of a frame.
func begin(dst []byte, t Type, ref uint64) []byte {
	dst = append(dst, `{"type":"`...)
	dst = append(dst, t.String()...)
	return appendRef(append(dst, '"'), ref)
}

func appendRef(dst []byte, ref uint64) []byte {
	if ref == 0 {
		return dst
	}
	return strconv.AppendUint(append(dst, `,"ref":`...), ref, 10)
}

// AppendAttachments appends a comma to dst, followed by a message's "attachments" JSON field. The output is stored and hashed
// in the log, so it must never change.
func AppendAttachments(dst []byte, list []chat.Attachment) []byte {
	dst = append(dst, `,"attachments":[`...)
	for i := range list {
		dst = append(braces(appendAttachment(dst, &list[i]), len(dst)), ',')
	}
	return closeList(dst)
}
