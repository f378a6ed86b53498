package admin

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/placement"
)

// applyWait is how long the local replicas may take to apply what was committed when a check began. A limit on the number of entries
// would accept a backlog of large entries, and reject a busy node.
const applyWait = time.Second

// CaughtUp returns nil if the Raft groups in m can rely on this node in place of another one, and otherwise the reason why not. It does
// not require the other nodes to be running. The argument `replaced` lists the members whose place this node has taken.
func (d Deps) CaughtUp(ctx context.Context, m *shard.Map, replaced []shard.NodeID) error {
	answers := (&admin{d}).ask(ctx, m)
	for _, a := range answers {
		if a.status.Epoch > m.Epoch {
			return fmt.Errorf("waiting for version %d of the placement map", a.status.Epoch)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, applyWait)
	defer cancel()
	v := viewOf(m, answers)
	for i := range m.Groups {
		g := groupReport(&m.Groups[i], 0, answers)
		if slices.ContainsFunc(replaced, m.Groups[i].Has) {
			return fmt.Errorf("this node has not replaced its predecessor in Raft group %d yet", g.Group)
		}
		if why := d.awaited(ctx, v, &g); why != "" {
			return fmt.Errorf("this node's replica of Raft group %d %s", g.Group, why)
		}
	}
	return nil
}

// awaited returns what a Raft group still needs from this node, or "".
func (d Deps) awaited(ctx context.Context, v *placement.View, g *GroupReport) string {
	var own *ReplicaReport
	var others []shard.NodeID // that vote
	running := 0
	for i, p := range g.Replicas {
		if p.Node == d.Self {
			own = &g.Replicas[i]
		} else if p.Voter {
			others = append(others, p.Node)
		}
		// A response can be late because the copy saturates the link.
		if _, runs := v.Nodes[p.Node].Runs[g.Group]; runs || p.Role == unreachable && d.Copies.Pool.Up(p.Node) {
			running++
		}
	}
	copies, voters := aim(v.Map, g.Group, d.Replicas)
	complete := func(id shard.NodeID) bool { return v.Nodes[id].Up && !slices.Contains(v.Nodes[id].Fetches, g.Group) }
	switch {
	case own == nil && len(g.Replicas) >= copies:
	case g.Leader == "" && running <= len(g.Replicas)/2: // a lost Raft group must not keep clients from the others
	case g.Leader == "":
		return "is waiting for a leader"
	case own == nil || !own.Voter:
		// Otherwise the group does not depend on this copy. Waiting for it could keep every node from clients after a full outage.
		if len(others) < voters {
			return "cannot vote yet"
		}
	case own.Lag > 0 && d.Copies.Host.WaitApplied(ctx, g.Group, own.Applied+own.Lag) != nil:
		return fmt.Sprintf("is %d log entries behind", own.Lag)
	case !slices.Contains(v.Dependable(g.Group, append(others, d.Self)), d.Self):
		return "is corrupt, slow or not connected to the other replicas: check chatnode status"
	case !complete(d.Self) && slices.ContainsFunc(others, complete): // after a full outage, all replicas first count their attachments
		return "may still be missing attachments"
	}
	return ""
}
