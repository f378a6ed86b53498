package chat_test

import (
	"fmt"
	"testing"

	"github.com/chatnode/chatnode/chat"
)

func TestCommandOfAMessage(t *testing.T) {
	for text, want := range map[string]string{
		"@ada /go": "&{ada go }", "@ada  /go-2\n a b ": "&{ada go-2 a b}",
		"": "<nil>", "@ada /": "<nil>", "@ada go": "<nil>", "@ada /2": "<nil>", "@ada /usr/bin": "<nil>", "ada /go": "<nil>", "@bob /go": "<nil>",
	} {
		e := chat.Entry{Type: chat.Message, Body: chat.Body{Text: text, Title: `{"mentions":["ada"]}`}}
		if got := fmt.Sprint(e.Command()); got != want {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
	}
}
