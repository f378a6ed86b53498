package rebuild

import (
	"context"
	"fmt"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/shard"
)

// This file has the phases that lead from a [Spec] to a saved [Plan]: check, examine, plan and begin.

// checkNodes opens a session on each node. It sets c.plan if the command resumes an earlier one.
func (c *coordinator) checkNodes(ctx context.Context) error {
	if err := c.openSessions(ctx); err != nil {
		return err
	}
	if c.sortPeersLike(c.savedPlan()) {
		if err := c.openSessions(ctx); err != nil {
			return err
		}
	}
	if err := c.events.sendNotes(c.opened[0].Notes); err != nil {
		return err
	}
	if err := c.checkHistory(); err != nil {
		return err
	}
	if saved := c.savedPlan(); saved != nil {
		return c.resume(saved)
	}
	if c.spec.StartOver {
		return nil
	}
	if err := c.checkNoPlanBut(""); err != nil || !c.spec.Begun {
		return err
	}
	return errCanceled
}

// savedPlan returns the plan that the command must resume, or nil. The first node decides, because it saves each plan before the others.
func (c *coordinator) savedPlan() *Plan {
	if c.spec.StartOver {
		return nil
	}
	return c.opened[0].Plan
}

func (c *coordinator) openSessions(ctx context.Context) error {
	c.disconnect()
	c.remotes, c.nodes = c.self.connect(datadir.RandomHex(16), c.spec.Peers)
	c.opened, c.machines = make([]*OpenReply, len(c.nodes)), nil
	err := c.firstThenRest(ctx, func(ctx context.Context, node int) error {
		open := &OpenRequest{Spec: *c.spec, Self: node}
		if node > 0 {
			open.Extent = c.opened[0].Extent
		}
		reply, err := c.nodes[node].call(ctx, &Request{Open: open}, nil)
		c.opened[node] = reply.Open
		return err
	})
	if err != nil {
		return err
	}
	for node, o := range c.opened {
		same := slices.IndexFunc(c.machines, func(m Machine) bool { return m.ID == o.Machine.ID || m.Incarnation == o.Machine.Incarnation })
		switch first := c.opened[0]; {
		case same >= 0:
			return chat.Plain(op, chat.Invalid, fmt.Sprintf("the peers %s and %s are both node %s: list each node once, and give each its own node ID",
				c.spec.Peers[same], c.spec.Peers[node], o.Machine.ID), nil)
		case o.Machine.Level != first.Machine.Level:
			return errUnknownRequest
		case o.Points != first.Points:
			return chat.Plain(op, chat.Invalid, fmt.Sprintf("the nodes %s and %s see different backups in the destination: "+
				"all nodes must read the same bucket or shared directory", first.Machine.ID, o.Machine.ID), nil)
		}
		c.machines = append(c.machines, o.Machine)
	}
	return nil
}

func (c *coordinator) disconnect() {
	for _, r := range c.remotes {
		r.close()
	}
}

// sortPeersLike sorts the peers like the nodes of a plan that is to be resumed, and reports whether that has changed their order. It does if
// their addresses have changed.
func (c *coordinator) sortPeersLike(plan *Plan) bool {
	if plan == nil || len(plan.Nodes) != len(c.machines) {
		return false
	}
	var peers []string
	for _, n := range plan.Nodes {
		at := slices.IndexFunc(c.machines, func(m Machine) bool { return m.ID == n.ID })
		if at < 0 {
			return false
		}
		peers = append(peers, c.spec.Peers[at])
	}
	changed := !slices.Equal(peers, c.spec.Peers)
	c.spec.Peers = peers
	return changed
}

const resumeAdvice = ": repeat the earlier command on the same nodes, discard what it has written with --start-over, " +
	"or, unless it had --rolled-back, return to the old cluster with chatnode init --cancel"

// resume accepts a saved plan if the options, the nodes and the backups are still the same.
func (c *coordinator) resume(plan *Plan) error {
	sameNode := func(n shard.Node, m Machine) bool { return n.ID == m.ID && n.Incarnation == m.Incarnation }
	switch {
	case plan.Fingerprint != c.spec.Fingerprint():
		return chat.Plain(op, chat.Conflict, "the nodes have begun a restore with other options"+resumeAdvice, nil)
	case !slices.EqualFunc(plan.Nodes, c.machines, sameNode):
		return chat.Plain(op, chat.Conflict, "a node has been added, left out or emptied since the restore began"+resumeAdvice, nil)
	case plan.Points != c.opened[0].Points && !plan.wasRepaired(c.opened[0].From):
		return chat.Plain(op, chat.Conflict, "the backups have changed since the restore began: put back any that were removed, or use --start-over", nil)
	}
	for node := range plan.Nodes {
		plan.Nodes[node] = c.machines[node].Node // its addresses may have changed
	}
	if err := plan.checkSameBucket(c.machines); err != nil {
		return err
	}
	c.plan = plan
	if plan.StartOver { // the interrupted command may not have replaced the older plan on all nodes
		return nil
	}
	return c.checkNoPlanBut(plan.Cluster)
}

