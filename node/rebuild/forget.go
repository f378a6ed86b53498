package rebuild

import (
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/shard/store"
)

// forgetOldCluster deletes the rows that apply only to the old cluster:
//
//   - The record of slot moves, because the new cluster numbers its moves from the start.
//   - The list index, which the new cluster builds again if it needs it. The Raft groups were restored to different moments, so an index may
//     lack conversations, or have versions that their slots have not reached.
func forgetOldCluster(g *store.GroupState) (err error) {
	for _, area := range [...]byte{fsm.AreaListTracking, fsm.AreaUnindexed, fsm.AreaListIndex} {
		for from := fsm.AppendPrefix(nil, uint32(g.ID()), area); from != nil; {
			if from, err = dropRows(g, from, fsm.AppendPrefix(nil, uint32(g.ID()), area+1)); err != nil {
				return err
			}
		}
	}
	if g.Holding() == nil {
		return nil
	}
	return patch(g, []Row{{Key: fsm.HoldingKey(uint32(g.ID()))}})
}

// dropRows deletes the first rows of a key range. It returns where to continue, or nil if the range was empty.
func dropRows(g *store.GroupState, lower, upper []byte) (next []byte, err error) {
	const atOnce = 50_000
	b := g.Begin()
	defer b.Close()
	keys, err := rows.Keys(b, lower, upper, atOnce)
	for i := 0; i < len(keys) && err == nil; i++ {
		err = b.Delete(keys[i])
	}
	if err != nil || len(keys) == 0 {
		return nil, err
	}
	if err := b.Commit(g.Applied()); err != nil {
		return nil, err
	}
	return keys[len(keys)-1], nil
}
