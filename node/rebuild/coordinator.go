package rebuild

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/shard"
)

// coordinator carries out a [Plan] in phases, each of which ends on all nodes before the next begins. It stores nothing. After an
// interruption it asks for the same jobs again, and the builders answer from their journals. Its jobs must therefore follow from the plan and
// the earlier results alone.
type coordinator struct {
	*Plan
	machines []Machine
	nodes    []caller
	sizes    []uint64 // of the new Raft groups
	progress *progress

	steps  [][]Step // that the first replica of each group has taken so far
	claims *claims
	slots  []shard.GroupID // the new group of each slot
	level  fsm.Level
	admin  Admin
	report Report
}

func newCoordinator(p *Plan, machines []Machine, nodes []caller) *coordinator {
	c := &coordinator{
		Plan: p, machines: machines, nodes: nodes, sizes: p.From.sizes(len(p.Replicas)), steps: make([][]Step, len(p.Replicas)), level: p.From.Level,
		report: Report{
			Backup: p.From.Name, Started: p.From.Until, Of: p.From.Cluster, Cluster: p.Cluster, Node: p.Nodes[0].ID, DataDir: machines[0].DataDir,
			Groups: len(p.Replicas), Bytes: p.From.Bytes,
		},
	}
	var total uint64
	for i, replicas := range p.Replicas {
		total += (c.sizes[i] + p.fileShare()) * uint64(len(replicas))
		if p.Later != nil {
			total += c.sizes[i]
		}
	}
	c.progress = newProgress(total)
	return c
}

