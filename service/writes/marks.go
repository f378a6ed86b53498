package writes

import (
	"cmp"
	"context"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/internal/contain"
	"github.com/chatnode/chatnode/internal/net/retryafter"
	"github.com/chatnode/chatnode/service/presence"
	"github.com/chatnode/chatnode/service/queries"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/wire"
)

const (
	marksEvery    = time.Second      // the interval between two batches for one Raft group
	marksWait     = 10 * time.Second // the timeout for proposing a batch
	markItemsMany = 32               // from this size on, a group's batches keep to a phase of their own; see [markBatch.wait]
	markItemsMax  = 2000             // the maximum number of pending updates per Raft group
)

// Marks batches the read position updates of all users on a node. It proposes one batch per Raft group and second.
type Marks struct {
	// Presence determines whose delivery receipts other users may see. If it is nil, all are visible. Set it before the first call
	// to Write.
	Presence *presence.Tracker

	backend Backend
	phase   time.Duration // differs between nodes

	mu     sync.Mutex // guards groups and their batches
	groups map[shard.GroupID]*markBatch
}

// markBatch collects the updates for the next command to one Raft group.
type markBatch struct {
	items   map[markKey]conv.MarkItem
	done    []func(error)
	sent    time.Time // when the last batch was proposed
	large   bool      // whether the last batch had markItemsMany
	phase   time.Duration
	planned bool // whether the next batch is scheduled
}

// wait returns the time until the next batch. Each read position causes a response and a list update, so messages would queue behind the
// large batches of all groups if those were applied together. They are therefore spread over the interval.
func (b *markBatch) wait(now time.Time) time.Duration {
	if since := now.Sub(b.sent); !b.large || since >= marksEvery {
		return marksEvery - since
	}
	return now.Add(-b.phase).Truncate(marksEvery).Add(b.phase + marksEvery).Sub(now)
}

// phaseOf returns a time within the interval. Steps of the golden ratio spread any number of groups evenly.
func (w *Marks) phaseOf(g shard.GroupID) time.Duration {
	return (w.phase + time.Duration(float64(g)*math.Phi*float64(marksEvery))) % marksEvery
}

type markKey struct {
	conv chat.ConvID
	user chat.UserID
}

// NewMarks returns a Marks. The WebSocket and HTTP APIs of a node share one.
func NewMarks(b Backend) *Marks {
	return &Marks{backend: b, phase: rand.N(marksEvery), groups: make(map[shard.GroupID]*markBatch)}
}

// Write stores a user's read positions, and calls the callback `done` from any goroutine when all of them are committed. It may modify the
// slice `marks`.
func (w *Marks) Write(user chat.UserID, marks []wire.Mark, done func(error)) {
	if !slices.ContainsFunc(marks, tellsDelivery) || w.Presence.Public(user) {
		w.write(user, marks, done)
		return
	}
	go func() { // the goroutines are bounded, because the caller counts the request until `done` is called
		if err := contain.Do(nil, contain.Request, func() { w.hideDeliveries(user, marks) }); err != nil {
			done(err)
			return
		}
		w.write(user, marks, done)
	}()
}

// hideDeliveries removes the acknowledgements that would show the user's presence to someone who may not see it.
func (w *Marks) hideDeliveries(user chat.UserID, marks []wire.Mark) {
	ctx, cancel := context.WithTimeout(context.Background(), w.backend.RoundTrip().Timeout(marksEvery))
	defer cancel()
	var lookups contain.Group
	lookups.SetLimit(w.backend.RoundTrip().Overlap())
	for i, k := range marks {
		lookups.Go(func() error {
			if tellsDelivery(k) && !w.Presence.Shows(ctx, user, chat.DirectPeer(k.Conv, user), queries.Knows(w.backend)) {
				marks[i].Delivered = 0
			}
			return nil
		})
	}
	_ = lookups.Wait() // no lookup returns an error
}

// tellsDelivery reports whether a read position update acknowledges the delivery of messages that are still unread. Such an acknowledgement
// would reveal that the device is online.
func tellsDelivery(k wire.Mark) bool { return k.Delivered > k.Read }

func (w *Marks) write(user chat.UserID, marks []wire.Mark, done func(error)) {
	m := w.backend.Map()
	if m == nil {
		done(queries.ErrNoMap)
		return
	}
	parts := make(map[shard.GroupID][]wire.Mark)
	for _, k := range marks {
		g := m.GroupOfKey(string(k.Conv))
		parts[g] = append(parts[g], k)
	}
	done = afterAll(len(parts), done)
	for g, part := range parts {
		if !w.add(g, user, part, done) {
			done(retryafter.Busy(markItemsMax, "read position updates per Raft group"))
		}
	}
}

// afterAll returns a function that must be called n times. On the last call, it calls the callback `done` with the first error that it
// received.
func afterAll(n int, done func(error)) func(error) {
	var mu sync.Mutex
	var first error
	return func(err error) {
		mu.Lock()
		if first == nil {
			first = err
		}
		n--
		last, err := n == 0, first
		mu.Unlock()
		if last {
			done(err)
		}
	}
}

func (w *Marks) add(g shard.GroupID, user chat.UserID, marks []wire.Mark, done func(error)) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	b := w.groups[g]
	if b == nil {
		b = &markBatch{items: make(map[markKey]conv.MarkItem), phase: w.phaseOf(g)}
		w.groups[g] = b
	}
	if len(b.items)+len(marks) > markItemsMax || len(b.done) >= markItemsMax {
		return false
	}
	for _, k := range marks {
		key := markKey{k.Conv, user}
		was := b.items[key]
		if k.Read < was.Read { // the highest read position determines whether the update is private
			k.Private = was.Private
		}
		b.items[key] = conv.MarkItem{
			Conv: key.conv, User: user, Read: max(was.Read, k.Read), Delivered: max(was.Delivered, k.Delivered), Private: k.Private,
		}
	}
	b.done = append(b.done, done)
	if !b.planned {
		b.planned = true
		time.AfterFunc(b.wait(time.Now()), func() { w.send(b) })
	}
	return true
}

// send proposes the updates that a batch has collected.
func (w *Marks) send(b *markBatch) {
	w.mu.Lock()
	items := slices.Collect(maps.Values(b.items))
	done := b.done
	clear(b.items)
	b.done, b.sent, b.large, b.planned = nil, time.Now(), len(items) >= markItemsMany, false
	w.mu.Unlock()
	parts := slices.Collect(slices.Chunk(items, conv.MarkItemsMax))
	answered := afterAll(len(parts), func(err error) {
		for _, f := range done {
			f(err)
		}
	})
	for _, part := range parts {
		c := conv.Marks{Conv: part[0].Conv, Items: part}
		w.backend.Propose(c.Conv, fsm.Encode(nil, c), time.Now().Add(marksWait), func(r fsm.Result, err error) {
			answered(cmp.Or(err, r.Err("mark")))
		})
	}
}
