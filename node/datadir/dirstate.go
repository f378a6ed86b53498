package datadir

import (
	"slices"

	"github.com/chatnode/chatnode/shard/store"
)

// dirState is how far a data directory has come in replacing its cluster. It depends only on the files, and not on the node's settings.
// Without interruptions, a restore or recovery takes a directory through these states:
//
//	dirMember → dirMoving → dirAbandoned → dirRestoring → dirReplaced → dirMember
//
// A cancellation leads back from dirAbandoned, dirRestoring or dirReplaced, or from dirNoCluster to itself:
//
//	dirCanceling → dirAbandoned → dirMoving → dirMember
//
// The identity file decides where a cluster's data is. It is the last entry to move to [AbandonedDir], and the first to return.
type dirState uint8

const (
	// dirNoCluster has no identity and no [AbandonedDir]. The node is new, or takes part in a restore without having had data.
	dirNoCluster dirState = iota

	// dirMember belongs to a cluster, and has no AbandonedDir. This is the state of a node in normal operation.
	dirMember

	// dirMoving belongs to a cluster, some of whose entries are in AbandonedDir, because a move in either direction was interrupted. No
	// entry is in both places, so the move can be finished or undone.
	dirMoving

	// dirAbandoned has no identity, and all of its cluster's data is in AbandonedDir. The node waits for a restore or recovery, and has
	// written nothing that would be in the way of the old data.
	dirAbandoned

	// dirRestoring is like dirAbandoned, but has saved the plan of a restore or recovery; see [Restoring]. Its stores may hold replicas of
	// the new cluster, so the old data cannot simply move back. An operator may have deleted a part of that data.
	dirRestoring

	// dirCanceling has no identity, and has left a restore or recovery for good. Everything that a cluster has written outside AbandonedDir is
	// about to be deleted; see [FinishCancel].
	dirCanceling

	// dirReplaced belongs to a restored or recovered cluster, and still has the old cluster's data in AbandonedDir. This is the only state
	// in which that data is deleted instead of being moved back.
	dirReplaced

	// dirTwoClusters is like dirReplaced, but its new cluster was created empty. AbandonedDir may have the only copy of the old data.
	dirTwoClusters

	// dirWithRemnant belongs to a cluster, and has an AbandonedDir without a readable identity that no interrupted move explains. For
	// example, an operator has begun to delete it.
	dirWithRemnant

	// dirOnlyRemnant has no identity, no saved plan, and an AbandonedDir without a readable identity.
	dirOnlyRemnant
)

// dirStatus is the state of a data directory, with the IDs of its clusters.
type dirStatus struct {
	state     dirState
	current   string // the cluster to which the directory belongs; "" if it has no identity
	abandoned string // the cluster in [AbandonedDir]; "" if there is no readable identity
}

// statusOf determines the state of a data directory. It changes nothing.
func statusOf(dir *store.Dir) dirStatus {
	current, hasIdentity := dir.Identity()
	abandoned, hasAbandonedIdentity := store.IdentityAt(dir.Disk(), dir.Join(AbandonedDir))
	in := func(state dirState) dirStatus { return dirStatus{state, current.Cluster, abandoned.Cluster} }
	if !hasIdentity {
		switch {
		case IsCanceling(dir):
			return in(dirCanceling)
		case !HasAbandoned(dir):
			return in(dirNoCluster)
		case exists(dir.Disk(), dir.Join(restoringFile)):
			return in(dirRestoring)
		case !hasAbandonedIdentity:
			return in(dirOnlyRemnant)
		default:
			return in(dirAbandoned)
		}
	}
	switch {
	case !HasAbandoned(dir):
		return in(dirMember)
	case isInterruptedMove(dir):
		return in(dirMoving)
	case !hasAbandonedIdentity:
		return in(dirWithRemnant)
	case IsRestored(current.Cluster):
		return in(dirReplaced)
	default:
		return in(dirTwoClusters)
	}
}

// isInterruptedMove reports whether a directory that has an identity and its [AbandonedDir] can be two parts of the same data.
func isInterruptedMove(dir *store.Dir) bool {
	on, aside := dir.Disk(), dir.Join(AbandonedDir)
	if exists(on, aside, store.IdentityFile) {
		return false
	}
	inBoth := func(name string) bool {
		if name == incarnationFile { // a waiting node creates one of its own
			return false
		}
		return exists(on, dir.Path(), name) && exists(on, aside, name)
	}
	return !slices.ContainsFunc(clusterEntries, inBoth)
}
