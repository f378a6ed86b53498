package rebuild

import (
	"context"
	"errors"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/invariant"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/service/backup/tail"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// If an old Raft group cannot be loaded because the backup is damaged, its builder surveys the pieces that [backup.Point.Salvage] finds
// instead. Each piece is a [Holder] with a detour, from which the phase assemble then takes some of the slots.

// canSalvage reports whether an error of loading a Raft group is due to a damaged backup.
func (b *builder) canSalvage(err error) bool { return b.point != nil && backup.IsDamage(err) }

// salvageInstead discards what was loaded of a Raft group, and surveys what remains of it.
func (b *builder) salvageInstead(ctx context.Context, group *store.GroupState) (Result, error) {
	if err := group.Drop(); err != nil {
		return Result{}, err
	}
	b.scratch.mu.Lock()
	defer b.scratch.mu.Unlock()
	survey, err := b.salvage(ctx, group.ID())
	return Result{Survey: survey}, err
}

// salvage surveys what remains of an old Raft group. The caller holds the lock of the temporary store.
func (b *builder) salvage(ctx context.Context, g shard.GroupID) (Survey, error) {
	survey, err := b.surveyPieces(ctx, g, backup.AllPieces)
	_, brokeInvariant := errors.AsType[*invariant.Error](err)
	if brokeInvariant || chat.CodeOf(err) == chat.Corrupt { // the log may not apply to a state with holes
		b.o.Logger.Warn("cannot use the intact tables of a damaged snapshot", "group", uint32(g), "err", err)
		return b.surveyPieces(ctx, g, backup.WholeChains)
	}
	return survey, err
}

func (b *builder) surveyPieces(ctx context.Context, g shard.GroupID, effort backup.Effort) (Survey, error) {
	salvaged, err := b.point.Salvage(ctx, g, effort)
	if err != nil {
		return Survey{}, err
	}
	out := Survey{Damage: damageOf(b.point, g, salvaged)}
	restored, missing := newNameSet(), newNameSet()
	if len(out.Damage.Losses) > 0 {
		for _, table := range salvaged.DamagedTables {
			b.point.EachReadableRow(ctx, table, missing.addRow)
		}
	}
	for i := range salvaged.Pieces {
		piece := &salvaged.Pieces[i]
		loaded, err := b.loadScratch(ctx, b.src, Holder{Group: piece.Group, Detour: piece.Detour}, missing)
		if err != nil {
			return Survey{}, err
		}
		out.Level = max(out.Level, loaded.Level)
		for _, one := range loaded.Copies {
			one.Detour, one.Slots = piece.Detour, one.Slots.Intersection(piece.Slots)
			if one.Slots.Len() > 0 {
				out.Copies = append(out.Copies, one)
			}
		}
		if !piece.Complete {
			if err := restored.addFrom(b.scratch.group, &piece.Slots); err != nil {
				return Survey{}, err
			}
		}
	}
	for i := range out.Damage.Losses {
		if err := b.nameAffected(ctx, &out.Damage.Losses[i], restored, missing); err != nil {
			return Survey{}, err
		}
	}
	return out, nil
}

// nameAffected fills in the names of a loss, given those in the restored slots and those in the holes of damaged snapshots.
func (b *builder) nameAffected(ctx context.Context, loss *Loss, restored, inHoles *nameSet) error {
	affected := inHoles.minus(restored)
	err := b.point.EachLater(ctx, loss.Group, loss.last, func(e tail.Entry) { affected.addWriters(e.Batch, restored) })
	if err != nil {
		return err
	}
	loss.Affected, loss.AtRisk = affected.in(&loss.Slots.SlotSet), restored.minus(affected).in(&loss.Slots.SlotSet)
	return nil
}

// throughDetour returns a source for the undamaged part of a chain, which is about to be loaded into `state`. The names in its holes are
// added to inHoles, unless that is nil.
func (b *builder) throughDetour(ctx context.Context, h *Holder, state *store.GroupState, inHoles *nameSet) (Source, error) {
	if b.point == nil {
		return nil, errUnknownRequest
	}
	point, err := b.point.Through(ctx, h.Group, h.Detour)
	if err != nil {
		return nil, err
	}
	return withHoles{backupSource{Point: point}, state, h.Detour.Holes, inHoles}, nil
}

// withHoles is a [Source] whose snapshot has incomplete slots. It removes their rows before the log is replayed, so that no command finds
// half a conversation.
type withHoles struct {
	Source
	state *store.GroupState
	holes shard.SlotSet
	names *nameSet
}

// Tail implements [Source].
func (s withHoles) Tail(ctx context.Context, g shard.GroupID, after uint64, apply func(Entry) error) error {
	if s.names != nil && s.holes.Len() > 0 {
		if err := s.names.addFrom(s.state, &s.holes); err != nil {
			return err
		}
	}
	if s.holes.Len() == shard.Slots {
		return nil
	}
	if s.holes.Len() > 0 {
		if err := dropSlots(s.state, &s.holes); err != nil {
			return err
		}
	}
	return s.Source.Tail(ctx, g, after, apply)
}

// dropSlots deletes all rows of some slots.
func dropSlots(state *store.GroupState, slots *shard.SlotSet) error {
	isOfSlots := func(key []byte) bool {
		slot, moves, _ := fsm.SlotOfRow(key[fsm.GroupBytes:]) // [mover.move] reports an unknown row
		return moves && slots.Has(slot)
	}
	for _, in := range fsm.RangesOf(uint32(state.ID()), slots) {
		if err := dropRows(state, in.Lower, in.Upper, isOfSlots); err != nil {
			return err
		}
	}
	return nil
}

// damageOf describes the result of a salvage, without names.
func damageOf(point *backup.Point, g shard.GroupID, s *backup.Salvaged) *Damage {
	d := &Damage{Causes: s.Causes, Since: point.Base.Started}
	for i := range s.Pieces {
		piece := &s.Pieces[i]
		if piece.Complete || piece.Slots.Len() == 0 {
			continue
		}
		loss := Loss{Group: g, Slots: SlotRanges{piece.Slots}, After: piece.Until, Causes: s.Causes}
		if piece.Group == g {
			loss.last = piece.Last
		}
		d.Losses = append(d.Losses, loss)
	}
	if s.Lost.Len() > 0 {
		d.Losses = append(d.Losses, Loss{Group: g, Slots: SlotRanges{s.Lost}, Causes: s.Causes})
	}
	return d
}
