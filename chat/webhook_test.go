package chat_test

import (
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
)

func TestWebhookSender(t *testing.T) {
	const id = "0123456789ab"
	for _, c := range []struct{ name, encoded, shown string }{
		{"Uptime Kuma", "Uptime_Kuma", "Uptime Kuma"},
		{"a_b=c/d: é", "a=5Fb=3Dc=2Fd:_=C3=A9", "a_b=c/d: é"},
		{strings.Repeat("警", 40), strings.Repeat("=E8=AD=A6", 11), strings.Repeat("警", 11)},
	} {
		sender := chat.WebhookSender(id, c.name)
		if string(sender) != "hook:"+c.encoded+":"+id || !chat.ValidUserID(string(sender)) || chat.WebhookDisplayName(sender) != c.shown+" (bot)" {
			t.Errorf("%q has the sender %q, which is shown as %q", c.name, sender, chat.WebhookDisplayName(sender))
		}
	}
	for _, user := range []chat.UserID{"ann", "hook:ann", "hook::" + id, "hook:ann:0123456789aX"} {
		if name := chat.WebhookDisplayName(user); name != "" {
			t.Errorf("the user %q is shown as %q", user, name)
		}
	}
}
