package move

import (
	"bytes"
	"math"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// keyBytesMax limits the key of an imported row. The limit is far above the length of any valid key, and below the store's
// limit.
const keyBytesMax = 2 << 10

func readState(tx *fsm.Tx) (state State, err error) {
	if state.Step = tx.Holding().Step; state.Step != fsm.Receiving {
		return state, nil
	}
	body, ok, err := open(tx.W, moveKey(tx.Group, rowState))
	if err != nil || !ok {
		return state, err
	}
	return fsm.Read[State](body)
}

// open reads a row and verifies its checksum. The returned content is valid until the next call on r.
func open(r fsm.Reader, key []byte) (content []byte, ok bool, err error) {
	val, ok, err := r.Get(key)
	if err != nil || !ok {
		return nil, false, err
	}
	content, err = fsm.VerifyChecksum(key, val)
	return content, err == nil, err
}

func (s step) set(key, content []byte) error {
	return s.W.Set(key, fsm.AppendChecksum(key, slices.Clip(content)))
}

func (s step) importRows(c *Import) (fsm.Result, error) {
	res, ok := s.at(c.Move, fsm.Receiving)
	if !ok {
		s.EraseCommand()
		return res, nil
	}
	state, err := readState(s.Tx)
	// Ignore pages that are out of order. A page of rows that was read from an older snapshot of the source group could undo
	// changes that a later page has delivered.
	if err != nil || c.To.Pages != state.At.Pages+1 || c.To.Index < state.At.Index {
		s.EraseCommand()
		return res, err
	}
	if slices.ContainsFunc(c.Rows, s.unfit) {
		s.EraseCommand()
		return fsm.Refuse(chat.Invalid, "a row received in a slot move is corrupt, or belongs to a slot that is not being moved"), nil
	}
	var replaced spans
	for _, r := range c.Rows {
		if err := s.put(r, &state, &replaced); err != nil {
			return res, err
		}
	}
	replaced.erase(s.Tx) // the source may have purged the old values of these rows, and does not report which
	state.At = c.To
	return res, s.set(moveKey(s.Group, rowState), fsm.Write(nil, state))
}

// unfit reports whether an imported row must be rejected. A conversation's head row (its current state) and a member's read
// state row must be decodable, because the target Raft group rewrites them. For all other rows, only the slot, the key length
// and the checksum are checked.
func (s step) unfit(r Row) bool {
	slot, moves, _ := fsm.SlotOfRow(r.Key)
	if !moves || !s.Holding().Slots.Has(slot) || len(r.Key) > keyBytesMax {
		return true
	}
	var err error
	key := inGroup(s.Group, r.Key)
	switch {
	case len(r.Value) == 0:
	case r.Key[0] == fsm.AreaFeed:
		err = rows.Decode(key, r.Value, new(rows.Head))
	case r.Key[0] == fsm.AreaMark:
		err = rows.Decode(key, r.Value, new(rows.Mark))
	default:
		_, err = fsm.VerifyChecksum(key, r.Value)
	}
	return err != nil
}

// put writes an imported row to its final key and updates the checksum in state.
func (s step) put(r Row, state *State, replaced *spans) error {
	key := inGroup(s.Group, r.Key)
	s.tellFile(key)
	if bytes.Compare(r.Key, state.At.Row) < 0 { // only a key that the copy has already passed can have an old value
		old, had, err := open(s.W, key)
		if err != nil {
			return err
		}
		if had {
			state.Sum.remove(r.Key, old)
			replaced.add(key)
		}
	}
	if len(r.Value) == 0 {
		s.tellMember(r.Key, false)
		return s.W.Delete(key)
	}
	state.Sum.add(r.Key, r.Value[:len(r.Value)-fsm.SumBytes])
	if r.Key[0] != fsm.AreaMark {
		return s.W.Set(key, r.Value)
	}
	// For a current member, an item in the conversation list counts as changed whenever the conversation's head row (its
	// current state) changes. When the target starts serving the slots, it therefore need not update the many read state rows
	// of current members. It must update the rows of former members, whose items do not depend on the head row. Those rows are
	// sorted by user and not by slot, so their keys are recorded in a list here.
	former, err := s.stampMark(key, r.Value)
	s.tellMember(r.Key, !former)
	if former && err == nil {
		err = s.set(append(moveKey(s.Group, rowFormer), r.Key...), nil)
	}
	return err
}

// stampMark writes a read state row with the current Raft log index, and reports whether the row belongs to a former
// member.
func (s step) stampMark(key, val []byte) (former bool, err error) {
	var mark rows.Mark
	if err := rows.Decode(key, val, &mark); err != nil {
		return false, err
	}
	mark.Index = s.Index
	return mark.Role == chat.NoRole, s.set(key, rows.Append(nil, &mark))
}

func (s step) activate(c *Activate) (fsm.Result, error) {
	res, ok := s.at(c.Move, fsm.Receiving)
	if !ok {
		return res, nil
	}
	state, err := readState(s.Tx)
	if err != nil {
		return res, err
	}
	if state.Sum != c.Sum {
		return fsm.Refuse(chat.Corrupt, "the checksum of the rows received in a slot move does not match the checksum of the source Raft group's rows"), nil
	}
	if err := s.stampHeads(); err != nil {
		return res, err
	}
	if err := s.stampFormer(); err != nil {
		return res, err
	}
	if err := s.W.Delete(moveKey(s.Group, rowState)); err != nil {
		return res, err
	}
	s.Erase(moveKey(s.Group, 0), moveKey(s.Group, 0xff))
	h := *s.Holding()
	h.Step, h.Served = fsm.Activated, h.Served.Union(h.Slots)
	if c.Clock >= s.Index {
		h.Base = max(h.Base, c.Clock-s.Index+1)
	}
	return res, s.HoldIndexed(&h, c.Indexed)
}

// stampHeads updates the head row (the current state) of each conversation that a slot move has imported. It sets the Raft log
// index in the row to the current index. Readers use that index to find out what has changed in this Raft group.
func (s step) stampHeads() error {
	var stamped []Row
	err := fsm.ScanSlots(s.W, s.Group, fsm.AreaFeed, &s.Holding().Slots, func(key, val []byte) error {
		var head rows.Head
		err := rows.Decode(key, val, &head)
		head.Index, head.CardIndex = s.Index, s.Index
		stamped = append(stamped, Row{slices.Clone(key), rows.Append(nil, &head)})
		return err
	})
	for i := 0; i < len(stamped) && err == nil; i++ {
		err = s.set(stamped[i].Key, stamped[i].Value)
	}
	return err
}

// stampFormer updates the read state rows that a slot move has imported for former members of conversations. It sets the Raft
// log index in each of these rows to the target group's current index.
func (s step) stampFormer() error {
	list := moveKey(s.Group, rowFormer)
	listed, err := rows.Keys(s.W, list, moveKey(s.Group, rowFormer+1), math.MaxInt)
	if err != nil {
		return err
	}
	for _, item := range listed {
		key := inGroup(s.Group, item[len(list):])
		val, ok, err := s.W.Get(key)
		if ok && err == nil {
			_, err = s.stampMark(key, val)
		}
		if err != nil {
			return err
		}
		if err := s.W.Delete(item); err != nil {
			return err
		}
	}
	return nil
}
