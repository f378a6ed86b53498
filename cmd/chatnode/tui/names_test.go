package tui

import (
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
)

func TestNamesTellPeopleApart(t *testing.T) {
	const one, other, mimic = "staff:00u1a2b3c4d5e6f7g8h9", "staff:00u9z8y7x6w5v4u3t2s1", "staff:a-chosen-e6f7g8h9-e6f7g8h9"
	n := NewNames(nil)
	for _, tt := range []struct {
		user                chat.UserID
		name, address, want string
	}{
		{"ann", "Ann Berg", "", "Ann Berg (ann)"},
		{"eve", "Ann Berg (ann)", "", "Ann Berg [ann] (eve)"},
		{"bob", "\u200b\u202e", "", "bob"},
		{"cas", "Ann" + strings.Repeat(".", 90), "", "Ann" + strings.Repeat(".", 28) + "… (cas)"},
		{one, "Ann Berg", "", "Ann Berg (…e6f7g8h9)"},
		{other, "Ann\x1b Berg", "ann.berg2@example.org", "Ann Berg (ann.berg2@example.org)"},
		{mimic, "Ann Berg", "", "Ann Berg (" + mimic + ")"},
	} {
		n.set(tt.user, tt.name, tt.address, false)
		if got := n.Of(tt.user); got != tt.want {
			t.Errorf("%s is shown as %q, want %q", tt.user, got, tt.want)
		}
	}
	e := chat.Entry{Type: chat.MemberRemoved, Sender: "ann", Device: "d", Body: chat.Body{Changes: []chat.Change{{User: one}}}}
	if got, want := n.Describe(&e), "* Ann Berg (ann) removed Ann Berg (…e6f7g8h9)"; got != want || e.Body.Changes[0].User != one {
		t.Errorf("Describe = %q, want %q and the entry as it was", got, want)
	}
}

func TestFoundPeopleFollowTheConversations(t *testing.T) {
	l := list{filter: "an", found: foundMsg{"an", []row{{conv: "d~ann~me", title: "Ann"}, {conv: "d~dan~me", title: "Dan"}}}}
	l.put(row{conv: "d~dan~me", title: "Dan"}, row{conv: "tea", title: "Tea"})
	if got := strings.Join(titles(l.shown()), " "); got != "Dan Ann" {
		t.Errorf("the list shows %s", got)
	}
	l.search("ant")
	if len(l.shown()) != 0 {
		t.Errorf("those of an earlier text are still offered: %v", titles(l.shown()))
	}
}
