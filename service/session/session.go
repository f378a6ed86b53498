package session

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"sync"
	"time"
	"unsafe"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/contain"
	"github.com/chatnode/chatnode/internal/net/backlog"
	"github.com/chatnode/chatnode/internal/net/retryafter"
	"github.com/chatnode/chatnode/internal/ops/trace"
	"github.com/chatnode/chatnode/service/authz"
	"github.com/chatnode/chatnode/service/convlist"
	"github.com/chatnode/chatnode/service/subscription"
	"github.com/chatnode/chatnode/service/writes"
	"github.com/chatnode/chatnode/wire"
)

// Session is the server side of one client connection. Calls to Receive must not overlap. All other methods are safe for
// concurrent use.
type Session struct {
	cfg   *Config
	deps  *Deps
	tr    Transport
	id    string
	token string          // the token from the handshake, used if hello has none
	ctx   context.Context // limits the lifetime of the session
	wg    sync.WaitGroup

	connection uint64        // the ordinal of this connection on the node
	parent     *trace.Parent // the trace context from hello; immutable once the session is live
	sealed     bool          // whether the client supports end-to-end encryption; immutable once the session is live

	mu     sync.Mutex // guards the following fields; a tail's lock may be acquired while it is held
	state  state
	who    auth.Principal
	device chat.DeviceID
	end    *Ending

	credential *subscription.Credential // nil before authentication

	in       intake
	out      output
	writes   pendingWrites
	reads    *readQueues       // nil until the first read, because many connections never read
	subs     *subscription.Set // immutable, and guarded by mu as its methods describe
	lists    *convlist.Live    // nil until the first feed request, and immutable afterwards; never call it while mu is held
	presence presenceState
}

// intake counts the client's input against the limits in [Config].
type intake struct {
	began     time.Time
	badFrames int
	second    int64 // the Unix second to which the `objects` count applies
	objects   int
	requests  int // the number of pending reads and read position updates
}

type state uint8

const (
	fresh  state = iota // waiting for hello
	live                // authenticated
	ending              // input is ignored; the queued output and a bye frame are still sent
	closed              // the transport has closed
)

// Ending describes why and when a session ended.
type Ending struct {
	Code       chat.Code
	Message    string
	RetryAfter time.Duration
	At         time.Time
}

// New starts a session on a transport. The argument `token` is the bearer token from the handshake, or "". The context limits the lifetime
// of the session.
func New(ctx context.Context, cfg *Config, deps *Deps, tr Transport, token string, now time.Time) *Session {
	var id [8]byte
	rand.Read(id[:]) // never fails
	s := &Session{
		cfg: cfg, deps: deps, tr: tr, id: hex.EncodeToString(id[:]), token: token,
		ctx: ctx, in: intake{began: now}, connection: deps.Registry.connections.Add(1),
	}
	s.subs = deps.Subscriptions.NewSet(&cfg.Config, &s.who, subscriber{s})
	s.out.limit = cfg.FrameBytes
	s.out.room.L, s.out.seenAt = &s.mu, now
	return s
}

// ID returns the random identifier of the session.
func (s *Session) ID() string { return s.id }

// Close releases the session after its transport has closed, and waits for the session's goroutines.
func (s *Session) Close() {
	s.mu.Lock()
	was, key, credential := s.state, deviceKey{s.who.User, s.device}, s.credential
	s.state = closed
	s.subs.Stop()
	s.out.queue = queue{} // the transport may refer to the session for a while
	if s.reads != nil {
		s.reads.end()
	}
	s.out.room.Broadcast()
	lists, member, viewer, left := s.lists, s.presence.member, s.presence.viewer, s.presence.left
	s.mu.Unlock()
	if was == closed {
		return
	}
	member.Leave(left)
	if viewer != nil {
		viewer.Close()
	}
	if lists != nil {
		lists.Close()
	}
	s.subs.Close()
	s.deps.Subscriptions.Registry.Remove(credential)
	if key.device != "" {
		s.deps.Registry.unregister(key, s)
	}
	s.wg.Wait()
}

// End shuts the session down gracefully. The queued output is sent, followed by a bye frame, and then [Session.NextFrame]
// returns the [Ending].
func (s *Session) End(code chat.Code, msg string, retryAfter time.Duration, now time.Time) {
	s.mu.Lock()
	defer s.unlockAndWake()
	s.endLocked(Ending{Code: code, Message: msg, RetryAfter: retryAfter, At: now})
}

func (s *Session) endLocked(end Ending) {
	if s.state < ending {
		s.state, s.end = ending, &end
		s.subs.Stop()
		s.out.room.Broadcast()
	}
}

// fail closes the session after a panic, which may have left its counters and queues in any state (S7).
func (s *Session) fail(err error) {
	s.mu.Lock()
	defer s.unlockAndWake()
	s.failLocked(err)
}

