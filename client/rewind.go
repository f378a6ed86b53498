package client

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

// RewoundError reports that the server was restored from a backup and has lost entries that this client has
// seen. The server reuses their sequence numbers. A RewoundError is wrapped in an error with the code
// [chat.Conflict]; extract it with [errors.As].
type RewoundError struct {
	// Conv is the affected conversation. It is empty for an error from [Client.WatchFeed], in which case discard all rows and
	// watch again without a token.
	Conv   chat.ConvID
	Common chat.Seq // the last unchanged entry; discard later entries and subscribe from Common+1
	Seen   chat.Seq // the latest entry that the client had seen

	// Lost lists the messages from this client that were acknowledged but are now lost. The field is set only in errors
	// that are passed to [Config.OnRewound]. The messages can be resent unchanged. However, their uploaded files may
	// also be lost, and so may any message that they reply to if its sequence number is greater than Common.
	Lost []Message
}

// Error describes the lost entries.
func (e *RewoundError) Error() string {
	if e.Conv == "" {
		return "reload the conversation list"
	}
	return fmt.Sprintf("entries %d to %d of %s were lost, and their sequence numbers will be reused", e.Common+1, e.Seen, e.Conv)
}

func (e *RewoundError) fault(op string) error {
	return fault(op, chat.Conflict, "the server was restored from a backup", e)
}

// position identifies the last entry of a conversation that the client knows about.
type position struct {
	seq    chat.Seq
	timeMS int64 // the entry's time if the field `exact` is true; otherwise an upper bound on that time
	exact  bool
}

// commonPagesMax limits the search for the last entry that two histories share. If the search needs more pages than
// this, the histories are treated as having nothing in common.
const commonPagesMax = 100

// Common finds how much of a locally cached history survived a restore from backup. Call it when
// Welcome().Cluster has changed, with the sequence number and time of the last cached entry or acknowledgment.
// It returns seq if the history is unchanged up to that entry. Otherwise it returns the last unchanged entry, or
// 0 if there is none.
//
// Common compares timestamps: every entry that a restored cluster adds is later than all entries of the old cluster.
func (c *Client) Common(ctx context.Context, conv chat.ConvID, seq chat.Seq, timeMS int64) (chat.Seq, error) {
	return c.common(ctx, conv, position{seq, timeMS, true})
}

func (c *Client) common(ctx context.Context, conv chat.ConvID, at position) (chat.Seq, error) {
	q := Query{Conv: conv, Page: wire.Before, At: at.seq + 1, Limit: 1}
	for range commonPagesMax {
		page, err := c.history(ctx, q)
		if chat.CodeOf(err) == chat.NotFound {
			return 0, nil
		}
		if err != nil || len(page.Entries) == 0 { // the user cannot read earlier entries, so their loss does not matter
			return min(page.Head, q.At-1), err
		}
		for _, e := range slices.Backward(page.Entries) {
			if e.Seq == at.seq && at.exact && e.TimeMS < at.timeMS {
				return 0, nil // both clusters ran at the same time, so timestamps prove nothing
			}
			if e.TimeMS <= at.timeMS {
				return e.Seq, nil
			}
		}
		q.At, q.Limit = page.Entries[0].Seq, chat.PageEntriesMax
	}
	return 0, nil
}

// acknowledged is a sent message that is kept in case a restore loses it.
type acknowledged struct {
	conv chat.ConvID
	at   position
	msg  Message
}

// keepAcknowledged remembers a sent message for Config.OnRewound, within the limits InFlightMax and
// InFlightBytesMax. The caller must hold c.mu.
func (c *Client) keepAcknowledged(o *pending, ack *chat.Ack) {
	if c.cfg.OnRewound == nil {
		return
	}
	c.acked = append(c.acked, acknowledged{o.conv.key, position{ack.Seq, ack.TimeMS, true}, o.msg})
	c.ackedBytes += len(o.msg.Text)
	for len(c.acked) > c.cfg.InFlightMax || c.ackedBytes > c.cfg.InFlightBytesMax {
		c.ackedBytes -= len(c.acked[0].msg.Text)
		c.acked[0] = acknowledged{}
		c.acked = c.acked[1:]
	}
}

// isOtherCluster records the cluster ID from a welcome frame, and reports whether the ID has changed.
func (c *Client) isOtherCluster(id string) bool {
	was := c.cluster
	if id == "" || id == was {
		return false
	}
	c.cluster = clone(id)
	return was != ""
}

const seqInDoubt = "the server was restored from a backup, so the sequence number may now refer to a different entry: reload the conversation"

