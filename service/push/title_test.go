package push

import (
	"testing"
	"testing/synctest"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
)

func TestUntitledGroupIsNamedAfterTheOtherMembers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestCluster(t)
		w.must("ann", user.SetProfile{User: "ann", Profile: []byte(`{"name":"Ann Smith"}`)})
		others := []chat.UserID{"bob", "cy", "dee", "eve", "fay", "gus", "hal", "ida", "jo"}
		for size, want := range map[int]string{2: "", 3: "Ann Smith, cy", 6: "Ann Smith, cy, dee +2", 10: "Ann Smith +8"} {
			id := chat.ConvID("untitled-" + others[size-2])
			create := fsmtest.Group(id, "ann", w.id())
			create.Title = ""
			for _, u := range others[:size-1] {
				create.Members = append(create.Members, chat.Change{User: u, Role: chat.Writer})
			}
			w.must(string(id), create)
			row := &reads.FeedRow{Conv: id, Card: &rows.Card{Kind: chat.Group, Members: size}}
			if got := w.service.worker.conversationTitle(t.Context(), "bob", row, "ann"); got != want {
				t.Errorf("with %d members, the title is %q, want %q", size, got, want)
			}
		}
	})
}
