package export_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/wire"
)

// replay returns the entries of a conversation's export, and the notes that they produce for bob.
func replay(t *testing.T, file []byte) (map[chat.Seq]*chat.Entry, map[chat.Seq]*chat.Note) {
	t.Helper()
	entries, notes := map[chat.Seq]*chat.Entry{}, map[chat.Seq]*chat.Note{}
	for line := range bytes.Lines(file) {
		var record struct{ Entry json.RawMessage }
		if err := json.Unmarshal(line, &record); err != nil {
			t.Fatal(err)
		}
		if record.Entry == nil {
			continue
		}
		var frame wire.Reply
		if err := frame.Body(wire.Entries, string(wire.CloseEntries(append(wire.OpenEntries(nil, "tea", 1), record.Entry...)))); err != nil {
			t.Fatal(err)
		}
		e := &frame.Entries[0]
		entries[e.Seq], notes[e.Seq] = e, &chat.Note{Seq: e.Seq}
		if e.Target != 0 {
			notes[e.Target].Apply(e, "bob")
		}
	}
	return entries, notes
}

func TestButtonsAndPolls(t *testing.T) {
	const offerSeq, pollSeq, clickSeq = 2, 3, 4
	c := newCluster(t)
	offer := fsmtest.Send("tea", "ann", c.id(), "Deploy?")
	offer.Controls.Buttons = []chat.Button{{Label: `"Yes" <&>`, Value: `y\`}, {Label: "Never", Value: "n"}}
	poll := fsmtest.Send("tea", "ann", c.id(), (&chat.NewPoll{Options: []string{"Soup", "Rice"}}).Text("Lunch?"))
	poll.Controls.Poll.Count = 2
	click := fsmtest.Send("tea", "bob", c.id(), `"Yes" <&>`)
	click.Target, click.ThreadOnly, click.Controls.Click = offerSeq, true, `y\`
	c.do(
		user.Register{User: "bob", Password: "hash"}, user.SetProfile{User: "bob", Profile: []byte(`{"commands":[{"name":"brew"}]}`)},
		fsmtest.Group("tea", "ann", c.id(), chat.Change{User: "bob", Role: chat.Writer}), offer, poll, click,
		conv.Edit{Act: c.act("ann", chat.Edit, offerSeq, "Deploying"), SetsButtons: true, Buttons: []chat.Button{{Label: "Undo", Value: "u", Style: "danger"}}},
		c.act("ann", chat.React, pollSeq, chat.VoteFor(1)), c.act("bob", chat.React, pollSeq, chat.VoteFor(0)), c.act("bob", chat.React, pollSeq, chat.VoteFor(1)),
		conv.ClosePoll{Conv: "tea", Sender: "ann", Device: "phone", ClientID: c.id(), Target: pollSeq},
	)
	contains := func(file []byte, want bool, texts ...string) {
		t.Helper()
		for _, text := range texts {
			if bytes.Contains(file, []byte(text)) != want {
				t.Errorf("want %s to be in the export: %t\n%s", text, want, file)
			}
		}
	}
	byAnn := []string{"Deploy", "Never", "Undo", "Lunch", "Soup", "Rice"}

	tea, bob := c.both()
	verified(t, tea, "9 entries, 0 erased, tea of 9")
	entries, notes := replay(t, tea)
	for _, check := range [][2]any{
		{entries[offerSeq].Buttons(nil), offer.Controls.Buttons},
		{entries[offerSeq].Buttons(notes[offerSeq]), "[{Undo u danger}]"},
		{entries[clickSeq].Structure().Click, click.Controls.Click},
		{entries[pollSeq].Poll(notes[pollSeq]), &chat.Poll{Question: "Lunch?", Closed: true, Options: []chat.PollOption{
			{Text: "Soup", Reaction: chat.VoteFor(0)}, {Text: "Rice", Reaction: chat.VoteFor(1), Votes: 2, Own: true},
		}}},
	} {
		if fmt.Sprint(check[0]) != fmt.Sprint(check[1]) {
			t.Errorf("the export has %v, want %v", check[0], check[1])
		}
	}
	verified(t, bob, "3 entries, 0 erased, tea of 9")
	contains(bob, true, "click", chat.VoteFor(1), "brew")
	contains(bob, false, byAnn...)

	c.do(c.act("ann", chat.Redact, offerSeq, ""), c.act("ann", chat.Redact, pollSeq, ""), c.act("bob", chat.Redact, clickSeq, ""))
	tea, _ = c.both()
	verified(t, tea, "12 entries, 5 erased, tea of 12")
	contains(tea, false, append(byAnn, "Yes", "click")...) // the edit that closed the poll had a copy of its text
}
