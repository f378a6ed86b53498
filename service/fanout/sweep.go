package fanout

import (
	"slices"
	"time"
)

// Each signal causes a read of a client's conversation list, so the signals for a conversation's new entries are paced.
const (
	signalsPerSec = 2000 // per conversation
	largeFollows  = 500  // a conversation with more subscribed members signals them in batches, at most once per largeRest
	largeBatch    = 100
	largeRest     = 5 * time.Second
)

// sweep is one pass of signals over a conversation's subscribed members. The next pass begins only after it has ended, so continuous
// changes starve nobody.
type sweep struct {
	users  []uint32 // the members who have not been signaled yet
	batch  int
	large  bool  // the members get no updates, so that their own nodes share the work of reading
	nextAt int64 // when the sweep continues or ends, from mono.Now
	restTo int64 // the earliest end
}

// sweep adds to g.told the members of changed conversations whose turn has come. The caller must hold m.mu.
func (m *Moves) sweep(g *ledGroup, now int64) {
	for hash, s := range g.sweeps {
		switch {
		case now < s.nextAt:
		case len(s.users) == 0:
			delete(g.sweeps, hash)
		default:
			m.advance(g, s, now)
		}
	}
	for place := range g.moved {
		c := &g.members.convs[place]
		if g.sweeps[c.hash] != nil {
			continue
		}
		delete(g.moved, place)
		large := place == anyConv || len(c.users) > largeFollows
		if !large && signalTime(len(c.users)) <= movesGather { // the pause in [Moves.Run] is enough
			g.signal(c.users, true)
			continue
		}
		s := &sweep{users: slices.Clone(c.users), batch: largeFollows, restTo: now}
		if large {
			s.large, s.batch, s.restTo = true, largeBatch, now+int64(largeRest)
		}
		g.sweeps[c.hash] = s
		m.advance(g, s, now)
	}
}

// advance signals the next batch of a sweep. The caller must hold m.mu.
func (m *Moves) advance(g *ledGroup, s *sweep, now int64) {
	n := min(len(s.users), s.batch)
	g.signal(s.users[:n], !s.large)
	s.users, s.nextAt = s.users[n:], now+int64(signalTime(n))
	if len(s.users) == 0 {
		s.nextAt = max(s.nextAt, s.restTo)
	}
	m.scheduleAfter(time.Duration(s.nextAt-now), g)
}

func signalTime(users int) time.Duration { return time.Duration(users) * time.Second / signalsPerSec }

func (g *ledGroup) signal(users []uint32, updatable bool) {
	for _, n := range users {
		g.told.add(n, updatable)
	}
}
