package incoming

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/htmlindex"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/textfile"
)

const decompressedBytesMax = 512 << 10

// decompress returns the content of a body in the gzip format, and any other body unchanged.
func decompress(body []byte) ([]byte, error) {
	if !bytes.HasPrefix(body, []byte("\x1f\x8b")) {
		return body, nil
	}
	r, err := gzip.NewReader(bytes.NewReader(body))
	if err == nil {
		body, err = io.ReadAll(io.LimitReader(textfile.NewReader(r), decompressedBytesMax+1))
	}
	switch {
	case err != nil:
		return nil, chat.E(op, chat.Invalid, "the request body is damaged gzip data: send it without compression", err)
	case len(body) > decompressedBytesMax:
		return nil, chat.E(op, chat.TooLarge, fmt.Sprintf("the decompressed request body exceeds the limit of %d bytes", decompressedBytesMax), nil)
	}
	return body, nil
}

// toUTF8 converts text from the declared charset, which may be empty. Valid UTF-8 is left alone, because HTTP libraries declare their default
// charset whatever the body is. ISO-2022-JP is the exception: it consists of ASCII bytes.
func toUTF8(text, charset string) (string, error) {
	charset = strings.ToLower(charset)
	if utf8.ValidString(text) && charset != "iso-2022-jp" {
		return text, nil
	}
	if charset == "" || strings.HasPrefix(charset, "utf") {
		return repairUTF8(text), nil
	}
	if encoding, err := htmlindex.Get(charset); err == nil {
		if text, err = encoding.NewDecoder().String(text); err == nil && !strings.ContainsRune(text, utf8.RuneError) {
			return text, nil
		}
	}
	return "", chat.E(op, chat.InvalidUTF8, fmt.Sprintf("the request body cannot be decoded with the charset %+.40q: send it as UTF-8", charset), nil)
}

// repairUTF8 reads the bytes that are not valid UTF-8 as Windows-1252. That covers Latin-1, which Windows PowerShell sends without
// declaring it.
func repairUTF8(text string) string {
	var out strings.Builder
	for text != "" {
		r, size := utf8.DecodeRuneInString(text)
		if size == 1 {
			r = charmap.Windows1252.DecodeByte(text[0])
		}
		out.WriteRune(r)
		text = text[size:]
	}
	return out.String()
}
