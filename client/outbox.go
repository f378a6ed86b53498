package client

import (
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/sabotage"
	"github.com/chatnode/chatnode/wire"
)

// pending is an unacknowledged send. It belongs to two linked lists, both in call order: the client's outbox and
// its conversation's outbox.
type pending struct {
	prev, next         *pending // links in the client's outbox
	convPrev, convNext *pending
	conv               *convOutbox
	ref                uint64
	wired              bool // written to the current connection and awaiting a response
	first              bool // written with no pending predecessor, so `after` is the caller's value
	detached           bool // the caller has received a result or stopped waiting
	inDoubt            bool // an earlier attempt may still be stored
	deadline           time.Time
	msg                Message
	sealed             *envelope             // nil unless the conversation is private
	done               func(chat.Ack, error) // may be nil
}

// convOutbox is the outbox of one conversation.
//
// The sends before unsent are in transit, and the rest are waiting to be written. After a temporary error, the
// outbox stalls until every send in transit has a response. It then writes all remaining sends again from the
// head, which preserves their order.
type convOutbox struct {
	key        chat.ConvID
	head, tail *pending
	unsent     *pending
	onWire     int
	stalled    bool
	ready      bool // listed in outbox.ready
	attempts   int  // consecutive temporary errors
	sealing    bool // a goroutine is encrypting this conversation's sends
	stale      bool // that goroutine must reload the keys first
	notBefore  time.Time
	timer      *time.Timer // resumes a stalled outbox after its backoff; nil if not needed
}

// outbox holds a client's unacknowledged sends. It is guarded by Client.mu.
type outbox struct {
	perConvMax int
	self       chat.UserID // the user ID that the node reported
	convs      map[chat.ConvID]*convOutbox
	head, tail *pending
	expiring   *pending   // the oldest send whose caller is still waiting
	slots      []*pending // indexed by the slot bits of a ref
	freeSlots  []uint32
	generation uint64
	free       []*pending
	count      int
	bytes      int
	ready      []*convOutbox // conversations with something to write
}

// mayBeAppended reports whether an attempt to send o may still succeed. If so, no later message to the
// conversation may overtake o, even if its caller has received an error.
func (o *pending) mayBeAppended() bool { return (o.wired || o.inDoubt) && !sabotage.NoOrder() }

// bytes returns the approximate size of the variable-length fields of o in a frame.
func (o *pending) bytes() int {
	if o.sealed != nil {
		return o.msg.bytes() + len(o.sealed.text)
	}
	return o.msg.bytes()
}

// refused marks o as no longer in transit after the node rejected it.
func (o *pending) refused() {
	if o.wired {
		o.wired = false
		o.conv.onWire--
	}
}

// refusal returns the error to report for a rejected send. If an earlier attempt may still be stored, the error
// says so.
func (o *pending) refusal(err *chat.Error, never bool) error {
	if never || !o.inDoubt {
		return err
	}
	return fault("send", err.Code, maybeAppended, err).WithReason(err.Reason).WithArgs(err.Args)
}

// timeoutError returns the error to report when the deadline of o expires.
func (o *pending) timeoutError() error {
	if !o.mayBeAppended() {
		return fault("send", chat.Unavailable, "timed out before any node accepted the message; it was not sent, so it is safe to retry", nil)
	}
	return fault("send", chat.Unavailable, "timed out waiting for the server; "+maybeAppended, nil)
}

const maybeAppended = "the message may have been stored: resend it with the same ID to avoid a duplicate"

// closedError returns the error to report for o when the client stops with err. The codes forbidden and invalid
// would imply that the message was rejected, so they are replaced if it may have been stored.
func (o *pending) closedError(err error) error {
	switch code := chat.CodeOf(err); {
	case !o.mayBeAppended(), code != chat.Forbidden && code != chat.Invalid:
		return err
	default:
		return fault("send", chat.Unavailable, "the client has stopped; the message may have been stored", err)
	}
}

// The ref of a send is generation<<17 | slot<<1, which is even. The refs of other requests are odd.
const (
	slotBits      = 16
	idleConvsMax  = 4096
	generationMax = 1 << 30
)

func newOutbox(perConvMax int) outbox {
	return outbox{perConvMax: perConvMax, convs: make(map[chat.ConvID]*convOutbox)}
}

func isSendRef(ref uint64) bool { return ref&1 == 0 }

// add puts m at the end of the outbox and of its conversation.
func (b *outbox) add(m *Message, deadline time.Time, done func(chat.Ack, error)) *pending {
	o := b.take()
	o.msg, o.deadline, o.done = *m, deadline, done
	l := b.conv(m)
	o.conv = l
	if chat.IsPrivate(l.key) {
		o.sealed, o.msg.Attachments = &envelope{id: m.ID}, withFewerPreviews(m.Attachments)
	}
	if b.tail == nil {
		b.head = o
	} else {
		b.tail.next, o.prev = o, b.tail
	}
	b.tail = o
	if b.expiring == nil {
		b.expiring = o
	}
	if l.tail == nil {
		l.head = o
	} else {
		l.tail.convNext, o.convPrev = o, l.tail
	}
	l.tail = o
	if l.unsent == nil {
		l.unsent = o
	}
	b.count++
	b.bytes += len(m.Text)
	return o
}

func (b *outbox) take() *pending {
	var o *pending
	if n := len(b.free); n > 0 {
		o = b.free[n-1]
		b.free = b.free[:n-1]
	} else {
		o = new(pending)
	}
	var slot uint32
	if n := len(b.freeSlots); n > 0 {
		slot = b.freeSlots[n-1]
		b.freeSlots = b.freeSlots[:n-1]
	} else {
		slot = uint32(len(b.slots))
		b.slots = append(b.slots, nil)
	}
	b.generation = b.generation%generationMax + 1
	o.ref = b.generation<<(slotBits+1) | uint64(slot)<<1
	b.slots[slot] = o
	return o
}

