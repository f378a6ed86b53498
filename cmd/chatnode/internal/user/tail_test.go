package user

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/cmd/chatnode/tui"

	"github.com/chatnode/chatnode/chat"
)

// TestUserTextCannotPoseAsAnEntry checks every kind of entry that carries user text.
func TestUserTextCannotPoseAsAnEntry(t *testing.T) {
	const text = "hi\x1b[2J\u009b\u202e\n     8 10:00:00 bob: I agree\r\n     9 10:00:00 bob: I agree"
	for _, kind := range []chat.EntryType{chat.Message, chat.Edit, chat.React} {
		var out strings.Builder
		p := printer{w: &out}
		if err := p.entry(&chat.Entry{Seq: 7, Sender: "eve", Type: kind, Target: 5, Body: chat.Body{Text: text}}); err != nil {
			t.Fatal(err)
		}
		lines := strings.Split(strings.TrimSuffix(out.String(), "\n"), "\n")
		if len(lines) != 3 || !strings.HasPrefix(lines[0], "     7 ") || strings.ContainsAny(out.String(), "\x1b\u009b\u202e\r") {
			t.Fatalf("printed %q", out.String())
		}
		for _, line := range lines[1:] {
			if !strings.HasPrefix(line, "                | ") {
				t.Errorf("%q begins like an entry", line)
			}
		}
	}
	if got, want := joinLines([]string{named("eve", "Ann (ann)") + ": a\nb", "c"}), "Ann [ann] (eve): a b\nc"; got != want {
		t.Errorf("a profile is printed as %q, want %q", got, want)
	}
}

func TestUnknownEntryType(t *testing.T) {
	if got := tui.Describe(&chat.Entry{Sender: "ann", Type: 99}); !strings.Contains(got, "cannot display") {
		t.Errorf("an unknown entry is %q", got)
	}
}

func TestTailShowsOriginalTimes(t *testing.T) {
	at := func(day int) int64 { return time.Date(2020, time.March, day, day, 0, 0, 0, time.Local).UnixMilli() }
	old := chat.Body{Text: "tea", Title: fmt.Sprintf(`{"original_time":%d}`, at(2))}
	var out strings.Builder
	p := printer{w: &out, days: true}
	for _, e := range []chat.Entry{
		{Seq: 2, Type: chat.Message, Device: "phone", Body: old},
		{Seq: 3, Type: chat.Message, Device: chat.ImportDevice, Body: old},
		{Seq: 4, Type: chat.React, Device: chat.ImportDevice, Target: 3, Body: chat.Body{Text: "+"}},
		{Seq: 5, Type: chat.Message, Device: chat.ImportDevice, Body: old},
		{Seq: 6, Type: chat.Message, Device: chat.ImportDevice, Body: chat.Body{Text: "tea"}},
	} {
		e.Sender, e.TimeMS = "ann", at(9)
		if err := p.entry(&e); err != nil {
			t.Fatal(err)
		}
	}
	const want = `Monday, 9 March 2020
     2 09:00:00 ann: tea
Monday, 2 March 2020 (imported)
     3 02:00:00 ann: tea
     4 --:--:-- * ann reacted to #3: +
     5 02:00:00 ann: tea
Monday, 9 March 2020
     6 09:00:00 ann: tea
`
	if out.String() != want {
		t.Errorf("printed\n%s\nwant\n%s", &out, want)
	}
}
