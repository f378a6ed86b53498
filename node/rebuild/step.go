package rebuild

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/shard"
)

// Job asks a builder for the result of a Raft group's last step. It lists all steps since the group was empty, so that the builder can
// start over if it was interrupted in one that cannot be repeated.
type Job struct {
	Group shard.GroupID
	Steps []Step
}

// Step is one operation on a Raft group. Apart from Old, exactly one field is set.
type Step struct {
	Old *OldReplica `json:",omitempty"` // replaces the builder's source for Load and Assemble

	Load     bool      `json:",omitempty"` // loads the old group of the same number, and reports its slots
	Assemble *Assembly `json:",omitempty"` // builds the group from parts of old ones
	Copy     *int      `json:",omitempty"` // copies the group from this node

	Patch   []Write            `json:",omitempty"`
	Repeat  *backup.Repetition `json:",omitempty"`
	Errands []backup.Errand    `json:",omitempty"`
	Files   *FileOptions       `json:",omitempty"`
	Adopt   []shard.NodeID     `json:",omitempty"` // makes the group a replica with these voters

	// These steps change nothing.
	Survey    bool           `json:",omitempty"` // reports the slots of the old group of the same number
	Orphans   *shard.SlotSet `json:",omitempty"` // returns errands that reserve the names of members whose accounts were in these slots
	Reconcile *Layout        `json:",omitempty"` // returns the patch that repairs the group's references to the others
}

func (s *Step) reads() bool { return s.Survey || s.Orphans != nil || s.Reconcile != nil }

// repeatable reports whether the step can be taken again after an interruption, on whatever it has left.
func (s *Step) repeatable() bool { return s.Repeat == nil && s.Errands == nil }

// Write sets a row, or deletes it if Value is nil.
type Write struct{ Key, Value []byte }

// Result is the outcome of a [Step].
type Result struct {
	Index, Term uint64 // of the group after the step
	Earlier     bool   // an earlier run of the command took the step

	Survey Survey           `json:",omitzero"`
	Patch  []Write          `json:",omitempty"`
	Admin  Admin            `json:",omitzero"`
	Change backup.Amendment `json:",omitzero"`
	Files  FileReport       `json:",omitzero"`
}

// Survey describes an old Raft group.
type Survey struct {
	Level  fsm.Level
	Moving bool       // its data ends during a slot move
	Copies []SlotCopy // the slots that it gave away, and last those that it has
}

// Admin is the administrator with the oldest account.
type Admin struct {
	User      chat.UserID
	CreatedMS int64
}