// checkNoPlanBut returns an error if a node has saved the plan of any other new cluster than the given one, which may be "".
func (c *coordinator) checkNoPlanBut(cluster string) error {
	for _, o := range c.opened {
		if o.Plan != nil && o.Plan.Cluster != cluster {
			return chat.Plain(op, chat.Conflict, fmt.Sprintf("node %s has begun another restore%s", o.Machine.ID, resumeAdvice), nil)
		}
	}
	return nil
}

// examineOldCluster sets c.old from the abandoned data on all nodes, and shows the operator the findings.
func (c *coordinator) examineOldCluster(ctx context.Context) error {
	old := &OldCluster{options: RecoveryOptions{RolledBack: c.spec.RolledBack, Prefer: c.spec.Prefer}, inPlace: true}
	old.backup, old.backupLosses = c.opened[0].From, c.opened[0].Losses
	for node, o := range c.opened {
		if o.OldDir != nil {
			info := *o.OldDir
			info.Path = string(o.Machine.ID) + ":" + info.Path
			old.dirs = append(old.dirs, &oldDir{OldDirInfo: info, dirReader: remoteDir{c.nodes[node]}, index: node})
		}
	}
	if len(old.dirs) == 0 {
		return refusal(chat.Invalid, "no node has data to recover: start the surviving nodes with --abandon and the ID of the old cluster")
	}
	if err := old.choose(ctx); err != nil {
		return err
	}
	if err := c.events.send(&Event{Findings: old.Findings, Outdated: old.Outdated()}); err != nil {
		return err
	}
	c.old = old
	consent := c.spec.Consent
	consent.AcceptLoss = consent.AcceptLoss || c.spec.DryRun
	runsElsewhere := func(ctx context.Context, addr string) bool {
		takesPart := slices.ContainsFunc(c.machines, func(m Machine) bool { return m.Peer == addr })
		return !takesPart && c.self.HasData(ctx, addr)
	}
	return old.Refusal(ctx, consent, runsElsewhere)
}

// makePlan makes a new plan, unless the command resumes one.
func (c *coordinator) makePlan(context.Context) error {
	plan := c.plan
	if plan == nil {
		var err error
		if plan, err = c.newPlan(); err != nil {
			return err
		}
	}
	c.setPlan(plan)
	return nil
}

func (c *coordinator) newPlan() (*Plan, error) {
	first, fingerprint := c.opened[0], c.spec.Fingerprint()
	plan := &Plan{
		Cluster: datadir.NewRestoredID(fingerprint), Fingerprint: fingerprint, StartOver: c.spec.StartOver,
		Points: first.Points, Extent: first.Extent, Later: first.Later, LeaveInBucket: c.spec.LeaveInBucket || c.spec.Recover,
	}
	if first.From != nil {
		plan.From, plan.Backup = *first.From, first.From.Name
	}
	if c.spec.Recover {
		plan.From, plan.Findings = c.old.origin, c.old.Findings
	}
	if err := plan.setGroups(c.spec.Groups); err != nil {
		return nil, err
	}
	if c.spec.Recover {
		plan.keepOldReplicas(c.old, c.self.Replicas)
	}
	if err := c.events.sendNotes(plan.chooseBucket(c.machines, first.Plan)); err != nil {
		return nil, err
	}
	if err := plan.place(c.machines, c.self.Replicas); err != nil {
		return nil, err
	}
	return plan, nil
}

// begin has each node save the plan.
func (c *coordinator) begin(ctx context.Context) error {
	err := c.firstThenRest(ctx, func(ctx context.Context, node int) error {
		_, err := c.nodes[node].call(ctx, &Request{Begin: c.plan}, nil)
		if err == nil && node == 0 {
			err = c.events.send(&Event{Begun: true})
		}
		return err
	})
	if err != nil {
		return err
	}
	c.progress.start(c.totalBytes())
	return nil
}
