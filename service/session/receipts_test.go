package session_test

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/service/session/sessiontest"
	"github.com/chatnode/chatnode/wire"
)

// readers gives how far a device has been told that others have read.
func readers(got []wire.Reply, id chat.ConvID) map[chat.UserID]chat.Seq {
	read := make(map[chat.UserID]chat.Seq)
	for i := range got {
		if got[i].Type == wire.MarksType && got[i].Conv == id {
			for _, m := range got[i].Marks {
				read[m.User] = m.Read
			}
		}
	}
	return read
}

func awaitReaders(t *testing.T, d *sessiontest.Device, want map[chat.UserID]chat.Seq) {
	t.Helper()
	d.Await(fmt.Sprint("that others have read ", want), func(got []wire.Reply) bool { return cmp.Equal(readers(got, "a"), want) })
}

// TestMarksOfOthers: who asks for them learns how far others have read, also what changes
// while another node leads, and nobody else does.
func TestMarksOfOthers(t *testing.T) {
	c := sessiontest.New(t)
	c.Room(t, "a", "bob", "cas", "dan")
	c.Say(t, "a", 1, "hello")
	deps := c.Deps()
	ann, bob := sessiontest.Login(t, sessiontest.Config(), deps, "ann", "phone"), sessiontest.Login(t, sessiontest.Config(), deps, "bob", "phone")
	mark := func(m conv.MarkItem) {
		t.Helper()
		m.Conv = "a"
		c.Must(t, conv.Marks{Conv: "a", Items: []conv.MarkItem{m}})
	}
	mark(conv.MarkItem{User: "bob", Read: 2})
	ann.Send(`{"type":"subscribe","ref":1,"conv":"a","marks":true}`)
	bob.Send(`{"type":"subscribe","ref":2,"conv":"a"}`)
	awaitReaders(t, ann, map[chat.UserID]chat.Seq{"bob": 2})
	mark(conv.MarkItem{User: "dan", Read: 2, Delivered: 2, Private: true}) // of which nothing is told
	mark(conv.MarkItem{User: "cas", Read: 2})
	awaitReaders(t, ann, map[chat.UserID]chat.Seq{"bob": 2, "cas": 2})

	c.Lead("n2")
	c.Say(t, "a", 2, "nobody here is told of this")
	mark(conv.MarkItem{User: "bob", Read: 3})
	c.Lead("n1")
	awaitReaders(t, ann, map[chat.UserID]chat.Seq{"bob": 3, "cas": 2})
	if got := readers(bob.Got(), "a"); len(got) != 0 {
		t.Errorf("who did not ask is told of %v", got)
	}
}

// The page, the receipts and the hub's latest sequence number come from one read, also where there are no receipts.
func TestSubscriptionTakesOneRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := sessiontest.New(t)
		c.Room(t, "a", "bob")
		c.Must(t, conv.Create{Conv: "crowded", Kind: chat.Channel, Policy: chat.AllHistory, Creator: "ann", Device: "d", ClientID: sessiontest.ID(10)})
		for i := range 100 {
			c.Members(t, "crowded", uint64(100+i), chat.Writer, chat.UserID(fmt.Sprint("u", i)))
		}
		c.Must(t, conv.Marks{Conv: "a", Items: []conv.MarkItem{{Conv: "a", User: "bob", Read: 1}}})
		deps := c.Deps()
		for i, id := range []chat.ConvID{"a", "a", "crowded"} { // the second finds the conversation open on this node
			d := sessiontest.Login(t, sessiontest.Config(), deps, "ann", fmt.Sprint("phone", i))
			synctest.Wait()
			before := c.Reads()
			d.Send(fmt.Sprintf(`{"type":"subscribe","ref":1,"conv":%q,"from":1,"marks":true}`, id))
			synctest.Wait()
			last := c.Say(t, id, uint64(i+1), "hello").Seq
			d.Await("the new message", func(got []wire.Reply) bool { return len(sessiontest.Seqs(got, id)) == int(last) })
			if reads := c.Reads() - before; reads != 1 {
				t.Errorf("subscription %d took %d reads", i, reads)
			}
			if got := readers(d.Got(), id); (got["bob"] == 1) != (id == "a") {
				t.Errorf("subscription %d got the receipts %v", i, got)
			}
		}
	})
}

// noOwnReads is a cluster that refuses a session's own reads.
type noOwnReads struct{ *sessiontest.Cluster }

func (noOwnReads) Read(context.Context, []byte) ([]byte, error) {
	return nil, chat.E("read", chat.Forbidden, "the session made a read of its own", nil)
}

// The web client always asks for receipts. A crowd of such clients must still share its access checks when it reconnects.
func TestCrowdSharesItsFirstRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := sessiontest.New(t)
		c.Room(t, "r", "bob")
		deps := c.Deps()
		sessiontest.UseBackend(deps, noOwnReads{c})
		for range rows.MarkMembersMax {
			t.Cleanup(c.Hub.Open("r", false, func() {}).Close)
		}
		d := sessiontest.Login(t, sessiontest.Config(), deps, "bob", "d")
		d.Send(`{"type":"subscribe","ref":1,"conv":"r","marks":true}`)
		if r := d.Answer(1); r.Type != wire.Subscribed {
			t.Errorf("got %+v", r)
		}
	})
}
