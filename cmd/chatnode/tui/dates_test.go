package tui

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/charmbracelet/x/ansi"

	"github.com/chatnode/chatnode/chat"
)

func TestImportedMessagesAreGroupedByOriginalTime(t *testing.T) {
	at := func(minute int) int64 { return time.Date(2020, time.March, 2, 9, minute, 0, 0, time.Local).UnixMilli() }
	var k talk
	for i, minute := range []int{50, 30, 31, 0} {
		body := chat.Body{Text: "tea", Title: fmt.Sprintf(`{"original_time":%d}`, at(minute))}
		k.entries = append(k.entries, chat.Entry{Seq: chat.Seq(i + 2), Type: chat.Message, Sender: "ann", Device: chat.ImportDevice, TimeMS: at(50), Body: body})
	}
	got := strings.Join(strings.Fields(strings.ReplaceAll(ansi.Strip(strings.Join(k.draw(60), " ")), "─", "")), " ")
	if want := "Monday, 2 March 2020 ann 09:50 tea Monday, 2 March 2020 (imported) ann 09:30 tea tea ann 09:00 tea"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
