package changes_test

import (
	"slices"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/fsmtest"
)

func TestStreamConcealsExpiredContent(t *testing.T) {
	g := newGroup(t, slotOf("tea"))
	act := func(kind chat.EntryType, target chat.Seq, text string) conv.Act {
		return conv.Act{Conv: "tea", Sender: "ann", Device: "phone", ClientID: g.id(), Type: kind, Target: target, Text: text}
	}
	g.must(
		conv.Create{Conv: "tea", Kind: chat.Group, Creator: "ann", Device: "phone", ClientID: g.id()},
		conv.Alter{Conv: "tea", Actor: "ann", Device: "phone", ClientID: g.id(), Fields: chat.AlterRetention, Settings: chat.Settings{RetentionMS: 1000}},
		conv.ChangeMembers{Conv: "tea", Actor: "ann", Device: "phone", ClientID: g.id(), Changes: []chat.Change{{User: "bob", Role: chat.Writer}}},
		g.send("tea", "door code 1234"), act(chat.React, 4, "👍"),
		act(chat.Edit, 4, "door code 4321"), g.send("tea", "helo"), act(chat.Edit, 7, "hello"),
	)
	before := must(g.read(whole)).Items
	g.Must(t, fsmtest.Epoch+5000, conv.Trim{Conv: "tea", UpTo: 5})
	g.offsets[before[0].Slot] = before[0].Offset
	var erased []chat.Seq
	for i, item := range must(g.read(whole)).Items {
		if item.Entry.Erased() {
			erased = append(erased, item.Entry.Seq)
		}
		if chat.LeafHash(&item.Entry) != chat.LeafHash(&before[i].Entry) {
			t.Errorf("the hash of entry %d has changed", item.Entry.Seq)
		}
	}
	if want := []chat.Seq{4, 5, 6}; !slices.Equal(erased, want) {
		t.Errorf("the entries %v have no body, want %v", erased, want)
	}
}
