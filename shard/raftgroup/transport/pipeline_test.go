package transport

import (
	"errors"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/chatnode/chatnode/shard"
)

func TestNoPipelineToAFollowerFarBehind(t *testing.T) {
	t.Parallel()
	all := &ends{at: map[shard.NodeID]string{}}
	a := open(t, all, "a", nil)
	open(t, all, "b", nil)
	a.connect(t, "b")
	for behind, want := range map[uint64]error{AppendEntriesMax: nil, AppendEntriesMax + 1: raft.ErrPipelineReplicationNotSupported} {
		a.group.opts.Leading = func(uint64) uint64 { return behind }
		if _, err := a.group.AppendEntriesPipeline("b", "b"); !errors.Is(err, want) {
			t.Errorf("a pipeline to a follower that lacks %d entries: %v, want %v", behind, err, want)
		}
	}
}
