package client

import (
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/sabotage"
	"github.com/chatnode/chatnode/wire"
)

// pending is one send without an answer. It is in two lists: the outbox of the client,
// in the order of the calls, and that of its conversation.
type pending struct {
	prev, next         *pending // outbox
	convPrev, convNext *pending
	conv               *convOutbox
	ref                uint64
	wired              bool // written to the present connection, not yet answered there
	first              bool // written so with nothing before it, so that `after` is the caller's
	detached           bool // the caller has an answer, or gave up waiting for one
	inDoubt            bool // an earlier attempt may be appended yet
	deadline           time.Time
	msg                Message
	sealed             *envelope             // nil unless the conversation is private
	done               func(chat.Ack, error) // may be nil
}

// convOutbox is the outbox of one conversation.
//
// Its sends before `unsent` are on the wire, those from it on wait to be written. After a
// refusal that asks for another attempt it is stalled until everything on the wire is
// answered; then all that is left is written again from the head, so that the order of the
// calls survives.
type convOutbox struct {
	key        chat.ConvID
	head, tail *pending
	unsent     *pending
	onWire     int
	stalled    bool
	ready      bool // stands in outbox.ready
	attempts   int  // refusals in a row
	sealing    bool // a goroutine seals its sends
	stale      bool // that has to read the keys again
	notBefore  time.Time
	timer      *time.Timer // ends the pause of a stalled one; nil when none is needed
}

// outbox owns the sends of a client. All of it is used under the client's lock.
type outbox struct {
	perConvMax int
	self       chat.UserID // as the node knows the client
	convs      map[chat.ConvID]*convOutbox
	head, tail *pending
	expiring   *pending   // the first whose caller still waits for its deadline
	slots      []*pending // by the slot in a ref
	freeSlots  []uint32
	generation uint64
	free       []*pending
	count      int
	bytes      int
	ready      []*convOutbox // conversations with something to write
}

// mayBeAppended reports whether an attempt may still be appended. Nothing of the
// conversation may get ahead of o then, whatever its caller was told.
func (o *pending) mayBeAppended() bool { return (o.wired || o.inDoubt) && !sabotage.NoOrder() }

// bytes bounds what of o has no bound of its own in a frame.
func (o *pending) bytes() int {
	if o.sealed != nil {
		return o.msg.bytes() + len(o.sealed.text)
	}
	return o.msg.bytes()
}

// refused takes o off the wire: it was refused there.
func (o *pending) refused() {
	if o.wired {
		o.wired = false
		o.conv.onWire--
	}
}

// refusal is what the caller of o gets for a refusal. Where it does not hold for the
// earlier attempts, it says so.
func (o *pending) refusal(err *chat.Error, never bool) error {
	if never || !o.inDoubt {
		return err
	}
	return fault("send", err.Code, maybeAppended, err)
}

// timeoutError is what the caller of o gets at its deadline.
func (o *pending) timeoutError() error {
	if !o.mayBeAppended() {
		return fault("send", chat.Unavailable, "timed out before any node accepted the message; it was not sent, so it is safe to retry", nil)
	}
	return fault("send", chat.Unavailable, "timed out waiting for the server; "+maybeAppended, nil)
}

const maybeAppended = "the message may have been stored: resend it with the same ID to avoid a duplicate"

// closedError is what o gets when the client is over. Some codes of that are those of a refusal,
// too, and what a node may have got may be in the log.
func (o *pending) closedError(err error) error {
	switch code := chat.CodeOf(err); {
	case !o.mayBeAppended(), code != chat.Forbidden && code != chat.Invalid:
		return err
	default:
		return fault("send", chat.Unavailable, "the client has stopped; the message may have been stored", err)
	}
}

// A ref of a send is generation<<17 | slot<<1, that of a request is odd.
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

// find gives the send of a ref, nil when it has been answered.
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

// remove takes an answered or abandoned send out. It must not be used after.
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

// writable reports whether the next unsent send of l may go on the wire.
func (b *outbox) writable(l *convOutbox) bool {
	return l.unsent != nil && !l.stalled && l.onWire < b.perConvMax && (l.unsent.sealed == nil || l.unsent.sealed.text != "")
}

// markReady puts l where the writer looks.
func (b *outbox) markReady(l *convOutbox) {
	if !l.ready && b.writable(l) {
		l.ready = true
		b.ready = append(b.ready, l)
	}
}

// request gives the frame of the next unsent send of l and counts it as written.
func (l *convOutbox) request(r *wire.SendRequest) {
	o := l.unsent
	*r = wire.SendRequest{
		Header: wire.Header{Ref: o.ref, ID: o.msg.ID}, Text: o.msg.Text, ContentType: o.msg.ContentType,
		Target: o.msg.Target, Mentions: o.msg.Mentions, Attachments: o.msg.Attachments,
		ThreadOnly: o.msg.ThreadOnly, Everyone: o.msg.Everyone,
		Forward: o.msg.Forward, Preview: o.msg.Preview,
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

// stall stops the conversation after a refusal for now, until nothing of it is on the wire
// and the pause is over.
func (l *convOutbox) stall(notBefore time.Time) {
	l.stalled = true
	if notBefore.After(l.notBefore) {
		l.notBefore = notBefore
	}
}

// restart lets a stalled conversation go on if nothing of it is on the wire; wait is what
// is left of its pause.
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

// rewind forgets the connection: nothing is on the wire, everything is unsent.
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
