// Package overload limits the writes that a large channel has in flight on its leader, so that the other conversations of the Raft group
// never wait behind more than a few hundred of them. A limit on concurrency, unlike a rate, follows the speed of the hardware.
//
// Invariants:
//
//	O1  Only large channels are limited, and never a caller with the right [rows.ExceedLimits].
//	O2  A write that is rejected does not reach the Raft log, so it can be retried with the same client ID.
//	O3  Members and joining users have reserved capacity, of which one user gets only a small part.
//	O4  The store is read only while a channel's shared capacity is exhausted.
package overload

import (
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/lru"
	"github.com/chatnode/chatnode/shard"
)

// A channel's capacity, in writes. A write counts once more for each writeBytes of its size.
const (
	sharedWritesMax = 128 // for anyone
	memberWritesMax = 256 // reserved for members
	joinWritesMax   = 64  // reserved for users who join
	userWritesMax   = 8   // one user's part of the reserved capacity
	writeBytes      = 4 << 10
)

const (
	retryLeast  = 500 * time.Millisecond // retry times are spread up to twice this, so that clients do not return together
	channelsMax = 16 << 10
)

// Limiter admits or rejects the commands that a node proposes as a leader. It is safe for concurrent use.
type Limiter struct {
	read     func(shard.GroupID, func(fsm.Reader) error) error
	rejected func()
	active   atomic.Bool // a large channel has been seen

	mu       sync.Mutex // guards the channels and their contents
	channels *lru.Map[chat.ConvID, *channel]
}

// channel holds the free capacity of a large channel.
type channel struct {
	shared, members, joins int
	reserved               map[chat.UserID]int // the reserved capacity that each user occupies
}

// New returns a Limiter that reads the local replicas with `read`, and calls `rejected` for each rejection.
func New(read func(shard.GroupID, func(fsm.Reader) error) error, rejected func()) *Limiter {
	return &Limiter{read: read, rejected: rejected, channels: lru.NewMap[chat.ConvID, *channel](channelsMax)}
}

// LargeChannel implements [fsm.LargeChannelSink]. A channel is limited from the first entry that this node appends to it.
func (l *Limiter) LargeChannel(id chat.ConvID) {
	l.mu.Lock()
	defer l.mu.Unlock()
	c, ok := l.channels.Get(id)
	if !ok {
		c = &channel{shared: sharedWritesMax, members: memberWritesMax, joins: joinWritesMax, reserved: make(map[chat.UserID]int)}
	}
	l.channels.Put(id, c)
	l.active.Store(true)
}

// Admit returns the callback with which to propose cmd. If the command's channel is overloaded, it calls `done` and returns nil.
func (l *Limiter) Admit(g shard.GroupID, cmd []byte, done func(fsm.Result, error)) func(fsm.Result, error) {
	if !l.active.Load() {
		return done
	}
	w, limited := parse(cmd)
	if !limited {
		return done
	}
	l.mu.Lock()
	c, large := l.channels.Get(w.conv)
	l.mu.Unlock()
	if !large {
		return done
	}
	free := &c.shared
	if !l.take(c, free, w) {
		switch role, exempt := l.standing(g, w); {
		case exempt:
			return done
		case role != chat.NoRole:
			free = &c.members
		case w.joins:
			free = &c.joins
		}
		if !l.take(c, free, w) {
			l.rejected()
			done(fsm.Overloaded(retryLeast+rand.N(retryLeast), "this channel is receiving more writes than it can handle: try again shortly"), nil)
			return nil
		}
	}
	return func(res fsm.Result, err error) {
		l.mu.Lock()
		c.occupy(free, w.user, -w.cost)
		l.mu.Unlock()
		done(res, err)
	}
}

// take occupies capacity for a write, if any is free. It may overdraw, so that long messages are not starved.
func (l *Limiter) take(c *channel, free *int, w write) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if *free <= 0 || free != &c.shared && c.reserved[w.user] >= userWritesMax {
		return false
	}
	c.occupy(free, w.user, w.cost)
	return true
}

func (c *channel) occupy(free *int, user chat.UserID, cost int) {
	*free -= cost
	if free == &c.shared {
		return
	}
	if c.reserved[user] += cost; c.reserved[user] == 0 {
		delete(c.reserved, user)
	}
}

// standing returns the writer's role, and whether the limit does not apply. If the channel cannot be read here, as after a slot move, the
// Raft group gives the right response.
func (l *Limiter) standing(g shard.GroupID, w write) (role chat.Role, exempt bool) {
	var conv rows.Conv
	var member rows.Member
	err := l.read(g, func(r fsm.Reader) (err error) {
		prefix := rows.PrefixOf(uint32(g), w.conv)
		if conv, _, _, err = rows.ReadConv(r, &prefix, w.conv); err == nil {
			member, _, err = rows.ReadMember(r, &prefix, w.user)
		}
		return err
	})
	return member.Role, err != nil || !conv.Large() || conv.RoleMay(member.Role, rows.ExceedLimits)
}
