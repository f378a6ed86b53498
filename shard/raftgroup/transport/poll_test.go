package transport

import (
	"testing"

	"github.com/hashicorp/raft"

	"github.com/chatnode/chatnode/shard"
)

func TestCrossingPreVotesHaveOneWinner(t *testing.T) {
	t.Parallel()
	all := &ends{at: map[shard.NodeID]string{}}
	a, b := open(t, all, "a", nil), open(t, all, "b", nil)
	a.connect(t, "b")
	b.connect(t, "a")
	granted := func(from *end, to raft.ServerID, index uint64) bool {
		var resp raft.RequestPreVoteResponse
		if err := from.group.RequestPreVote(to, "", &raft.RequestPreVoteRequest{Term: 2, LastLogTerm: 1, LastLogIndex: index}, &resp); err != nil {
			t.Error(err)
		}
		return resp.Granted
	}
	go a.serve()
	first := make(chan bool)
	go func() { first <- granted(a, "b", 5) }()
	pending := <-b.group.Consumer()
	if granted(b, "a", 5) {
		t.Error("both candidates got a pre-vote")
	}
	if !granted(b, "a", 6) {
		t.Error("the candidate with the longer log was refused")
	}
	pending.Respond(&raft.RequestPreVoteResponse{Term: 2, Granted: true}, nil)
	if !<-first || !granted(b, "a", 5) {
		t.Error("a pre-vote was refused although no other request was open")
	}
}
