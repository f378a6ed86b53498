package conv_test

import (
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
)

func TestSyncMembersRemovesOnlyItsOwnMembers(t *testing.T) {
	s := newScene(t, fsm.Level4)
	users := []chat.UserID{"bob", "dee"}
	added := s.entry(s.ok(conv.SyncMembers{Conv: s.in, Source: "corp", Version: 2, Users: users}))
	s.equal("the author", []any{added.Sender, added.Device}, []any{conv.SCIMSender, conv.SCIMDevice})
	s.equal("the addition", added.Body.Changes, []chat.Change{{User: "dee", Role: chat.Writer}})
	s.equal("a retry", s.ok(conv.SyncMembers{Conv: s.in, Source: "corp", Version: 2, Users: users}), 0)
	s.equal("another source", s.ok(conv.SyncMembers{Conv: s.in, Source: "lab", Version: 1, Remove: true, Users: users}), 0)
	s.want(chat.Conflict, conv.SyncMembers{Conv: s.in, Source: "corp", Version: 1, Remove: true, Users: users})
	removed := s.entry(s.ok(conv.SyncMembers{Conv: s.in, Source: "corp", Version: 3, Remove: true, Users: users}))
	s.equal("the removal", removed.Body.Changes, []chat.Change{{User: "dee"}})
}
