package rebuild

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/shard"
)

// This file has the phases that build the replicas, from load to replicate. Each one chooses steps, and collects their results.

// load loads each old Raft group where it will stay.
func (c *coordinator) load(ctx context.Context) error {
	results, err := c.eachGroup(ctx, func(i int) (step, uint64) {
		if !c.plan.From.has(groupAt(i)) {
			return nil, 0
		}
		return loadStep{c.plan.Replicas[i][0].Old}, c.sizes[i]
	})
	if err != nil {
		return err
	}
	c.assignSlots(results)
	return nil
}

// survey reads each old Raft group on a node that will need it for the phase assemble.
func (c *coordinator) survey(ctx context.Context) error {
	results := make([]Result, c.plan.From.Groups)
	var tasks []task
	for i := range results {
		node := c.plan.Replicas[i*len(c.plan.Replicas)/len(results)][0].Node
		if c.plan.From.has(groupAt(i)) {
			tasks = append(tasks, task{node, func(ctx context.Context) (err error) {
				results[i], err = c.runSteps(ctx, node, i, 0, surveyStep{})
				return err
			}})
		}
	}
	if err := c.runTasks(ctx, tasks, true); err != nil {
		return err
	}
	c.assignSlots(results)
	return nil
}

// assignSlots decides where each slot comes from and where it goes. It takes one result for each old Raft group.
func (c *coordinator) assignSlots(results []Result) {
	c.surveys = make([]Survey, len(results))
	for i := range results {
		c.surveys[i], c.recordedLoss = results[i].Survey, c.recordedLoss || results[i].hasRecordedLoss()
		c.level = max(c.level, c.surveys[i].Level)
	}
	c.claims = newClaims(&c.plan.From, c.surveys)
	c.slots = c.claims.table()
	if c.plan.regroups() {
		c.slots = shard.Spread(len(c.plan.Replicas))
	}
	for s := range c.claims {
		if !c.plan.From.has(c.claims[s].Group) {
			c.lostSlots.Add(shard.Slot(s))
		}
	}
	c.collectDamage()
}

// assemble gives each Raft group the latest copies of its slots, unless it was loaded with exactly those.
func (c *coordinator) assemble(ctx context.Context) error {
	_, err := c.eachGroup(ctx, func(i int) (step, uint64) {
		var bytes uint64
		if c.plan.regroups() {
			bytes = c.sizes[i]
		} else if c.claims.intact(&c.surveys[i]) {
			return nil, 0
		}
		slots := slotsOf(c.slots, groupAt(i))
		c.history[i] = nil // the step replaces what was loaded
		return assembleStep{c.plan.Replicas[i][0].Old, &Assembly{c.claims.pieces(&c.plan.From, &slots), c.level}}, bytes
	})
	return err
}

// findOrphans collects the commands that reserve the names of the users whose accounts are lost.
func (c *coordinator) findOrphans(ctx context.Context) error {
	results, err := c.eachGroup(ctx, func(int) (step, uint64) { return orphansStep{&c.lostSlots}, 0 })
	if err != nil {
		return err
	}
	c.collect(results)
	return nil
}

// collect adds the counts and notes of results to the report, and keeps their commands for other groups for [coordinator.applyRouted].
func (c *coordinator) collect(results []Result) {
	for i := range results {
		change := &results[i].Change
		c.report.Repeated.Add(change.Repeated)
		c.report.Notes = append(c.report.Notes, change.Notes...)
		c.routed = append(c.routed, change.Routed...)
	}
}

// applyRouted applies the commands that the previous phase has collected, each in the Raft group of its slot.
func (c *coordinator) applyRouted(ctx context.Context) error {
	byGroup := backup.RoutedByGroup(c.routed, c.slots)
	results, err := c.eachGroup(ctx, func(i int) (step, uint64) {
		if commands := byGroup[groupAt(i)]; commands != nil {
			return routedStep{commands}, 0
		}
		return nil, 0
	})
	if err != nil {
		return err
	}
	c.collect(results)
	c.routed = nil
	return nil
}

// lostAdmin stands in for administrators whose accounts may be lost. Nobody can register this name.
const lostAdmin chat.UserID = "(lost)"

// reconcile only computes the patches. The groups apply them with their next request, when no other group reads them any longer.
func (c *coordinator) reconcile(ctx context.Context) error {
	layout := &Layout{Slots: c.slots}
	for _, replicas := range c.plan.Replicas {
		layout.Nodes = append(layout.Nodes, replicas[0].Node)
	}
	results, err := c.eachGroup(ctx, func(int) (step, uint64) { return reconcileStep{layout}, 0 })
	if err != nil {
		return err
	}
	var oldest Admin
	for i := range results {
		if admin := results[i].Admin; admin.olderThan(oldest) {
			oldest = admin
		}
		if rows := results[i].Patch; rows != nil {
			c.history[i] = append(c.history[i], patchStep{rows})
		}
	}
	c.admin = cmp.Or(oldest, c.admin) // if the later changes removed every administrator, the next user to register must not become one
	if c.admin.User == "" && hasLostSlots(c) {
		c.admin.User = lostAdmin
	}
	return nil
}

