package rebuild

import "context"

// phases lists what a restore or recovery does, in order. Each phase ends on all nodes before the next begins.
//
// The usual restore runs check, plan, begin, load, assemble, reconcile, attachments, replicate and commit. A recovery adds examine. [Build]
// plans, begins and commits its one directory by itself, and runs the phases from load to replicate.
var phases = []phase{
	// Every node opens a session, which stops any earlier command. It reads the backup's catalog, opens its abandoned data, and reports its
	// free space and any plan that it has saved. The coordinator checks that the nodes agree, and whether it must resume that plan.
	{name: "check", title: "checking the nodes", when: onWaitingNodes, leaves: nothing, run: (*coordinator).checkNodes},

	// Every node that has abandoned data verifies its old replicas. The coordinator chooses the history of each Raft group, and stops if the
	// recovery is unsafe, or may lose writes without the operator's consent.
	{name: "examine", title: "examining the replicas of the old cluster", when: startsRecovery, leaves: nothing, run: (*coordinator).examineOldCluster},

	// The coordinator assigns the Raft groups to the nodes and checks their free space, unless it resumes a saved plan.
	{name: "plan", when: onWaitingNodes, leaves: nothing, run: (*coordinator).makePlan},

	// The coordinator tells the operator if the backup's catalog shows damage that no other objects make up for. A dry run ends here.
	{name: "announce-losses", when: knowsOfLosses, leaves: nothing, run: (*coordinator).announceKnownLosses},

	// Every node saves the plan, starting with the first node. It discards what was written for another plan, and opens its stores.
	{name: "begin", when: onWaitingNodes, leaves: savedPlan, run: (*coordinator).begin},

	// If the restore fills the bucket for attachments, the first node records there whether a cancellation may empty it again.
	{name: "begin-bucket", when: fillsBucket, leaves: savedPlan, run: (*coordinator).beginBucket},

	// Each first replica installs the snapshot of the old group of the same number, replays its log, and reports which slots it has.
	{name: "load", title: "loading Raft groups", when: keepsGroups, leaves: journaledSteps, run: (*coordinator).load},

	// This replaces load if the number of groups changes. The nodes load each old group into a temporary store, only to report its slots.
	{name: "survey", title: "reading the old Raft groups", when: changesGroups, leaves: journaledSteps, run: (*coordinator).survey},

	// If the backup of a group is damaged, load or survey has combined what remains of it. The coordinator names what is lost, and stops
	// unless the operator accepts that. Without that consent, the builders have not recorded those results.
	{name: "confirm-losses", when: hasLosses, leaves: journaledSteps, run: (*coordinator).confirmLosses},

	// First replicas that do not have exactly the latest copies of their slots are built again, row by row.
	{name: "assemble", title: "assembling Raft groups", when: always, leaves: journaledSteps, run: (*coordinator).assemble},

	// Each first replica lists the members whose accounts were in a lost Raft group. The groups that now own those names then register them,
	// so that nobody else can.
	{name: "find-orphans", title: "finding users whose accounts are lost", when: hasLostSlots, leaves: journaledSteps, run: (*coordinator).findOrphans},
	{name: "reserve-names", title: updatingAccounts, when: hasLostSlots, leaves: journaledSteps, run: (*coordinator).applyRouted},

	// Each first replica reads the other groups, whose data ends at different times, and computes a patch for its references to them.
	{name: "reconcile", title: repairingReferences, when: always, leaves: journaledSteps, run: (*coordinator).reconcile},

	// After a restore to an earlier time, each first replica repeats the deletions and revocations that were made since. It then applies those
	// that other groups have routed to it. Both change rows that other groups refer to.
	{name: "repeat-deletions", title: "repeating later deletions", when: repeatsDeletions, leaves: journaledSteps, run: (*coordinator).repeatDeletions},
	{name: "update-accounts", title: updatingAccounts, when: repeatsDeletions, leaves: journaledSteps, run: (*coordinator).applyRouted},
	{name: "reconcile-again", title: repairingReferences, when: repeatsDeletions, leaves: journaledSteps, run: (*coordinator).reconcile},

	// Each first replica fetches the attachments that its rows refer to and its node or the bucket lacks. One that was never backed up is only
	// counted. One that is damaged in the backup is a loss, like those of the phase confirm-losses.
	{name: "attachments", title: "restoring attachments", when: always, leaves: journaledSteps, run: (*coordinator).restoreAttachments},

	// Each first replica gets a Raft log and its voters. Every other replica then copies it, or repeats its steps on its node's old replica.
	{name: "replicate", title: "building replicas", when: always, leaves: journaledSteps, run: (*coordinator).replicate},

	// The first node checks that no cluster has claimed the bucket meanwhile, and that the attachments of an earlier run are still in it.
	{name: "check-bucket", when: fillsBucket, leaves: journaledSteps, run: (*coordinator).checkBucket},

	// The first node writes the bootstrap plan. It then creates the cluster, and the other nodes join.
	{name: "commit", when: onWaitingNodes, leaves: newCluster, run: (*coordinator).commit},
}

