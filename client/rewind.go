package client

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

// RewoundError says that the service was restored to an earlier state, and no longer has entries that this client has
// seen. Their seqs are given again. It comes inside an error with the code conflict: use errors.As.
type RewoundError struct {
	Conv   chat.ConvID // "" from [Client.WatchFeed]: forget all rows, and watch anew without a token
	Common chat.Seq    // up to here the history is as it was: forget what follows, and subscribe from the next
	Seen   chat.Seq    // the newest entry that the client knew

	// Lost are this client's messages that were acknowledged and are gone, for [Config.OnRewound] only. They may be sent
	// again as they are, except that a Target behind Common and uploaded files may be gone, too.
	Lost []Message
}

func (e *RewoundError) Error() string {
	if e.Conv == "" {
		return "reload the conversation list"
	}
	return fmt.Sprintf("entries %d to %d of %s were lost, and their sequence numbers will be reused", e.Common+1, e.Seen, e.Conv)
}

func (e *RewoundError) fault(op string) error {
	return fault(op, chat.Conflict, "the server was restored from a backup", e)
}

// position is how far a client knows a conversation.
type position struct {
	seq    chat.Seq
	timeMS int64 // of that entry if exact; else it was there by then
	exact  bool
}

// commonPagesMax bounds the search for what two histories share; beyond, nothing counts as shared.
const commonPagesMax = 100

// Common compares a conversation with an entry or an ack that was kept of it, after Welcome().Cluster has changed. It gives
// seq if the history is the same up to there, and else the last entry that is still the same, 0 for none.
//
// It goes by times: whatever a restored cluster appends is later than all that the old one had.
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
		if err != nil || len(page.Entries) == 0 { // what cannot be read cannot be missed
			return min(page.Head, q.At-1), err
		}
		for _, e := range slices.Backward(page.Entries) {
			if e.Seq == at.seq && at.exact && e.TimeMS < at.timeMS {
				return 0, nil // both clusters ran at once, so times tell nothing
			}
			if e.TimeMS <= at.timeMS {
				return e.Seq, nil
			}
		}
		q.At, q.Limit = page.Entries[0].Seq, chat.PageEntriesMax
	}
	return 0, nil
}

// acknowledged is a message that is kept in case the service loses it.
type acknowledged struct {
	conv chat.ConvID
	at   position
	msg  Message
}

// keepAcknowledged remembers as many messages as may be in flight. It is called under the lock.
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

// isOtherCluster takes the id in a welcome. Nodes of version 0.2.0 name none, and the id of a restored cluster ends in -r.
func (c *Client) isOtherCluster(id string) bool {
	was := c.cluster
	if id == "" || id == was {
		return false
	}
	c.cluster = clone(id)
	return c.stats.Connects > 1 && (was != "" || strings.HasSuffix(id, "-r"))
}

const seqInDoubt = "the server was restored from a backup, so the sequence number may now refer to a different entry: reload the conversation"

// doubt is called under the lock when another cluster answers, before anything is written to it. Subscriptions stay closed
// until their conversations are compared.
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
		w.rewound = true // it reads again after each break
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
			common, err := c.common(ctx, conv, known[conv]) // 0 where it may not be read: then nothing is sure
			if err != nil && c.isOver(ctx) {
				return
			}
			c.settle(&RewoundError{Conv: conv, Common: common, Seen: known[conv].seq}, subs[conv], acked)
		}
	})
}

// failSendsThatNameEntries takes answers and forwards out of the outbox. It is called under the lock.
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
	c.working.Go(func() { // no callback runs under the lock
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

// namesEntries reports whether a request changes entries that it names by their seqs. Its caller only waits at a channel.
func namesEntries(req wire.Request) bool {
	switch req.(type) {
	case *wire.MarkRequest, *wire.MarkThreadRequest, *wire.FollowRequest, *wire.UnfollowRequest, *wire.EditRequest, *wire.EraseRequest,
		*wire.ReactRequest, *wire.PinRequest, *wire.UnpinRequest, *wire.DropPreviewRequest:
		return true
	}
	return false
}

// settle lets a subscription go on or ends it, and tells of what is lost. s may be nil.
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
		c.log.Warn("the server lost entries in a restore from backup", "conv", r.Conv, "common", r.Common, "seen", r.Seen)
		if c.cfg.OnRewound != nil {
			c.cfg.OnRewound(r)
		}
	}
}

// reach moves a subscription behind entries that are delivered.
func (s *Subscription) reach(last *chat.Entry) {
	s.next, s.seen = last.Seq+1, position{last.Seq, last.TimeMS, true}
}

// reachUnseen notes that all before s.next is there by now, although the client has not seen the last of it.
func (s *Subscription) reachUnseen() { s.seen = position{timeMS: s.c.ids.clock.now(time.Now())} }
