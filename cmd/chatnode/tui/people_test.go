package tui

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/wire"
)

func TestPeople(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		now := time.Now()
		evening := time.Date(now.Year(), now.Month(), now.Day(), 22, 5, 0, 0, time.Local)
		var p people
		for _, tt := range []struct {
			news   client.Presence
			direct bool
			at     time.Time
			want   string
		}{
			{client.Presence{}, true, now, ""},
			{client.Presence{Users: []wire.Presence{{User: "bob"}}}, true, now, ""},
			{client.Presence{Users: []wire.Presence{{User: "bob", State: wire.StateOffline}}}, true, now, "offline"},
			{client.Presence{Users: []wire.Presence{{User: "bob", State: wire.StateOffline, SeenMS: evening.UnixMilli()}}}, true, evening, "last seen 22:05"},
			{client.Presence{Users: []wire.Presence{{User: "bob", State: wire.StateOnline}}}, true, now, "online"},
			{client.Presence{Typing: []chat.UserID{"bob"}}, true, now, "bob is typing…"},
			{client.Presence{}, true, now.Add(client.TypingLife + time.Second), "online"},
			{client.Presence{Users: []wire.Presence{{User: "cas", State: wire.StateIdle}}}, false, now.Add(client.TypingLife + time.Second), "2 online"},
			{client.Presence{Typing: []chat.UserID{"cas\x1b[2J"}}, false, now, "bob, cas␛[2J are typing…"},
		} {
			p.learn(tt.news)
			if got := p.describe(tt.direct, tt.at); got != tt.want {
				t.Errorf("after %+v: %q, want %q", tt.news, got, tt.want)
			}
		}
	})
}
