package conv

import (
	"math"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/shard"
)

// ListItemsMax is the maximum number of items in a [SettleLists] or [RestLists] command.
const ListItemsMax = 256

// TrackLists starts a generation of the list index in the given slots, or records that its build is complete. Like the other commands in
// this file, it skips what belongs to slots that the Raft group does not serve.
type TrackLists struct {
	Slots      shard.SlotSet
	Generation uint64
	Built      bool
}

// SettleLists deletes the records of changes that have reached the list index, unless there has been a later change.
type SettleLists struct{ Items []rows.Unindexed }

// RestLists makes the given conversations dormant. Those that are too large, or have changed since they were queued, are queued again.
type RestLists struct{ Items []rows.Awake }

// Tag implements [fsm.Command].
func (TrackLists) Tag() fsm.Tag { return fsm.TagTrackLists }

// Tag implements [fsm.Command].
func (SettleLists) Tag() fsm.Tag { return fsm.TagSettleLists }

// Tag implements [fsm.Command].
func (RestLists) Tag() fsm.Tag { return fsm.TagRestLists }

// AppendBody implements [fsm.Command].
func (c TrackLists) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// AppendBody implements [fsm.Command].
func (c SettleLists) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// AppendBody implements [fsm.Command].
func (c RestLists) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *TrackLists) Walk(f *fsm.Codec) {
	fsm.Slots(f, 1, &c.Slots)
	fsm.Uint(f, 2, &c.Generation, math.MaxInt64)
	fsm.Bool(f, 3, &c.Built)
}

// Walk implements [fsm.Walker].
func (c *SettleLists) Walk(f *fsm.Codec) {
	fsm.List(f, 1, &c.Items, ListItemsMax, func(u *rows.Unindexed, f *fsm.Codec) {
		fsm.Text(f, 1, &u.Conv)
		fsm.Text(f, 2, &u.User)
		fsm.Uint(f, 3, &u.Version, math.MaxInt64)
	})
}

// Walk implements [fsm.Walker].
func (c *RestLists) Walk(f *fsm.Codec) {
	fsm.List(f, 1, &c.Items, ListItemsMax, func(a *rows.Awake, f *fsm.Codec) {
		fsm.Text(f, 1, &a.Conv)
		fsm.Uint(f, 2, &a.SinceMS, math.MaxInt64)
	})
}