// run builds all replicas, and returns the bootstrap plan for the first node.
func (c *coordinator) run(ctx context.Context) (*datadir.Plan, error) {
	phases := []func(context.Context) error{c.load, c.reserveNames, c.reconcile}
	if c.Later != nil {
		phases = append(phases, c.repeatDeletions, c.reconcile)
	}
	for _, phase := range append(phases, c.finish, c.replicate) {
		if err := phase(ctx); err != nil {
			return nil, err
		}
	}
	return c.founding()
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

// ask runs a job for the Raft group at index i, which advances the progress by the given number of bytes.
func (c *coordinator) ask(ctx context.Context, node, i int, bytes uint64, steps ...Step) (Result, error) {
	job := &jobProgress{c.progress, bytes}
	reply, err := c.nodes[node].call(ctx, &Request{Run: &Job{shard.GroupID(i + 1), steps}}, job)
	if err == nil {
		c.progress.advance(job.left, reply.Result.Earlier)
	}
	return reply.Result, err
}

// each has the first replica of each Raft group take the step that `next` returns, unless that is nil.
func (c *coordinator) each(ctx context.Context, title string, next func(i int) (_ *Step, bytes uint64)) ([]Result, error) {
	c.progress.begin(title)
	results, inTurn := make([]Result, len(c.Replicas)), false
	var tasks []task
	for i, replicas := range c.Replicas {
		step, bytes := next(i)
		if step == nil {
			continue
		}
		// Neighboring groups come from the same old one, which a builder keeps from one job to the next.
		inTurn = c.regroups() && (step.Assemble != nil || step.Repeat != nil)
		steps := append(slices.Clone(c.steps[i]), *step)
		if !step.reads() {
			c.steps[i] = steps
		}
		tasks = append(tasks, task{replicas[0].Node, func(ctx context.Context) (err error) {
			results[i], err = c.ask(ctx, replicas[0].Node, i, bytes, steps...)
			return err
		}})
	}
	return results, c.runTasks(ctx, tasks, inTurn)
}

// load fills each Raft group with the latest copies of its slots.
func (c *coordinator) load(ctx context.Context) error {
	results, err := c.survey(ctx)
	if err != nil {
		return err
	}
	surveys := make([]Survey, len(results))
	for i := range results {
		surveys[i], c.level = results[i].Survey, max(c.level, results[i].Survey.Level)
	}
	c.claims = newClaims(&c.From, surveys)
	c.slots = c.claims.table()
	if c.regroups() {
		c.slots = shard.Spread(len(c.Replicas))
	}
	_, err = c.each(ctx, "assembling Raft groups", func(i int) (*Step, uint64) {
		var bytes uint64
		if c.regroups() {
			bytes = c.sizes[i]
		} else if c.claims.intact(&surveys[i]) {
			return nil, 0
		}
		slots := slotsOf(c.slots, shard.GroupID(i+1))
		c.steps[i] = nil
		return &Step{Old: c.Replicas[i][0].Old, Assemble: &Assembly{c.claims.pieces(&c.From, &slots), c.level}}, bytes
	})
	return err
}

// survey finds out which slots each old Raft group has. Unless the number of groups changes, it loads the groups where they will stay.
func (c *coordinator) survey(ctx context.Context) ([]Result, error) {
	if !c.regroups() {
		return c.each(ctx, "loading Raft groups", func(i int) (*Step, uint64) {
			if !c.From.has(shard.GroupID(i + 1)) {
				return nil, 0
			}
			return &Step{Old: c.Replicas[i][0].Old, Load: true}, c.sizes[i]
		})
	}
	c.progress.begin("reading the old Raft groups")
	results := make([]Result, c.From.Groups)
	var tasks []task
	for i := range results {
		node := c.Replicas[i*len(c.Replicas)/len(results)][0].Node
		if c.From.has(shard.GroupID(i + 1)) {
			tasks = append(tasks, task{node, func(ctx context.Context) (err error) {
				results[i], err = c.ask(ctx, node, i, 0, Step{Survey: true})
				return err
			}})
		}
	}
	return results, c.runTasks(ctx, tasks, true)
}

// reserveNames protects the names of the users whose accounts are lost.
func (c *coordinator) reserveNames(ctx context.Context) error {
	var lost shard.SlotSet
	for s := range c.claims {
		if !c.From.has(c.claims[s].Group) {
			lost.Add(shard.Slot(s))
		}
	}
	if lost.Len() == 0 {
		return nil
	}
	results, err := c.each(ctx, "finding users whose accounts are lost", func(int) (*Step, uint64) { return &Step{Orphans: &lost}, 0 })
	if err != nil {
		return err
	}
	return c.runErrands(ctx, results)
}

// runErrands runs the errands of the results, and adds the counts and notes of both to the report.
func (c *coordinator) runErrands(ctx context.Context, results []Result) error {
	var all []backup.Errand
	for i := range results {
		all = append(all, results[i].Change.Errands...)
	}
	sorted := backup.SortErrands(all, c.slots)
	more, err := c.each(ctx, "updating accounts", func(i int) (*Step, uint64) {
		if list := sorted[shard.GroupID(i+1)]; list != nil {
			return &Step{Errands: list}, 0
		}
		return nil, 0
	})
	for _, r := range slices.Concat(results, more) {
		c.report.Repeated.Add(r.Change.Repeated)
		c.report.Notes = append(c.report.Notes, r.Change.Notes...)
	}
	return err
}

// reconcile only computes the patches. The groups apply them with their next job, when no other group reads them any longer.
func (c *coordinator) reconcile(ctx context.Context) error {
	layout := &Layout{Slots: c.slots}
	for _, replicas := range c.Replicas {
		layout.Nodes = append(layout.Nodes, replicas[0].Node)
	}
	results, err := c.each(ctx, "repairing references between Raft groups", func(int) (*Step, uint64) { return &Step{Reconcile: layout}, 0 })
	var oldest Admin
	for i := range results {
		if r := &results[i]; r.Admin.User != "" && (oldest.User == "" || r.Admin.CreatedMS < oldest.CreatedMS) {
			oldest = r.Admin
		}
		if patch := results[i].Patch; patch != nil {
			c.steps[i] = append(c.steps[i], Step{Patch: patch})
		}
	}
	c.admin = cmp.Or(oldest, c.admin) // if the later changes removed every administrator, the next user to register must not become one
	return err
}

// repeatDeletions compares each Raft group with the later groups that have data of its slots. Which ones those are is certain only once they
// have been read, so a group whose slots moved unexpectedly is restored and compared again.
func (c *coordinator) repeatDeletions(ctx context.Context) error {
	seen, later := maps.Clone(c.Later), slices.Sorted(maps.Keys(c.Later))
	for s := range c.claims {
		if slots, ok := seen[c.claims[s].Group]; ok {
			slots.Add(shard.Slot(s))
			seen[c.claims[s].Group] = slots
		}
	}
	base, compared, results := slices.Clone(c.steps), make([][]shard.GroupID, len(c.steps)), make([]Result, len(c.steps))
	for again, first := true, true; again; first = false {
		again = false
		round, err := c.each(ctx, "repeating later deletions", func(i int) (_ *Step, bytes uint64) {
			how := c.repetition(i)
			for _, g := range later {
				slots := seen[g]
				if slots.Intersects(&how.Slots) || int(g-1)%len(c.steps) == i && c.Later[g].Len() == 0 { // some group must read a new one
					how.From = append(how.From, g)
				}
			}
			if first {
				bytes = c.sizes[i]
			} else if slices.Equal(how.From, compared[i]) {
				return nil, 0
			}
			again, compared[i], c.steps[i] = true, how.From, base[i]
			return &Step{Repeat: how}, bytes
		})
		if err != nil {
			return err
		}
		for i := range round {
			if round[i].Index > 0 {
				results[i] = round[i]
			}
			for g, slots := range round[i].Change.Seen {
				seen[g] = seen[g].Union(slots)
			}
		}
	}
	return c.runErrands(ctx, results)
}

func (c *coordinator) repetition(i int) *backup.Repetition {
	how := &backup.Repetition{Slots: slotsOf(c.slots, shard.GroupID(i+1)), Ages: map[shard.Slot]uint64{}}
	for s := range how.Slots.All() {
		if age := c.claims[s].age; age > 0 {
			how.Ages[s] = age
		}
	}
	return how
}

// finish restores the attachments of each group's first replica.
func (c *coordinator) finish(ctx context.Context) error {
	results, err := c.each(ctx, "restoring attachments", func(int) (*Step, uint64) {
		return &Step{Files: &FileOptions{c.LeaveInBucket}}, c.fileShare()
	})
	for i := range results {
		c.report.add(&results[i].Files)
	}
	return err
}

// replicate gives each Raft group its other replicas.
func (c *coordinator) replicate(ctx context.Context) error {
	built, err := c.each(ctx, "building replicas", func(i int) (*Step, uint64) { return &Step{Adopt: c.voters(i)}, 0 })
	if err != nil {
		return err
	}
	var tasks []task
	for at := 1; at < shard.ReplicasMax; at++ { // two concurrent copies of a group would both hash its tables
		for i, replicas := range c.Replicas {
			if at < len(replicas) {
				tasks = append(tasks, task{replicas[at].Node, func(ctx context.Context) error { return c.follow(ctx, i, replicas[at], &built[i]) }})
			}
		}
	}
	return c.runTasks(ctx, tasks, false)
}

// follow makes a replica equal to the first one. It starts from the node's old replica if the first one has taken only steps whose outcome is
// the same on every node. The running cluster then fetches the attachments that the node lacks.
func (c *coordinator) follow(ctx context.Context, i int, r Replica, want *Result) error {
	bytes := c.sizes[i] + c.fileShare()
	steps := slices.DeleteFunc(slices.Clone(c.steps[i]), func(s Step) bool { return s.Files != nil })
	if r.Old != nil && c.LeaveInBucket && steps[0].Load && !slices.ContainsFunc(steps, func(s Step) bool { return !s.repeatable() }) {
		steps[0].Old = r.Old
		got, err := c.ask(ctx, r.Node, i, bytes, steps...)
		if err == nil && got.Index == want.Index && got.Term == want.Term || ctx.Err() != nil || chat.CodeOf(err) == chat.Unavailable {
			return err
		}
	}
	_, err := c.ask(ctx, r.Node, i, bytes, Step{Copy: &c.Replicas[i][0].Node}, Step{Files: &FileOptions{LeaveInBucket: true}}, Step{Adopt: c.voters(i)})
	return err
}

// founding returns the bootstrap plan of the new cluster.
func (c *coordinator) founding() (*datadir.Plan, error) {
	p := datadir.NewPlan(len(c.Replicas))
	p.Cluster, p.Restored, p.Level, p.Admin = c.Cluster, c.From.Name, c.level, c.admin.User
	m := shard.Map{Cluster: c.Cluster, Epoch: 1, Level: uint32(c.level), Nodes: c.sortedNodes(), MovesPaused: c.From.MovesPaused}
	if !c.regroups() {
		m.Balance = c.From.Balance
	}
	if len(c.Nodes) == 1 && slices.Equal(c.slots, shard.Spread(len(c.Replicas))) && len(m.Balance.Reserved) == 0 && !m.MovesPaused {
		return &p, nil // like any new cluster, which the release that wrote the data can create too
	}
	m.Groups = []shard.Group{{ID: shard.Meta, Epoch: 1, Replicas: []shard.NodeID{c.Nodes[0].ID}}}
	for i := range c.Replicas {
		m.Groups = append(m.Groups, shard.Group{ID: shard.GroupID(i + 1), Epoch: 2, Replicas: c.voters(i)}) // at epoch 1, a node would bootstrap it
	}
	placed, err := shard.New(m, c.slots)
	if err != nil {
		return nil, err
	}
	p.Placement = placed.Append(nil)
	return &p, nil
}
