package rebuild

import (
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/shard/store"
)

// dropListIndex deletes the list indexes, which the new cluster builds again if it needs them. The Raft groups were restored to different
// moments, so an index may lack conversations, or have versions that their slots have not reached.
func dropListIndex(groups []*store.GroupState) error {
	for _, g := range groups {
		for _, area := range [...]byte{fsm.AreaListTracking, fsm.AreaUnindexed, fsm.AreaListIndex} {
			for from := fsm.AppendPrefix(nil, uint32(g.ID()), area); from != nil; {
				var err error
				if from, err = dropRows(g, from, fsm.AppendPrefix(nil, uint32(g.ID()), area+1)); err != nil {
					return err
				}
			}
		}
	}
	return nil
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
	return keys[len(keys)-1], b.Commit(g.Applied())
}
