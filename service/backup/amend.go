package backup

import (
	"crypto/rand"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/move"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/fsm/webhook"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

func newMachine(g shard.GroupID) fsm.Machine {
	return fsm.New(uint32(g), conv.New(), user.New(), move.New(), webhook.New())
}

// RoutedCommand is a command that the restore of one Raft group needs in another.
type RoutedCommand struct {
	Slot    shard.Slot
	Command []byte
	Revokes string // what the command revokes; if empty, its rejection does not matter
	Last    bool   // it must follow the commands without this flag
}

// NewRoutedCommand returns a command for the Raft group of a key.
func NewRoutedCommand(key, revokes string, c fsm.Command) RoutedCommand {
	return RoutedCommand{Slot: shard.SlotOf(key), Command: fsm.Encode(nil, c), Revokes: revokes}
}

// RoutedByGroup returns the commands of each Raft group in the order in which they must run. slots has the group of each slot.
func RoutedByGroup(all []RoutedCommand, slots []shard.GroupID) map[shard.GroupID][]RoutedCommand {
	sorted := map[shard.GroupID][]RoutedCommand{}
	for _, last := range []bool{false, true} {
		for _, e := range slices.DeleteFunc(slices.Clone(all), func(e RoutedCommand) bool { return e.Last != last }) {
			sorted[slots[e.Slot]] = append(sorted[slots[e.Slot]], e)
		}
	}
	return sorted
}

// ApplyRouted applies commands to a restored Raft group.
func ApplyRouted(state *store.GroupState, list []RoutedCommand) (_ Amendment, err error) {
	a := newAmending(state, time.Now)
	for i := 0; i < len(list) && err == nil; i++ {
		if e := list[i]; e.Revokes != "" {
			err = a.revokeEncoded(e.Revokes, e.Command)
		} else if a.first(string(e.Command)) {
			_, err = a.applyEncoded(e.Command)
		}
	}
	return a.Amendment, err
}

// amending applies commands of its own to a restored Raft group.
type amending struct {
	Amendment
	group   uint32
	state   *store.GroupState
	machine fsm.Machine
	now     func() time.Time
	tried   map[string]bool
}

func newAmending(state *store.GroupState, now func() time.Time) *amending {
	return &amending{group: uint32(state.ID()), state: state, machine: newMachine(state.ID()), now: now, tried: map[string]bool{}}
}

func (a *amending) note(text string) { a.Notes = append(a.Notes, text) }

// first reports whether this deletion is seen for the first time. A slot that was being moved can appear in two groups of the backup.
func (a *amending) first(what string) bool {
	was := a.tried[what]
	a.tried[what] = true
	return !was
}

// apply applies a command as the next log entry and reports whether it was accepted. A rejected command changes nothing.
func (a *amending) apply(c fsm.Command) (bool, error) { return a.applyEncoded(fsm.Encode(nil, c)) }

func (a *amending) applyEncoded(command []byte) (bool, error) {
	var w fsm.BatchWriter
	var salt chat.Salt
	_, _ = rand.Read(salt[:]) // never fails
	w.Add(salt, command)
	index, term := a.state.Applied()
	b := a.state.Begin()
	results, err := a.machine.Apply(b, index+1, w.Finish(fsm.Stamp{TimeMS: a.now().UnixMilli()}), nil)
	if err != nil || results[0].Refused() {
		b.Close()
		a.machine.Reset()
		return false, err
	}
	return true, b.Commit(index+1, term)
}

// revoke applies a command that needs no actor, and tells the operator if it is rejected.
func (a *amending) revoke(what string, c fsm.Command) error {
	return a.revokeEncoded(what, fsm.Encode(nil, c))
}

func (a *amending) revokeEncoded(what string, command []byte) error {
	if !a.first(what + string(command)) {
		return nil
	}
	ok, err := a.applyEncoded(command)
	if ok {
		a.Revocations++
	} else if err == nil {
		a.note(what + " was revoked after the restore point, but will reappear: revoke it again")
	}
	return err
}
