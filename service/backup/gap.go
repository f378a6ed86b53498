package backup

import (
	"errors"
	"slices"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// An incremental backup normally bridges a gap in a Raft group's log with a snapshot. In a large cluster, that would take so long that the
// logs of the other groups are truncated in turn, and the backup would never catch up. A continuous backup therefore skips to the end of a
// large group's log, follows the log from there, and takes a full backup in the meantime. [section.Gap] marks the group until then.

// bridgeBytesMax is the default size of the largest snapshot in a continuous backup. At the base rate, it takes 45 minutes.
const bridgeBytesMax = 32 << 30

var (
	errTooLarge = errors.New("the Raft group is too large for a snapshot in an incremental backup")
	errGap      = errors.New("part of a Raft log was truncated before it was backed up, so later writes can be restored only after the next full backup")
)

// skipIfLarge returns a function for [snapshotter.accept]. It aborts the copy of a large group, and moves s to the snapshot's position.
func (r *round) skipIfLarge(s *section) func(store.Header) error {
	return func(h store.Header) error {
		if !r.continuous || fsm.Level(r.Level) < fsm.Level6 || h.Size <= r.o.bridgeBytes { // earlier releases take a gap for corruption
			return nil
		}
		*s = section{Group: s.Group, After: h.Index, Last: h.Index, Term: h.Term, Gap: h.Index}
		return errTooLarge
	}
}

// closes reports whether the full backup has a Raft group's state at or after the end of a gap.
func (f *Full) closes(g shard.GroupID, gap uint64) bool {
	return gap == 0 || f != nil && int(g) <= len(f.Groups) && f.Groups[g-1].Index >= gap
}

// openGap returns the end of the gap in a Raft group's log, or 0 if there is none or the latest full backup has closed it.
func (f *follower) openGap(g shard.GroupID) uint64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	if int(g) > len(f.at) || f.full.closes(g, f.at[g-1].Gap) {
		return 0
	}
	return f.at[g-1].Gap
}

// hasGap reports whether the latest full backup leaves a gap open.
func (f *follower) hasGap() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.ContainsFunc(f.at, func(s section) bool { return !f.full.closes(s.Group, s.Gap) })
}
