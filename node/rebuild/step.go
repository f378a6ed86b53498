package rebuild

import (
	"context"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/raftgroup"
	"github.com/chatnode/chatnode/shard/store"
)

// step is one operation of a builder on one Raft group. A new kind of step also needs a field and a case in stepjson.go.
type step interface {
	effect() effect
	encode() stepJSON
	take(ctx context.Context, b *builder, group *store.GroupState, tick *ticker) (Result, error)
}

// effect is what a step does to its Raft group. It determines how a builder continues if the step was interrupted.
type effect uint8

const (
	// readsOnly changes nothing. The step is taken again, and is not part of the group's history.
	readsOnly effect = iota

	// replacesGroup drops the group and fills it anew, so the step is the first in the group's history. It is taken again.
	replacesGroup

	// idempotent steps are taken again, on whatever they have left.
	idempotent

	// appliesCommands appends commands to the group. That must not happen twice, so the group starts over from its first step. The outcome may
	// also differ between nodes, so the other replicas must copy the first one.
	appliesCommands
)

// Result is the outcome of a step. Journals store it.
type Result struct {
	Index, Term uint64 // of the group after the step
	Earlier     bool   // an earlier run of the command took the step

	Survey Survey           `json:",omitzero"`  // of loadStep and surveyStep
	Patch  []Row            `json:",omitempty"` // of reconcileStep
	Admin  Admin            `json:",omitzero"`  // of reconcileStep
	Change backup.Amendment `json:",omitzero"`  // of orphansStep, deletionsStep and routedStep
	Files  FileReport       `json:",omitzero"`  // of filesStep

	FileLoss *Loss `json:",omitempty"` // of filesStep; the part of the missing attachments that is due to a damaged backup
}

// hasLoss reports whether the step has found that a damaged backup cannot supply something.
func (r *Result) hasLoss() bool {
	return r.FileLoss != nil || r.Survey.Damage != nil && len(r.Survey.Damage.Losses) > 0
}

func (r *Result) hasRecordedLoss() bool { return r.Earlier && r.hasLoss() }

// Survey describes an old Raft group.
type Survey struct {
	Level  fsm.Level
	Moving bool       // its data ends during a slot move
	Copies []SlotCopy // the slots that it gave away, and last those that it has
	Damage *Damage    `json:",omitempty"` // nil unless the group was salvaged, in which case it is not loaded
}

// Admin is the administrator with the oldest account. The zero value means that there is none.
type Admin struct {
	User      chat.UserID
	CreatedMS int64
}

func (a Admin) olderThan(other Admin) bool {
	if a.User == "" {
		return false
	}
	return other.User == "" || a.CreatedMS < other.CreatedMS
}

// loadStep loads the old group of the same number, and reports its slots.
type loadStep struct {
	old *OldReplica // nil means the builder's source
}

func (loadStep) effect() effect { return replacesGroup }

func (s loadStep) take(ctx context.Context, b *builder, group *store.GroupState, tick *ticker) (Result, error) {
	survey, err := loadAndSurvey(ctx, ticking{b.sourceOf(s.old), tick}, group)
	if b.canSalvage(err) {
		return b.salvageInstead(ctx, group)
	}
	if err != nil {
		return Result{}, err
	}
	return Result{Survey: survey}, forgetOldCluster(group)
}

// surveyStep reports the slots of the old group of the same number.
type surveyStep struct{}

func (surveyStep) effect() effect { return readsOnly }

func (surveyStep) take(ctx context.Context, b *builder, group *store.GroupState, _ *ticker) (Result, error) {
	survey, err := b.survey(ctx, group.ID())
	return Result{Survey: survey}, err
}

// assembleStep builds the group from parts of old ones.
type assembleStep struct {
	old      *OldReplica // nil means the builder's source
	assembly *Assembly
}

func (assembleStep) effect() effect { return replacesGroup }

func (s assembleStep) take(ctx context.Context, b *builder, group *store.GroupState, _ *ticker) (Result, error) {
	return Result{}, b.assemble(ctx, b.sourceOf(s.old), group, s.assembly)
}

// orphansStep returns the commands that reserve the names of the members whose accounts were in lost slots.
type orphansStep struct{ lost *shard.SlotSet }

func (orphansStep) effect() effect { return readsOnly }

func (s orphansStep) take(_ context.Context, _ *builder, group *store.GroupState, _ *ticker) (Result, error) {
	commands, err := reserveOrphans(group, s.lost)
	return Result{Change: backup.Amendment{Routed: commands}}, err
}

// reconcileStep returns the patch that repairs the group's references to the others.
type reconcileStep struct{ layout *Layout }

func (reconcileStep) effect() effect { return readsOnly }

func (s reconcileStep) take(ctx context.Context, b *builder, group *store.GroupState, _ *ticker) (Result, error) {
	rows, admin, err := b.reconcile(ctx, group.ID(), s.layout)
	return Result{Patch: rows, Admin: admin}, err
}

// patchStep applies such a patch.
type patchStep struct{ rows []Row }

func (patchStep) effect() effect { return idempotent }

func (s patchStep) take(_ context.Context, _ *builder, group *store.GroupState, _ *ticker) (Result, error) {
	return Result{}, patch(group, s.rows)
}

// deletionsStep repeats the deletions and revocations that were made after the restore point.
type deletionsStep struct{ how *backup.Repetition }

func (deletionsStep) effect() effect { return appliesCommands }

func (s deletionsStep) take(ctx context.Context, b *builder, group *store.GroupState, _ *ticker) (Result, error) {
	change, err := b.repeatDeletions(ctx, group, s.how)
	return Result{Change: change}, err
}

// routedStep applies the commands that the steps of other groups have returned for this one.
type routedStep struct{ commands []backup.RoutedCommand }

func (routedStep) effect() effect { return appliesCommands }

func (s routedStep) take(_ context.Context, _ *builder, group *store.GroupState, _ *ticker) (Result, error) {
	change, err := backup.ApplyRouted(group, s.commands)
	return Result{Change: change}, err
}

// filesStep restores the group's attachments.
type filesStep struct{ options FileOptions }

func (filesStep) effect() effect { return idempotent }

func (s filesStep) take(ctx context.Context, b *builder, group *store.GroupState, _ *ticker) (Result, error) {
	if err := b.dropTemporary(); err != nil { // no step needs those stores any longer, and the attachments may need their space
		return Result{}, err
	}
	return b.restoreFiles(ctx, group, s.options)
}

// copyStep copies the group from the node that has its first replica.
type copyStep struct{ node int }

func (copyStep) effect() effect { return replacesGroup }

func (s copyStep) take(ctx context.Context, b *builder, group *store.GroupState, tick *ticker) (Result, error) {
	return Result{}, receiveSnapshot(ctx, b.nodes[s.node], group, tick)
}

// adoptStep makes the group a replica with these voters. It is the last step.
type adoptStep struct{ voters []shard.NodeID }

func (adoptStep) effect() effect { return idempotent }

func (s adoptStep) take(_ context.Context, b *builder, group *store.GroupState, _ *ticker) (Result, error) {
	return Result{}, raftgroup.Adopt(b.stores.Logs, group, b.o.Node, s.voters)
}
