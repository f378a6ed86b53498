package push

import (
	"fmt"
	"testing"
	"testing/synctest"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
)

func TestAmbiguousSenderNameShowsTheUserID(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestCluster(t)
		rename := func(u chat.UserID, name string) {
			w.must(string(u), user.SetProfile{User: u, Profile: fmt.Appendf(nil, `{"name":%q}`, name)})
		}
		rename("ann", "Ann Smith")
		rename("bob", "")
		rename("cy", "Cy Hidden")
		w.must("cy", user.SetSetting{User: "cy", Name: user.FindableSetting, Value: []byte(`"nobody"`)})
		if got := w.service.worker.senderName(t.Context(), "bob", &reads.FeedRow{Conv: "room"}, "ann"); got != "Ann Smith" {
			t.Errorf("a unique name is shown as %q", got)
		}
		for name, want := range map[string]string{
			"Eve":             "Eve",
			"Ann":             "Ann",
			"Ann Smithers":    "Ann Smithers",
			"Ева Смирнова":    "Ева Смирнова",
			"Ann Smith":       "Ann Smith (eve)",
			"ann smíth":       "ann smíth (eve)",
			"\u0410nn Smith":  "\u0410nn Smith (eve)",
			"Ann Smith (ann)": "Ann Smith (ann) (eve)",
			"Bob":             "Bob (eve)",
			"Cy Hidden":       "Cy Hidden (eve)",
		} {
			rename("eve", name)
			if got := w.service.worker.senderName(t.Context(), "bob", &reads.FeedRow{Conv: "room"}, "eve"); got != want {
				t.Errorf("eve with the name %q is shown as %q, want %q", name, got, want)
			}
		}
	})
}

func TestListIndexComparesNamesWithinTheConversation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestCluster(t)
		w.stop()
		w.m.ListIndex = 1
		w.start()
		for _, u := range []chat.UserID{"ann", "eve"} {
			w.must(string(u), user.SetProfile{User: u, Profile: []byte(`{"name":"Ann Smith"}`)})
		}
		var crowd []chat.UserID
		for i := range 2 * comparedUsersMax {
			crowd = append(crowd, chat.UserID(fmt.Sprint("a", i)))
		}
		w.create("apart", "bob", "eve")
		w.create("together", "bob", "ann", "eve")
		w.create("large", "ann", append(crowd, "eve")...)
		for in, want := range map[chat.ConvID]string{"apart": "Ann Smith", "together": "Ann Smith (eve)", "large": "Ann Smith (eve)"} {
			if got := w.service.worker.senderName(t.Context(), "bob", &reads.FeedRow{Conv: in}, "eve"); got != want {
				t.Errorf("in %s, eve is shown as %q, want %q", in, got, want)
			}
		}
	})
}

func TestListIndexComparesNamesWithDirectPartners(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestCluster(t)
		w.stop()
		w.m.ListIndex = 1
		w.start()
		direct := func(from, to chat.UserID) *reads.FeedRow {
			send := fsmtest.Send(chat.DirectID(from, to), from, w.id(), "hello")
			send.Direct = to
			w.must(string(send.Conv), send)
			return &reads.FeedRow{Conv: send.Conv}
		}
		expect := func(to chat.UserID, in *reads.FeedRow, from chat.UserID, name, want string) {
			t.Helper()
			w.must(string(from), user.SetProfile{User: from, Profile: fmt.Appendf(nil, `{"name":%q}`, name)})
			if got := w.service.worker.newMessage(t.Context(), to, in, &present{Entry: chat.Entry{Sender: from}}).Title; got != want {
				t.Errorf("in %s, %s sees %s as %q, want %q", in.Conv, to, from, got, want)
			}
		}
		for i := range 2 * comparedUsersMax {
			direct(chat.UserID(fmt.Sprint("a", i)), "bob")
		}
		w.wait(namesakesTTL)
		direct("bob", "dee") // who has no profile
		expect("bob", direct("ann", "bob"), "ann", "Ann Smith", "Ann Smith")
		key := conv.Statement{Text: "AQ", Boxes: []chat.Box{{For: "bob", Box: "AQ"}, {For: "eve", Box: "AQ"}}}
		w.must("d~~new", conv.CreatePrivate{Create: fsmtest.Group("d~~new", "eve", w.id(), chat.Change{User: "bob", Role: chat.Writer}), Statement: key})
		w.create("new", "eve", "bob", "cy", "fay")
		group := &reads.FeedRow{Conv: "new"}
		for _, in := range []*reads.FeedRow{direct("eve", "bob"), group, {Conv: "d~~new"}} {
			expect("bob", in, "eve", "Eve Jones", "Eve Jones")
			expect("bob", in, "eve", "Dee", "Dee (eve)")
			expect("bob", in, "eve", "ann smíth", "ann smíth (eve)")
		}
		expect("cy", group, "eve", "Ann Smith", "Ann Smith") // cy does not know ann

		// Neither a known recipient nor the recipient of a broadcast needs another read.
		w.wait(circleRetry)
		w.set(func() { w.traffic = traffic{} })
		expect("bob", group, "eve", "Eve Miller", "Eve Miller")
		expect("fay", &reads.FeedRow{Conv: "new", Card: &rows.Card{Kind: chat.Channel, Members: broadcastMembersMin}}, "eve", "Eve Miller", "Eve Miller")
		w.set(func() {
			if w.traffic.requests != 2 {
				t.Errorf("two notifications made %d requests, want only those for the sender's name", w.traffic.requests)
			}
		})

		w.wait(namesakesTTL)
		w.set(func() { w.silent = w.m.GroupOfKey("ann") })
		expect("bob", group, "eve", "Ann Smith", "Ann Smith (eve)")
		w.set(func() { w.silent = 0 })
		w.wait(circleRetry)
		expect("bob", group, "eve", "Eve Jones", "Eve Jones")
	})
}