func (s *Session) failLocked(err error) {
	code, msg, _ := wire.Explain(err)
	s.endLocked(Ending{Code: code, Message: msg, At: time.Now()})
}

// User returns the authenticated user, or "" before authentication.
func (s *Session) User() chat.UserID {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.who.User
}

// Ended returns the reason passed to [Session.End], or nil if End has not been called.
func (s *Session) Ended() *Ending {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.end
}

// Tick enforces the session's timeouts. It ends the session if hello is overdue, the token has expired, or the client has
// stopped reading.
func (s *Session) Tick(now time.Time) {
	clusterNow := s.deps.Clock.At(now)
	s.mu.Lock()
	code, msg := chat.OK, ""
	if !s.out.awake || s.out.progress != s.out.seenProgress {
		s.out.seenProgress, s.out.seenAt = s.out.progress, now
	}
	switch {
	case s.state == fresh && now.Sub(s.in.began) > s.cfg.HelloWait:
		code, msg = chat.Timeout, "the client did not send a hello frame within "+s.cfg.HelloWait.String()
	case s.state == live && !s.who.Holds(clusterNow):
		code, msg = chat.Unauthenticated, subscription.ExpiredMessage
	case s.state == live && now.Sub(s.out.seenAt) > s.cfg.StallMax:
		code, msg = chat.SlowReader, "the client has not read from the connection for "+s.cfg.StallMax.String()
	}
	s.mu.Unlock()
	if code != chat.OK {
		s.End(code, msg, 0, now)
	}
}

// Progress records that part of a frame has been written to the client, so the client is not stalled.
func (s *Session) Progress() {
	s.mu.Lock()
	s.out.progress++
	s.mu.Unlock()
}

// unlockAndWake unlocks s.mu, and wakes the transport if it is waiting for output, or must count a large queue against the
// budget for slow readers.
func (s *Session) unlockAndWake() {
	wake := (!s.out.awake || s.out.size() >= min(backlog.SmallBytes, s.cfg.QueueBytesMax)) && s.state != closed
	if wake {
		s.out.awake = true
	}
	s.mu.Unlock()
	if wake {
		s.tr.Wake()
	}
}

var sendRequestPool = sync.Pool{New: func() any { return new(wire.SendRequest) }}

// Receive processes a text frame from the client. The session takes ownership of frame, so the caller must not modify it afterwards.
// Receive blocks while the output queue is full, which applies backpressure to a client that is not reading. The argument `now` is the
// arrival time of the frame; requests that had to wait use the time at which the wait ended.
func (s *Session) Receive(frame []byte, now time.Time) {
	defer contain.Recover(s.deps.Logger, contain.Request, s.fail)
	text := unsafe.String(unsafe.SliceData(frame), len(frame)) // decoded strings share this memory
	send := sendRequestPool.Get().(*wire.SendRequest)
	defer func() {
		*send = wire.SendRequest{} // release the references to the frame
		sendRequestPool.Put(send)
	}()
	s.writes.holds.frameBytes = len(frame)
	first := true
	for d := wire.NewDecoder(text); d.Next(); first = false {
		var st state
		var allowed bool
		st, allowed, now = s.admit(now, first)
		if st >= ending {
			return
		}
		req, err := d.Request(send)
		if err != nil || req.Type() != wire.Ping { // counting pings from idle clients would hide a high error ratio
			s.meter().Received()
		}
		switch {
		case err == nil && !allowed:
			s.failSend(req, retryafter.Error(chat.RateLimited,
				fmt.Sprintf("rate limit exceeded: a connection may send at most %d requests per second", s.cfg.ObjectsPerSecMax), time.Second))
		case err == nil:
			s.handle(req, st, now)
		case d.Broken():
			s.RefuseFrame(err, now) // the rest of the frame cannot be read
		default:
			s.failSend(req, err)
		}
	}
}

// admit waits for space in the output queue, and applies the per-second rate limit to one JSON object. The argument `first` is true for the
// first object of a frame. admit also returns the current time, which advances if it had to wait.
func (s *Session) admit(now time.Time, first bool) (st state, allowed bool, after time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if first && s.writes.confirmed.wanted > s.writes.confirmed.received {
		s.limitWait(now) // before waiting, because the client sent this frame without seeing errors delivered later
	}
	if s.awaitRoom() {
		now = time.Now()
	}
	if sec := now.Unix(); sec != s.in.second {
		s.in.second, s.in.objects = sec, 0
	}
	s.in.objects++
	return s.state, s.in.objects <= s.cfg.ObjectsPerSecMax, now
}

