package session_test

import (
	"fmt"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/service/session/sessiontest"
	"github.com/chatnode/chatnode/wire"
)

// Who follows an open channel without being a member gets nothing behind the entry that
// closes it, although the live tail has it.
func TestClosedChannelEndsSubscriptions(t *testing.T) {
	c := sessiontest.New(t)
	c.Must(t, conv.Create{Conv: "news", Kind: chat.Channel, Creator: "ann", Device: "d", ClientID: sessiontest.ID(1)})
	open := func(id uint64, open bool) {
		c.Must(t, conv.Alter{Conv: "news", Actor: "ann", Device: "d", ClientID: sessiontest.ID(id), Fields: chat.AlterOpen, Settings: chat.Settings{Open: open}})
	}
	open(2, true)
	ann := sessiontest.Login(t, sessiontest.Config(), c.Deps(), "ann", "d")
	eve := sessiontest.Login(t, sessiontest.Config(), c.Deps(), "eve", "d")
	for _, d := range []*sessiontest.Device{ann, eve} {
		d.Send(`{"type":"subscribe","ref":1,"conv":"news","from":1}`)
		if a := d.Answer(1); a.Type != wire.Subscribed {
			t.Fatalf("subscribe got %+v", a)
		}
	}
	ann.Send(sessiontest.SendFrame(2, 3, "news", "for all"))
	eve.Await("the message", func(got []wire.Reply) bool { return len(sessiontest.Seqs(got, "news")) == 3 })
	open(4, false)
	ann.Send(sessiontest.SendFrame(3, 5, "news", "for members"))
	ann.Await("all entries", func(got []wire.Reply) bool { return len(sessiontest.Seqs(got, "news")) == 5 })
	end := eve.Find("the end", func(r *wire.Reply) bool { return r.Type == wire.Unsubscribed })
	if seqs := fmt.Sprint(sessiontest.Seqs(eve.Got(), "news")); end.Code != chat.NotFound || seqs != "[1 2 3]" {
		t.Errorf("who is no member got the entries %s and %+v, want 1 to 3 and not_found", seqs, end)
	}
}
