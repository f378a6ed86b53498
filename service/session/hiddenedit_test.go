package session_test

import (
	"fmt"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/service/session/sessiontest"
)

func TestEditDoesNotRevealHiddenMessage(t *testing.T) {
	const subscribe = `{"type":"subscribe","ref":1,"conv":"r"`
	tests := []struct {
		name, request string
		subscribers   int  // per user; from 50 in total, subscribers share encoded frames
		afterEdit     bool // the request is sent after the edit
	}{
		{name: "history", request: `{"type":"history","ref":1,"conv":"r"}`, subscribers: 1, afterEdit: true},
		{name: "catch-up", request: subscribe + `,"from":1}`, subscribers: 1, afterEdit: true},
		{name: "subscription", request: subscribe + `}`, subscribers: 1},
		{name: "subscription after catch-up", request: subscribe + `,"from":1}`, subscribers: 1},
		{name: "live subscription", request: subscribe + `,"live":true}`, subscribers: 1},
		{name: "shared frames", request: subscribe + `}`, subscribers: 20},
		{name: "shared live frames", request: subscribe + `,"live":true}`, subscribers: 20},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			c := sessiontest.New(t)
			c.Must(t, fsmtest.Group("r", "ann", sessiontest.ID(1), chat.Change{User: "rejoined", Role: chat.Writer}))
			secret := c.Say(t, "r", 2, "the secret").Seq
			c.Members(t, "r", 3, chat.NoRole, "rejoined")
			c.Members(t, "r", 4, chat.Writer, "rejoined", "new")
			edit := conv.Act{Conv: "r", Sender: "ann", Device: "d", ClientID: sessiontest.ID(5), Type: chat.Edit, Target: secret, Text: "the secret!"}
			if tt.afterEdit {
				c.Must(t, edit)
			}
			deps, devices := c.Deps(), map[string][]*sessiontest.Device{}
			for _, user := range []string{"ann", "rejoined", "new"} {
				for i := range tt.subscribers {
					d := sessiontest.Login(t, sessiontest.Config(), deps, user, fmt.Sprint("d", i))
					d.Send(tt.request)
					d.Answer(1)
					devices[user] = append(devices[user], d)
				}
			}
			seq := c.Must(t, edit).Seq

			leaf := chat.LeafHash(new(devices["ann"][0].DeliveredEntry("r", seq)))
			for user, want := range map[string]string{"ann": edit.Text, "rejoined": edit.Text, "new": ""} {
				for _, d := range devices[user] {
					if e := d.DeliveredEntry("r", seq); e.Body.Text != want || chat.LeafHash(&e) != leaf {
						t.Errorf("%s received %+v, want the text %q and an unchanged leaf hash", user, e, want)
					}
				}
			}
		})
	}
}

func TestOpenSubscriptionFollowsChannelVisibility(t *testing.T) {
	for _, live := range []bool{false, true} {
		c := sessiontest.New(t)
		c.Must(t, conv.Create{Conv: "r", Kind: chat.Channel, Creator: "ann", Device: "d", ClientID: sessiontest.ID(1)})
		old := c.Say(t, "r", 2, "old").Seq
		c.Members(t, "r", 3, chat.Writer, "new")
		d := sessiontest.Login(t, sessiontest.Config(), c.Deps(), "new", "d")
		d.Send(fmt.Sprintf(`{"type":"subscribe","ref":1,"conv":"r","live":%v}`, live))
		d.Answer(1)
		for i, public := range []bool{false, true, false} {
			id := uint64(10 + 2*i)
			alter := conv.Alter{Conv: "r", Actor: "ann", Device: "d", ClientID: sessiontest.ID(id), Fields: chat.AlterOpen}
			alter.Open = public
			d.DeliveredEntry("r", c.Must(t, alter).Seq)
			edit := c.Must(t, conv.Act{Conv: "r", Sender: "ann", Device: "d", ClientID: sessiontest.ID(id + 1), Type: chat.Edit, Target: old, Text: "edited"})
			if e := d.DeliveredEntry("r", edit.Seq); e.Erased() == public {
				t.Errorf("live %v, public %v: received %+v", live, public, e)
			}
		}
	}
}
