package importer

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
)

// part is as much of a message as fits into one entry.
type part struct {
	text     string
	files    []source.File
	attached []int // see [entry]
}

// emptyText stands for a message without content, which is kept only for its replies.
const emptyText = "[empty message]"

// partsOf splits a message into at least one part. The files begin in the last part with text.
func partsOf(m *source.Message) (parts []part) {
	if m.Deleted || m.Text == "" && len(m.Files) == 0 {
		return []part{{text: emptyText}}
	}
	for _, text := range splitText(m.Text) {
		parts = append(parts, part{text: text})
	}
	for files := range slices.Chunk(m.Files, chat.AttachmentsMax) {
		if len(parts) == 0 || parts[len(parts)-1].files != nil {
			parts = append(parts, part{})
		}
		parts[len(parts)-1].files = files
	}
	return parts
}

// partRunesMax is the length at which a text is split. It leaves room for the notes about attachments that were not imported.
const partRunesMax = chat.TextRunesMax - chat.AttachmentsMax*(fileNameBytesMax+50)

// splitText splits a text into parts that fit into a message, preferably at line breaks.
func splitText(text string) (parts []string) {
	for len(text) > partRunesMax && utf8.RuneCountInString(text) > partRunesMax {
		end := len(prefix(text, partRunesMax))
		if line := strings.LastIndexByte(text[:end], '\n'); line > end/2 {
			end = line + 1
		}
		parts, text = append(parts, text[:end]), text[end:]
	}
	if text == "" {
		return parts
	}
	return append(parts, text)
}

// prefix returns the first n characters of text.
func prefix(text string, n int) string {
	for i := range text {
		if n == 0 {
			return text[:i]
		}
		n--
	}
	return text
}
