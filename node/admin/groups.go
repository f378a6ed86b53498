package admin

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/chatnode/chatnode/api"
	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/service/authz"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/placement"
	"github.com/chatnode/chatnode/shard/router"
)

// GroupsPath is the prefix of the endpoints that add Raft groups and move slots. The name of the operation follows it.
const GroupsPath = "/v1/admin/groups/"

// MoveSlotsMax is the maximum number of slots in one manual move.
const MoveSlotsMax = 64

// GroupsRequest is the request body of all endpoints under [GroupsPath]. Each operation uses some of the fields.
type GroupsRequest struct {
	Count int           `json:"count,omitempty"` // add: number of groups; move: number of slots from Slot (0 means 1)
	Conv  chat.ConvID   `json:"conv,omitempty"`  // isolate, release, move: selects this conversation's slot
	Slot  *shard.Slot   `json:"slot,omitempty"`  // alternative to Conv
	To    shard.GroupID `json:"to,omitempty"`    // move: the target group
}

// GroupsAnswer describes an operation that has started. A status report shows the operation's progress if the report's
// epoch is at least the value of the field Epoch.
type GroupsAnswer struct {
	Epoch  uint64        `json:"epoch"`
	Groups int           `json:"groups"`          // number of conversation groups after the change
	Slot   *shard.Slot   `json:"slot,omitempty"`  // the slot that the request selected
	From   shard.GroupID `json:"from,omitempty"`  // the group that owned Slot
	Group  shard.GroupID `json:"group,omitempty"` // add: the first new group; otherwise the slot's target or reserved group
}

// groupsChange holds a [GroupsRequest] and the placement map against which the request is evaluated.
type groupsChange struct {
	GroupsRequest
	m     *shard.Map
	group shard.GroupID // returned in GroupsAnswer.Group
}

// groupsVerb returns the meta group commands that carry out a request. The first command is recorded in the audit log.
type groupsVerb func(context.Context, *groupsChange) ([]fsm.Command, error)

func (a *admin) groupRoutes() (routes []api.Route) {
	just := func(cmds ...fsm.Command) groupsVerb {
		return func(context.Context, *groupsChange) ([]fsm.Command, error) { return cmds, nil }
	}
	for _, v := range []struct {
		name string
		verb groupsVerb
	}{
		{"add", a.addGroups},
		{"isolate", a.isolate},
		{"release", a.release},
		{"move", a.moveSlots},
		{"balance", just(meta.SteerBalance{Action: meta.StartBalance})},
		{"pause", just(meta.PauseMoves{Paused: true})},
		{"resume", just(meta.PauseMoves{})},
		{"cancel", just(meta.SteerBalance{Action: meta.CancelBalance}, meta.AbortMove{}, meta.PauseMoves{})},
	} {
		routes = append(routes, a.post("groups/"+v.name, authz.Role(auth.RoleOperate), http.StatusAccepted, a.changeGroups(v.verb)))
	}
	return routes
}

func (a *admin) changeGroups(verb groupsVerb) handler {
	return func(r *http.Request) (any, error) {
		var c groupsChange
		shape := bodyShape{example: `{"count": NUMBER, "conv": "ID", "slot": NUMBER, "to": NUMBER}`, optional: true}
		if err := a.decode(r, &c.GroupsRequest, shape); err != nil {
			return nil, err
		}
		ctx, cancel := context.WithTimeout(r.Context(), moveTimeout)
		defer cancel()
		var err error
		if c.m, err = router.Ask(ctx, a.Router, meta.MapQuery{}); err != nil {
			return nil, err
		}
		cmds, err := verb(ctx, &c)
		if err == nil {
			err = a.proposeAll(ctx, recordOf(r), cmds, c.Count)
		}
		if err != nil {
			return nil, err
		}
		m, err := router.Ask(ctx, a.Router, meta.MapQuery{})
		if err != nil {
			return nil, chat.E("groups", chat.Unavailable, "the change was accepted, but its result could not be read: check chatnode status before you retry", err)
		}
		for own := a.Map(); own != nil && own.Epoch < m.Epoch && mono.Sleep(ctx, levelPoll); own = a.Map() { // wait until this node's status shows the change
		}
		out := GroupsAnswer{Epoch: m.Epoch, Groups: len(m.Groups) - 1, Group: c.group}
		if cmds[0].Tag() == fsm.TagAddGroups && int(c.group) == len(m.Groups) { // an earlier attempt has added them
			out.Group -= shard.GroupID(c.Count)
		}
		if c.Slot != nil {
			out.Slot, out.From = c.Slot, c.m.GroupOf(*c.Slot)
		}
		return out, nil
	}
}

