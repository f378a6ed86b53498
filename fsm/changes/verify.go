package changes

import (
	"cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/invariant"
	"github.com/chatnode/chatnode/shard"
)

// Verify checks the change index of a Raft group, and returns the first inconsistency that it finds. The runs of each slot must have
// consecutive offsets, and must list consecutive entries of each conversation, up to its latest entry.
func Verify(r fsm.Reader, group uint32) error {
	states, err := readStates(r, group)
	for s := shard.Slot(0); s < shard.Slots && err == nil; s++ {
		if state, ok := states[s]; ok {
			err = verifySlot(r, group, s, state)
		}
	}
	if err != nil {
		return err
	}
	return r.Scan(fsm.AppendPrefix(nil, group, fsm.AreaChange), fsm.AppendPrefix(nil, group, fsm.AreaChange+1), false, func(key, val []byte) (bool, error) {
		s, _, err := fsm.SlotOfRow(key[fsm.GroupBytes:])
		found, malformed := decodeRun(key, val)
		state, ok := states[s]
		if err = cmp.Or(err, malformed); err == nil && (!ok || found.End <= state.Trimmed) {
			err = invariant.Broken("the change index has a row that should not exist", "slot", s, "offset", found.End)
		}
		return true, err
	})
}

func verifySlot(r fsm.Reader, group uint32, s shard.Slot, state slotState) error {
	var broken error
	next, last := state.Floor, make(map[chat.ConvID]chat.Seq)
	err := scanRuns(r, group, s, state.Floor, false, func(found run) bool {
		before, seen := last[found.Conv]
		if found.Count == 0 || found.start() != next || shard.SlotOf(string(found.Conv)) != s || seen && found.First != before+1 {
			broken = invariant.Broken("the change index omits or repeats an entry", "slot", s, "offset", next, "conv", found.Conv)
		}
		next, last[found.Conv] = found.End, found.First+chat.Seq(found.Count)-1
		return broken == nil
	})
	if err = cmp.Or(err, broken); err != nil {
		return err
	}
	for conv, seq := range last {
		prefix := rows.PrefixOf(group, conv)
		head, _, err := rows.ReadHead(r, &prefix)
		if err != nil {
			return err
		}
		if seq > head.Newest.Seq || state.Enabled && seq < head.Newest.Seq {
			return invariant.Broken("the change index does not end at the conversation's latest entry", "conv", conv, "indexed", seq, "latest", head.Newest.Seq)
		}
	}
	return nil
}
