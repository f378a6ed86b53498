package shard

import (
	"fmt"
	"math"

	"google.golang.org/protobuf/encoding/protowire"
)

// movesMax is the most slot moves that a map can list, because each Raft group is involved in at most one.
const movesMax = GroupsMax / 2

// MovesMax returns how many slot moves may run concurrently. Releases before feature level 6 cannot decode a map with more than four.
func (m *Map) MovesMax() int {
	if m.Level < 6 {
		return 4
	}
	return movesMax
}

// MoveState is the state of a slot move as recorded by the meta group. The source and target Raft groups may already be
// one step ahead of the recorded state.
type MoveState uint8

// The states of a slot move.
const (
	MoveCopying  MoveState = 1 // the source owns the slots
	MoveSwitched MoveState = 2 // the target owns the slots, and the source is deleting its rows
	MoveAborting MoveState = 3 // the move is being aborted, unless the target has already started serving the slots
)

// Move is a transfer of slots from one Raft group to another. It stays in the map until both groups have deleted the
// rows that they no longer need.
type Move struct {
	ID       uint64 // the epoch of the first map that contained the move
	From, To GroupID
	Slots    SlotSet
	State    MoveState
}

// MoveStatus is the progress of a slot move, as reported by the leader of its source group.
type MoveStatus struct {
	ID         uint64  `json:"id"`
	From       GroupID `json:"from"`
	To         GroupID `json:"to"`
	Slots      int     `json:"slots"`
	Step       string  `json:"step"`                  // beginning, copying, paused, frozen, switching, aborting or cleaning
	Bytes      int64   `json:"bytes,omitempty"`       // size of the rows that the target has received
	BytesTotal int64   `json:"bytes_total,omitempty"` // size of all rows of the slots; 0 until they have been counted
	PauseMS    int64   `json:"pause_ms,omitempty"`    // how long writes to the slots were paused for the change of owner
	Waits      string  `json:"waits,omitempty"`       // why the move is blocked, if it is

	Rate    int64 `json:"rate,omitempty"`    // bytes copied per second, on average since the copy began or resumed
	Backlog int   `json:"backlog,omitempty"` // changed rows that wait in the journal; 0 while the target keeps up
}

// MoveOf returns the slot move in which a group is the source or the target, if there is one.
func (m *Map) MoveOf(g GroupID) (*Move, bool) {
	for i := range m.Moves {
		if mv := &m.Moves[i]; mv.From == g || mv.To == g {
			return mv, true
		}
	}
	return nil, false
}

// SlotsOf returns the slots that the map assigns to a group.
func (m *Map) SlotsOf(g GroupID) SlotSet {
	if int64(g) >= int64(len(m.sets)) {
		return SlotSet{}
	}
	return m.sets[g]
}

func (m *Map) checkMoves() error {
	busy := make(map[GroupID]bool, 2*len(m.Moves))
	for i := range m.Moves {
		mv := &m.Moves[i]
		holder := mv.From
		if mv.State == MoveSwitched {
			holder = mv.To
		}
		switch {
		case i >= movesMax || mv.ID == 0 || mv.State < MoveCopying || mv.State > MoveAborting:
			return fmt.Errorf("%w: the slot move with ID %d is invalid", errMap, mv.ID)
		case mv.From == mv.To || min(mv.From, mv.To) == Meta || int64(max(mv.From, mv.To)) >= int64(len(m.Groups)) || busy[mv.From] || busy[mv.To]:
			return fmt.Errorf("%w: invalid source or target group in slot move %d", errMap, mv.ID)
		case mv.Slots.Len() == 0 || mv.Slots.Minus(m.SlotsOf(holder)).Len() > 0:
			return fmt.Errorf("%w: slot move %d lists no slots, or lists slots that the map assigns to another Raft group", errMap, mv.ID)
		}
		busy[mv.From], busy[mv.To] = true, true
	}
	return nil
}

// AppendMoves appends the encoding of the slot moves and the paused flag. It appends nothing if there are no moves and
// paused is false.
func AppendMoves(dst []byte, moves []Move, paused bool) []byte {
	for i := range moves {
		mv := &moves[i]
		b := appendUint(appendUint(appendUint(nil, 1, mv.ID), 2, uint64(mv.From)), 3, uint64(mv.To))
		b = appendUint(appendString(b, 4, string(mv.Slots.Append(nil))), 5, uint64(mv.State))
		dst = appendString(dst, 1, string(b))
	}
	if paused {
		dst = appendUint(dst, 2, 1)
	}
	return dst
}

// DecodeMoves decodes the output of [AppendMoves].
func DecodeMoves(b []byte) (moves []Move, paused bool, err error) {
	err = EachField(b, func(num protowire.Number, v uint64, data []byte) error {
		switch {
		case num == 1 && len(moves) == movesMax:
			return fmt.Errorf("%w: too many slot moves", errMap)
		case num == 1:
			mv, err := decodeMove(data)
			moves = append(moves, mv)
			return err
		case num == 2:
			paused = v != 0
		}
		return nil
	})
	return moves, paused, err
}

func decodeMove(b []byte) (mv Move, err error) {
	err = EachField(b, func(num protowire.Number, v uint64, data []byte) (err error) {
		switch num {
		case 1:
			mv.ID = v
		case 2:
			mv.From = GroupID(min(v, math.MaxUint16))
		case 3:
			mv.To = GroupID(min(v, math.MaxUint16))
		case 4:
			mv.Slots, err = DecodeSlotSet(data)
		case 5:
			mv.State = MoveState(min(v, math.MaxUint8))
		}
		return err
	})
	return mv, err
}
