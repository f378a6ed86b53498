package meta

import (
	"fmt"
	"math"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
)

// BeginMove starts moving slots from one Raft group to another. A retry while the move is in progress succeeds without
// effect.
type BeginMove struct {
	From, To shard.GroupID
	Slots    shard.SlotSet
}

// AbortMove requests that a slot move be aborted, or all moves if ID is 0. A move is not aborted if its target Raft group has
// already started serving the slots.
type AbortMove struct{ ID uint64 }

// SwitchMove assigns the slots of a move to the target group in the placement map. The command is proposed after the target
// group has started serving the slots.
type SwitchMove struct{ ID uint64 }

// EndMove removes a slot move from the placement map, after the source and the target Raft group have deleted the rows that
// they no longer need.
type EndMove struct{ ID uint64 }

// PauseMoves pauses or resumes slot moves. While they are paused, copying stops and new moves are rejected.
type PauseMoves struct{ Paused bool }

// Tag implements [fsm.Command].
func (BeginMove) Tag() fsm.Tag { return fsm.TagBeginMove }

// Tag implements [fsm.Command].
func (AbortMove) Tag() fsm.Tag { return fsm.TagAbortMove }

// Harmless implements [fsm.SometimesHarmless]. Without an ID, it aborts all slot moves, whenever they began.
func (c AbortMove) Harmless() bool { return c.ID != 0 }

// Tag implements [fsm.Command].
func (SwitchMove) Tag() fsm.Tag { return fsm.TagSwitchMove }

// Tag implements [fsm.Command].
func (EndMove) Tag() fsm.Tag { return fsm.TagEndMove }

// Tag implements [fsm.Command].
func (PauseMoves) Tag() fsm.Tag { return fsm.TagPauseMoves }

// AppendBody implements [fsm.Command].
func (c BeginMove) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// AppendBody implements [fsm.Command].
func (c AbortMove) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// AppendBody implements [fsm.Command].
func (c SwitchMove) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// AppendBody implements [fsm.Command].
func (c EndMove) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// AppendBody implements [fsm.Command].
func (c PauseMoves) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *BeginMove) Walk(f *fsm.Codec) {
	fsm.Uint(f, 1, &c.From, math.MaxUint32)
	fsm.Uint(f, 2, &c.To, math.MaxUint32)
	fsm.Slots(f, 3, &c.Slots)
}

// Walk implements [fsm.Walker].
func (c *AbortMove) Walk(f *fsm.Codec) { fsm.Uint(f, 1, &c.ID, math.MaxUint64) }

// Walk implements [fsm.Walker].
func (c *SwitchMove) Walk(f *fsm.Codec) { fsm.Uint(f, 1, &c.ID, math.MaxUint64) }

// Walk implements [fsm.Walker].
func (c *EndMove) Walk(f *fsm.Codec) { fsm.Uint(f, 1, &c.ID, math.MaxUint64) }

// Walk implements [fsm.Walker].
func (c *PauseMoves) Walk(f *fsm.Codec) { fsm.Bool(f, 1, &c.Paused) }

func readMoves(r fsm.Reader) (moves []shard.Move, paused bool, err error) {
	val, _, err := get(r, key(rowMoves, ""))
	if err != nil {
		return nil, false, err
	}
	moves, paused, err = shard.DecodeMoves(val)
	return moves, paused, corrupt(err)
}

// applyMoves applies a command that changes the slot moves. A command for a move that has already ended has no effect.
func applyMoves(w fsm.Writer, cmd fsm.Command) (res fsm.Result, changed bool, err error) {
	m, _, err := Read(w)
	if err != nil {
		return res, false, err
	}
	was := shard.AppendMoves(nil, m.Moves, m.MovesPaused)
	find := func(id uint64) int { return slices.IndexFunc(m.Moves, func(mv shard.Move) bool { return mv.ID == id }) }
	switch d := cmd.(type) {
	case BeginMove:
		res = beginMove(m, &d)
	case PauseMoves:
		m.MovesPaused = d.Paused
	case AbortMove:
		for i := range m.Moves {
			if mv := &m.Moves[i]; (d.ID == 0 || d.ID == mv.ID) && mv.State == shard.MoveCopying {
				mv.State = shard.MoveAborting
			}
		}
	case SwitchMove:
		if i := find(d.ID); i >= 0 && m.Moves[i].State != shard.MoveSwitched {
			err = switchMove(w, m, &m.Moves[i])
		}
	case EndMove:
		if i := find(d.ID); i >= 0 && m.Moves[i].State == shard.MoveCopying {
			res = fsm.Refuse(chat.Invalid, "a slot move cannot end while it is still copying: first assign its slots to the target group, or abort the move")
		} else if i >= 0 {
			m.Moves = slices.Delete(m.Moves, i, i+1)
		}
	}
	now := shard.AppendMoves(nil, m.Moves, m.MovesPaused)
	if err != nil || slices.Equal(now, was) {
		return res, false, err
	}
	return res, true, set(w, key(rowMoves, ""), now)
}

func beginMove(m *shard.Map, d *BeginMove) fsm.Result {
	_, hasTarget := m.Group(d.To)
	ofSource, sourceMoves := m.MoveOf(d.From)
	_, targetMoves := m.MoveOf(d.To)
	switch {
	case d.From == d.To || d.From == shard.Meta || d.To == shard.Meta || d.Slots.Len() == 0:
		return fsm.Refuse(chat.Invalid, "a slot move needs at least one slot and two different Raft groups, neither of which is group 0")
	case !hasTarget:
		return fsm.Refuse(chat.NotFound, "the Raft group does not exist")
	case sourceMoves && ofSource.To == d.To && ofSource.Slots == d.Slots && ofSource.State != shard.MoveAborting:
		return fsm.Result{}
	case d.Slots.Minus(m.SlotsOf(d.From)).Len() > 0:
		return fsm.Refuse(chat.Conflict, "some of these slots do not belong to the source Raft group")
	case m.MovesPaused:
		return fsm.Refuse(chat.Busy, "slot moves are paused")
	case sourceMoves || targetMoves:
		return fsm.Refuse(chat.Busy, "the source or target Raft group is already involved in another slot move")
	case len(m.Moves) == m.MovesMax():
		return fsm.Refuse(chat.Busy, fmt.Sprintf("the limit of %d concurrent slot moves has been reached: wait until one finishes", m.MovesMax()))
	}
	m.Moves = append(m.Moves, shard.Move{ID: m.Epoch + 1, From: d.From, To: d.To, Slots: d.Slots, State: shard.MoveCopying})
	return fsm.Result{}
}

func switchMove(w fsm.Writer, m *shard.Map, mv *shard.Move) error {
	mv.State = shard.MoveSwitched
	table := m.SlotTable()
	for s := range mv.Slots.All() {
		table[s] = mv.To
	}
	return set(w, key(rowSlots, ""), shard.AppendSlots(nil, 1, table))
}
