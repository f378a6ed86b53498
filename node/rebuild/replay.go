package rebuild

import (
	"context"
	"fmt"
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

// loadGroup installs a Raft group's snapshot, replays the log entries that follow the snapshot, and returns the group's
// resulting feature level. If the function `held` is not nil, loadGroup calls it for each log index at which the group
// has a record of the slots (hash ranges of IDs) that it owns.
func loadGroup(ctx context.Context, src Source, state *store.GroupState, held func(index uint64, h *fsm.SlotOwnership) error) (fsm.Level, error) {
	in, err := state.NewInstall()
	if err != nil {
		return 0, err
	}
	defer in.Abort()
	if err := src.Snapshot(ctx, state.ID(), writer{ctx, in}); err != nil {
		return 0, err
	}
	if err := in.Commit(); err != nil {
		return 0, err
	}
	r := newReplayer(state)
	after, _ := state.Applied()
	if err := r.tell(held); err != nil {
		return 0, err
	}
	err = src.Tail(ctx, state.ID(), after, func(e Entry) error {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := r.apply(e); err != nil {
			return err
		}
		return r.tell(held)
	})
	if err != nil {
		return 0, err
	}
	return r.level()
}

// writer passes data to a snapshot that is being installed. Writes fail once the writer's context is canceled.
type writer struct {
	ctx context.Context //nolint:containedctx // io.Writer's Write method has no context parameter
	in  *store.Install
}

// Write implements [io.Writer].
func (w writer) Write(p []byte) (int, error) {
	if err := w.ctx.Err(); err != nil {
		return 0, err
	}
	return w.in.Write(p)
}

// replayer applies log entries to a Raft group's state, as a replica would.
type replayer struct {
	state   *store.GroupState
	machine fsm.Machine
}

func newReplayer(state *store.GroupState) replayer {
	return replayer{state, fsm.New(uint32(state.ID()), conv.New(), user.New(), move.New(), webhook.New())}
}

func (r replayer) apply(e Entry) error {
	if index, _ := r.state.Applied(); e.Index <= index {
		return chat.Plain(op, chat.Corrupt, fmt.Sprintf("the log of Raft group %d is out of order: entry %d follows entry %d", r.state.ID(), e.Index, index), nil)
	}
	b := r.state.Begin()
	defer b.Close()
	if e.Batch != nil {
		if err := r.machine.Replay(b, e.Index, e.Batch); err != nil {
			return fmt.Errorf("replay entry %d of Raft group %d: %w", e.Index, r.state.ID(), err)
		}
	}
	return b.Commit(e.Index, e.Term)
}

func (r replayer) tell(held func(index uint64, h *fsm.SlotOwnership) error) error {
	if held == nil {
		return nil
	}
	b := r.state.Begin()
	defer b.Close()
	h, err := fsm.ReadHolding(b, uint32(r.state.ID()))
	if err != nil || h == nil {
		return err
	}
	index, _ := r.state.Applied()
	return held(index, h)
}

func (r replayer) level() (fsm.Level, error) {
	b := r.state.Begin()
	defer b.Close()
	return r.machine.Level(b)
}

// add applies a command that the restore itself generated, as if the command were the next entry of the Raft log.
func (r replayer) add(cmd fsm.Command) error {
	var w fsm.BatchWriter
	w.Add(chat.Salt{}, fsm.Encode(nil, cmd))
	index, term := r.state.Applied()
	return r.apply(Entry{Index: index + 1, Term: max(term, 1), Batch: w.Finish(fsm.Stamp{TimeMS: time.Now().UnixMilli()})})
}

// replaceLost recreates lost Raft groups as empty groups. Users whose accounts were in the lost groups are still
// members of conversations in other groups. The names of these users are therefore reserved. Otherwise anyone could
// register such a name and read that user's conversations.
func replaceLost(groups []*store.GroupState, lost, slots []shard.GroupID, level fsm.Level) error {
	if len(lost) == 0 {
		return nil
	}
	fresh := make(map[shard.GroupID]replayer)
	for _, g := range lost {
		fresh[g] = newReplayer(groups[g-1])
		if err := fresh[g].add(fsm.RaiseLevel{To: level}); err != nil {
			return err
		}
	}
	for _, g := range groups {
		err := eachMember(g, func(u chat.UserID) error {
			if home, ok := fresh[slots[shard.SlotOf(string(u))]]; ok && user.ValidName(u) {
				return home.add(user.Register{User: u}) // has no effect if the name is already reserved
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// eachMember calls fn once for each user who has a read position in the Raft group.
func eachMember(state *store.GroupState, fn func(chat.UserID) error) error {
	v, err := state.View()
	if err != nil {
		return err
	}
	defer v.Close() //nolint:errcheck // a view is read-only, so a failed Close loses no data
	var last chat.UserID
	g := uint32(state.ID())
	return v.Scan(fsm.AppendPrefix(nil, g, fsm.AreaMark), fsm.AppendPrefix(nil, g, fsm.AreaMark+1), false, func(key, _ []byte) (bool, error) {
		u, _, ok := fsm.CutUser(key[fsm.GroupBytes+1:])
		if !ok || string(u) == string(last) {
			return true, nil
		}
		last = chat.UserID(u)
		return true, fn(last)
	})
}
