package fanout

import (
	"bytes"
	"testing"

	"github.com/chatnode/chatnode/chat"
)

// TestTailForgetsWhatIsErased: neither the text of a message nor those of its edits stay.
func TestTailForgetsWhatIsErased(t *testing.T) {
	for _, tt := range []struct {
		name    string
		entries []chat.Entry
		kept    bool
	}{
		{"a message", []chat.Entry{{Type: chat.Message}, {Type: chat.Message, Body: chat.Body{Text: "secret"}}, {Type: chat.Redact, Target: 8}}, false},
		{"its edit", []chat.Entry{{Type: chat.Message}, {Type: chat.Edit, Target: 3, Body: chat.Body{Text: "secret"}}, {Type: chat.Redact, Target: 3}}, false},
		{"another message", []chat.Entry{{Type: chat.Message}, {Type: chat.Message, Body: chat.Body{Text: "secret"}}, {Type: chat.Redact, Target: 3}}, true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			to := newTopic(nil, "a")
			for i := range tt.entries {
				tt.entries[i].Conv, tt.entries[i].Seq = "a", chat.Seq(7+i)
				to.deliver(&tt.entries[i])
			}
			kept := false
			for _, e := range to.tail {
				kept = kept || bytes.Contains(e.json, []byte("secret"))
			}
			if kept != tt.kept || to.last != 9 {
				t.Errorf("the text is there: %v, want %v; the tail ends at %d", kept, tt.kept, to.last)
			}
		})
	}
}
