package rebuild

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/move"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/fsm/webhook"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// loadGroup installs a Raft group's snapshot, replays the log entries that follow the snapshot, and returns the group's
// resulting feature level. It calls the function `held` for each log index at which the group
// has a record of the slots (hash ranges of IDs) that it owns.
func loadGroup(ctx context.Context, src Source, state *store.GroupState, held func(index uint64, h *fsm.SlotOwnership)) (fsm.Level, error) {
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
	tell := func(index uint64) {
		if h := state.Holding(); h != nil {
			held(index, h)
		}
	}
	tell(after)
	err = src.Tail(ctx, state.ID(), after, func(e Entry) error {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := r.apply(e); err != nil {
			return err
		}
		tell(e.Index)
		return nil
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

// copyState writes the snapshot of a Raft group in another store. If the destination is a store too, it links the tables instead.
func copyState(ctx context.Context, from *store.GroupState, to io.Writer) error {
	if t, ok := to.(tee); ok {
		to = t.Writer
	}
	if w, ok := to.(writer); ok {
		return w.in.CopyFrom(ctx, from)
	}
	return sendRows(from, to)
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

// reserveOrphans returns the commands that reserve the names of a Raft group's members whose accounts were in lost slots. Otherwise anyone
// could register such a name and read that user's conversations.
func reserveOrphans(state *store.GroupState, lost *shard.SlotSet) (all []backup.RoutedCommand, _ error) {
	var last chat.UserID
	g := uint32(state.ID())
	err := withView(state, func(v *store.View) error {
		return v.Scan(fsm.AppendPrefix(nil, g, fsm.AreaMark), fsm.AppendPrefix(nil, g, fsm.AreaMark+1), false, func(key, _ []byte) (bool, error) {
			if u, _, ok := fsm.CutUser(key[fsm.GroupBytes+1:]); ok && string(u) != string(last) {
				if last = chat.UserID(u); lost.Has(shard.SlotOfBytes(u)) && user.ValidName(last) {
					all = append(all, backup.NewRoutedCommand(string(last), "", user.Register{User: last}))
				}
			}
			return true, nil
		})
	})
	return all, err
}
