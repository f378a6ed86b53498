package tui

import (
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
)

func TestControlsAreText(t *testing.T) {
	message := func(text, metadata string) *chat.Entry {
		return &chat.Entry{Type: chat.Message, Seq: 2, Sender: "bot", Body: chat.Body{Text: text, Title: metadata}}
	}
	offer := message("Deploy?", `{"buttons":[{"label":"Yes\u001b[2J\n\u202e","value":"y"},{"label":"No","value":"n"}]}`)
	if lines := Controls(offer, nil); len(lines) != 1 || !strings.HasSuffix(lines[0], "[No]") || strings.ContainsAny(lines[0], "\x1b\n\u202e") {
		t.Errorf("the buttons are %q", lines)
	}
	poll := message((&chat.NewPoll{Options: []string{"a", "b"}}).Text("Which?"), `{"poll":{"count":2}}`)
	closing := &chat.Entry{Type: chat.Edit, Sender: "bot", Target: 2, Body: chat.Body{Title: `{"preview":{"url":"u"},"as_sent":true,"poll_closed":true}`}}
	for _, c := range [][2]string{
		{strings.Join(Controls(offer, &chat.Note{Buttons: []chat.Button{}}), ""), ""},
		{strings.Join(Controls(poll, nil), ""), "poll: vote with /react #2 " + chat.VoteFor(0)},
		{strings.Join(Controls(poll, &chat.Note{PollClosed: true}), ""), "poll (closed)"},
		{Describe(closing), "* bot closed the poll #2"},
	} {
		if c[0] != c[1] {
			t.Errorf("got %q, want %q", c[0], c[1])
		}
	}
}
