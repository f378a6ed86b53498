package session

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/service/presence"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/wire"
)

const (
	marksEvery   = time.Second      // between two commands of one group
	marksWait    = 10 * time.Second // for the answer of one
	markItemsMax = 2000             // that wait for one group
)

// Marks gathers how far the users of this node have read, and writes it with one command
// for each group and second, however many they are.
type Marks struct {
	// Presence says whose deliveries others may hear of; nil means everybody's. It is set before the first Write.
	Presence *presence.Tracker

	backend Backend

	mu     sync.Mutex // guards groups and what is in them
	groups map[shard.GroupID]*markBatch
}

// markBatch is what the next command of a group says.
type markBatch struct {
	items   map[markKey]conv.MarkItem
	done    []func(error)
	sent    time.Time // of the last command
	planned bool      // the next one
}

type markKey struct {
	conv chat.ConvID
	user chat.UserID
}

// NewMarks makes the marks of a node.
func NewMarks(b Backend) *Marks {
	return &Marks{backend: b, groups: make(map[shard.GroupID]*markBatch)}
}

// Write calls done, from any goroutine, when all marks of a user are in the log. It may change marks.
func (w *Marks) Write(user chat.UserID, marks []wire.Mark, done func(error)) {
	if !slices.ContainsFunc(marks, tellsDelivery) || w.Presence.Public(user) {
		w.write(user, marks, done)
		return
	}
	go func() { // the caller counts the request until done, which bounds these
		ctx, cancel := context.WithTimeout(context.Background(), marksEvery)
		defer cancel()
		for i, k := range marks {
			if tellsDelivery(k) && !w.Presence.Shows(ctx, user, chat.DirectPeer(k.Conv, user), Knows(w.backend)) {
				marks[i].Delivered = 0
			}
		}
		w.write(user, marks, done)
	}()
}

// tellsDelivery reports whether a mark says that a device is online, beyond what its user has chosen to read.
func tellsDelivery(k wire.Mark) bool { return k.Delivered > k.Read }

func (w *Marks) write(user chat.UserID, marks []wire.Mark, done func(error)) {
	m := w.backend.Map()
	if m == nil {
		done(errNoMap)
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
			done(busy(markItemsMax, "read position updates per Raft group"))
		}
	}
}

// afterAll calls done when it has been called n times, with the first error.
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
		b = &markBatch{items: make(map[markKey]conv.MarkItem)}
		w.groups[g] = b
	}
	if len(b.items)+len(marks) > markItemsMax || len(b.done) >= markItemsMax {
		return false
	}
	for _, k := range marks {
		key := markKey{k.Conv, user}
		was := b.items[key]
		if k.Read < was.Read { // whether reading is private goes with the furthest read
			k.Private = was.Private
		}
		b.items[key] = conv.MarkItem{
			Conv: key.conv, User: user, Read: max(was.Read, k.Read), Delivered: max(was.Delivered, k.Delivered), Private: k.Private,
		}
	}
	b.done = append(b.done, done)
	if !b.planned {
		b.planned = true
		time.AfterFunc(marksEvery-time.Since(b.sent), func() { w.send(b) })
	}
	return true
}

// send proposes what a group's batch has gathered.
func (w *Marks) send(b *markBatch) {
	w.mu.Lock()
	items := slices.Collect(maps.Values(b.items))
	done := b.done
	clear(b.items)
	b.done, b.sent, b.planned = nil, time.Now(), false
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

// mark serves a mark frame.
func (s *Session) mark(req *wire.MarkRequest) {
	if !s.reserve(&s.in.requests, s.cfg.RequestsMax) {
		s.refuse(req.Ref, s.tooManyRequests())
		return
	}
	if s.presence.member.Hidden() { // receipts would show that the device is there
		for i := range req.Marks {
			req.Marks[i].Delivered, req.Marks[i].Private = 0, true
		}
	}
	s.deps.Marks.Write(s.who.User, req.Marks, func(err error) {
		s.mu.Lock()
		s.in.requests--
		s.answerLocked(req.Ref, &wire.Reply{Type: wire.Marked}, err)
		s.unlockAndWake()
	})
}
