package move

import (
	"bytes"
	"cmp"
	"math"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// keyBytesMax is far above the key of any row, and below what the store takes.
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

// open reads the content of a row, which is valid until the next call of r.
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
	// A page of an older view could bring back what a later page has changed.
	if err != nil || c.To.Pages != state.At.Pages+1 || c.To.Index < state.At.Index {
		s.EraseCommand()
		return res, err
	}
	if slices.ContainsFunc(c.Rows, s.unfit) {
		s.EraseCommand()
		return fsm.Refuse(chat.Invalid, "a received row is corrupt, or belongs to a slot that is not being moved"), nil
	}
	var replaced spans
	for _, r := range c.Rows {
		if err := s.put(r, &state, &replaced); err != nil {
			return res, err
		}
	}
	replaced.erase(s.Tx) // the source has erased some of these, and does not say which
	state.At = c.To
	return res, s.set(moveKey(s.Group, rowState), fsm.Write(nil, state))
}

// unfit reports whether a row must not be taken. Heads and marks have to be read here; all others are just bytes.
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

// put writes a row to its final key.
func (s step) put(r Row, state *State, replaced *spans) error {
	key := inGroup(s.Group, r.Key)
	s.tellFile(key)
	if bytes.Compare(r.Key, state.At.Row) < 0 { // else the copy comes here for the first time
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
		return s.W.Delete(key)
	}
	state.Sum.add(r.Key, r.Value[:len(r.Value)-fsm.SumBytes])
	if r.Key[0] != fsm.AreaMark {
		return s.W.Set(key, r.Value)
	}
	// A member's row in a feed is as new as its head, so the activation need not touch the many marks of members. Those of former
	// members stand alone, and are sorted by user: they are listed for it.
	former, err := s.stampMark(key, r.Value)
	if former && err == nil {
		err = s.set(append(moveKey(s.Group, rowFormer), r.Key...), nil)
	}
	return err
}

// stampMark writes a mark with the present index, and reports whether it is a former member's.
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
		return fsm.Refuse(chat.Corrupt, "the checksum of the received rows does not match the source Raft group's"), nil
	}
	if err := cmp.Or(s.stampHeads(), s.stampFormer(), s.W.Delete(moveKey(s.Group, rowState))); err != nil {
		return res, err
	}
	s.Erase(moveKey(s.Group, 0), moveKey(s.Group, 0xff))
	h := *s.Holding()
	h.Step, h.Served = fsm.Activated, h.Served.Union(h.Slots)
	if c.Clock >= s.Index {
		h.Base = max(h.Base, c.Clock-s.Index+1)
	}
	return res, s.Hold(&h)
}

// stampHeads gives the heads that have arrived the present index. Readers tell by it what is new in this group.
func (s step) stampHeads() error {
	var stamped []Row
	err := fsm.ScanSlots(s.W, s.Group, fsm.AreaFeed, &s.Holding().Slots, func(key, val []byte) error {
		var head rows.Head
		err := rows.Decode(key, val, &head)
		head.Index, head.CardIndex = s.Index, s.Index
		stamped = append(stamped, Row{slices.Clone(key), rows.Append(nil, &head)})
		return err
	})
	for _, r := range stamped {
		err = cmp.Or(err, s.set(r.Key, r.Value))
	}
	return err
}

// stampFormer does the same for the marks of former members.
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
		if err := cmp.Or(err, s.W.Delete(item)); err != nil {
			return err
		}
	}
	return nil
}
