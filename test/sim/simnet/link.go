package simnet

import (
	"slices"
	"time"
)

// turnsPerSecond divides the time of a link. A connection with a backlog delays each of the others by one turn, as its share of a router's
// queue would.
const turnsPerSecond = 20

// link is the bottleneck of a rule that limits the bandwidth. The connections with queued data take turns. Its methods need the network's mutex.
type link struct {
	net            *Network
	bytesPerSecond int
	waiting        []*conn // the first is sending
}

// add makes a connection wait for its turn.
func (l *link) add(c *conn) {
	if l.waiting = append(l.waiting, c); len(l.waiting) == 1 {
		l.beginTurn()
	}
}

func (l *link) beginTurn() {
	bytes := 0
	for _, s := range l.waiting[0].queued {
		if bytes += len(s.data); bytes > l.bytesPerSecond/turnsPerSecond {
			bytes = max(1, l.bytesPerSecond/turnsPerSecond)
			break
		}
	}
	time.AfterFunc(time.Duration(bytes)*time.Second/time.Duration(l.bytesPerSecond), func() {
		l.net.mu.Lock()
		defer l.net.mu.Unlock()
		if len(l.waiting) > 0 { // unless the link was removed meanwhile
			l.endTurn(bytes)
		}
	})
}

func (l *link) endTurn(bytes int) {
	c := l.waiting[0]
	l.waiting = l.waiting[1:]
	if c.peer.err != nil { // a reset discards the rest
		c.queued = slices.DeleteFunc(c.queued, func(s segment) bool { return !s.last })
	}
	for len(c.queued) > 0 && len(c.queued[0].data) <= bytes {
		bytes -= len(c.queued[0].data)
		c.transmit(c.queued[0])
		c.queued = c.queued[1:]
	}
	if len(c.queued) > 0 {
		if bytes > 0 {
			s := &c.queued[0]
			c.transmit(segment{data: s.data[:bytes]})
			s.data = s.data[bytes:]
		}
		l.waiting = append(l.waiting, c)
	}
	c.forgetIfDone()
	if len(l.waiting) > 0 {
		l.beginTurn()
	}
}

// remove sends the queued data without this link's limit.
func (l *link) remove() {
	waiting := l.waiting
	l.waiting = nil
	for _, c := range waiting {
		queued := c.queued
		c.queued = nil
		for _, s := range queued {
			c.send(s)
		}
		c.forgetIfDone()
	}
}
