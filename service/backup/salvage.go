package backup

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/shard"
)

// If a Raft group's chain has a damaged object, a restore takes each slot from the latest chain in which that slot is intact:
//
//   - A damaged log segment ends its chain early.
//   - A damaged table makes holes in its snapshot: the slots that may have had rows in it. They come from an earlier snapshot.
//   - Any other damaged part of a snapshot makes the whole chain useless.
//
// An earlier snapshot loses nothing if incremental backups continue it up to the restore point. Otherwise it lacks the slots that have moved
// to the group since, and those come from the earlier snapshots of other groups.

// Piece is what one chain contributes to a damaged Raft group.
type Piece struct {
	Detour
	Group    shard.GroupID // of the chain
	Slots    shard.SlotSet // empty if the chain only shows which conversations and users are in its holes
	Until    time.Time     // the slots have all writes that were acknowledged before this time
	Complete bool          // they lack nothing that the restore point should have
}

// Salvaged is the best combination that exists of a damaged Raft group.
type Salvaged struct {
	Pieces []Piece       // the latest first
	Lost   shard.SlotSet // the slots that are in no piece, including some that the group never had
	Causes []string      // the first few problems that were found

	DamagedTables []DamagedTable // of the latest snapshot that has any
}

// Effort says how [Point.Salvage] examines and combines chains.
type Effort uint8

// The efforts.
const (
	AllPieces   Effort = iota // read every object of each chain that is considered
	WholeChains               // the same, but use no chain that has holes
	KnownDamage               // go by the catalog, and read only a few objects
)

const causesMax = 5

// Salvage finds the best combination of the objects that still exist of a Raft group.
func (pt *Point) Salvage(ctx context.Context, g shard.GroupID, effort Effort) (*Salvaged, error) {
	e := &examiner{Point: pt, group: g, effort: effort, checked: map[string]error{}, out: Salvaged{Lost: shard.AllSlots()}}
	e.blame(pt.groups[g-1].broken)
	err := pt.eachChain(ctx, g, e.hasSameDamage, func(base *Full, c chain) (more bool, _ error) {
		slots := shard.AllSlots()
		if c.until.Before(pt.Base.Ended) {
			for _, moved := range e.movedHereSince(base) {
				slots = slots.Minus(moved)
			}
		}
		err := e.add(ctx, c, slots)
		return e.out.Lost.Len() > 0, err
	})
	if err == nil && effort != WholeChains {
		err = e.addMovedSlots(ctx)
	}
	return &e.out, err
}

// examiner is one run of [Point.Salvage].
type examiner struct {
	*Point
	group   shard.GroupID
	effort  Effort
	checked map[string]error // the tables that have been read, with their damage
	omitted []string         // the damaged tables of the last chain that had any
	out     Salvaged
}

// blame records a problem for the operator. It ignores nil.
func (e *examiner) blame(problem error) {
	if problem == nil {
		return
	}
	if text := humanize.Reason(problem); len(e.out.Causes) < causesMax && !slices.Contains(e.out.Causes, text) {
		e.out.Causes = append(e.out.Causes, text)
	}
}

// hasSameDamage reports whether a full backup shares all damaged tables of the last chain, so that it cannot fill the holes.
func (e *examiner) hasSameDamage(f *Full) bool {
	tables := byName(f.tables())
	return len(e.omitted) > 0 && !slices.ContainsFunc(e.omitted, func(name string) bool { return tables[name].name == "" })
}

// movedHereSince returns the slots that the group owns at the restore point's full backup, by their other owners at an earlier one.
func (e *examiner) movedHereSince(earlier *Full) map[shard.GroupID]shard.SlotSet {
	moved := map[shard.GroupID]shard.SlotSet{}
	then, errThen := shard.Decode(earlier.Map)
	now, errNow := shard.Decode(e.Base.Map)
	if errThen != nil || errNow != nil { // a restore rejects such a backup as its base
		return nil
	}
	owners := now.SlotTable()
	for s, g := range then.SlotTable() {
		if g != e.group && owners[s] == e.group {
			slots := moved[g]
			slots.Add(shard.Slot(s))
			moved[g] = slots
		}
	}
	return moved
}

