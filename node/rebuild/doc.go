// Package rebuild builds the data directories of a new cluster (ADR 0138). A restore takes the data from a backup. A recovery takes it from
// the surviving data directories of an old cluster that has lost its quorum.
//
// # How it works
//
// The operator's command is a [Spec]. One node, the coordinator, turns it into a [Plan], which says which nodes get each Raft group. The
// coordinator then runs the list of phases in phases.go. Start reading there: the list says who acts in each phase, what is durable
// afterwards, and how it resumes.
//
// In most phases, the coordinator has the builder on each node take one step (step.go) for each of its Raft groups. A builder records its steps
// in a journal (journal.go). The coordinator stores nothing: a repeated command runs the list from the top, and the builders answer finished
// steps from their journals. Only a group's first replica is built from the [Source]. The others are made equal to it at the end.
//
// If the backup of a Raft group is damaged, its builder combines what remains (salvage.go), and the coordinator asks for consent to any loss
// (loss.go, ADR 0139).
//
// # Entry points
//
//   - [Participant] serves chatnode init --restore, --recover and --cancel on nodes that are waiting for a cluster. protocol.go has their
//     messages, and cancel.go explains the way back.
//   - [Build] and [Restore] serve chatnode recover and chatnode restore. They run the coordinator and one builder in the same process, for a
//     single new directory.
//   - [Rehearse] serves chatnode backup verify --deep. It takes the steps for one Raft group at a time, without a coordinator.
//   - [OldCluster] examines the surviving replicas for a recovery, and chooses the history of each Raft group.
//
// Before a node with data can take part, [datadir.Abandon] sets that data aside.
//
// # Invariants
//
//	R1  A target directory that is in use or not empty is never modified.
//	R2  If Build fails, it removes everything that it wrote. A Participant keeps it, and resumes.
//	R3  The bootstrap plan, from which one node creates the cluster, is written after all replicas on all nodes are durable.
//	R4  The content of a source is never changed, so a command can be repeated with different options.
//	R5  A row moves to another Raft group only if its slot is known. Otherwise the command fails.
//	R6  One replica of a Raft group takes the steps that involve a choice or a random value. The others copy it, or repeat its exact writes.
//	R7  The steps follow from the plan and from earlier results alone. Otherwise a repeated command would not find them in the journals.
package rebuild
