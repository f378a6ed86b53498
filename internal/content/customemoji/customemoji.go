// Package customemoji has the rules for the names and images of custom emoji, which the server and the importer share.
package customemoji

import (
	"bytes"
	"fmt"
	"regexp"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/content/emoji"
	"github.com/chatnode/chatnode/internal/content/sniff"
)

const op = "emoji"

// nameBytesMax lets a name and its two colons fit in a reaction.
const nameBytesMax = chat.ReactionBytesMax - len("::")

// validName is also in client/ts/src/emoji/custom-names.ts.
var validName = regexp.MustCompile(`^[\p{Ll}\p{Lo}\p{Lm}\p{Mc}\p{Mn}0-9_+-]+$`)

// Normalize returns the spelling in which a name is stored: without colons, in lowercase, and with composed accents, which file names on
// macOS lack.
func Normalize(name string) string { return norm.NFC.String(strings.ToLower(strings.Trim(name, ":"))) }

// Check returns an error unless a normalized name and an image can be stored as a custom emoji.
func Check(name string, image []byte) error {
	_, standard := emoji.Lookup(name)
	found := sniff.At(bytes.NewReader(image))
	switch {
	case len(name) > nameBytesMax || !validName.MatchString(name):
		return chat.E(op, chat.Invalid, fmt.Sprintf("the name must consist of letters, digits, _, + and -, and have at most %d bytes", nameBytesMax), nil)
	case standard: // clients replace such a name with the standard emoji while it is typed
		return chat.E(op, chat.Exists, "a standard emoji has this name: choose another one", nil)
	case len(image) > chat.PictureBytesMax, max(found.Width, found.Height) > chat.PictureSideMax:
		return chat.E(op, chat.TooLarge, fmt.Sprintf("the image must be at most 128 KiB and %d pixels wide and high: choose a smaller one", chat.PictureSideMax), nil)
	case !strings.HasPrefix(found.Type, "image/") || min(found.Width, found.Height) == 0:
		return chat.E(op, chat.Invalid, "the image must be a JPEG, PNG, GIF or WebP file", nil)
	}
	return nil
}