// handle dispatches one validated request.
func (s *Session) handle(req wire.Request, st state, now time.Time) {
	if st == fresh && req.Type() != wire.Hello {
		s.End(chat.Unauthenticated, "the first frame must be a hello frame", 0, now)
		return
	}
	if len(s.writes.creations) > 0 && !writes.CheckedConcurrently(req) {
		s.writes.creations.wait(0)
	}
	if err := authz.Frame(req.Type()).Admit(&s.who, s.deps.Writes, s.deps.GuestWrites); err != nil {
		s.failSend(req, err)
		return
	}
	err := s.deps.Sender.CheckCaller(&s.who, req, now)
	if err == nil && !writes.CheckedConcurrently(req) { // see [Session.create]
		err = s.deps.Sender.CheckRecipients(&s.who, req)
	}
	if err != nil {
		s.failSend(req, err)
		return
	}
	if s.deps.Sender.Handles(req) {
		s.send(req, now)
		return
	}
	switch req := req.(type) {
	case *wire.HelloRequest:
		s.hello(req, st, now)
	case *wire.SubscribeRequest:
		s.subscribe(req)
	case *wire.UnsubscribeRequest:
		s.unsubscribe(req)
	case *wire.MarkRequest:
		s.mark(req)
	case *wire.WatchRequest:
		s.watch(req)
	case *wire.PresenceRequest:
		s.subs.HearTyping()
		s.presence.member.Set(req.State)
		s.reply(&wire.Reply{Type: wire.PresenceType, Ref: req.Ref, Presence: wire.PresenceBody{State: req.State}})
	case *wire.TypingRequest:
		s.typing(req)
	case *wire.DraftsRequest:
		s.drafts(req)
	case *wire.PingRequest:
		s.reply(&wire.Reply{Type: wire.Pong, Ref: req.Ref, TimeMS: s.deps.Clock.At(now).UnixMilli(), ReturnMS: s.returnMS()})
	case *wire.HistoryRequest:
		s.read(req, req.Level)
	case *wire.InfoRequest:
		s.read(req, req.Level)
	case *wire.ProofRequest:
		s.read(req, req.Level)
	case *wire.FeedRequest:
		s.requestFeed(req)
	case *wire.KeysRequest, *wire.ThreadRequest, *wire.SearchRequest, *wire.ReactionsRequest:
		s.read(req, wire.Linearizable)
	case *wire.PreviewRequest:
		s.enqueueRequest(req, wire.Linearizable, func(ctx context.Context) (*wire.Reply, error) {
			return s.deps.Sender.Preview(ctx, s.who.User, req.URL)
		})
	default:
		s.change(req, now)
	}
}

// RefuseFrame responds with an error to a frame that cannot be decoded. It ends the session after BadFramesMax such frames.
func (s *Session) RefuseFrame(err error, now time.Time) {
	s.mu.Lock()
	defer s.unlockAndWake()
	if s.state >= ending {
		return
	}
	s.refuseLocked(0, err)
	if s.in.badFrames++; s.in.badFrames >= s.cfg.BadFramesMax {
		msg := fmt.Sprintf("closing the connection after %d frames that were not valid JSON", s.cfg.BadFramesMax)
		s.endLocked(Ending{Code: chat.Invalid, Message: msg, At: now})
	}
}

// refuse queues an error response to the request whose reference number is `ref`.
func (s *Session) refuse(ref uint64, err error) {
	s.mu.Lock()
	defer s.unlockAndWake()
	s.refuseLocked(ref, err)
}

func (s *Session) refuseLocked(ref uint64, err error) {
	if s.finished() {
		return
	}
	code, msg, wait := wire.Explain(err)
	s.meter().Failed(code)
	if wire.FaultOf(code).OfService() {
		s.deps.Logger.Error("request failed", "err", err, "session", s.id, "user", s.who.User, "ref", ref)
	}
	rep := wire.Reply{Type: wire.Error, Ref: ref, Code: code, Message: msg, RetryAfterMS: uint64(wait.Milliseconds())}
	rep.Reason, rep.Args = chat.ReasonOf(err)
	s.out.commit(wire.AppendReply(s.out.begin(), &rep))
}

func (s *Session) reply(r *wire.Reply) {
	s.mu.Lock()
	defer s.unlockAndWake()
	s.answerLocked(r.Ref, r, nil)
}

// answerLocked queues the response to the request whose reference number is `ref`. The response is `err` if that is not nil, and otherwise
// `rep`. The caller holds s.mu.
func (s *Session) answerLocked(ref uint64, rep *wire.Reply, err error) {
	if err != nil {
		s.refuseLocked(ref, err)
	} else if !s.finished() {
		rep.Ref = ref
		s.out.add(rep)
	}
}

// reserve increments a counter of pending requests, or returns false if the counter is at its limit.
func (s *Session) reserve(counter *int, limit int) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if *counter >= limit {
		return false
	}
	*counter++
	return true
}

// finished reports whether no more frames may be queued, because bye was queued or the transport has closed. The caller holds
// s.mu.
func (s *Session) finished() bool { return s.out.byeSent || s.state == closed }
