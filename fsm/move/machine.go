package move

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/shard"
)

// Machine applies the commands of slot moves. It has no in-memory state.
type Machine struct {
	watcher func(fsm.SlotChange)
	files   func(rows.FileKey)
	members MemberWatcher
}

// MemberWatcher is told whether a user is a member of a conversation as of a Raft log index. It must not retain the IDs.
type MemberWatcher func(group shard.GroupID, index uint64, user, conv []byte, member bool)

// New returns a Machine without callbacks. Use [Machine.Watch] or [Machine.WatchFiles] to add them.
func New() Machine { return Machine{} }

// Watch returns a Machine that calls fn for each step of a slot move. fn is called on every replica before the step is
// visible in a view, and must not block. It is not called for steps that a replica receives as part of a snapshot.
func (m Machine) Watch(fn func(fsm.SlotChange)) Machine {
	m.watcher = fn
	return m
}

// WatchFiles returns a Machine that calls fn for each metadata row of an uploaded file that a slot move imports or deletes. The
// rules of [Machine.Watch] apply.
func (m Machine) WatchFiles(fn func(rows.FileKey)) Machine {
	m.files = fn
	return m
}

// WatchMembers returns a Machine that calls fn for each read state row that a slot move imports. The rules of [Machine.Watch] apply.
func (m Machine) WatchMembers(fn MemberWatcher) Machine {
	m.members = fn
	return m
}

var _ fsm.SlotPart = Machine{}

// Reset implements [fsm.Part].
func (Machine) Reset() {}

// End implements [fsm.Part].
func (Machine) End(*fsm.Tx) error { return nil }

// Raise implements [fsm.Part]. It rejects a change of the feature level during a slot move, so that a group never mixes
// rows of two levels.
func (Machine) Raise(tx *fsm.Tx, _ fsm.Level) (fsm.Result, error) {
	if tx.Holding().Moving() {
		return fsm.Refuse(chat.Busy, "the Raft group is involved in a slot move: try again when it has finished"), nil
	}
	return fsm.Result{}, nil
}

// SlotsChanged implements [fsm.SlotPart].
func (m Machine) SlotsChanged(_ *fsm.Tx, c fsm.SlotChange) error {
	if m.watcher != nil {
		m.watcher(c)
	}
	return nil
}

// step is the context in which one command of a slot move is applied.
type step struct {
	Machine
	*fsm.Tx
}

var rules = fsm.MustRules(
	fsm.RuleOfPointer(step.begin),
	fsm.RuleOfPointer(step.advance),
	fsm.RuleOfPointer(step.importRows),
	fsm.RuleOfPointer(step.activate),
	fsm.RuleOfPointer(step.drop),
)

// Check returns an error unless body is a valid encoding of the slot move command with the given tag.
func Check(tag fsm.Tag, body []byte) error {
	_, err := rules.Decode(tag, body)
	return err
}

// Apply implements [fsm.Part].
func (m Machine) Apply(tx *fsm.Tx, tag fsm.Tag, body []byte) (fsm.Result, error) {
	res, err := rules.Apply(step{m, tx}, tag, body)
	if err != nil || res.Refused() {
		return res, err
	}
	state, err := readState(tx)
	return fsm.Result{Data: fsm.Write(nil, state)}, err
}

// at reports whether the Raft group is at one of the given steps of the slot move. If the group is at another step, the caller
// should return res as the command's result.
func (s step) at(move uint64, steps ...fsm.Step) (res fsm.Result, ok bool) {
	h := s.Holding()
	if h == nil || h.Move != move {
		return fsm.Refuse(chat.Expired, "the Raft group is not involved in this slot move"), false
	}
	return res, slices.Contains(steps, h.Step)
}

