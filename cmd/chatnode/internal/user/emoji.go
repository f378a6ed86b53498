package user

import (
	"context"
	"strings"

	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/content/emoji"
)

// withEmoji wraps the function `complete` so that shortcodes such as :tada: are expanded first. Only the full-screen
// client uses withEmoji, because the line-by-line client also receives text from scripts, which must be sent unchanged.
func withEmoji(complete func(context.Context, client.Message) client.Message) func(context.Context, client.Message) client.Message {
	return func(ctx context.Context, m client.Message) client.Message {
		m.Text = emoji.Expand(m.Text)
		return complete(ctx, m)
	}
}

// commandWithEmoji expands emoji shortcodes in the slash commands that send text.
func commandWithEmoji(line string) string {
	switch name, _, _ := strings.Cut(line, " "); name {
	case "/reply", "/thread-reply", "/react", "/unreact", "/edit":
		return emoji.Expand(line)
	}
	return line
}
