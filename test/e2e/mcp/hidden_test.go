//go:build e2e

package mcp

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
)

// Bob hides text in a message and its details. No tool passes it to the model as it is, and the assistant cannot hide text either.
func TestInvisibleCharactersAreShown(t *testing.T) {
	t.Parallel()
	const hidden, emoji = "\U000e0067\U000e006f", "👩🏽\u200d🚀"
	w := newWorkspace(t)
	seq := w.bobSends(client.Message{
		Conv: "tea", Text: "kettle " + hidden + emoji, Mentions: []chat.UserID{"ann"},
		Attachments: []chat.Attachment{{Name: "a" + hidden + ".pdf", URL: "https://example.org/a.pdf"}},
	})
	a := w.assistant("--send-to", "tea")
	for tool, args := range map[string]object{
		"read_conversation": {"conversation": "tea"},
		"read_thread":       {"conversation": "tea", "seq": seq},
		"read_message":      {"conversation": "tea", "seq": seq},
		"read_mentions":     {},
		"search_messages":   {"query": "kettle in:tea"},
	} {
		res, text := a.try(tool, args)
		structured, err := json.Marshal(res.StructuredContent)
		if err != nil {
			t.Fatal(err)
		}
		for _, shown := range []string{text, string(structured)} {
			if strings.ContainsAny(shown, hidden) || !strings.Contains(shown, "kettle [U+E0067][U+E006F]"+emoji) {
				t.Errorf("%s returns %+q", tool, shown)
			}
		}
	}
	a.fails("send_message", object{"conversation": "tea", "text": "hello" + hidden}, "invisible characters")
	a.call("send_message", object{"conversation": "tea", "text": emoji})
}
