package writes_test

import (
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
)

func TestDraftsNeedLevel3(t *testing.T) {
	t.Parallel()
	_, ask := annAt(t, fsm.Level2)
	for _, frame := range []string{`"type":"draft","conv":"r","text":"Gr"`, `"type":"drafts","follow":true`} {
		if r := ask(1, frame); r.Code != chat.Invalid || !strings.Contains(r.Message, "upgrade --finalize") {
			t.Errorf("%s: %+v, want invalid, and what to do", frame, r)
		}
	}
}