// addMovedSlots takes the slots that are still lost from the snapshots of the groups that owned them earlier.
func (e *examiner) addMovedSlots(ctx context.Context) error {
	for _, base := range e.bases() {
		moved := e.movedHereSince(base)
		for _, g := range slices.Sorted(maps.Keys(moved)) {
			if slots := moved[g]; !slots.Intersects(&e.out.Lost) {
				continue
			}
			if err := e.add(ctx, base.chain(g), moved[g]); err != nil {
				return err
			}
		}
	}
	return nil
}

// add examines a chain, and takes from it those of the given slots that are still lost.
func (e *examiner) add(ctx context.Context, c chain, slots shard.SlotSet) error {
	piece, usable, err := e.examine(ctx, c)
	if !usable {
		return err
	}
	if piece.Complete && piece.Holes.Len() == 0 { // it alone is as good, and cheaper to restore
		e.out.Pieces, e.out.Lost, slots = nil, shard.AllSlots(), shard.AllSlots()
	}
	piece.Slots = e.out.Lost.Intersection(slots).Minus(piece.Holes)
	if piece.Slots.Len() > 0 || len(e.out.Pieces) == 0 {
		e.out.Pieces, e.out.Lost = append(e.out.Pieces, piece), e.out.Lost.Minus(piece.Slots)
	}
	return nil
}

// examine finds the undamaged part of a chain.
func (e *examiner) examine(ctx context.Context, c chain) (piece Piece, usable bool, err error) {
	piece.Group, piece.Snapshot = c.snapshot.Group, c.stream.dir
	if c.snapshot.Tables != nil {
		usable, err = e.findHoles(ctx, &c, &piece.Detour)
	} else {
		usable, err = true, e.checkParts(ctx, &c)
	}
	if isCorruption(err) || chat.CodeOf(err) == chat.Forbidden { // an earlier backup may need a key that the operator no longer has
		e.blame(err)
		return piece, false, nil
	}
	if err != nil || !usable {
		return piece, false, err
	}
	if err := e.cutAtDamage(ctx, &c); err != nil {
		return piece, false, err
	}
	want := &e.groups[e.group-1]
	hasAllEntries := want.broken == nil && c.index >= want.index
	reachesRequestedTime := !e.at.IsZero() && !c.until.Before(e.at)
	piece.Last, piece.Until = c.index, c.until
	piece.Complete = piece.Group == e.group && (hasAllEntries || reachesRequestedTime)
	if !piece.Complete {
		e.blame(c.broken)
	}
	return piece, true, nil
}

// checkParts returns the first damage in the parts of a snapshot.
func (e *examiner) checkParts(ctx context.Context, c *chain) error {
	if _, err := e.repo.openKey(c.key); err != nil {
		return err
	}
	check := func(ctx context.Context, part Part) (_ []byte, err error) {
		if e.effort == KnownDamage {
			return nil, e.catalog.damaged[c.stream.dir+part.Name]
		}
		return e.repo.check(ctx, c.stream.stored(part))
	}
	return inOrder(ctx, partsInFlight, c.stream.parts, check, func(_ Part, _ []byte, err error) error { return err })
}

// cutAtDamage ends a chain before its first damaged log segment.
func (e *examiner) cutAtDamage(ctx context.Context, c *chain) error {
	check := func(ctx context.Context, s section) ([]byte, error) {
		if e.effort == KnownDamage && e.catalog.damaged[s.at.name] == nil { // a marker does not say which Raft group's segment is damaged
			return nil, nil
		}
		return e.repo.check(ctx, s.at)
	}
	intact := 0
	err := inOrder(ctx, objectsInFlight, c.sections, check, func(_ section, _ []byte, err error) error {
		if err == nil {
			intact++
		}
		return err
	})
	if !isCorruption(err) {
		return err
	}
	e.blame(err)
	c.cutBefore(intact)
	return nil
}
