package sessiontest

import (
	"testing"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
)

// Map returns the placement map of a cluster with one node and one Raft group for conversations.
func Map(tb testing.TB) *shard.Map {
	tb.Helper()
	on := []shard.NodeID{"n1"}
	m, err := shard.New(shard.Map{
		Cluster: "test", Epoch: 1, Level: uint32(fsm.LevelMax),
		Nodes:  []shard.Node{{ID: "n1", Client: "x:1", Peer: "x:2", State: shard.Active, Level: uint32(fsm.LevelMax)}},
		Groups: []shard.Group{{Epoch: 1, Replicas: on}, {ID: group, Epoch: 1, Replicas: on}},
	}, shard.Spread(1))
	if err != nil {
		tb.Fatal(err)
	}
	return m
}

// AnswerEach executes the queries in `parts` against `rows`.
func AnswerEach(rows fsm.Reader, index uint64, parts []router.GroupRead) (err error) {
	for i := range parts {
		q := &parts[i]
		if q.Answer, err = answer(fsmtest.View{Reader: rows, Applied: index}, q.Request); err != nil {
			return err
		}
		q.Answered = true
	}
	return nil
}

func answer(r fsm.Reader, req []byte) ([]byte, error) {
	if h, _, _ := fsm.CutReadHeader(req); h.Kind == fsm.QueryUser {
		return user.Answer(nil, r, group, req)
	}
	return reads.Answer(nil, r, group, req)
}
