package tui

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"charm.land/lipgloss/v2"
	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/chat"
)

// TestChoiceStays: who opens what he has before him must not get what came in that moment.
func TestChoiceStays(t *testing.T) {
	var l list
	l.put(row{conv: "a", title: "Anna", at: time.Unix(1, 0)})
	l.put(row{conv: "b", title: "Bob", at: time.Unix(2, 0)})
	if shown := l.shown(); shown[l.choice(shown)].conv != "a" {
		t.Error("news has taken the place of the choice")
	}
}

func titles(rows []row) (out []string) {
	for _, r := range rows {
		out = append(out, r.title)
	}
	return out
}

func TestList(t *testing.T) {
	at := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	var l list
	l.put(
		row{conv: "a", title: "Anna", at: at},
		row{conv: "t", title: "Tea round", at: at.Add(time.Hour), unread: 2},
		row{conv: "p", title: "Plans", at: at.Add(-time.Hour), pinned: true, unread: 1, mutedUntilMS: math.MaxInt64},
	)
	if diff := cmp.Diff([]string{"Plans", "Tea round", "Anna"}, titles(l.shown())); diff != "" {
		t.Errorf("order (-want +got):\n%s", diff)
	}
	if n := l.unread(); n != 2 {
		t.Errorf("unread = %d, want 2: what is muted does not count", n)
	}
	l.chosen = "t"
	l.put(row{conv: "a", title: "Anna", at: at.Add(2 * time.Hour), unread: 1})
	if diff := cmp.Diff([]string{"Plans", "Anna", "Tea round"}, titles(l.shown())); diff != "" {
		t.Errorf("order after news (-want +got):\n%s", diff)
	}
	if l.choice(l.shown()) != 2 {
		t.Error("the choice has moved to another conversation")
	}
	l.search("a")
	if l.chosen != "t" {
		t.Errorf("the choice is %q though it matches", l.chosen)
	}
	l.search("TEA")
	if diff := cmp.Diff([]string{"Tea round"}, titles(l.shown())); diff != "" {
		t.Errorf("filter (-want +got):\n%s", diff)
	}
}

// TestWindow: wherever the choice goes, it is among the rows that are shown.
func TestWindow(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	var l list
	for i := range 40 {
		l.put(row{conv: chat.ConvID(fmt.Sprint(i)), title: fmt.Sprint(i), at: time.Unix(int64(i), 0)})
	}
	for range 500 {
		l.move(rng.IntN(21) - 10)
		height := 1 + rng.IntN(50)
		rows, at := l.window(height)
		if len(rows) != min(height, 40) || rows[at].conv != l.chosen && l.chosen != "" {
			t.Fatalf("height %d: %d rows, the choice %q is not row %d", height, len(rows), l.chosen, at)
		}
	}
}

func message(seq chat.Seq, text string) chat.Entry {
	return chat.Entry{Seq: seq, Type: chat.Message, Sender: "bob", TimeMS: int64(seq) * 1000, Body: chat.Body{Text: text}}
}

// TestPlaceIsKept: who reads further up sees the same lines after news, and after older
// entries have come.
func TestPlaceIsKept(t *testing.T) {
	const width, height = 40, 5
	talk := &talk{conv: "c", width: width, older: true}
	for i := range 30 {
		talk.add(message(chat.Seq(100+i), fmt.Sprintf("message %d", i)))
	}
	shown := func() []string {
		lines := talk.draw(width)
		end := len(lines) - talk.up
		return slices.Clone(lines[end-height : end])
	}
	talk.scroll(10, height)
	want := shown()
	talk.add(message(130, "news"), message(131, strings.Repeat("long news ", 20)))
	if diff := cmp.Diff(want, shown()); diff != "" {
		t.Errorf("after news (-before +after):\n%s", diff)
	}
	talk.note("an answer")
	talk.addOlder([]chat.Entry{message(98, "old"), message(99, "old")}, false)
	if diff := cmp.Diff(want, shown()); diff != "" {
		t.Errorf("after older ones (-before +after):\n%s", diff)
	}
	talk.scroll(-1000, height)
	if talk.up != 0 {
		t.Errorf("%d lines are below the end", talk.up)
	}
}

// TestSentOnce: a message is shown as on its way until its entry is there.
func TestSentOnce(t *testing.T) {
	id := chat.ClientID{1}
	talk := &talk{conv: "c", width: 40, sending: []outgoing{{id: id, text: "hello"}}}
	e := message(1, "hello")
	e.ClientID = id
	talk.add(e)
	talk.add(e)
	if n := strings.Count(strings.Join(talk.draw(40), "\n"), "hello"); n != 1 {
		t.Errorf("the message is shown %d times", n)
	}
}

// TestLinesFit: no text breaks the screen: each line has its width, and no control
// character gets through.
func TestLinesFit(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 4))
	parts := []string{"word", "漢字かな", "👩‍👩‍👧", "é", "\t", "\n", "\x1b[2J", "\x07", "عربي", " ", strings.Repeat("x", 90), "\u202e", "https://example.org/a/b?c=d"}
	for range 300 {
		width := 12 + rng.IntN(80)
		talk := &talk{conv: "c"}
		for seq := range chat.Seq(3) {
			var text strings.Builder
			for range rng.IntN(12) {
				text.WriteString(parts[rng.IntN(len(parts))])
			}
			talk.add(message(seq+1, text.String()))
		}
		for _, line := range talk.draw(width) {
			if n := lipgloss.Width(line); n > width {
				t.Fatalf("a line has %d cells of %d: %q", n, width, line)
			}
			if strings.Contains(line, "\x1b[2J") || strings.Contains(line, "\x07") {
				t.Fatalf("a control character gets through: %q", line)
			}
			if got := lipgloss.Width(fit(line, width)); got != width {
				t.Fatalf("fit gives %d cells of %d: %q", got, width, line)
			}
		}
	}
}
