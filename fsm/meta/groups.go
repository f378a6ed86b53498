package meta

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
)

// AddGroups creates Raft groups without slots and requests a rebalancing of slots. The field First is the ID of the first new
// Raft group. Specifying that ID makes the command idempotent.
type AddGroups struct {
	First  shard.GroupID
	Groups []NewGroup
}

// AddGroupsMax is the most Raft groups that one [AddGroups] command creates. Released versions cannot decode a longer list.
const AddGroupsMax = shard.GroupsBeforeLevel6

// GroupsMax returns how many conversation groups a cluster can have at a feature level.
func GroupsMax(level fsm.Level) int {
	if level < fsm.Level6 {
		return shard.GroupsBeforeLevel6
	}
	return shard.GroupsMax
}

// NewGroup lists the nodes that are the initial voters of a new Raft group.
type NewGroup struct {
	Founders []shard.NodeID
}

// Reserve dedicates a Raft group to a single slot. If Founders is set, the command also creates the Raft group, and Group must
// be the next unused ID.
type Reserve struct {
	Slot     shard.Slot
	Group    shard.GroupID
	Founders []shard.NodeID
}

// Release removes the reservation of a slot and requests a rebalancing of slots.
type Release struct {
	Slot shard.Slot
}

// SteerBalance starts, finishes or cancels the rebalancing of slots. Slot moves that are in progress continue.
type SteerBalance struct {
	Action BalanceAction
	Epoch  uint64 // for FinishBalance: the epoch of the map that was found to be balanced
}

// BalanceAction selects what a [SteerBalance] command does.
type BalanceAction uint8

// The actions of a [SteerBalance] command.
const (
	StartBalance  BalanceAction = 1
	FinishBalance BalanceAction = 2 // rejected if the map has changed since Epoch
	CancelBalance BalanceAction = 3 // also removes the reservations of slots that have not reached their groups yet
)

// Tag implements [fsm.Command].
func (AddGroups) Tag() fsm.Tag { return fsm.TagAddGroups }

// Tag implements [fsm.Command].
func (Reserve) Tag() fsm.Tag { return fsm.TagReserveGroup }

// Subjects implements [fsm.Overwriter].
func (c Reserve) Subjects() []string { return fsm.SubjectOf("reservation", c.Slot) }

// Tag implements [fsm.Command].
func (Release) Tag() fsm.Tag { return fsm.TagReleaseGroup }

// Subjects implements [fsm.Overwriter].
func (c Release) Subjects() []string { return fsm.SubjectOf("reservation", c.Slot) }

// Tag implements [fsm.Command].
func (SteerBalance) Tag() fsm.Tag { return fsm.TagSteerBalance }

// AppendBody implements [fsm.Command].
func (c AddGroups) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// AppendBody implements [fsm.Command].
func (c Reserve) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// AppendBody implements [fsm.Command].
func (c Release) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// AppendBody implements [fsm.Command].
func (c SteerBalance) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *AddGroups) Walk(f *fsm.Codec) {
	fsm.Uint(f, 1, &c.First, math.MaxUint32)
	fsm.List(f, 2, &c.Groups, AddGroupsMax, func(g *NewGroup, f *fsm.Codec) { fsm.Texts(f, 1, &g.Founders, shard.ReplicasMax) })
}

// Walk implements [fsm.Walker].
func (c *Reserve) Walk(f *fsm.Codec) {
	fsm.Uint(f, 1, &c.Slot, shard.Slots-1)
	fsm.Uint(f, 2, &c.Group, math.MaxUint32)
	fsm.Texts(f, 3, &c.Founders, shard.ReplicasMax)
}

// Walk implements [fsm.Walker].
func (c *Release) Walk(f *fsm.Codec) { fsm.Uint(f, 1, &c.Slot, shard.Slots-1) }

// Walk implements [fsm.Walker].
func (c *SteerBalance) Walk(f *fsm.Codec) {
	fsm.Uint(f, 1, &c.Action, math.MaxUint8)
	fsm.Uint(f, 2, &c.Epoch, math.MaxUint64)
}

func readBalance(r fsm.Reader) (shard.Balance, error) {
	b, _, err := readRow(r, key(rowBalance, ""), shard.DecodeBalance)
	return b, err
}

// growth accumulates the changes that one of the commands defined in this file makes to the placement map.
type growth struct {
	m       *shard.Map
	balance shard.Balance
	added   []NewGroup
}

