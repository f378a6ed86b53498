package rebuild

import (
	"context"
	"slices"
	"time"

	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/raftgroup"
)

// Finding describes the data that survives of one Raft group.
type Finding struct {
	Group  shard.GroupID `json:"group"`
	Copies int           `json:"copies"` // number of voters with an intact replica
	Voters int           `json:"voters"`

	From       shard.NodeID `json:"from,omitempty"` // the node whose replica is used
	FromBackup bool         `json:"from_backup,omitempty"`
	Index      uint64       `json:"index"`         // last log index of that replica
	Last       time.Time    `json:"last,omitzero"` // time of that entry, or the time up to which the backup is complete

	Complete bool     `json:"complete"`         // no acknowledged write can be missing
	Damage   []string `json:"damage,omitempty"` // descriptions of corrupt replicas

	// Discarded lists the nodes whose replicas have writes that conflict with the history that is used.
	Discarded []shard.NodeID `json:"discarded,omitempty"`

	quorum bool // the surviving nodes form a quorum of this group
}

// Lost reports whether no data of the Raft group survives.
func (f *Finding) Lost() bool { return f.From == "" && !f.FromBackup }

// replica is the data of one Raft group in one data directory.
type replica struct {
	raftgroup.OfflineState
	dir  *oldDir
	node shard.NodeID
	size OldSize

	logFirst uint64
}

// canSupply reports whether the replica's log has all entries that another replica lacks.
func (r *replica) canSupply(other *replica) bool {
	shared, assumed := other.Shared(&r.OfflineState)
	if shared >= r.Index {
		return true
	}
	logReachesBack := r.logFirst > 0 && r.logFirst <= shared+1
	return !assumed && logReachesBack
}

// examineGroup examines all surviving replicas of a Raft group. The result `usable` begins with the most complete replica, which is
// followed by the intact ones that can catch up with it.
func (c *OldCluster) examineGroup(ctx context.Context, g *shard.Group) (f Finding, usable []*replica, err error) {
	f.Group = g.ID
	var sound []shard.NodeID
	var all, intact []*replica
	for _, d := range c.dirs {
		e, err := d.examine(ctx, g.ID)
		if err != nil {
			return f, nil, err
		}
		r := &replica{e.State.Offline(), d, d.Identity.Node, e.Size, e.LogFirst}
		shouldHaveReplica := r.Index > 0 || g.Has(r.node)
		if e.Damage != "" && shouldHaveReplica {
			f.Damage = append(f.Damage, d.Path+": "+e.Damage)
		}
		if e.Unusable || r.Index == 0 {
			continue
		}
		if e.Damage == "" && r.Diverged == "" && !d.outdated {
			sound, intact = append(sound, r.node), append(intact, r)
		}
		all = append(all, r) // the readable part of a corrupt log is still a valid prefix, and may be longer than any other replica's log
	}
	if len(all) == 0 {
		f.Voters = len(g.Replicas)
		return f, nil, nil
	}
	best, forked, err := c.pick(ctx, &f, all)
	if err != nil {
		return f, nil, err
	}
	usable = []*replica{best}
	for _, r := range intact {
		isOtherMember := r != best && g.Has(r.node)
		if isOtherMember && !forked && best.canSupply(r) {
			usable = append(usable, r)
		}
	}
	f.From, f.Index, f.Last = best.node, best.Index, best.Time
	f.Copies, f.Voters = among(sound, best.Voters), len(best.Voters)
	if c.options.RolledBack || forked {
		return f, usable, nil
	}
	// An acknowledged entry is stored on a majority of the voters, so any half of the voters includes a node that has the entry. Check the
	// placement map too, because the map may list newer voters than the replica knows.
	mapped := among(sound, g.Replicas)
	f.Complete = f.Copies > 0 && 2*f.Copies >= f.Voters && 2*mapped >= len(g.Replicas)
	f.quorum = 2*f.Copies > f.Voters && 2*mapped > len(g.Replicas)
	return f, usable, nil
}

// among returns how many of the nodes in `members` are also in `list`.
func among(list, members []shard.NodeID) (n int) {
	for _, id := range members {
		if slices.Contains(list, id) {
			n++
		}
	}
	return n
}
