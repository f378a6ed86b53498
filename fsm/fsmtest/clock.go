package fsmtest

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
)

// clock is what a conversation knows about time besides the timestamps of its entries.
type clock struct {
	decided map[chat.Seq]int64 // the result of [Conversation.now] when each entry was added
	dates   []date
	over    map[chat.UserID]bool // the user's restriction was discarded, so a clock that goes back does not revive it
}

// date records that the entries up to seq existed at the time ms.
type date struct {
	seq chat.Seq
	ms  int64
}

func (c *Conversation) future(stored, ms int64) bool {
	return c.level >= fsm.Level5 && stored > ms+60_000
}

// stamp returns the timestamp of an entry that would come next.
func (c *Conversation) stamp(ms int64) int64 { return max(ms, c.Entries[len(c.Entries)-1].TimeMS) }

// now returns the time by which rules are decided.
func (c *Conversation) now(ms int64) int64 {
	if c.future(c.stamp(ms), ms) {
		return ms
	}
	return c.stamp(ms)
}

// dateLatest records the time of the entry that was just added.
func (c *Conversation) dateLatest(ms int64) {
	if c.decided == nil {
		c.decided, c.over = map[chat.Seq]int64{}, map[chat.UserID]bool{}
	}
	seq := chat.Seq(len(c.Entries))
	c.decided[seq] = c.now(ms)
	c.writtenBy(seq, c.stamp(ms), ms)
}

// writtenBy returns the time from which the age of an entry counts.
func (c *Conversation) writtenBy(seq chat.Seq, stamp, ms int64) int64 {
	if !c.future(stamp, ms) {
		return stamp
	}
	for _, d := range c.dates {
		if d.seq >= seq && !c.future(d.ms, ms) {
			return d.ms
		}
	}
	c.dates = append(c.dates, date{chat.Seq(len(c.Entries)), ms})
	return ms
}

func (c *Conversation) badID(id chat.ClientID, ms int64) chat.Code {
	if at, _ := id.TimeMS(); at > c.now(ms) {
		return badID(id, min(at, c.stamp(ms)))
	}
	return badID(id, c.now(ms))
}

// Jump sometimes sets the clock wrong by years in either direction, or corrects it.
func (g *Generator) Jump() {
	if g.r.IntN(40) == 0 {
		off := oneOf[int64](g, 0, 0, 0, -2, 2, 3) * 365 * day
		g.Now, g.off = g.Now-g.off+off, off
	}
}
