package listindexer

import (
	"cmp"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/sabotage"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/raftgroup"
)

const (
	// pendingMax limits the updates that a Raft group keeps in memory. Beyond it, the group stops reporting, so that all lists ask it.
	pendingMax = 250_000

	expiryCheck = 50 * time.Millisecond // the interval at which delayed results are checked for the end of a promise
)

var errResigned = chat.E("propose", chat.Unavailable, "the write may or may not have been applied: retry with the same ID", raftgroup.ErrAmbiguous)

// Group is the state of one Raft group during one term of this node's leadership. It is the sink of the group's state machine.
type Group struct {
	x       *Indexer
	id      shard.GroupID
	tracks  atomic.Bool   // a slot has a [rows.Tracking] row
	started bool          // used only by [Indexer.Run]
	wake    wake.Signal   // there are rows to load
	queued  wake.Signal   // a lane needs a goroutine
	over    chan struct{} // closed when the leadership has ended

	mu sync.Mutex // guards the fields below, and the updates

	// What the stored rows were at the latest load.
	changedAt  uint64 // the log index of the latest event that requires a load
	changes    int    // counts those events
	loaded     bool   // `pending` has all undelivered [rows.Unindexed] rows, and the fields below are current
	generation uint64 // the lowest of the served slots
	built      shard.SlotSet
	unbuilt    shard.SlotSet
	building   shard.SlotSet // the slots that the current pass of the build has served without interruption

	pending   map[chat.ConvID]map[chat.UserID]*update
	count     int                // of the updates in `pending`
	owed      map[shard.Slot]int // the same, by the slot of the user
	buildLeft int                // undelivered updates of the build, which are not in `pending`
	lanes     map[shard.GroupID]*lane
	settled   []rows.Unindexed // delivered, but their rows still exist

	reported  int64                // when the latest report was taken, as mono.Now
	owedSince map[shard.Slot]int64 // for the slots that it lists, when the latest report without them was taken
	delayed   []delayed            // in the order of the log
	expiry    *time.Timer          // runs while `delayed` is not empty
	ended     bool
}

// update is a change that the list index of a user lacks.
type update struct {
	rows.Unindexed // Conv is empty for the build

	slot   shard.Slot // of the conversation
	home   shard.Slot // of the user
	first  uint64     // no log entry before this index is affected
	last   uint64     // a view must include this log index
	goneAt int64      // when the slot was first found to have left the Raft group, as mono.Now; 0 if it has not
}

// delayed is a result that waits for the updates of its conversations.
type delayed struct {
	index  uint64
	convs  []chat.ConvID
	result fsm.Result
	done   func(fsm.Result, error)
}

func newGroup(x *Indexer, id shard.GroupID) *Group {
	return &Group{
		x: x, id: id, wake: wake.New(), queued: wake.New(), over: make(chan struct{}), reported: mono.Now(),
		pending: make(map[chat.ConvID]map[chat.UserID]*update), owed: make(map[shard.Slot]int), lanes: make(map[shard.GroupID]*lane),
	}
}

// Unindexed implements [conv.ListSink].
func (g *Group) Unindexed(index uint64, row rows.Unindexed) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if !g.add(row, index, index) {
		g.needLoad(index)
	}
}

