package check

import (
	"math"
	"slices"
)

// access describes each user's permissions, as derived from the log.
type access struct {
	all   bool                  // newcomers may read all history
	spans map[string][]interval // user → memberships in order
}

// interval is one period of membership, from the entry that added the user to the entry that removed them. The field to is 0
// until the user is removed. From then on, they may read only that entry, unless they become a member again.
type interval struct {
	from, to uint64
	asked    int64 // when the entry that added was first sent; the least number when nobody sent it
	ended    int64 // when the one that removed was; the greatest number while the membership lasts
	low      uint8 // the lowest role meanwhile
}

// intruders builds the memberships and reports entries whose sender had no
// right to append them.
func (c *conv) intruders() {
	c.access.spans = map[string][]interval{}
	roles := map[string]uint8{}
	for i := range c.log {
		e := &c.log[i]
		if i == 0 {
			c.access.all = e.All
		} else if e.Message && roles[e.Sender] < RoleWriter {
			c.bad(Intruder, "seq %d is a message from %s, who had role %d at that point in the log", e.Seq, e.Sender, roles[e.Sender])
		} else if _, in := roles[e.Sender]; !in && !c.takesBack(e) {
			c.bad(Intruder, "seq %d was written by %s, who was not a member at that point in the log", e.Seq, e.Sender)
		}
		for _, ch := range e.Changes {
			_, in := roles[ch.User]
			spans := c.access.spans[ch.User]
			switch {
			case ch.Role != 0 && !in:
				c.access.spans[ch.User] = append(spans, interval{from: e.Seq, asked: c.sent(e), ended: math.MaxInt64, low: ch.Role})
			case ch.Role == 0 && in:
				spans[len(spans)-1].to, spans[len(spans)-1].ended = e.Seq, c.sent(e)
			case in:
				spans[len(spans)-1].low = min(spans[len(spans)-1].low, ch.Role)
			}
			if ch.Role == 0 {
				delete(roles, ch.User)
			} else {
				roles[ch.User] = ch.Role
			}
		}
	}
}

// takesBack reports whether an entry deletes an earlier message of its sender or only removes a reaction, as a former member may.
func (c *conv) takesBack(e *Entry) bool {
	return e.Reacts > 0 && e.Adds == "" || e.Erases > 0 && e.Erases <= c.head() && c.log[e.Erases-1].Sender == e.Sender
}

// sent returns the time when the entry was first sent. It returns the minimum value if the entry was never sent, which another
// rule reports.
func (c *conv) sent(e *Entry) int64 {
	if t, ok := c.called[key(e.Sender, e.MsgID)]; ok {
		return t
	}
	return math.MinInt64
}

// visible reports whether the user may ever read the entry at seq.
func (a *access) visible(user string, seq uint64) bool {
	return a.visibleBy(user, seq, math.MaxInt64)
}

// visibleBy reports whether the user could have read the entry at seq by the given time. A membership gives access to earlier
// history, but only after the membership was requested.
func (a *access) visibleBy(user string, seq uint64, at int64) bool {
	for _, s := range a.spans[user] {
		if (a.all || seq >= s.from) && (s.to == 0 || seq <= s.to) && s.asked <= at {
			return true
		}
	}
	return false
}

// removes reports whether the entry at seq ended a membership of the user.
func (a *access) removes(user string, seq uint64) bool {
	return slices.ContainsFunc(a.spans[user], func(s interval) bool { return s.to == seq })
}

// removedThroughout returns the entry that removed the user of op, if it was confirmed before the call and nobody asked to add the user
// again before the return. Otherwise it returns 0.
func (a *access) removedThroughout(steps []fact, op *Op) uint64 {
	var removal uint64
	for _, s := range a.spans[op.User] {
		if s.asked <= op.Return {
			removal = s.to
		}
	}
	if since, ok := firstSight(steps, removal); ok && since < op.Call {
		return removal
	}
	return 0
}

// readsAfterRemoval reports linearizable reads that showed a former member entries from before their removal.
func (c *conv) readsAfterRemoval() {
	steps := c.certain(math.MaxInt64)
	for _, op := range c.ops {
		if op.Kind != Read || op.Outcome != OK || len(op.Entries) == 0 {
			continue
		}
		if removal := c.access.removedThroughout(steps, op); op.Entries[0].Seq < removal {
			c.bad(Leak, "op %d (%s) showed seq %d to %s, who had been removed by seq %d", op.ID, op.Kind, op.Entries[0].Seq, op.User, removal)
		}
	}
}

// next is the first visible seq at or after seq, up to head; 0 if there is none.
func (a *access) next(user string, seq, head uint64) uint64 {
	for ; seq <= head; seq++ {
		if a.visible(user, seq) {
			return seq
		}
	}
	return 0
}

// constant reports whether the user was a member throughout, so that access rules cannot explain entries missing from a read.
func (a *access) constant(user string) bool {
	s := a.spans[user]
	return len(s) == 1 && s[0].to == 0 && (a.all || s[0].from == 1)
}

func (c *conv) leaks() {
	if !c.formerMembersRead {
		c.readsAfterRemoval()
	}
	for _, op := range c.ops {
		if op.Outcome != OK {
			continue
		}
		for _, e := range op.Entries {
			if e.Seq <= c.head() && !c.access.visibleBy(op.User, e.Seq, op.Return) {
				c.bad(Leak, "op %d (%s) showed seq %d to %s, who may not see it", op.ID, op.Kind, e.Seq, op.User)
			}
		}
	}
	for _, s := range c.streams {
		for _, d := range s.Got {
			if d.Seq <= c.head() && !c.access.visibleBy(s.User, d.Seq, d.At) {
				c.bad(Leak, "stream %d delivered seq %d to %s, who may not see it", s.ID, d.Seq, s.User)
			}
		}
	}
}

// denials reports requests that were denied although the user's membership was confirmed before the call, and no removal was
// requested before the return.
func (c *conv) denials() {
	steps := c.certain(math.MaxInt64)
	for _, op := range c.ops {
		if op.Outcome != Refused || op.Kind != Read && op.Kind != Append || op.Kind == Append && c.mayBeBlocked(op) {
			continue
		}
		if s, ok := c.member(steps, op); ok && (op.Kind == Read || s.low >= RoleWriter) {
			c.bad(Denied, "op %d (%s) of %s, a member since seq %d, was rejected with %s", op.ID, op.Kind, op.User, s.from, op.Code)
		}
	}
}

// member returns the membership that the user of op certainly had for the whole duration of op.
func (c *conv) member(steps []fact, op *Op) (interval, bool) {
	for _, s := range c.access.spans[op.User] {
		if since, ok := firstSight(steps, s.from); ok && since < op.Call && op.Return < s.ended {
			return s, true
		}
	}
	return interval{}, false
}