// doubt handles a connection to a cluster that was restored from a backup. It fails the operations that refer to
// sequence numbers, and keeps the subscriptions closed until the client has compared each conversation's history with
// the server's. Call it with c.mu held, before writing to the connection.
func (c *Client) doubt(ctx context.Context) {
	c.log.Warn("the cluster ID changed: the server was restored from a backup", "cluster", c.cluster)
	for _, k := range c.calls {
		if k.done != nil && namesEntries(k.req) {
			k.done(nil, fault(k.op, chat.Conflict, seqInDoubt, nil))
			k.done = nil
		}
	}
	c.failSendsThatNameEntries()
	for w := range c.feeds {
		w.rewound = true // the watcher notices this when it rereads the feed after the reconnect
	}
	known, subs := make(map[chat.ConvID]position), make(map[chat.ConvID]*Subscription)
	for conv, s := range c.subs {
		if s.next > 1 && s.seen.timeMS != 0 {
			s.doubts++
			subs[conv], known[conv] = s, position{s.next - 1, s.seen.timeMS, s.seen.seq == s.next-1}
		}
	}
	for _, a := range c.acked {
		if a.at.seq >= known[a.conv].seq {
			known[a.conv] = a.at
		}
	}
	acked := slices.Clone(c.acked)
	c.working.Go(func() {
		for _, conv := range slices.Sorted(maps.Keys(known)) {
			common, err := c.common(ctx, conv, known[conv]) // 0 if the conversation cannot be read, so nothing is assumed to survive
			if err != nil && c.isOver(ctx) {
				return
			}
			c.settle(&RewoundError{Conv: conv, Common: common, Seen: known[conv].seq}, subs[conv], acked)
		}
	})
}

// failSendsThatNameEntries fails the replies and forwarded messages in the outbox. The caller must hold c.mu.
func (c *Client) failSendsThatNameEntries() {
	var failed []finished
	for o := c.box.head; o != nil; {
		next := o.next
		if o.msg.Target != 0 || o.msg.Forward != (wire.Source{}) {
			why := seqInDoubt
			if o.mayBeAppended() {
				why += "; the message may have been stored before the restore"
			}
			failed = append(failed, finished{done: o.done, err: fault("send", chat.Conflict, why, nil)})
			c.dropOp(o)
		}
		o = next
	}
	c.working.Go(func() { // callbacks must not run while c.mu is held
		c.calling.Lock()
		defer c.calling.Unlock()
		for i := range failed {
			failed[i].run()
		}
	})
}

func (c *Client) isOver(ctx context.Context) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return ctx.Err() != nil || c.failed != nil
}

// namesEntries reports whether a request modifies entries that it refers to by sequence number. The callback of such
// a request only sends on a channel, so that callback is safe to call with c.mu held.
func namesEntries(req wire.Request) bool {
	switch req.(type) {
	case *wire.MarkRequest, *wire.MarkThreadRequest, *wire.MarkReactionsRequest, *wire.MarkSeenRequest,
		*wire.FollowRequest, *wire.UnfollowRequest, *wire.EditRequest, *wire.EraseRequest, *wire.ReactRequest,
		*wire.PinRequest, *wire.UnpinRequest, *wire.DropPreviewRequest, *wire.ClosePollRequest:
		return true
	}
	return false
}

// settle runs after the server was restored from a backup and the client has compared its history with the server's. It
// resumes or ends the subscription s, and reports the lost entries. s may be nil.
func (c *Client) settle(r *RewoundError, s *Subscription, acked []acknowledged) {
	c.calling.Lock()
	defer c.calling.Unlock()
	c.mu.Lock()
	if s != nil {
		s.doubts--
		if r.Common < s.next-1 {
			s.endLocked(new(*r).fault("subscription"))
		} else if c.conn != nil && s.state == subClosed {
			s.openLocked()
		}
	}
	for _, a := range acked {
		if a.conv != r.Conv || a.at.seq <= r.Common {
			continue
		}
		r.Lost = append(r.Lost, a.msg)
		if at := slices.IndexFunc(c.acked, func(b acknowledged) bool { return b.conv == a.conv && b.at == a.at }); at >= 0 {
			c.acked, c.ackedBytes = slices.Delete(c.acked, at, at+1), c.ackedBytes-len(a.msg.Text)
		}
	}
	c.mu.Unlock()
	if r.Common < r.Seen {
		c.log.Warn("the server lost conversation entries when it was restored from a backup", "conv", r.Conv, "common", r.Common, "seen", r.Seen)
		if c.cfg.OnRewound != nil {
			c.cfg.OnRewound(r)
		}
	}
}

// reach advances the subscription past the entry `last`, which has been delivered.
func (s *Subscription) reach(last *chat.Entry) {
	s.next, s.seen = last.Seq+1, position{last.Seq, last.TimeMS, true}
}

// reachUnseen records that the server wrote all entries before s.next no later than the current time. It is used when
// the client has not received the last of those entries.
func (s *Subscription) reachUnseen() { s.seen = position{timeMS: s.c.ids.clock.now(time.Now())} }