// repeatDeletions compares each Raft group with the later groups that have data of its slots. Which ones those are is certain only once they
// have been read, so a group whose slots moved unexpectedly is restored and compared again.
func (c *coordinator) repeatDeletions(ctx context.Context) error {
	seen := maps.Clone(c.plan.Later) // the slots of which each later group may have data
	for s := range c.claims {
		if slots, ok := seen[c.claims[s].Group]; ok {
			slots.Add(shard.Slot(s))
			seen[c.claims[s].Group] = slots
		}
	}
	base, compared, results := slices.Clone(c.history), make([][]shard.GroupID, len(c.history)), make([]Result, len(c.history))
	for again, first := true, true; again; first = false {
		again = false
		round, err := c.eachGroup(ctx, func(i int) (_ step, bytes uint64) {
			how := c.repetition(i, seen)
			if first {
				bytes = c.sizes[i]
			} else if slices.Equal(how.From, compared[i]) {
				return nil, 0
			}
			again, compared[i], c.history[i] = true, how.From, base[i]
			return deletionsStep{how}, bytes
		})
		if err != nil {
			return err
		}
		for i := range round {
			if round[i].Index > 0 { // otherwise the group sat this round out
				results[i] = round[i]
			}
			for g, slots := range round[i].Change.Seen {
				seen[g] = seen[g].Union(slots)
			}
		}
	}
	c.collect(results)
	return nil
}

// repetition selects the later groups with which a Raft group is compared.
func (c *coordinator) repetition(i int, seen map[shard.GroupID]shard.SlotSet) *backup.Repetition {
	how := &backup.Repetition{Slots: slotsOf(c.slots, groupAt(i)), Ages: map[shard.Slot]uint64{}}
	for s := range how.Slots.All() {
		if age := c.claims[s].age; age > 0 {
			how.Ages[s] = age
		}
	}
	for _, g := range slices.Sorted(maps.Keys(c.plan.Later)) {
		slots := seen[g]
		// The slots of a group that was added later are unknown, so some group must read it.
		readsNewGroup := c.plan.Later[g].Len() == 0 && int(g-1)%len(c.plan.Replicas) == i
		if slots.Intersects(&how.Slots) || readsNewGroup {
			how.From = append(how.From, g)
		}
	}
	return how
}

// restoreAttachments restores the attachments of each group's first replica.
func (c *coordinator) restoreAttachments(ctx context.Context) error {
	results, err := c.eachGroup(ctx, func(i int) (step, uint64) {
		return filesStep{c.plan.fileOptions(i)}, c.plan.fileShare()
	})
	if err != nil {
		return err
	}
	var losses []Loss
	for i := range results {
		c.report.add(&results[i].Files)
		if loss := results[i].FileLoss; loss != nil {
			losses, c.recordedLoss = append(losses, *loss), c.recordedLoss || results[i].hasRecordedLoss()
		}
	}
	c.report.Losses = append(c.report.Losses, losses...)
	return c.confirm(losses)
}

// replicate gives each Raft group its other replicas.
func (c *coordinator) replicate(ctx context.Context) error {
	first, err := c.eachGroup(ctx, func(i int) (step, uint64) { return adoptStep{c.plan.voters(i)}, 0 })
	if err != nil {
		return err
	}
	var tasks []task
	for at := 1; at < shard.ReplicasMax; at++ { // two concurrent copies of a group would both hash its tables
		for i, replicas := range c.plan.Replicas {
			if at < len(replicas) {
				tasks = append(tasks, task{replicas[at].Node, func(ctx context.Context) error { return c.buildReplica(ctx, i, replicas[at], &first[i]) }})
			}
		}
	}
	return c.runTasks(ctx, tasks, false)
}

// buildReplica makes a replica equal to the first one, whose last result is `want`. It starts from the node's old replica if it can, and
// otherwise copies the first replica.
func (c *coordinator) buildReplica(ctx context.Context, i int, r Replica, want *Result) error {
	bytes := c.sizes[i] + c.plan.fileShare()
	if steps := c.stepsFromOldReplica(i, r); steps != nil {
		got, err := c.runSteps(ctx, r.Node, i, bytes, steps...)
		if err == nil && got.Index == want.Index && got.Term == want.Term {
			return nil
		}
		if interrupted := ctx.Err() != nil || chat.CodeOf(err) == chat.Unavailable; interrupted {
			return err
		}
	}
	_, err := c.runSteps(ctx, r.Node, i, bytes,
		copyStep{c.plan.Replicas[i][0].Node}, filesStep{FileOptions{LeaveInBucket: true}}, adoptStep{c.plan.voters(i)})
	return err
}

// stepsFromOldReplica returns the first replica's steps for a node that has an old replica of its own. It returns nil if their outcome could
// differ between nodes. The attachments are left out, because the running cluster fetches those that the node lacks.
func (c *coordinator) stepsFromOldReplica(i int, r Replica) []step {
	if r.Old == nil || c.plan.fileOptions(i).changesRows() {
		return nil
	}
	if _, loaded := c.history[i][0].(loadStep); !loaded {
		return nil
	}
	steps := []step{loadStep{r.Old}}
	for _, s := range c.history[i][1:] {
		if s.effect() == appliesCommands {
			return nil
		}
		if _, attachments := s.(filesStep); !attachments {
			steps = append(steps, s)
		}
	}
	return steps
}
