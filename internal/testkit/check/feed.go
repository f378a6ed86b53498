package check

import (
	"maps"
	"math"
	"slices"
	"sort"
)

// feed is one feed response and the client's resulting view: the rows of the response, merged over the rows that the client had
// for the token.
type feed struct {
	op     *Op
	before map[string]Row // the rows that the client already had for the sync token
	view   map[string]Row
}

// views merges the responses that are chained by their sync tokens.
func views(ops []Op) []*feed {
	var all []*feed
	byID := map[int64]*feed{}
	for i := range ops {
		op := &ops[i]
		if op.Kind != Feed || op.Outcome != OK {
			continue
		}
		f := &feed{op: op, view: map[string]Row{}}
		if before := byID[op.After]; before != nil {
			f.before, f.view = before.view, maps.Clone(before.view)
		}
		for _, row := range op.Rows {
			f.view[row.Conv] = row
		}
		byID[op.ID] = f
		all = append(all, f)
	}
	return all
}

// feedRows checks the rows of feed responses (rule K10) and their unread counts (rule K11).
func (c *conv) feedRows() {
	steps, acked := c.certain(math.MaxInt64), c.acknowledged()
	// A follower can apply an entry before its leader does, and the leader serves the feed.
	atLeader := rising(slices.DeleteFunc(c.facts(), func(f fact) bool { return f.what == string(Stale) }), math.MaxInt64)
	var shown []fact
	for _, f := range c.feeds {
		for _, row := range f.op.Rows {
			if row.Conv == c.name {
				c.row(f.op, row)
				if was := f.before[c.name]; row.Head < was.Head {
					c.bad(FeedLost, "feed %d of %s has head %d, but the feed that issued its token had head %d", f.op.ID, f.op.User, row.Head, was.Head)
				} else if row.Read < was.Read {
					c.bad(MarkLost, "feed %d has %s at read position %d, but the feed that issued its token had %d", f.op.ID, f.op.User, row.Read, was.Read)
				}
				shown = append(shown, fact{f.op.Return, row.Head, "feed", f.op.ID})
			}
		}
		if _, in := c.member(steps, f.op); !in || f.op.Weak || f.op.Partial {
			continue
		}
		due := known(atLeader, f.op.Call)
		if f.op.Indexed {
			due = known(acked, f.op.Call)
		}
		// A conversation without a message need not be listed.
		if got := f.view[c.name].Head; got < due.seq && (got > 0 || c.messages(due.seq) > 0) {
			c.bad(FeedLost, "feed %d of %s has head %d after %s %d had shown seq %d", f.op.ID, f.op.User, got, due.what, due.id, due.seq)
		}
	}
	c.readsBehind(steps, shown)
	c.rowVersions()
}

// rowVersions requires that a row with a later head has no lower version, because clients would ignore it.
func (c *conv) rowVersions() {
	held := map[string]Row{} // by user
	for _, f := range c.feeds {
		for _, row := range f.op.Rows {
			switch was := held[f.op.User]; {
			case row.Conv != c.name:
			case row.Version >= was.Version:
				held[f.op.User] = row
			case row.Head > was.Head:
				c.bad(FeedLost, "feed %d of %s has head %d with version %d, but head %d had version %d",
					f.op.ID, f.op.User, row.Head, row.Version, was.Head, was.Version)
			}
		}
	}
}

// acknowledged is like certain, but considers only the responses to writes.
func (c *conv) acknowledged() []fact {
	var facts []fact
	for _, op := range c.ops {
		if op.Kind.writes() && op.Outcome == OK {
			facts = append(facts, fact{op.Return, op.Seq, string(op.Kind), op.ID})
		}
	}
	return rising(facts, math.MaxInt64)
}

// known returns the latest seq that was confirmed before the given time.
func known(steps []fact, at int64) fact {
	i := sort.Search(len(steps), func(i int) bool { return steps[i].at >= at })
	if i == 0 {
		return fact{}
	}
	return steps[i-1]
}

// messages returns the number of messages in the log up to the sequence number seq.
func (c *conv) messages(seq uint64) uint64 {
	if seq == 0 || seq > c.head() {
		return 0
	}
	return c.log[seq-1].MsgNo
}

