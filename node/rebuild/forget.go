package rebuild

import (
	"bytes"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/shard/store"
)

// forgetOldCluster deletes the rows that apply only to the old cluster:
//
//   - The record of slot moves, because the new cluster numbers its moves from the start.
//   - The list index, which the new cluster builds again if it needs it. The Raft groups were restored to different moments, so an index may
//     lack conversations, or have versions that their slots have not reached.
//
// It also ends the calls.
func forgetOldCluster(g *store.GroupState) error {
	for _, area := range [...]byte{fsm.AreaListTracking, fsm.AreaUnindexed, fsm.AreaListIndex} {
		lower, upper := fsm.AppendPrefix(nil, uint32(g.ID()), area), fsm.AppendPrefix(nil, uint32(g.ID()), area+1)
		if err := dropRows(g, lower, upper, func([]byte) bool { return true }); err != nil {
			return err
		}
	}
	if err := endCalls(g); err != nil {
		return err
	}
	if g.Holding() == nil {
		return nil
	}
	return patch(g, []Row{{Key: fsm.HoldingKey(uint32(g.ID()))}})
}

// endCalls ends each call as of its last sign of life, because its host belongs to the old cluster. The new leader records the outcome.
func endCalls(g *store.GroupState) error {
	var ended []Row
	err := withView(g, func(v *store.View) error {
		return rows.ScanActiveCalls(v, uint32(g.ID()), func(key []byte, call rows.ActiveCall) bool {
			if call.Ongoing() {
				call.End(call.LastAliveMS())
				ended = append(ended, Row{Key: bytes.Clone(key), Value: fsm.AppendChecksum(key, rows.Append(nil, &call))})
			}
			return true
		})
	})
	if err != nil || len(ended) == 0 {
		return err
	}
	return patch(g, ended)
}

// dropRows deletes those rows of a key range whose keys match.
func dropRows(g *store.GroupState, lower, upper []byte, matches func(key []byte) bool) error {
	const atOnce = 50_000
	for {
		var keys [][]byte
		err := withView(g, func(v *store.View) (err error) {
			keys, err = rows.Keys(v, lower, upper, atOnce)
			return err
		})
		if err != nil || len(keys) == 0 {
			return err
		}
		var deletions []Row
		for _, key := range keys {
			if matches(key) {
				deletions = append(deletions, Row{Key: key})
			}
		}
		if err := patch(g, deletions); err != nil {
			return err
		}
		lower = after(keys[len(keys)-1])
	}
}