func (s step) begin(c *Begin) (fsm.Result, error) {
	was := s.Holding()
	if was != nil && c.Move <= was.Move {
		res, _ := s.at(c.Move)
		return res, nil
	}
	if c.Step == fsm.Cleaned && c.Move != 0 && !was.Moving() {
		h := fsm.SlotOwnership{Served: c.Held, Move: c.Move, Step: c.Step, Slots: c.Slots}
		if was != nil {
			h.Served, h.Base = was.Served, was.Base
		}
		return fsm.Result{}, s.Hold(&h)
	}
	sends := c.Step == fsm.Sending && c.Slots.Minus(c.Held).Len() == 0
	receives := c.Step == fsm.Receiving && c.Slots.Minus(c.Held) == c.Slots
	listed, err := rows.HasFeeds(s.W, s.Group)
	switch {
	case err != nil:
		return fsm.Result{}, err
	case c.Move == 0 || !sends && !receives:
		return fsm.Refuse(chat.Invalid,
			"invalid slot move: it needs an ID, and a Raft group can only send slots that it owns and receive slots that it does not own"), nil
	case was.Moving():
		return fsm.Refuse(chat.Busy, "the Raft group has not finished its previous slot move"), nil
	case was != nil && was.Served != c.Held:
		return fsm.Refuse(chat.Invalid, "the slots that the Raft group owns do not match the placement map"), nil
	case !listed: // the backfill job would modify the rows of hidden and frozen slots too
		return fsm.Refuse(chat.Busy, "the Raft group is still indexing existing conversations after an upgrade"), nil
	}
	h := fsm.SlotOwnership{Served: c.Held, Move: c.Move, Step: c.Step, Slots: c.Slots}
	if was != nil {
		h.Base = was.Base
	}
	return fsm.Result{}, s.Hold(&h)
}

// follows maps each step to the steps that may follow it through an [Advance] command.
var follows = map[fsm.Step][]fsm.Step{
	fsm.Sending:   {fsm.Frozen, fsm.Thawed},
	fsm.Frozen:    {fsm.Released, fsm.Thawed},
	fsm.Receiving: {fsm.Aborted},
	fsm.Released:  {fsm.Cleaned},
	fsm.Thawed:    {fsm.Cleaned},
	fsm.Aborted:   {fsm.Cleaned},
}

func (s step) advance(c *Advance) (fsm.Result, error) {
	if !slices.Contains(follows[c.From], c.To) {
		return fsm.Refuse(chat.Invalid, "unknown step of a slot move"), nil
	}
	if res, ok := s.at(c.Move, c.From); !ok {
		return res, nil
	}
	h := *s.Holding()
	switch h.Step = c.To; h.Step {
	case fsm.Frozen:
		h.Served = h.Served.Minus(h.Slots)
	case fsm.Thawed:
		h.Served = h.Served.Union(h.Slots)
	}
	return fsm.Result{}, s.Hold(&h)
}

func (s step) drop(c *Drop) (fsm.Result, error) {
	if res, ok := s.at(c.Move, fsm.Sending, fsm.Released, fsm.Thawed, fsm.Aborted); !ok {
		s.EraseCommand() // the keys in the command contain user IDs
		return res, nil
	}
	keys := make([][]byte, len(c.Keys))
	for i, k := range c.Keys {
		if keys[i] = inGroup(s.Group, k); !s.Holding().Hides(keys[i]) {
			return fsm.Refuse(chat.Invalid, "cannot delete a row of a slot that the Raft group still serves"), nil
		}
	}
	var gone spans
	for _, key := range keys {
		if err := s.W.Delete(key); err != nil {
			return fsm.Result{}, err
		}
		gone.add(key)
		s.tellFile(key)
	}
	gone.erase(s.Tx)
	return fsm.Result{}, nil
}

// tellMember takes a key without the group prefix.
func (s step) tellMember(key []byte, member bool) {
	if s.members != nil && key[0] == fsm.AreaMark {
		user, conv, _ := fsm.CutUser(key[1:])
		s.members(shard.GroupID(s.Group), s.Index, user, conv, member)
	}
}

func (m Machine) tellFile(key []byte) {
	if m.files == nil || key[fsm.GroupBytes] != fsm.AreaFile {
		return
	}
	if file, err := rows.FileKeyAtEnd(key); err == nil {
		m.files(file)
	}
}