// row compares one row with the log.
func (c *conv) row(op *Op, row Row) {
	if row.Head == 0 || row.Head > c.head() || row.Read > c.head() {
		c.bad(FeedAhead, "feed %d showed head %d and read position %d, but the final log ends at %d", op.ID, row.Head, row.Read, c.head())
		return
	}
	e := &c.log[row.Head-1]
	if t, ok := c.called[key(e.Sender, e.MsgID)]; ok && t > op.Return {
		c.bad(FeedAhead, "feed %d showed head %d before that entry was sent", op.ID, row.Head)
	}
	// The entry that removes a member is the last entry that the member can see.
	in := slices.ContainsFunc(c.access.spans[op.User], func(s interval) bool {
		return s.from <= row.Head && (s.to == 0 || row.Head <= s.to) && s.asked <= op.Return
	})
	if !in {
		c.bad(FeedLeak, "feed %d showed head %d to %s, who was not a member at that entry", op.ID, row.Head, op.User)
	}
	if row.MsgNo != e.MsgNo || row.ReadNo != c.messages(row.Read) {
		c.bad(Unread, "feed %d of %s counts %d messages up to seq %d and %d up to its read position %d, but the log has %d and %d",
			op.ID, op.User, row.MsgNo, row.Head, row.ReadNo, row.Read, e.MsgNo, c.messages(row.Read))
	}
}

// readsBehind reports linearizable reads that miss an entry that an earlier feed response had already shown.
func (c *conv) readsBehind(steps, shown []fact) {
	shown = rising(shown, math.MaxInt64)
	for _, op := range c.ops {
		if op.Kind != Read || op.Outcome != OK || !c.access.constant(op.User) {
			continue
		}
		got := newest(op)
		if f := known(shown, op.Call); got < f.seq && got >= known(steps, op.Call).seq { // else it is a stale read
			c.bad(FeedAhead, "read %d saw head %d after feed %d had shown %d", op.ID, got, f.id, f.seq)
		}
	}
}

// marks checks the read positions of K11. It considers only users who remain members, because a non-member's read position has
// no effect.
func (c *conv) marks() {
	steps := c.certain(math.MaxInt64)
	read := map[string][]fact{} // by user
	for _, op := range c.ops {
		if op.Kind == Mark && op.Outcome == OK {
			read[op.User] = append(read[op.User], fact{op.Return, min(op.Upto, known(steps, op.Call).seq), "mark", op.ID})
		}
	}
	for _, f := range c.feeds {
		for _, row := range f.op.Rows {
			if row.Conv == c.name && !f.op.Indexed {
				read[f.op.User] = append(read[f.op.User], fact{f.op.Return, row.Read, "feed", f.op.ID})
			}
		}
	}
	for user, facts := range read {
		read[user] = rising(facts, math.MaxInt64)
	}
	for _, f := range c.feeds {
		spans := c.access.spans[f.op.User]
		if f.op.Weak || f.op.Partial || len(spans) != 1 || spans[0].to != 0 {
			continue
		}
		if due := known(read[f.op.User], f.op.Call); f.view[c.name].Read < due.seq {
			c.bad(MarkLost,
				"feed %d has %s at read position %d after %s %d had set it to %d", f.op.ID, f.op.User, f.view[c.name].Read, due.what, due.id, due.seq)
		}
	}
}

// blocks checks that a blocked user cannot send messages (rule K12). The rule applies from the time a block is
// acknowledged until the request to remove the block is sent.
func (c *conv) blocks() {
	steps := c.certain(math.MaxInt64)
	for _, b := range c.ops {
		if b.Kind != Set || !b.Block || b.Outcome != OK {
			continue
		}
		end := int64(math.MaxInt64)
		for _, o := range c.ops {
			if o.Kind != Set || o.Block || o.User != b.User || o.Outcome == Refused {
				continue
			}
			if o.Outcome == Unknown || o.Return > b.Call { // the operation o may have taken effect after the block b
				end = min(end, o.Call)
			}
		}
		for i := range c.log {
			e := &c.log[i]
			sent, ok := c.called[key(e.Sender, e.MsgID)]
			seen, certain := firstSight(steps, e.Seq)
			if e.Message && e.Sender != b.User && ok && sent > b.Return && (end == math.MaxInt64 || certain && seen < end) {
				c.bad(Blocked, "seq %d of %s was sent after op %d, in which %s blocked the sender", e.Seq, e.Sender, b.ID, b.User)
			}
		}
	}
}

// mayBeBlocked reports whether a message may have been rejected because its sender was blocked.
func (c *conv) mayBeBlocked(op *Op) bool {
	return slices.ContainsFunc(c.ops, func(b *Op) bool {
		return b.Kind == Set && b.Block && b.User != op.User && b.Outcome != Refused && b.Call < op.Return
	})
}
