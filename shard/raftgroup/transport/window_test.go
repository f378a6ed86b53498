package transport

import (
	"testing"

	"github.com/hashicorp/raft"

	"github.com/chatnode/chatnode/shard"
)

// Raft commits up to the end of the follower's log, which may hold entries of an earlier leader beyond a part.
func TestPartsAreValidRequests(t *testing.T) {
	t.Parallel()
	all := &ends{at: map[shard.NodeID]string{}}
	a, b := open(t, all, "a", nil), open(t, all, "b", nil)
	a.setDurable(100)
	b.setDurable(100)
	a.group.opts.Wanted = func(shard.NodeID) bool { return true }
	a.connect(t, "b")
	m := &raft.AppendEntriesRequest{Term: 9, PrevLogEntry: 10, PrevLogTerm: 1, LeaderCommitIndex: 50}
	for i := range uint64(6) {
		m.Entries = append(m.Entries, &raft.Log{Index: 11 + i, Term: 2 + i, Data: make([]byte, windowBytesFirst)})
	}
	var resp raft.AppendEntriesResponse
	done := make(chan error, 1)
	go func() { done <- a.group.AppendEntries("b", "b", m, &resp) }()

	parts := 0
	for index, term := m.PrevLogEntry, m.PrevLogTerm; index < 16; parts++ {
		rpc := <-b.group.Consumer()
		part := rpc.Command.(*raft.AppendEntriesRequest)
		if part.Term != 9 || part.PrevLogEntry != index || part.PrevLogTerm != term || part.Entries[0].Index != index+1 {
			t.Fatalf("after entry %d of term %d: %+v", index, term, part)
		}
		index = lastIndex(part)
		term = part.Entries[len(part.Entries)-1].Term
		if index < 16 && part.LeaderCommitIndex > index {
			t.Errorf("a part that ends at %d commits %d", index, part.LeaderCommitIndex)
		}
		rpc.Respond(&raft.AppendEntriesResponse{Term: 9, LastLog: index, Success: true}, nil)
	}
	if err := <-done; err != nil || !resp.Success || resp.LastLog != 16 || parts < 2 {
		t.Errorf("after %d parts: %+v, %v", parts, resp, err)
	}
}
