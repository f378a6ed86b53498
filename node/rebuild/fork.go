package rebuild

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard"
)

// pick returns the replica with the most complete history of a Raft group, and reports whether the histories have forked.
//
// Raft's rule, that the later term wins, holds only while no node has forgotten anything. After a rollback, one election gives the
// outdated copies a later term, and the entries that they lack may have been acknowledged. The replica that has writes beyond the fork
// then wins. If both sides have writes, only the operator can choose.
func (c *OldCluster) pick(ctx context.Context, f *Finding, all []*replica) (best *replica, forked bool, _ error) {
	rank := func(r *replica) uint { return uint(slices.Index(c.options.Prefer, r.node)) } // -1 sorts last
	slices.SortStableFunc(all, func(a, b *replica) int { return cmp.Or(cmp.Compare(rank(a), rank(b)), b.Compare(&a.OfflineState)) })
	diverged := slices.ContainsFunc(all, func(r *replica) bool { return r.Diverged != "" })
	rolledBack := c.options.RolledBack || len(c.Outdated()) > 0 || diverged
	best = all[0]
	for _, r := range all[1:] {
		how, err := relate(ctx, f.Group, best, r, rolledBack)
		toPreferred := how
		if err == nil && how == conflicting && best != all[0] { // the preferred replica may end before the fork
			toPreferred, err = relate(ctx, f.Group, all[0], r, rolledBack)
		}
		forked = forked || how != continuous
		isAhead := how == continuous && r.Compare(&best.OfflineState) > 0
		losesToPreferred := toPreferred == conflicting && slices.Contains(c.options.Prefer, all[0].node)
		switch {
		case err != nil:
			return nil, false, err
		case isAhead, how == secondWrote:
			best = r
		case how != conflicting, f.Group == shard.Meta: // the new cluster creates its own meta group
		case slices.Contains(c.options.Prefer, best.node), losesToPreferred:
			f.Discarded = append(f.Discarded, r.node)
		default:
			return nil, false, refusal(chat.Conflict, "nodes %s and %s have different histories of Raft group %d, and each may have writes that the other "+
				"lacks; nothing was written.\nTheir last entries are from %s and %s. "+
				"Choose the history to keep with --prefer %[1]s or --prefer %[2]s",
				best.node, r.node, f.Group, best.Time.Format(time.RFC3339), r.Time.Format(time.RFC3339))
		}
	}
	return best, forked, nil
}

// relation is how the histories of two replicas relate.
type relation uint8

const (
	continuous  relation = iota // one is a prefix of the other, apart from entries that were never acknowledged
	firstWrote                  // they have forked, and the second has no writes after the fork
	secondWrote                 // they have forked, and only the second has writes after the fork
	conflicting                 // they have forked, and both may have writes after the fork
)

func relate(ctx context.Context, g shard.GroupID, a, b *replica, rolledBack bool) (relation, error) {
	if g != shard.Meta {
		if conv, err := a.dir.fork(ctx, g, b.dir); err != nil || conv != "" {
			return conflicting, err
		}
	}
	shorter, longer := a, b
	if a.Index > b.Index {
		shorter, longer = b, a
	}
	shared, assumed := a.Shared(&b.OfflineState)
	onlyLongerIsOutdated := longer.dir.outdated && !shorter.dir.outdated
	signsOfFork := onlyLongerIsOutdated || shorter.Diverged != ""
	raftRuleHolds := !rolledBack || shared == shorter.Index
	switch {
	case assumed && signsOfFork:
		return conflicting, nil
	case a.Conflict(&b.OfflineState) == "" && raftRuleHolds:
		return continuous, nil
	case b.LastCommand <= shared:
		return firstWrote, nil
	case a.LastCommand <= shared:
		return secondWrote, nil
	}
	return conflicting, nil
}

// Outdated returns the directories that are known to lack something that their nodes have written.
func (c *OldCluster) Outdated() (paths []string) {
	for _, d := range c.dirs {
		if d.outdated {
			paths = append(paths, d.Path)
		}
	}
	return paths
}