func (b *outbox) conv(m *Message) *convOutbox {
	key := m.conversation(b.self)
	if l := b.convs[key]; l != nil {
		return l
	}
	l := &convOutbox{key: key}
	b.convs[key] = l
	return l
}

// find returns the pending send for ref, or nil if it has completed.
func (b *outbox) find(ref uint64) *pending {
	slot := ref >> 1 & (1<<slotBits - 1)
	if slot >= uint64(len(b.slots)) {
		return nil
	}
	if o := b.slots[slot]; o != nil && o.ref == ref {
		return o
	}
	return nil
}

// remove takes a completed or abandoned send out of the outbox and recycles it. The caller must not use o
// afterwards.
func (b *outbox) remove(o *pending) {
	l := o.conv
	if o.wired {
		l.onWire--
	}
	if l.unsent == o {
		l.unsent = o.convNext
	}
	if b.expiring == o {
		b.expiring = o.next
	}
	unlink(&b.head, &b.tail, o)
	unlinkConv(l, o)
	b.count--
	b.bytes -= len(o.msg.Text)
	slot := uint32(o.ref >> 1 & (1<<slotBits - 1))
	b.slots[slot] = nil
	b.freeSlots = append(b.freeSlots, slot)
	*o = pending{}
	b.free = append(b.free, o)
	if l.head == nil {
		l.attempts, l.stalled, l.notBefore = 0, false, time.Time{}
		if !l.ready && len(b.convs) > idleConvsMax {
			l.stopTimer()
			delete(b.convs, l.key)
		}
	}
}

func unlink(head, tail **pending, o *pending) {
	if o.prev == nil {
		*head = o.next
	} else {
		o.prev.next = o.next
	}
	if o.next == nil {
		*tail = o.prev
	} else {
		o.next.prev = o.prev
	}
}

func unlinkConv(l *convOutbox, o *pending) {
	if o.convPrev == nil {
		l.head = o.convNext
	} else {
		o.convPrev.convNext = o.convNext
	}
	if o.convNext == nil {
		l.tail = o.convPrev
	} else {
		o.convNext.convPrev = o.convPrev
	}
}

// writable reports whether the next unsent message of l can be written now.
func (b *outbox) writable(l *convOutbox) bool {
	return l.unsent != nil && !l.stalled && l.onWire < b.perConvMax && (l.unsent.sealed == nil || l.unsent.sealed.text != "")
}

// markReady adds l to the writer's list if it has a message that can be written.
func (b *outbox) markReady(l *convOutbox) {
	if !l.ready && b.writable(l) {
		l.ready = true
		b.ready = append(b.ready, l)
	}
}

// request fills r with the next unsent message of l, and marks that message as in transit.
func (l *convOutbox) request(r *wire.SendRequest) {
	o := l.unsent
	*r = wire.SendRequest{
		Header: wire.Header{Ref: o.ref, ID: o.msg.ID}, Text: o.msg.Text, ContentType: o.msg.ContentType,
		Target: o.msg.Target, Mentions: o.msg.Mentions, Attachments: o.msg.Attachments,
		ThreadOnly: o.msg.ThreadOnly, Everyone: o.msg.Everyone,
		Forward: o.msg.Forward, Preview: o.msg.Preview, Data: o.msg.Data, More: o.msg.More,
		Buttons: o.msg.Buttons, Click: o.msg.Click, Poll: o.msg.Poll, KeepUnread: o.msg.KeepUnread,
	}
	if o.sealed != nil {
		o.sealed.wrap(r)
	}
	if o.msg.To != "" {
		r.To = o.msg.To
	} else {
		r.Conv = o.msg.Conv
	}
	r.After, o.first = o.msg.After, true
	if o.convPrev != nil {
		r.After, o.first = o.convPrev.msg.ID, false
	}
	o.wired = true
	l.onWire++
	l.unsent = o.convNext
}

// stall pauses the conversation after a temporary error, until notBefore has passed and none of its sends are in
// transit.
func (l *convOutbox) stall(notBefore time.Time) {
	l.stalled = true
	if notBefore.After(l.notBefore) {
		l.notBefore = notBefore
	}
}

// restart resumes a stalled conversation if none of its sends are in transit and its backoff has passed. It
// returns the remaining backoff.
func (l *convOutbox) restart(now time.Time) (wait time.Duration) {
	if !l.stalled || l.onWire > 0 {
		return 0
	}
	if d := l.notBefore.Sub(now); d > 0 {
		return d
	}
	l.stalled = false
	l.notBefore = time.Time{}
	l.unsent = l.head
	return 0
}

func (l *convOutbox) stopTimer() {
	if l.timer != nil {
		l.timer.Stop()
		l.timer = nil
	}
}

// rewind resets the outbox for a new connection by marking every send as unsent.
func (b *outbox) rewind() {
	for o := b.head; o != nil; o = o.next {
		o.inDoubt = o.inDoubt || o.wired
		o.wired = false
	}
	b.ready = b.ready[:0]
	for _, l := range b.convs {
		l.stopTimer()
		l.onWire, l.stalled, l.ready, l.notBefore = 0, false, false, time.Time{}
		l.unsent = l.head
	}
	// Conversations become ready in the order of their oldest send.
	for o := b.head; o != nil; o = o.next {
		b.markReady(o.conv)
	}
}
