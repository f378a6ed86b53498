package chaos

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/chatnode/chatnode/internal/testkit/check"
	"github.com/chatnode/chatnode/internal/testkit/launch"
)

// checked is what the offline check of a data directory says.
type checked struct {
	Node   string         `json:"node"`
	Groups []checkedGroup `json:"groups"`
}

type checkedGroup struct {
	Group   int    `json:"group"`
	Applied uint64 `json:"applied"`
	Hash    string `json:"hash"`
}

// hashes stops the nodes in an orderly way and compares what their directories hold. Nodes write by themselves, too, as
// when somebody was seen last: where the stop has kept that from a replica, they run once more.
func (c *cluster) hashes(ctx context.Context) ([]check.Hashes, error) {
	reports, err := c.stopAndCheck(ctx)
	if err == nil && uneven(reports) {
		c.cfg.Logger.Warn("the replicas have stopped at different entries, and run once more")
		if err = c.catchUp(ctx); err == nil {
			reports, err = c.stopAndCheck(ctx)
		}
	}
	if err != nil {
		return nil, err
	}
	return sideBySide(reports, c.groups, c.replicas())
}

// uneven reports whether hashes differ, and only between replicas that have not applied the same.
func uneven(reports map[string]checked) (differ bool) {
	groups := map[int][]checkedGroup{}
	for _, report := range reports {
		for _, g := range report.Groups {
			for _, other := range groups[g.Group] {
				if g.Group == 0 || other.Hash == g.Hash {
					continue
				}
				if other.Applied == g.Applied {
					return false
				}
				differ = true
			}
			groups[g.Group] = append(groups[g.Group], g)
		}
	}
	return differ
}

// catchUp starts the stopped nodes, and waits until no replica lags.
func (c *cluster) catchUp(ctx context.Context) error {
	if err := errors.Join(launch.Together(c.nodes, func(n *node) error { return n.start(ctx, false, "") })...); err != nil {
		return err
	}
	return launch.Until(ctx, "replicas without a lag", func() error {
		s, err := c.Status(ctx)
		for _, g := range s.Groups {
			for _, r := range g.Replicas {
				if g.Leader == "" || r.Role == "unreachable" || r.Lag > 0 {
					return fmt.Errorf("group %d is %+v", g.Group, g)
				}
			}
		}
		return err
	})
}

// stopAndCheck stops the nodes in an orderly way, and gives what the check of each directory says.
func (c *cluster) stopAndCheck(ctx context.Context) (map[string]checked, error) {
	errs := launch.Together(c.nodes, func(n *node) error {
		if err := n.stop(); err != nil {
			return fmt.Errorf("stop %s: %w", n.ID(), err)
		}
		return nil
	})
	if err := errors.Join(errs...); err != nil {
		return nil, err
	}
	reports := map[string]checked{}
	for _, n := range c.nodes {
		out, err := n.command(ctx, "check", n.data(), "--json")
		if err != nil {
			return nil, fmt.Errorf("check of %s: %w", n.ID(), err)
		}
		var report checked
		if err := json.Unmarshal(out, &report); err != nil {
			return nil, fmt.Errorf("check of %s: %w", n.ID(), err)
		}
		if len(report.Groups) == 0 && len(c.nodes) == c.replicas() { // in a larger cluster, a node may have no replica
			return nil, fmt.Errorf("check of %s names no groups", n.ID())
		}
		reports[n.ID()] = report
	}
	return reports, nil
}

// sideBySide puts the hashes of each group together. A group that is not there is in
// accord with every other one, so each has to be in as many directories as it has
// replicas, at least: one that moved may have left another behind.
func sideBySide(reports map[string]checked, count, replicas int) ([]check.Hashes, error) {
	groups := map[int]map[string]string{}
	for node, report := range reports {
		for _, g := range report.Groups {
			if g.Group == 0 {
				continue // the map goes on by itself, as by leaders that are spread
			}
			if g.Hash == "" {
				return nil, fmt.Errorf("check of %s gives no hash of group %d", node, g.Group)
			}
			if groups[g.Group] == nil {
				groups[g.Group] = map[string]string{}
			}
			groups[g.Group][node] = g.Hash
		}
	}
	if len(groups) != count {
		return nil, fmt.Errorf("the directories hold %d groups, want %d", len(groups), count)
	}
	var res []check.Hashes
	for _, g := range slices.Sorted(maps.Keys(groups)) {
		if len(groups[g]) < replicas {
			return nil, fmt.Errorf("group %d is in %d directories, want %d", g, len(groups[g]), replicas)
		}
		res = append(res, check.Hashes{Group: fmt.Sprint(g), Replicas: groups[g]})
	}
	return res, nil
}
