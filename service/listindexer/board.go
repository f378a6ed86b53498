package listindexer

import (
	"math/rand/v2"
	"sync"
	"time"

	"github.com/chatnode/chatnode/fsm/listindex"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
)

// A Raft group can miss its reports for promiseLife - driftMax - leaseLife - 2×reportEvery before all lists ask it, which covers the
// election after a crash.
const (
	reportEvery = 500 * time.Millisecond
	promiseLife = 4 * time.Second
	leaseLife   = 1250 * time.Millisecond
	driftMax    = 200 * time.Millisecond
)

// ticket is a moment on the monotonic clock of one board's process.
type ticket struct {
	board uint64
	at    int64
}

func (t *ticket) walk(c *flat.Codec) {
	flat.Uint(c, &t.board)
	flat.Uint(c, &t.at)
}

// report is a leader's statement about one Raft group; see invariants I1 and I2.
type report struct {
	slots shard.SlotSet // of the conversations that the report covers
	owed  shard.SlotSet // of the users whose indexes lack changes
}

// exchange is a node's request to a board.
type exchange struct {
	ticket  ticket // from an earlier response of that board
	reports []report
	homes   []shard.SlotSet // the users for whom the node wants a lease
}

func (e *exchange) walk(c *flat.Codec) {
	e.ticket.walk(c)
	for i := range flat.List(c, &e.reports, shard.GroupsMax) {
		listindex.WalkSlots(c, &e.reports[i].slots)
		listindex.WalkSlots(c, &e.reports[i].owed)
	}
	walkSets(c, &e.homes)
}

// grant is the response to an [exchange].
type grant struct {
	ticket ticket
	silent shard.SlotSet   // the slots that no current report covers
	owing  []shard.SlotSet // for each element of exchange.homes, the other slots that owe it updates
}

func (g *grant) walk(c *flat.Codec) {
	g.ticket.walk(c)
	listindex.WalkSlots(c, &g.silent)
	walkSets(c, &g.owing)
}

func walkSets(c *flat.Codec, sets *[]shard.SlotSet) {
	for i := range flat.List(c, sets, shard.GroupsMax) {
		listindex.WalkSlots(c, &(*sets)[i])
	}
}

// board collects the reports of all leaders. Each report is true on its own, so boards need no agreement and no storage.
type board struct {
	id uint64

	mu     sync.Mutex
	latest *[shard.Slots]*posted // nil until the first exchange
}

// posted is a report on a board.
type posted struct {
	until int64          // as mono.Now
	owed  *shard.SlotSet // nil if it is empty
}

func newBoard() *board { return &board{id: rand.Uint64() | 1} } // 0 is the ticket of a first exchange

func (b *board) exchange(e *exchange) grant {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.latest == nil {
		b.latest = new([shard.Slots]*posted)
	}
	now := mono.Now()
	if e.ticket.board == b.id && e.ticket.at <= now {
		for i := range e.reports {
			b.post(&e.reports[i], e.ticket.at+int64(promiseLife-driftMax))
		}
	}
	g := grant{ticket: ticket{b.id, now}, owing: make([]shard.SlotSet, len(e.homes))}
	var last *posted
	var owes []int // the elements of e.homes to which `last` owes updates
	for s, p := range b.latest {
		if p == nil || p.until < now+int64(leaseLife) {
			g.silent.Add(shard.Slot(s))
			continue
		}
		if p != last {
			last, owes = p, owes[:0]
			for i := 0; p.owed != nil && i < len(e.homes); i++ {
				if p.owed.Intersects(&e.homes[i]) {
					owes = append(owes, i)
				}
			}
		}
		for _, i := range owes {
			g.owing[i].Add(shard.Slot(s))
		}
	}
	return g
}

func (b *board) post(r *report, until int64) {
	p := &posted{until: until}
	if r.owed != (shard.SlotSet{}) {
		p.owed = new(r.owed)
	}
	for s := range r.slots.All() {
		if old := b.latest[s]; old == nil || old.until <= until {
			b.latest[s] = p
		}
	}
}