// The titles that several phases share.
const (
	updatingAccounts    = "updating accounts"
	repairingReferences = "repairing references between Raft groups"
)

// phase is one part of a restore or recovery.
type phase struct {
	name   string                  // for maintainers and the debug log
	title  string                  // what the operator sees as progress; if it is empty, the previous title stays
	when   func(*coordinator) bool // whether the phase runs; this may depend on the results of earlier phases
	leaves durable
	run    func(*coordinator, context.Context) error
}

// durable is what a phase leaves on the nodes' disks. It determines how a repeated command resumes after an interruption.
type durable uint8

const (
	// nothing of the new cluster is written. A repeated command runs the phase from its start, and a dry run consists of these phases.
	nothing durable = iota

	// savedPlan binds a node to this restore: it joins no other cluster. From now on, a repeated command follows the same plan, and one with
	// other options needs --start-over.
	savedPlan

	// journaledSteps are the result of each finished step, and the rows and attachments that it wrote. A repeated command takes only the
	// steps that are missing. The [effect] of an interrupted step determines whether its Raft group has to start over.
	journaledSteps

	// newCluster is the bootstrap plan, whose atomic write is the point of no return. Until then, no node serves and the old data is
	// untouched. Afterwards, the nodes create the cluster without a coordinator, even if they restart.
	newCluster
)

// The conditions under which phases run.

func always(*coordinator) bool             { return true }
func onWaitingNodes(c *coordinator) bool   { return c.spec != nil }
func startsRecovery(c *coordinator) bool   { return onWaitingNodes(c) && c.spec.Recover && c.plan == nil }
func keepsGroups(c *coordinator) bool      { return !c.plan.regroups() }
func changesGroups(c *coordinator) bool    { return c.plan.regroups() }
func knowsOfLosses(c *coordinator) bool    { return onWaitingNodes(c) && len(c.opened[0].Losses) > 0 }
func hasLosses(c *coordinator) bool        { return len(c.report.Losses) > 0 }
func fillsBucket(c *coordinator) bool      { return c.plan.fillsBucket() }
func hasLostSlots(c *coordinator) bool     { return c.lostSlots.Len() > 0 }
func repeatsDeletions(c *coordinator) bool { return c.plan.Later != nil }

// runPhases runs the phases that apply.
func (c *coordinator) runPhases(ctx context.Context) error {
	dryRun := onWaitingNodes(c) && c.spec.DryRun
	for _, p := range phases {
		if dryRun && p.leaves != nothing {
			return nil
		}
		if !p.when(c) {
			continue
		}
		c.log.Debug("starting a phase of the restore", "phase", p.name)
		c.progress.enter(&p)
		if err := p.run(c, ctx); err != nil {
			return err
		}
	}
	return nil
}
