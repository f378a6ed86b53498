package subscription

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/contain"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/tuning/stack"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/service/presence"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

// backlogEventsMax is the number of queued events from which a stream drops typing indicators. All other events are fetched on demand.
const backlogEventsMax = 64

var streamConfig = DefaultConfig()

// Stream is a connection with at most one subscription, for a client that sends no requests. It is safe for concurrent use.
type Stream struct {
	deps       *Service
	who        auth.Principal
	wake       func()
	member     *presence.Member // nil unless the user counts as online
	credential *Credential

	ctx    context.Context // of the reads
	cancel context.CancelFunc
	reads  sync.WaitGroup

	mu    sync.Mutex // guards the following fields
	set   *Set
	queue []Event
	awake bool // the caller was woken, and has not yet taken all events
}

// Listen opens a stream with one subscription. The callback `wake` signals that [Stream.Next] has an event. It must not block, and is not
// called again until Next has returned false. The caller must close the stream.
func (s *Service) Listen(who auth.Principal, req *wire.SubscribeRequest, wake func()) *Stream {
	t := s.newStream(who, nil, wake)
	t.subscribe(req)
	return t
}

// Attend is like [Service.Listen] for a live view, whose user counts as online. The subscription starts after the latest entry. With
// `activity`, it includes read receipts and typing indicators. If id is "", the only event reports an expired or revoked credential.
func (s *Service) Attend(who auth.Principal, id chat.ConvID, activity bool, wake func()) *Stream {
	// A connected device gets no push notifications. This client may have gone without notice, so it names no device, as with a long poll.
	// Notifications then wait briefly for the user to read the message.
	t := s.newStream(who, s.Presence.Join(who.User, ""), wake)
	t.set.typed, t.set.hearsTyping = true, activity
	if id != "" {
		t.subscribe(&wire.SubscribeRequest{Header: wire.Header{Conv: id}, Receipts: activity})
	}
	return t
}

func (s *Service) newStream(who auth.Principal, member *presence.Member, wake func()) *Stream {
	now := time.Now()
	who.Expires = Expiry(&who, s.Clock.At(now))
	t := &Stream{deps: s, who: who, wake: wake, member: member}
	t.ctx, t.cancel = context.WithCancel(context.Background())
	t.set = s.NewSet(&streamConfig, &t.who, streamClient{t})
	t.set.direct = true
	t.credential = s.Registry.Add(t, &t.who, member)
	s.Registry.UseSigner(t.credential, who.Signer, now)
	return t
}

func (t *Stream) subscribe(req *wire.SubscribeRequest) {
	deadline := time.Now().Add(streamConfig.ReadWait)
	t.set.Subscribe(req, func() time.Duration { return time.Until(deadline) })
}

// Next returns the next event, or false if there is none yet. An event with an error is the last one that the caller needs.
func (t *Stream) Next() (e Event, ok bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.fill()
	if t.awake = len(t.queue) > 0; !t.awake {
		return Event{}, false
	}
	e = t.queue[0]
	t.queue = slices.Delete(t.queue, 0, 1)
	return e, true
}

// fill fetches events if none is queued. The caller holds t.mu.
func (t *Stream) fill() {
	defer contain.Recover(t.deps.Logger, contain.Subscription, t.endLocked)
	for len(t.queue) == 0 && t.set.Pending() > 0 {
		t.set.Deliver()
	}
}

// Await is like [Stream.Next], but waits for an event, and returns its error too. The stream's callback `wake` must notify `woken`.
func (t *Stream) Await(ctx context.Context, woken wake.Signal) (Event, error) {
	for {
		if e, ok := t.Next(); ok {
			return e, e.Err
		}
		select {
		case <-woken:
		case <-ctx.Done():
			return Event{}, router.ContextError(ctx, "subscribe")
		}
	}
}

// Tick ends the stream if its token has expired, and otherwise keeps its user online. Call it every few seconds.
func (t *Stream) Tick(now time.Time) {
	t.member.Heard(mono.Of(now))
	if !t.who.Holds(t.deps.Clock.At(now)) {
		t.End(chat.Unauthenticated, ExpiredMessage, 0, now)
	}
}

// End implements [Connection]. The stream's last event has the reason.
func (t *Stream) End(code chat.Code, msg string, retryAfter time.Duration, _ time.Time) {
	streamClient{t}.Fail(&chat.Error{Op: "subscribe", Code: code, Msg: msg, RetryAfter: retryAfter})
}

func (t *Stream) endLocked(reason error) {
	if !t.set.stopped {
		t.set.Stop()
		t.queue = append(t.queue, Event{Type: wire.Bye, Resume: t.set.Cursors(), Err: reason})
	}
}

// Close releases the stream, and waits for its reads. Set `left` if the client has closed the connection deliberately.
func (t *Stream) Close(left bool) {
	t.deps.Registry.Remove(t.credential)
	t.member.Leave(left)
	t.set.Close()
	t.cancel()
	t.reads.Wait()
}

// streamClient is a stream as the [Client] of its set.
type streamClient struct{ t *Stream }

// Lock implements [Client].
func (c streamClient) Lock() { c.t.mu.Lock() }

// Unlock implements [Client].
func (c streamClient) Unlock() {
	t := c.t
	wake := !t.awake && len(t.queue)+t.set.Pending() > 0
	t.awake = t.awake || wake
	t.mu.Unlock()
	if wake {
		t.wake()
	}
}

// Emit implements [Client].
func (c streamClient) Emit(e Event) {
	if backedUp := len(c.t.queue) >= backlogEventsMax; !c.t.set.stopped && (e.Type != wire.Typing || !backedUp) {
		c.t.queue = append(c.t.queue, e)
	}
}

// Schedule implements [Client]. A single subscription starts so few reads that they need no queue.
func (c streamClient) Schedule(read func(context.Context), _ bool) {
	c.t.reads.Go(func() {
		defer contain.Recover(c.t.deps.Logger, contain.Subscription, c.Fail)
		stack.Grow()
		read(c.t.ctx)
	})
}

// AwaitRoom implements [Client]. A page is read only after the caller has emptied the queue, so there is always room.
func (streamClient) AwaitRoom(int) {}

// Fail implements [Client].
func (c streamClient) Fail(err error) {
	c.Lock()
	defer c.Unlock()
	c.t.endLocked(err)
}
