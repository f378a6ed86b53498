package conv_test

import (
	"encoding/hex"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
)

func TestGoldenSyncMembers(t *testing.T) {
	c := conv.SyncMembers{Conv: "c", Source: "s", Version: 3, Remove: true, Users: []chat.UserID{"a", "b"}}
	b := fsm.Encode(nil, c)
	if back, err := conv.Decode(b); hex.EncodeToString(b) != "9a05100a0163120173180320012a01612a0162" || err != nil || !cmp.Equal(back, fsm.Command(c)) {
		t.Errorf("the command is %x, and decoded %+v, %v", b, back, err)
	}
}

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
