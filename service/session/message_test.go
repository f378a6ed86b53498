package session_test

import (
	"fmt"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/service/session/sessiontest"
	"github.com/chatnode/chatnode/wire"
)

// TestMessagesChangeLive: who has a conversation open hears of each change, and who comes
// later reads what has become of the messages.
func TestMessagesChangeLive(t *testing.T) {
	c := sessiontest.New(t)
	c.Room(t, "a", "bob")
	c.Say(t, "a", 1, "helo")
	deps := c.Deps()
	ann, bob := sessiontest.Login(t, sessiontest.Config(), deps, "ann", "phone"), sessiontest.Login(t, sessiontest.Config(), deps, "bob", "phone")
	bob.Send(`{"type":"subscribe","ref":1,"conv":"a"}`)
	bob.Answer(1)
	do := func(d *sessiontest.Device, ref uint64, typ, rest string) {
		t.Helper()
		d.Send(fmt.Sprintf(`{"type":%q,"ref":%d,"conv":"a","id":%q,%s}`, typ, ref, sessiontest.ID(1000+ref), rest))
		if r := d.Answer(ref); r.Type != wire.Ack {
			t.Fatalf("%s %s is answered by %+v", typ, rest, r)
		}
	}
	heard := func(what string, want func(*chat.Entry) bool) {
		t.Helper()
		bob.Find(what, func(r *wire.Reply) bool {
			return r.Type == wire.Entries && len(r.Entries) > 0 && want(&r.Entries[len(r.Entries)-1])
		})
	}
	do(ann, 2, "edit", `"target":2,"text":"hello"`)
	heard("the edit", func(e *chat.Entry) bool { return e.Type == chat.Edit && e.Target == 2 && e.Body.Text == "hello" })
	do(bob, 3, "react", `"target":2,"text":"👍"`)
	heard("the reaction", func(e *chat.Entry) bool { return e.Type == chat.React && e.Body.Text == "👍" })
	do(bob, 4, "send", `"target":2,"text":"hi","mentions":["ann"]`)
	heard("the answer", func(e *chat.Entry) bool { return e.Target == 2 && e.Body.Title == `{"mentions":["ann"]}` })

	ann.Send(`{"type":"history","ref":5,"conv":"a","view":"messages"}`)
	page := ann.Answer(5)
	if len(page.Entries) != 3 || len(page.Notes) != 1 || page.Notes[0].Text != "hello" || page.Notes[0].Replies != 1 || len(page.Notes[0].Reactions) != 1 {
		t.Errorf("ann reads %+v, %+v", page.Entries, page.Notes)
	}
	do(ann, 6, "erase", `"target":2`)
	heard("the deletion", func(e *chat.Entry) bool { return e.Type == chat.Redact && e.Target == 2 })
	bob.Send(`{"type":"subscribe","ref":7,"conv":"a","from":1}`)
	bob.Find("the erased message", func(r *wire.Reply) bool {
		return r.Type == wire.Entries && len(r.Entries) > 2 && r.Entries[1].Erased() && r.Entries[1].Type == chat.Message && r.Entries[1].Body.Text == ""
	})
}

// A message is edited before and after a member's removal. The former member gets neither text.
func TestFormerMemberSeesNoText(t *testing.T) {
	c := sessiontest.New(t)
	c.Room(t, "a", "bob")
	c.Say(t, "a", 1, "helo")
	c.Say(t, "a", 2, "bye")
	act := func(n uint64, typ chat.EntryType, target chat.Seq, text string) {
		t.Helper()
		c.Must(t, conv.Act{Conv: "a", Sender: "ann", Device: "d", ClientID: sessiontest.ID(n), Type: typ, Target: target, Text: text})
	}
	act(10, chat.Edit, 2, "hello")
	c.Members(t, "a", 11, chat.NoRole, "bob")
	act(12, chat.Edit, 2, "hello without bob")
	act(13, chat.React, 2, "👍")
	act(14, chat.React, 3, "👍")
	bob := sessiontest.Login(t, sessiontest.Config(), c.Deps(), "bob", "phone")
	bob.Send(`{"type":"history","ref":1,"conv":"a","view":"messages"}`)
	page := bob.Answer(1)
	if len(page.Notes) != 0 || len(page.Entries) != 1 || page.Entries[0].Type != chat.MemberRemoved {
		t.Errorf("bob reads %+v with the notes %+v, want only his removal", page.Entries, page.Notes)
	}
}

// TestDeletedConversationEnds: whoever has a conversation open hears at once that it is gone.
func TestDeletedConversationEnds(t *testing.T) {
	c := sessiontest.New(t)
	c.Room(t, "a", "bob")
	deps := c.Deps()
	ann, bob := sessiontest.Login(t, sessiontest.Config(), deps, "ann", "phone"), sessiontest.Login(t, sessiontest.Config(), deps, "bob", "phone")
	bob.Send(`{"type":"subscribe","ref":1,"conv":"a","from":1}`)
	bob.Answer(1)
	remove := `{"type":"delete","ref":2,"conv":"a","id":%q}`
	bob.Send(fmt.Sprintf(remove, sessiontest.ID(50)))
	if r := bob.Answer(2); r.Code != chat.Forbidden {
		t.Errorf("bob, who is no owner, gets %+v", r)
	}
	ann.Send(fmt.Sprintf(remove, sessiontest.ID(51)))
	if r := ann.Answer(2); r.Type != wire.Ack {
		t.Fatalf("ann gets %+v", r)
	}
	bob.Find("the end of the subscription", func(r *wire.Reply) bool { return r.Type == wire.Unsubscribed && r.Code == chat.NotFound })
	bob.Send(`{"type":"history","ref":3,"conv":"a"}`)
	if r := bob.Answer(3); r.Code != chat.NotFound {
		t.Errorf("bob reads %+v", r)
	}
}
