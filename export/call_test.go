package export_test

import (
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
)

// Bob calls, and Ann declines. The call's message and its outcome are Bob's entries, although the state machine wrote them.
func TestCallsAreExportedAsMessages(t *testing.T) {
	const callSeq = 2
	c := newCluster(t)
	c.do(
		user.Register{User: "bob", Password: "hash"}, fsmtest.Group("tea", "ann", c.id(), chat.Change{User: "bob", Role: chat.Writer}),
		conv.JoinCall{Conv: "tea", User: "bob", Device: "phone", ClientID: c.id(), Video: true}, conv.LeaveCall{Conv: "tea", User: "ann", Call: callSeq},
	)
	tea, bob := c.both()
	verified(t, tea, "3 entries, 0 erased, tea of 3")
	verified(t, bob, "2 entries, 0 erased, tea of 3")
	entries, notes := replay(t, tea)
	want := chat.CallSummary{Video: true, Outcome: chat.CallDeclined}
	if got := entries[callSeq].CallSummary(notes[callSeq]); got == nil || *got != want {
		t.Errorf("the export has the call %+v, want %+v", got, want)
	}
}
