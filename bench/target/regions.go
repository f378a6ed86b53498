package target

import (
	"context"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/chatnode/chatnode/internal/testkit/launch"
)

// Region returns the server's region in a cluster with [Config.Regions].
func (n *Node) Region() string { return launch.Region(n.place) }

// InRegions reports whether the cluster was spawned with [Config.Regions].
func (t *Target) InRegions() bool { return t.spawned.Regions }

// Split returns the servers of a region, and all others.
func (t *Target) Split(region string) (inside, outside []*Node) {
	inside = slices.DeleteFunc(t.all(), func(n *Node) bool { return n.Region() != region })
	outside = slices.DeleteFunc(t.all(), func(n *Node) bool { return n.Region() == region })
	return inside, outside
}

// CutRegion drops all packets between a region and the others, until [Target.Heal] is called.
func (t *Target) CutRegion(region string) error {
	inside, outside := t.Split(region)
	var cuts errgroup.Group
	for _, n := range inside {
		cuts.Go(func() error { return t.Cut(n, outside, true, true) })
	}
	return cuts.Wait()
}

// prefer moves the leaders to a region. With a release that cannot do that, they stay spread.
func (t *Target) prefer(ctx context.Context, region string) error {
	const preferenceLevel = 9
	if s, err := t.Status(ctx); err != nil || s.Level < preferenceLevel {
		t.WaitSpread(ctx)
		return err
	}
	if err := t.PreferZone(ctx, region); err != nil {
		return err
	}
	return t.AwaitLeadersIn(ctx, region)
}
