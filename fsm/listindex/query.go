package listindex

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/wire"
)

// Query asks the leader of a user's Raft group for the user's index.
type Query struct{ User chat.UserID }

// Answer is the response to a [Query].
type Answer struct {
	Index
	// Behind has the slots whose acknowledged changes may be missing from the index. Readers must treat them as active.
	Behind shard.SlotSet
}

// Request encodes the query.
func (q Query) Request() ([]byte, error) {
	return (&fsm.ReadHeader{Kind: fsm.QueryListIndex, Level: wire.Leader, Key: string(q.User)}).Append(nil)
}

// Decode decodes the response.
func (Query) Decode(b []byte) (a Answer, err error) {
	if !flat.Decode(b, a.Walk) {
		err = fsm.ErrRead()
	}
	return a, err
}

// Walk encodes or decodes the response.
func (a *Answer) Walk(c *flat.Codec) {
	a.Index.Walk(c)
	WalkSlots(c, &a.Behind)
}

// WalkSlots encodes or decodes a set of slots.
func WalkSlots(c *flat.Codec, set *shard.SlotSet) {
	const bytesMax = 2 * shard.Slots // every other slot
	own := string(set.Append(nil))
	text := own
	flat.Str(c, &text, bytesMax)
	if text != own {
		decoded, err := shard.DecodeSlotSet([]byte(text))
		*set = decoded
		c.Require(err == nil)
	}
}

// Horizon returns a time that splits the dormant entries for a page of a list, which ends with rows that are older than beforeMS unless that is 0.
// At least `limit` + 1 entries have their newest row between the horizon and beforeMS, so the page needs none whose rows are all at or before
// the horizon. The result is 0 if the page may need them all.
func (x *Index) Horizon(beforeMS int64, limit int) int64 {
	var times []int64
	for i := range x.Entries {
		if ms := x.Entries[i].NewestMS; ms != 0 && (beforeMS == 0 || ms < beforeMS) {
			times = append(times, ms)
		}
	}
	if len(times) <= limit+1 {
		return 0
	}
	slices.Sort(times)
	last := times[len(times)-1-limit]
	if last == times[0] {
		return 0
	}
	return last - 1
}
