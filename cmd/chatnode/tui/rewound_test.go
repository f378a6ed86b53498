package tui

import (
	"strings"
	"testing"

	"charm.land/bubbles/v2/textarea"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
)

func TestRewound(t *testing.T) {
	t.Parallel()
	m := &model{input: textarea.New(), close: func() {}, drafts: map[chat.ConvID]string{}}
	m.list.put(row{conv: "tea", version: 99})
	m.show("tea", "", "Tea")
	m.open.entries = []chat.Entry{message(3, "gone")}
	m.input.SetValue("typed")
	m.Update(&client.RewoundError{Conv: "tea", Common: 2, Seen: 3, Lost: []client.Message{{Text: "gone"}}})
	m.Update(&client.RewoundError{})
	if got := m.input.Value(); got != "gone\ntyped" || len(m.open.entries) > 0 || len(m.list.rows) > 0 || !strings.Contains(m.notice, "lost messages") {
		t.Errorf("input %q, %d entries, %d rows, notice %q", got, len(m.open.entries), len(m.list.rows), m.notice)
	}
}
