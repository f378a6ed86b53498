package slackmsg

import (
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/chatnode/chatnode/internal/content/emoji"
)

// shortcode matches an emoji shortcode at the start of a text.
var shortcode = regexp.MustCompile(`^:([a-z\d_+-]{1,100}(?:::skin-tone-[2-6])?):`)

// Emoji returns the emoji for a Slack emoji name without its outer colons, such as "tada" or "+1::skin-tone-3". It returns false
// for a custom emoji.
func Emoji(name string) (string, bool) {
	const lightestSkinTone = 0x1f3fb // Slack's tone 2
	name, tone, _ := strings.Cut(name, "::skin-tone-")
	if name == "simple_smile" { // exists only in Slack
		name = "slightly_smiling_face"
	}
	sign, ok := emoji.Lookup(name)
	if !ok || tone == "" || tone[0] < '2' || tone[0] > '6' {
		return sign, ok
	}
	_, size := utf8.DecodeRuneInString(sign)
	return sign[:size] + string(lightestSkinTone+rune(tone[0]-'2')) + strings.TrimPrefix(sign[size:], "\ufe0f"), true
}

// expandEmoji replaces the shortcodes in text. A shortcode cannot start inside a word, so 10:100:5 is not changed.
func expandEmoji(text string) string {
	var out strings.Builder
	for {
		before, after, found := strings.Cut(text, ":")
		out.WriteString(before)
		if !found {
			return out.String()
		}
		if match := shortcode.FindStringSubmatch(text[len(before):]); match != nil && !inWord(lastRune(before)) {
			if sign, ok := Emoji(match[1]); ok {
				out.WriteString(sign)
				text = text[len(before)+len(match[0]):]
				continue
			}
		}
		out.WriteByte(':')
		text = after
	}
}
