package store

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/cockroachdb/pebble/v2"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store/rowbuf"
)

// GroupState is the state of one group. Begin and what follows from it, Drop
// and Install.Commit are called by one goroutine at a time; the rest by any.
type GroupState struct {
	s     *State
	id    shard.GroupID
	lower []byte // of the machine's keys
	upper []byte
	batch Batch // re-used: there is one at a time

	incoming incoming // its lock is taken before all others

	// Locks are taken in this order, behind State.flushMu.
	swapMu  sync.RWMutex // held alone while the whole range is replaced, shared while a view is taken
	writeMu sync.Mutex   // held while rows are added and while a layer is frozen
	mu      sync.Mutex   // guards the rest

	pos       position
	cfg       configuration
	holding   *fsm.SlotOwnership // as the rows have it
	heldAt    uint64             // the log index at which a batch last changed holding
	activity  *activity          // set with writeMu held as well
	users     *userFilter        // nil until a reader needs it
	changes   *changeLog         // nil unless readers use it
	revision  uint64             // rises whenever the visible rows change
	gen       uint64             // rises when the byte count of pos begins anew
	doubt     bool               // a snapshot was larger than the byte count of pos
	erased    []erased
	compacted uint64 // no table in use contains what was erased before this log index
	loads     uint64 // rises when all tables are replaced
	pins      []*TableSnapshot
	noted     bool   // the row of erased is in the tables
	dirty     bool   // something was committed since the last freeze
	active    *layer // nil when there are no rows; set with writeMu held as well
	end       rowbuf.Mark
	frozen    *layer // nil when there is none
	frozenSeq uint64 // number of the last layer that was frozen
	ingestSeq uint64 // and of the last whose rows may be in the tables
}

func openGroup(s *State, g shard.GroupID) (*GroupState, error) {
	if g == ^shard.GroupID(0) {
		return nil, fmt.Errorf("the Raft group ID %d is reserved for the state store's internal use", g)
	}
	gs := &GroupState{s: s, id: g, lower: machineLower(g)}
	_, gs.upper = groupSpan(g)
	gs.batch.g = gs
	if err := gs.load(); err != nil {
		return nil, fmt.Errorf("open state of group %d: %w", g, err)
	}
	return gs, nil
}

// readOwn reads the store's rows of the group from the tables.
func (g *GroupState) readOwn() (own storeRows, err error) {
	err = g.s.readRow(appliedKey(g.id), func(b []byte) (err error) {
		own.pos, err = readPosition(b)
		return err
	})
	if err != nil {
		return own, err
	}
	err = g.s.readRow(configurationKey(g.id), func(b []byte) (err error) {
		own.cfg, err = readConfiguration(b)
		return err
	})
	if err != nil {
		return own, err
	}
	err = g.s.readRow(erasedKey(g.id), func(b []byte) (err error) {
		own.erased, err = readErased(b)
		return err
	})
	return own, err
}

// load replaces what is in memory with what the tables have.
func (g *GroupState) load() error {
	own, err := g.readOwn()
	if err != nil {
		return err
	}
	holding, err := g.readHolding()
	if err != nil {
		return err
	}
	g.mu.Lock()
	g.pos, g.cfg, g.holding, g.erased, g.noted = own.pos, own.cfg, holding, own.erased, len(own.erased) > 0
	g.compacted = 0
	g.loads++
	g.gen++
	g.revision++
	g.dropChanges()
	g.activity, g.heldAt, g.users = newActivity(own.pos.index), 0, nil
	g.mu.Unlock()
	return nil
}

// readRow calls fn with the value of key, and not at all when there is none.
func (s *State) readRow(key []byte, fn func([]byte) error) error {
	val, closer, err := s.db.Get(key)
	if errors.Is(err, pebble.ErrNotFound) {
		return nil
	}
	if err != nil {
		return readError("read state", err)
	}
	return errors.Join(fn(val), closer.Close())
}

// ID is the group.
func (g *GroupState) ID() shard.GroupID { return g.id }

// Applied is the index and term of the last entry that the state contains.
func (g *GroupState) Applied() (index, term uint64) {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.pos.index, g.pos.term
}

// Configuration is the newest membership that was applied and the index of its
// entry; nil when there was none. The caller must not change it.
func (g *GroupState) Configuration() (data []byte, index uint64) {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.cfg.data, g.cfg.index
}

// Holding says which slots the group serves, as [View.Holding] does.
func (g *GroupState) Holding() *fsm.SlotOwnership {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.holding
}

// Drop removes the whole state of the group and is durable when it returns.
func (g *GroupState) Drop() error {
	g.incoming.mu.Lock()
	defer g.incoming.mu.Unlock()
	if err := g.discardIncoming(); err != nil {
		return err
	}
	return g.swap("drop group", func(span pebble.KeyRange) error {
		return g.s.db.Excise(context.Background(), span)
	})
}

// replace swaps the group's whole range for the given tables at once.
func (g *GroupState) replace(paths []string) error {
	return g.swap("install state", func(span pebble.KeyRange) error {
		_, err := g.s.db.IngestAndExcise(context.Background(), paths, nil, nil, span)
		return err
	})
}

// swap calls fn, which changes all tables of the group at once, and forgets what
// was in memory. No memtable has rows, so the change is durable when fn returns.
func (g *GroupState) swap(op string, fn func(pebble.KeyRange) error) error {
	if err := g.s.fatal.Err(); err != nil {
		return err
	}
	g.s.flushMu.Lock()
	defer g.s.flushMu.Unlock()
	g.swapMu.Lock()
	defer g.swapMu.Unlock()
	g.writeMu.Lock()
	defer g.writeMu.Unlock()
	lower, upper := groupSpan(g.id)
	err := g.s.guard(op, func() error { return fn(pebble.KeyRange{Start: lower, End: upper}) })
	if err != nil {
		return err
	}
	g.mu.Lock()
	gone := g.active
	g.active, g.end, g.dirty = nil, 0, false
	g.frozenSeq++
	g.ingestSeq = g.frozenSeq
	g.mu.Unlock()
	g.s.release(gone)
	g.s.cache.fit(g.s.tableBytes())
	if err := g.revokePins(); err != nil { // no pending purge covers the old tables any longer
		g.s.log.Warn("failed to remove the table files of a snapshot; they will be removed when it ends", "group", uint32(g.id), "err", err)
	}
	return g.load()
}
