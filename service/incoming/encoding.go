package incoming

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/fs/textfile"
)

const decompressedBytesMax = 512 << 10

var errUndeclared = chat.E(op, chat.InvalidUTF8, "the request body is not UTF-8 text: send it as UTF-8, or declare its encoding with a header such as "+
	"'Content-Type: application/json; charset=windows-1252' or 'Content-Encoding: gzip'", nil)

// decompress returns the content of a body that is declared as gzip, and any other body unchanged.
func decompress(body []byte, contentEncoding string) ([]byte, error) {
	if !strings.EqualFold(contentEncoding, "gzip") && !strings.EqualFold(contentEncoding, "x-gzip") {
		return body, nil
	}
	r, err := gzip.NewReader(bytes.NewReader(body))
	if err == nil {
		body, err = io.ReadAll(io.LimitReader(r, decompressedBytesMax+1))
	}
	switch {
	case err != nil:
		return nil, chat.E(op, chat.Invalid, "the request body is damaged gzip data: send it without compression and without Content-Encoding", err)
	case len(body) > decompressedBytesMax:
		return nil, chat.E(op, chat.TooLarge, fmt.Sprintf("the decompressed request body exceeds the limit of %d bytes", decompressedBytesMax), nil)
	}
	return body, nil
}

// toUTF8 converts text from the encoding that its byte order mark or else the charset declares. The default is UTF-8.
func toUTF8(text, charset string) (string, error) {
	// Some HTTP libraries label every body as Latin-1. Text in a legacy encoding is hardly ever valid UTF-8, except in ISO-2022-JP.
	if textfile.Check([]byte(text)) == nil && !strings.Contains(charset, "2022") {
		charset = ""
	}
	declared, err := htmlindex.Get(cmp.Or(charset, "utf-8"))
	if err != nil {
		return "", chat.E(op, chat.InvalidUTF8, fmt.Sprintf("the charset %+.40q is unknown: send it as UTF-8, and declare charset=utf-8", charset), nil)
	}
	var decoder transform.Transformer = transform.Nop // the UTF-8 decoder would replace invalid bytes
	if declared != unicode.UTF8 {
		decoder = declared.NewDecoder()
	}
	text, _, err = transform.String(unicode.BOMOverride(decoder), text)
	switch {
	case err != nil, declared != unicode.UTF8 && strings.ContainsRune(text, utf8.RuneError):
		return "", chat.E(op, chat.InvalidUTF8, fmt.Sprintf("the request body cannot be decoded with the charset %+.40q: send it as UTF-8", charset), nil)
	case textfile.Check([]byte(text)) != nil:
		return "", errUndeclared
	}
	return text, nil
}

// isUnicode reports whether a charset is absent or one of the UTF encodings.
func isUnicode(charset string) bool {
	return charset == "" || strings.HasPrefix(strings.ToLower(charset), "utf")
}