// TrackingChanged implements [conv.ListSink].
func (g *Group) TrackingChanged(index uint64, holding *fsm.SlotOwnership) {
	if !g.tracks.Swap(true) {
		g.x.Wake()
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if holding != nil {
		g.building = g.building.Intersection(holding.Served)
	}
	g.reported, g.owedSince = mono.Now(), nil // slots may have arrived; see invariant I2
	g.needLoad(index)
}

func (g *Group) needLoad(index uint64) {
	g.loaded, g.changedAt = false, index
	g.changes++
	g.wake.Notify()
}

// add records an update, and reports whether there was room for it.
func (g *Group) add(row rows.Unindexed, first, last uint64) bool {
	if u := g.pending[row.Conv][row.User]; u != nil {
		u.Version, u.first, u.last = max(u.Version, row.Version), min(u.first, first), max(u.last, last)
		u.goneAt = 0 // the slot may have returned since a running delivery found it gone
		return true
	}
	if g.count >= pendingMax {
		return false
	}
	u := &update{Unindexed: row, slot: shard.SlotOf(string(row.Conv)), home: shard.SlotOf(string(row.User)), first: first, last: last}
	if g.pending[row.Conv] == nil {
		g.pending[row.Conv] = make(map[chat.UserID]*update)
	}
	g.pending[row.Conv][row.User] = u
	g.count++
	g.owed[u.home]++
	g.enqueue(u)
	return true
}

func (g *Group) remove(u *update) {
	if u.Conv == "" {
		g.buildLeft--
		return
	}
	delete(g.pending[u.Conv], u.User)
	if len(g.pending[u.Conv]) == 0 {
		delete(g.pending, u.Conv)
	}
	g.count--
	if g.owed[u.home]--; g.owed[u.home] == 0 {
		delete(g.owed, u.home)
	}
}

// report appends the group's report to dst, if it has one.
func (g *Group) report(dst []report) []report {
	g.mu.Lock()
	defer g.mu.Unlock()
	if !g.loaded || g.ended || g.built == (shard.SlotSet{}) {
		return dst
	}
	r, since := report{slots: g.built}, make(map[shard.Slot]int64, len(g.owed))
	for home := range g.owed {
		r.owed.Add(home)
		since[home] = g.promisedAt(home)
	}
	g.reported, g.owedSince = mono.Now(), since
	return append(dst, r)
}

// promisedAt returns when the latest report was taken that does not list a slot.
func (g *Group) promisedAt(home shard.Slot) int64 {
	if at, listed := g.owedSince[home]; listed {
		return at
	}
	return g.reported
}

// Delays implements [fsm.ResultSink].
func (g *Group) Delays() bool { return g.tracks.Load() && !sabotage.IndexEarly() }

// Delay implements [fsm.ResultSink].
func (g *Group) Delay(index uint64, cmd []byte, res fsm.Result, done func(fsm.Result, error)) {
	g.mu.Lock()
	if g.ended {
		g.mu.Unlock()
		done(fsm.Result{}, errResigned)
		return
	}
	if g.loaded && g.count == 0 && len(g.delayed) == 0 {
		g.mu.Unlock()
		done(res, nil)
		return
	}
	d := delayed{index, convsOf(cmd), res, done}
	waits := g.waits(&d, make(map[chat.ConvID]uint64))
	if waits {
		g.delayed = append(g.delayed, d)
		g.watchExpiry()
	}
	g.mu.Unlock()
	if !waits {
		done(res, nil)
	}
}

// convsOf returns the routing keys of a command. Those that are user IDs match a conversation only by accident.
func convsOf(cmd []byte) (convs []chat.ConvID) {
	if tag, body, _ := fsm.Split(cmd); tag == fsm.TagMarks {
		marks, _ := fsm.Read[conv.Marks](body) // the command has been applied
		for _, item := range marks.Items {
			convs = append(convs, item.Conv)
		}
	} else if key, keyed, _ := fsm.KeyOf(cmd); keyed {
		convs = append(convs, chat.ConvID(key))
	}
	return convs
}

// waits reports whether acknowledging a result would break a promise. The map caches the lowest log index that must wait, by conversation.
func (g *Group) waits(d *delayed, blocked map[chat.ConvID]uint64) bool {
	now := mono.Now()
	if !g.loaded && len(d.convs) > 0 {
		return now < g.reported+int64(promiseLife)
	}
	return slices.ContainsFunc(d.convs, func(id chat.ConvID) bool {
		from, known := blocked[id]
		if !known {
			from = math.MaxUint64
			for _, u := range g.pending[id] {
				if u.first < from && now < g.promisedAt(u.home)+int64(promiseLife) {
					if from = u.first; from <= d.index {
						break // the results that follow have no lower index
					}
				}
			}
			blocked[id] = from
		}
		return from <= d.index
	})
}

func (g *Group) watchExpiry() {
	if g.expiry == nil && len(g.delayed) > 0 {
		g.expiry = time.AfterFunc(expiryCheck, func() {
			g.mu.Lock()
			g.expiry = nil
			g.unlockAndRelease()
		})
	}
}

// unlockAndRelease unlocks g.mu, and passes on the results that need not wait any longer.
func (g *Group) unlockAndRelease() {
	var due []delayed
	blocked := make(map[chat.ConvID]uint64)
	g.delayed = slices.DeleteFunc(g.delayed, func(d delayed) bool {
		if g.waits(&d, blocked) {
			return false
		}
		due = append(due, d)
		return true
	})
	g.watchExpiry()
	g.mu.Unlock()
	for _, d := range due {
		d.done(d.result, nil)
	}
}

// end makes the callers of the delayed commands retry them. The next leader then delays them in turn.
func (g *Group) end() {
	g.mu.Lock()
	all, was := g.delayed, g.ended
	g.delayed, g.ended = nil, true
	g.mu.Unlock()
	if !was {
		close(g.over)
	}
	for _, d := range all {
		d.done(fsm.Result{}, errResigned)
	}
}

// load reads the stored rows that this leader has not been told about.
func (g *Group) load(r fsm.Reader, changes int) error {
	holding, err := fsm.ReadHolding(r, uint32(g.id))
	tracked, errTracked := rows.ReadTracking(r, uint32(g.id))
	var found []rows.Unindexed
	err = cmp.Or(err, errTracked, rows.ScanUnindexed(r, uint32(g.id), func(row rows.Unindexed) bool {
		found = append(found, row)
		return len(found) <= pendingMax
	}))
	if err != nil {
		return err
	}
	served := g.x.deps.Router.Map().SlotsOf(g.id) // a group without an ownership row has never taken part in a slot move
	if holding != nil {
		served = holding.Served
	}
	g.mu.Lock()
	defer g.unlockAndRelease()
	complete := true
	for _, row := range found {
		complete = g.add(row, 0, 0) && complete
	}
	if changes != g.changes {
		return nil
	}
	g.loaded, g.generation, g.built, g.unbuilt = complete, math.MaxUint64, shard.SlotSet{}, shard.SlotSet{}
	for s := range served.All() {
		t := tracked[s]
		g.generation = min(g.generation, t.Generation)
		if t.Built {
			g.built.Add(s)
		} else if t.Generation != 0 {
			g.unbuilt.Add(s)
		}
	}
	return nil
}