// applyGrowth validates a command that adds, reserves or rebalances Raft groups against the whole placement map and writes the
// resulting changes.
func applyGrowth(w fsm.Writer, cmd fsm.Command) (res fsm.Result, changed bool, err error) {
	m, _, err := Read(w)
	if err != nil {
		return res, false, err
	}
	g := growth{m: m, balance: m.Balance}
	g.balance.Reserved = slices.Clone(m.Balance.Reserved)
	switch d := cmd.(type) {
	case AddGroups:
		res = g.add(d)
	case Reserve:
		res = g.reserve(d)
	case Release:
		g.release(d.Slot)
	case SteerBalance:
		res = g.steer(d)
	}
	row := g.balance.Append(nil)
	if res.Refused() || len(g.added) == 0 && slices.Equal(row, m.Balance.Append(nil)) {
		return res, false, nil
	}
	for i, added := range g.added {
		group := shard.Group{Epoch: 1, Replicas: added.Founders}
		if err := set(w, groupKey(shard.GroupID(len(m.Groups)+i)), group.Append(nil)); err != nil {
			return res, false, err
		}
	}
	return res, true, set(w, key(rowBalance, ""), row)
}

func (g *growth) add(d AddGroups) fsm.Result {
	if len(d.Groups) == 0 {
		return fsm.Refuse(chat.Invalid, "the number of Raft groups to add must be at least 1")
	}
	if int64(d.First)+int64(len(d.Groups)) == int64(len(g.m.Groups)) {
		return fsm.Result{} // a retry, or a concurrent request for the same number of groups
	}
	g.balance.Wanted = true
	return g.found(d.First, d.Groups)
}

// found validates the Raft groups that a command creates and records them in g.added.
func (g *growth) found(first shard.GroupID, groups []NewGroup) fsm.Result {
	if int64(first) != int64(len(g.m.Groups)) {
		return fsm.Refuse(chat.Conflict, "the number of Raft groups changed during the request: try again")
	}
	if limit := GroupsMax(fsm.Level(g.m.Level)); len(g.m.Groups)-1+len(groups) > limit { // the text must match that of earlier releases
		return fsm.Refuse(chat.MemberLimit, fmt.Sprintf("a cluster can have at most %d Raft groups", limit))
	}
	for _, group := range groups {
		if len(group.Founders) == 0 {
			return fsm.Refuse(chat.Invalid, "a Raft group must have 1 to 9 replicas")
		}
		for i, id := range group.Founders {
			if slices.Contains(group.Founders[:i], id) {
				return fsm.Refuse(chat.Invalid, "a node can hold at most one replica of each Raft group")
			}
			if n, ok := g.m.Node(id); !ok || n.State != shard.Active {
				return fsm.Refuse(chat.Conflict, "a node chosen for a new Raft group has left the cluster or is leaving it: try again")
			}
		}
	}
	g.added = groups
	return fsm.Result{}
}

func (g *growth) reserve(d Reserve) fsm.Result {
	if has, ok := g.balance.GroupFor(d.Slot); ok {
		if has != d.Group {
			return fsm.Refuse(chat.Exists, "another Raft group is already reserved for this slot")
		}
		return fsm.Result{}
	}
	_, exists := g.m.Group(d.Group)
	_, taken := g.balance.SlotFor(d.Group)
	switch {
	case len(d.Founders) > 0:
		if res := g.found(d.Group, []NewGroup{{d.Founders}}); res.Refused() {
			return res
		}
	case !exists || d.Group == shard.Meta:
		return fsm.Refuse(chat.NotFound, "the Raft group does not exist")
	case taken:
		return fsm.Refuse(chat.Conflict, "the Raft group is already reserved for another slot")
	case len(g.balance.Reserved)+2 >= len(g.m.Groups):
		return fsm.Refuse(chat.Conflict, "this reservation would leave no Raft group for the other slots: add a group first")
	}
	g.balance.Reserved = append(g.balance.Reserved, shard.Reservation{Slot: d.Slot, Group: d.Group})
	slices.SortFunc(g.balance.Reserved, func(a, b shard.Reservation) int { return cmp.Compare(a.Slot, b.Slot) })
	return fsm.Result{}
}

func (g *growth) release(s shard.Slot) {
	if _, ok := g.balance.GroupFor(s); ok {
		g.balance.Reserved = slices.DeleteFunc(g.balance.Reserved, func(r shard.Reservation) bool { return r.Slot == s })
		g.balance.Wanted = true
	}
}

func (g *growth) steer(d SteerBalance) fsm.Result {
	b := &g.balance
	switch d.Action {
	case StartBalance:
		b.Wanted = true
	case FinishBalance:
		if b.Wanted && d.Epoch != g.m.Epoch {
			return fsm.Refuse(chat.Conflict, "the placement map changed during the request: try again")
		}
		b.Wanted = false
	case CancelBalance:
		b.Wanted = false
		b.Reserved = slices.DeleteFunc(b.Reserved, func(r shard.Reservation) bool { return g.m.GroupOf(r.Slot) != r.Group })
	default:
		return fsm.Refuse(chat.Invalid, "unknown action for slot rebalancing")
	}
	return fsm.Result{}
}
