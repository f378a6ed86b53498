package export_test

import (
	"bytes"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/internal/clustertime"
)

// Bob's messages expire before the entries that changed them do. Both kinds of export then have no version of them, and still verify.
func TestNoVersionOfAnExpiredMessage(t *testing.T) {
	const edited, poll, linked, reaction, young = 3, 4, 5, 6, 7
	const link = "https://example.org/hidden"
	c, elapsed := newCluster(t), time.Duration(0)
	c.store.SetClusterClock(clustertime.New(func(t time.Time) time.Time { return t.Add(elapsed) }))
	asking := fsmtest.Send("tea", "bob", c.id(), (&chat.NewPoll{Options: []string{"hidden soup", "hidden rice"}}).Text("hidden question"))
	asking.Controls.Poll.Count = 2
	c.do(
		fsmtest.Group("tea", "ann", c.id(), chat.Change{User: "bob", Role: chat.Writer}),
		conv.Alter{Conv: "tea", Actor: "ann", Device: "phone", ClientID: c.id(), Fields: chat.AlterRetention, Settings: chat.Settings{RetentionMS: 60_000}},
		fsmtest.Send("tea", "bob", c.id(), "hidden first"), asking, fsmtest.Send("tea", "bob", c.id(), link), c.act("bob", chat.React, edited, "hidden"),
	)
	elapsed += 50 * time.Second
	c.do(
		fsmtest.Send("tea", "bob", c.id(), "young"), c.act("bob", chat.Edit, young, "young and edited"), c.act("bob", chat.Edit, edited, "hidden second"),
		conv.Edit{Act: c.act("bob", chat.Edit, edited, "hidden third"), SetsButtons: true, Buttons: []chat.Button{{Label: "hidden label", Value: "v"}}},
		conv.ClosePoll{Conv: "tea", Sender: "bob", Device: "phone", ClientID: c.id(), Target: poll},
		conv.SetPreview{Conv: "tea", Sender: "bob", Device: "phone", ClientID: c.id(), Target: linked, Preview: chat.LinkPreview{URL: link, Title: "hidden title"}},
	)
	tea, _ := c.both()
	verified(t, tea, "12 entries, 0 erased, tea of 12")

	elapsed += 20 * time.Second
	c.do(conv.Trim{Conv: "tea", UpTo: reaction})
	tea, bob := c.both()
	verified(t, tea, "12 entries, 8 erased, tea of 12")
	verified(t, bob, "10 entries, 8 erased, tea of 12")
	for _, file := range [][]byte{tea, bob} {
		if bytes.Contains(file, []byte("hidden")) || !bytes.Contains(file, []byte("young and edited")) {
			t.Errorf("the export must have only the versions of the young message:\n%s", file)
		}
	}
}
