package tui

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/charmbracelet/x/ansi"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

func TestTextIsNotBytes(t *testing.T) {
	for _, tt := range [][2]string{
		{fitName("茶茶茶茶", 6), "茶茶… "},
		{fitName("🇩🇪🇫🇷🇮🇹", 5), "🇩🇪🇫🇷…"},
		{fitName("\u202etea\t1", 6), "tea 1 "},
		{fitName("שלום לכם", 4), "\u2068שלו…\u2069"},
		{fitName("👩🏽\u200d🚀 Ann Lee", 4), "👩🏽\u200d🚀 …"},
		{fitName("👩🏽\u200d🚀 Ann Lee", 2), "… "},
		{fitName("❤\ufe0f❤\ufe0f Ann", 3), "❤\ufe0f…"},
		{fitName("1\ufe0f\u20e32\ufe0f\u20e3 Ann", 3), "1\ufe0f\u20e3…"},
		{fitName("1\ufe0f\u20e32\ufe0f\u20e3 Ann", 6), "1\ufe0f\u20e32\ufe0f\u20e3 …"},
		{marked("tea", "🔒\ufe0f🔒 Plans"), "Plans"},
		{dropLast("a👩🏽\u200d🚀"), "a"},
		{Title(&wire.FeedRow{Conv: "tea", Title: "\u200b"}, "ann"), "tea"},
		{Title(&wire.FeedRow{Conv: "tea", Others: []chat.UserID{"bob"}, Members: 2}, "ann"), "tea"},
		{Title(&wire.FeedRow{Conv: "g-0123456789abcdef0123", Others: []chat.UserID{"bob", "cy"}, Members: 5}, "ann"), "bob, cy +2"},
	} {
		if tt[0] != tt[1] {
			t.Errorf("got %+q, want %+q", tt[0], tt[1])
		}
	}
}

func TestListStaysTrue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := &model{titles: make(map[chat.ConvID]string), open: &talk{conv: "open", title: "Old"}}
		m.feed([]wire.FeedRow{
			{Conv: "left", Unread: 5},
			{Conv: "muted", Role: chat.Writer, Unread: 2, MutedUntilMS: time.Now().Add(time.Hour).UnixMilli()},
			{Conv: "open", Role: chat.Writer, Kind: chat.Group, Title: "New"},
			{Conv: "shelf", Role: chat.Writer, Kind: chat.Group, Title: "Shelf", Archived: true},
		})
		if n := m.list.unread(); n != 0 || m.open.title != "New" {
			t.Errorf("%d unread under %q, want 0 under New", n, m.open.title)
		}
		time.Sleep(time.Hour)
		m.feed([]wire.FeedRow{{Conv: "shelf", Role: chat.Writer}})
		if r, _ := m.list.find("shelf"); m.list.unread() != 2 || r.title != "Shelf" {
			t.Errorf("%d unread and %q, want 2 and Shelf", m.list.unread(), r.title)
		}
	})
}

func TestTalkStaysTrue(t *testing.T) {
	k := &talk{made: make(map[chat.Seq]*chat.Note)}
	root, answer := message(2, "if tea:\n\tpour()\n  a  b"), message(3, "yes")
	answer.Target = 2
	k.follow(&root)
	k.follow(&answer)
	if got := ansi.Strip(strings.Join(k.draw(40), "\n")); !strings.Contains(got, "1 reply (/thread #2)") {
		t.Errorf("want the number of replies:\n%s", got)
	}
	k.follow(&chat.Entry{Seq: 4, Type: chat.Redact, Target: 3})
	got := ansi.Strip(strings.Join(k.draw(40), "\n"))
	if !strings.Contains(got, "  if tea:\n      pour()\n    a  b") || strings.Contains(got, "/thread #2") {
		t.Errorf("want the indentation, and no count of the deleted reply:\n%s", got)
	}
}