func (a *admin) proposeAll(ctx context.Context, rec meta.Record, cmds []fsm.Command, count int) error {
	ctxOf := func(i int) context.Context {
		if cmds[i].Tag() == fsm.TagAddGroups { // each attempt would continue after the last Raft group
			return router.Once(ctx, fmt.Sprint(count, i))
		}
		return ctx
	}
	if err := a.propose(ctxOf(0), rec, cmds[0]); err != nil {
		return err
	}
	for i, cmd := range cmds[1:] {
		res, err := a.Cluster.ProposeMeta(ctxOf(i+1), cmd)
		if err == nil {
			err = res.Err(rec.Action)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (a *admin) founders(ctx context.Context, m *shard.Map, count int) ([][]shard.NodeID, error) {
	if have := len(m.Groups) - 1; count < 1 || count > shard.GroupsMax-have {
		return nil, chat.E("add groups", chat.Invalid, fmt.Sprintf(
			"cannot add %d Raft groups: the maximum is %d, and the cluster already has %d", count, shard.GroupsMax, have), nil)
	}
	return placement.Founders(viewOf(m, a.ask(ctx, m)), a.rules(), count)
}

func (a *admin) addGroups(ctx context.Context, c *groupsChange) ([]fsm.Command, error) {
	if c.Count < 1 {
		return nil, chat.E("add groups", chat.Invalid, `the body must be {"count": NUMBER} with a count of at least 1`, nil)
	}
	all, err := a.founders(ctx, c.m, c.Count)
	c.group = shard.GroupID(len(c.m.Groups))
	var cmds []fsm.Command
	for batch := range slices.Chunk(all, meta.AddGroupsMax) {
		cmd := meta.AddGroups{First: c.group + shard.GroupID(len(cmds)*meta.AddGroupsMax)}
		for _, founders := range batch {
			cmd.Groups = append(cmd.Groups, meta.NewGroup{Founders: founders})
		}
		cmds = append(cmds, cmd)
	}
	return cmds, err
}

// findSlot sets c.Slot from the request. It verifies that the conversation exists, because a mistyped ID would also
// hash to a slot.
func (a *admin) findSlot(ctx context.Context, c *groupsChange) error {
	switch {
	case (c.Conv == "") == (c.Slot == nil):
		return chat.E("groups", chat.Invalid, `specify exactly one of "conv" and "slot"`, nil)
	case c.Slot != nil && *c.Slot >= shard.Slots:
		return chat.E("groups", chat.Invalid, fmt.Sprintf("the slot number must be between 0 and %d", shard.Slots-1), nil)
	case c.Slot != nil:
		return nil
	case !chat.ValidConvID(c.Conv):
		return chat.E("groups", chat.Invalid, "invalid conversation ID", nil)
	}
	first, err := router.Ask(ctx, a.Router, reads.Query{Conv: c.Conv, All: true, Mode: reads.After, Limit: 1})
	if err == nil && len(first.Entries) == 0 || chat.CodeOf(err) == chat.NotFound {
		err = chat.E("groups", chat.NotFound, "no such conversation", nil)
	}
	c.Slot = new(shard.SlotOf(string(c.Conv)))
	return err
}

// isolate reserves a dedicated Raft group for a slot. Raft groups are never removed, so isolate creates a new group
// only if there is no spare group.
func (a *admin) isolate(ctx context.Context, c *groupsChange) ([]fsm.Command, error) {
	if err := a.findSlot(ctx, c); err != nil {
		return nil, err
	}
	cmd := meta.Reserve{Slot: *c.Slot, Group: spareGroup(c.m, *c.Slot)}
	if cmd.Group == shard.Meta {
		all, err := a.founders(ctx, c.m, 1)
		if err != nil {
			return nil, err
		}
		cmd.Group, cmd.Founders = shard.GroupID(len(c.m.Groups)), all[0]
	}
	c.group = cmd.Group
	return []fsm.Command{cmd}, nil
}

// spareGroup returns a Raft group that can be dedicated to slot s (a hash range of IDs), or 0 if there is none. A group
// qualifies if it is already reserved for s, if it owns only s, or if it is empty and will stay empty.
func spareGroup(m *shard.Map, s shard.Slot) shard.GroupID {
	if g, ok := m.Balance.GroupFor(s); ok {
		return g
	}
	counts := m.SlotCounts()
	counts[m.GroupOf(s)]--
	for _, g := range slices.Insert(m.ConvGroups(), 0, m.GroupOf(s)) {
		_, reserved := m.Balance.SlotFor(g)
		_, moving := m.MoveOf(g)
		if counts[g] == 0 && !reserved && !moving && (!m.Balance.Wanted || g == m.GroupOf(s)) {
			return g
		}
	}
	return shard.Meta
}

func (a *admin) release(ctx context.Context, c *groupsChange) ([]fsm.Command, error) {
	if err := a.findSlot(ctx, c); err != nil {
		return nil, err
	}
	var ok bool
	if c.group, ok = c.m.Balance.GroupFor(*c.Slot); !ok {
		return nil, chat.E("release", chat.NotFound, fmt.Sprintf("no Raft group is reserved for slot %d", *c.Slot), nil)
	}
	return []fsm.Command{meta.Release{Slot: *c.Slot}}, nil
}

func (a *admin) moveSlots(ctx context.Context, c *groupsChange) ([]fsm.Command, error) {
	if err := a.findSlot(ctx, c); err != nil {
		return nil, err
	}
	refuse := func(code chat.Code, format string, args ...any) ([]fsm.Command, error) {
		return nil, chat.E("move", code, fmt.Sprintf(format, args...), nil)
	}
	first, count := *c.Slot, max(c.Count, 1)
	cmd := meta.BeginMove{From: c.m.GroupOf(first), To: c.To}
	_, known := c.m.Group(c.To)
	kept, reserved := c.m.Balance.SlotFor(c.To)
	switch {
	case c.Count < 0 || count > MoveSlotsMax || int(first)+count > shard.Slots:
		return refuse(chat.Invalid, "a move must include 1 to %d slots, with numbers between 0 and %d", MoveSlotsMax, shard.Slots-1)
	case !known || c.To == shard.Meta:
		return refuse(chat.NotFound, "the target Raft group must be between 1 and %d", len(c.m.Groups)-1)
	case reserved:
		return refuse(chat.Conflict, "Raft group %d is reserved for slot %d: choose another target", c.To, kept)
	case cmd.From == c.To:
		return refuse(chat.Conflict, "slot %d is already in Raft group %d", first, c.To)
	}
	for s := first; s < first+shard.Slot(count); s++ {
		if _, reserved := c.m.Balance.GroupFor(s); reserved {
			return refuse(chat.Conflict, "slot %d has a dedicated Raft group: run chatnode groups release first", s)
		}
		if c.m.GroupOf(s) != cmd.From {
			return refuse(chat.Conflict, "all slots of a move must be in the same Raft group, but slots %d and %d are not", s, first)
		}
		cmd.Slots.Add(s)
	}
	if why := a.lastingObstacle(ctx, c.m, &cmd); why != "" {
		return refuse(chat.Busy, "cannot start a slot move while %s", why)
	}
	c.group = c.To
	return []fsm.Command{cmd}, nil
}

// A healthy cluster has brief obstacles to a slot move, for example while it balances its leaders.
const (
	obstacleWait = 3 * time.Second
	obstaclePoll = 250 * time.Millisecond
)

// lastingObstacle returns the reason why a move cannot start, unless that ends within obstacleWait.
func (a *admin) lastingObstacle(ctx context.Context, m *shard.Map, move *meta.BeginMove) string {
	for start := time.Now(); ; {
		v := viewOf(m, a.ask(ctx, m))
		weights := placement.Weigh(v)
		var bytes int64
		for s := range move.Slots.All() {
			bytes += weights.Bytes(s)
		}
		why := placement.Obstacle(v, a.rules(), move.From, move.To, bytes)
		if why == "" || time.Since(start) >= obstacleWait || !mono.Sleep(ctx, obstaclePoll) {
			return why
		}
	}
}
