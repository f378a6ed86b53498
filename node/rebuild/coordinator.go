package rebuild

import (
	"context"
	"log/slog"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/shard"
)

// coordinator runs the [phases] once, and carries the results of each to the next. It stores nothing on disk.
//
// Slices with one element for each Raft group start with group 1. The variable i is an index into them.
type coordinator struct {
	log      *slog.Logger
	progress progress
	nodes    []caller
	machines []Machine // of the nodes

	acceptLoss   bool
	recordedLoss bool // a journal has a loss, so a repaired backup makes no difference
	showLosses   func([]Loss) error

	// These fields are nil for [Build].
	spec    *Spec
	self    *Participant
	events  *eventSender
	remotes []*remote    // the nodes, which must be disconnected
	opened  []*OpenReply // of the nodes
	old     *OldCluster  // set by the phase examine

	warnings []string // set by the phase check; see [coordinator.warnOfHistory]

	plan  *Plan    // set by the phase plan, or by check if it is resumed
	sizes []uint64 // of the new Raft groups

	// These fields are set once the old groups have been loaded or surveyed.
	surveys   []Survey
	claims    *claims
	slots     []shard.GroupID // the new group of each slot
	lostSlots shard.SlotSet
	level     fsm.Level

	history [][]step               // the steps that have changed the first replica of each group, or will with its next request
	routed  []backup.RoutedCommand // waiting for [coordinator.applyRouted]
	admin   Admin
	report  Report
}

// setPlan prepares the phases that follow a complete plan.
func (c *coordinator) setPlan(p *Plan) {
	groups := len(p.Replicas)
	c.plan, c.sizes, c.history, c.level = p, p.From.sizes(groups), make([][]step, groups), p.From.Level
	c.report = Report{
		Backup: p.From.Name, Started: p.From.Until, Of: p.From.Cluster, Cluster: p.Cluster, Node: p.Nodes[0].ID, DataDir: c.machines[0].DataDir,
		Groups: groups, Bytes: p.From.Bytes,
	}
}

// totalBytes is the sum of the progress that all steps are expected to make.
func (c *coordinator) totalBytes() (total uint64) {
	for i, replicas := range c.plan.Replicas {
		total += (c.sizes[i] + c.plan.fileShare()) * uint64(len(replicas))
		if repeatsDeletions(c) {
			total += c.sizes[i]
		}
	}
	return total
}

// groupAt returns the Raft group at an index.
func groupAt(i int) shard.GroupID { return shard.GroupID(i + 1) }

// eachGroup has the first replica of each Raft group take the step that `next` returns, unless that is nil. `next` also returns the progress
// that the step makes.
func (c *coordinator) eachGroup(ctx context.Context, next func(i int) (_ step, bytes uint64)) ([]Result, error) {
	results, inTurn := make([]Result, len(c.plan.Replicas)), false
	var tasks []task
	for i, replicas := range c.plan.Replicas {
		s, bytes := next(i)
		if s == nil {
			continue
		}
		switch s.(type) {
		case assembleStep, deletionsStep:
			// Neighboring groups then come from the same old one, which a builder keeps in a temporary store from one request to the next.
			inTurn = c.plan.regroups()
		}
		steps := append(slices.Clone(c.history[i]), s)
		if s.effect() != readsOnly {
			c.history[i] = steps
		}
		node := replicas[0].Node
		tasks = append(tasks, task{node, func(ctx context.Context) (err error) {
			results[i], err = c.runSteps(ctx, node, i, bytes, steps...)
			return err
		}})
	}
	if err := c.runTasks(ctx, tasks, inTurn); err != nil {
		return nil, err
	}
	return results, nil
}

// runSteps sends a node a [RunRequest] for the Raft group at index i, and advances the progress by the given number of bytes.
func (c *coordinator) runSteps(ctx context.Context, node, i int, bytes uint64, steps ...step) (Result, error) {
	ticks := &requestProgress{&c.progress, bytes}
	reply, err := c.nodes[node].call(ctx, &Request{Run: newRunRequest(groupAt(i), steps)}, ticks)
	if err == nil {
		c.progress.advance(ticks.left, reply.Result.Earlier)
	}
	return reply.Result, err
}

// task is the work for one Raft group on one node.
type task struct {
	node int
	run  func(context.Context) error
}

// runTasks runs each node's tasks in order, either in turn or as many at once as the node wants.
func (c *coordinator) runTasks(ctx context.Context, tasks []task, inTurn bool) error {
	all, ctx := errgroup.WithContext(ctx)
	for node := range c.machines {
		atOnce := c.machines[node].AtOnce
		if inTurn {
			atOnce = 1
		}
		queue := make(chan task, len(tasks))
		for _, t := range tasks {
			if t.node == node {
				queue <- t
			}
		}
		close(queue)
		for range min(atOnce, len(queue)) {
			all.Go(func() error {
				for t := range queue {
					if err := t.run(ctx); err != nil {
						return err
					}
				}
				return nil
			})
		}
	}
	return all.Wait()
}

// firstThenRest calls fn for the first node, and then for all others at once. Only the first node can create the cluster. A command that
// reaches another node has therefore already stopped all earlier commands from doing so.
func (c *coordinator) firstThenRest(ctx context.Context, fn func(ctx context.Context, node int) error) error {
	if err := fn(ctx, 0); err != nil {
		return err
	}
	rest, ctx := errgroup.WithContext(ctx)
	for node := 1; node < len(c.nodes); node++ {
		rest.Go(func() error { return fn(ctx, node) })
	}
	return rest.Wait()
}
