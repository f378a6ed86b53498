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
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/ratelimit"
	"github.com/chatnode/chatnode/internal/trace"
	"github.com/chatnode/chatnode/wire"
)

// Session is one device's connection. Receive is called from one goroutine at a
// time, everything else from any.
type Session struct {
	cfg   *Config
	deps  *Deps
	tr    Transport
	id    string
	token string          // came with the connection, for a hello without one
	ctx   context.Context // bounds the session's life
	wg    sync.WaitGroup

	connection uint64         // number of the connection among those of the node, in their order
	parent     *trace.Parent  // that hello has named; fixed before the session is live
	sealed     bool           // the client opens private conversations; likewise
	login      user.SessionID // that it lives on, only the user for a token without one; fixed before it enters the registry

	mu     sync.Mutex // guards all that follows; a tail's lock may be taken under it
	state  state
	who    auth.Principal
	device chat.DeviceID
	end    *Ending

	in       intake
	out      output
	writes   writes
	reads    *readQueues // nil before the first one: many connections only listen or send
	subs     subscriptions
	feed     feedPush
	presence presenceState
}

// intake counts what the client sends, against the limits of [Config].
type intake struct {
	began     time.Time
	badFrames int
	second    int64 // in which objects were counted
	objects   int
	requests  int // reads and marks without an answer
}

type state uint8

const (
	fresh  state = iota // before hello
	live                // logged in
	ending              // nothing is taken in; what is queued and a bye go out
	closed              // the transport is gone
)

// Ending says why a session ends.
type Ending struct {
	Code       chat.Code
	Message    string
	RetryAfter time.Duration
	At         time.Time
}

// New begins a session on a transport. token is what came with the connection,
// "" for none; now is the time; ctx bounds the session's life.
func New(ctx context.Context, cfg *Config, deps *Deps, tr Transport, token string, now time.Time) *Session {
	var id [8]byte
	rand.Read(id[:]) // never fails
	s := &Session{
		cfg: cfg, deps: deps, tr: tr, id: hex.EncodeToString(id[:]), token: token,
		ctx: ctx, in: intake{began: now}, connection: deps.Registry.connections.Add(1),
	}
	s.out.limit, s.out.pool = cfg.FrameBytes, &deps.Registry.frames
	s.out.room.L, s.out.seenAt = &s.mu, now
	return s
}

// ID is a random name of this session.
func (s *Session) ID() string { return s.id }

// Close ends the session because its transport is gone, and waits for what it
// has started.
func (s *Session) Close() {
	s.mu.Lock()
	was, key := s.state, deviceKey{s.who.User, s.device}
	s.state = closed
	tails := s.subs.closingTails
	for _, b := range s.subs.all {
		b.closed = true
		if b.tail != nil {
			tails = append(tails, b.tail)
		}
	}
	s.subs, s.writes.failures = subscriptions{}, nil
	if s.reads != nil {
		s.reads.end()
	}
	s.out.room.Broadcast()
	unfollow, member, viewer, left := s.feed.stop, s.presence.member, s.presence.viewer, s.presence.left
	s.mu.Unlock()
	if was == closed {
		return
	}
	member.Leave(left)
	if viewer != nil {
		viewer.Close()
	}
	if unfollow != nil {
		unfollow()
	}
	for _, t := range tails {
		t.Close()
	}
	if key.device != "" {
		s.deps.Registry.unregister(key, s)
	}
	s.wg.Wait()
}

// End lets the session finish: what waits goes out, then a bye, then
// [Session.NextFrame] gives the ending.
func (s *Session) End(code chat.Code, msg string, retryAfter time.Duration, now time.Time) {
	s.mu.Lock()
	if s.state >= ending {
		s.mu.Unlock()
		return
	}
	s.state = ending
	s.end = &Ending{Code: code, Message: msg, RetryAfter: retryAfter, At: now}
	s.out.room.Broadcast()
	s.unlockAndWake()
}

// User is who has been welcomed, "" before.
func (s *Session) User() chat.UserID {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.who.User
}

// Ended gives why the session ends, nil while it does not.
func (s *Session) Ended() *Ending {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.end
}

// Tick looks at the clock: a login that does not come, a token that has ended,
// a reader that stands still.
func (s *Session) Tick(now time.Time) {
	s.mu.Lock()
	code, msg := chat.OK, ""
	if !s.out.awake || s.out.progress != s.out.seenProgress {
		s.out.seenProgress, s.out.seenAt = s.out.progress, now
	}
	switch {
	case s.state == fresh && now.Sub(s.in.began) > s.cfg.HelloWait:
		code, msg = chat.Timeout, "the client did not send a hello frame within "+s.cfg.HelloWait.String()
	case s.state == live && !s.who.Holds(now):
		code, msg = chat.Unauthenticated, "the token has expired; reconnect with a new token"
	case s.state == live && now.Sub(s.out.seenAt) > s.cfg.StallMax:
		code, msg = chat.SlowReader, "the client has not read from the connection for "+s.cfg.StallMax.String()
	}
	s.mu.Unlock()
	if code != chat.OK {
		s.End(code, msg, 0, now)
	}
}

// Progress says that a part of a frame that was taken has gone out to the client.
func (s *Session) Progress() {
	s.mu.Lock()
	s.out.progress++
	s.mu.Unlock()
}

// unlockAndWake releases the lock and wakes the transport when it sleeps.
func (s *Session) unlockAndWake() {
	wake := !s.out.awake && s.state != closed
	if wake {
		s.out.awake = true
	}
	s.mu.Unlock()
	if wake {
		s.tr.Wake()
	}
}

// Receive takes a text frame from the client, which belongs to the session from
// then on: nobody may write to it again. It blocks while the queue to the client
// is full, so that a client that does not read is not read from either. now is
// when the frame came; for what stands behind such a wait it is when that ended.
func (s *Session) Receive(frame []byte, now time.Time) {
	text := unsafe.String(unsafe.SliceData(frame), len(frame)) // everything decoded shares it
	send := s.deps.Registry.sends.Get().(*wire.SendRequest)
	defer func() {
		*send = wire.SendRequest{} // it shares the frame
		s.deps.Registry.sends.Put(send)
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
		if err != nil || req.Type() != wire.Ping { // pings of idle clients would hide a high share of errors
			s.deps.Registry.Meter.Received()
		}
		if err == nil {
			err = CheckLevel(s.deps.Backend.Level(), req)
		}
		switch {
		case err == nil && !allowed:
			s.failSend(req,
				RetryAfter(chat.RateLimited, fmt.Sprintf("rate limit exceeded: a connection may send at most %d requests per second", s.cfg.ObjectsPerSecMax), time.Second))
		case err == nil:
			s.handle(req, st, now)
		case d.Broken():
			s.RefuseFrame(err, now) // nothing is next
		default:
			s.failSend(req, err)
		}
	}
}

// admit waits for room in the queue and counts the objects of each second. first
// is set for the first object of a frame. It gives the time again, which passes
// while it waits.
func (s *Session) admit(now time.Time, first bool) (st state, allowed bool, after time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if first && len(s.writes.failures) > 0 {
		s.dropDelivered() // before the wait: what is handed over during it was not known when the frame was sent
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

// Authorize refuses a request that the caller's key has no scope for, or that is one write too many.
func Authorize(who *auth.Principal, scope auth.Scopes, writes *ratelimit.Rate) error {
	if !who.Allows(scope) {
		return chat.E("receive", chat.Forbidden, "this API key does not have the required scope "+scope.Names()[0], nil)
	}
	if scope != auth.Read {
		if wait := writes.Take(string(who.User)); wait > 0 {
			return RetryAfter(chat.RateLimited, "too many writes by this user; the rate limit (limits.writes) is "+writes.String(), wait)
		}
	}
	return nil
}

// handle serves one request.
func (s *Session) handle(req wire.Request, st state, now time.Time) {
	if st == fresh && req.Type() != wire.Hello {
		s.End(chat.Unauthenticated, "the first frame must be a hello frame", 0, now)
		return
	}
	if scope := ScopeOf(req.Type()); scope != 0 {
		if err := Authorize(&s.who, scope, s.deps.Writes); err != nil {
			s.failSend(req, err)
			return
		}
	}
	if err := s.deps.Registry.Privacy.Check(s.deps.Backend, &s.who, req, now); err != nil {
		s.failSend(req, err)
		return
	}
	switch req := req.(type) {
	case *wire.SendRequest:
		s.send(req, now)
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
		s.hearTyping()
		s.presence.member.Set(req.State)
		s.reply(&wire.Reply{Type: wire.PresenceType, Ref: req.Ref, Presence: wire.PresenceBody{State: req.State}})
	case *wire.TypingRequest:
		s.typing(req)
	case *wire.DraftsRequest:
		s.drafts(req)
	case *wire.PingRequest:
		s.reply(&wire.Reply{Type: wire.Pong, Ref: req.Ref, TimeMS: now.UnixMilli(), ReturnMS: s.deps.Registry.returnMS()})
	case *wire.HistoryRequest:
		s.read(req, req.Level)
	case *wire.InfoRequest:
		s.read(req, req.Level)
	case *wire.ProofRequest:
		s.read(req, req.Level)
	case *wire.FeedRequest:
		req.Sealed = s.sealed
		s.read(req, wire.Linearizable)
	case *wire.KeysRequest, *wire.ThreadRequest, *wire.SearchRequest, *wire.ReactionsRequest:
		s.read(req, wire.Linearizable)
	case *wire.PreviewRequest:
		s.enqueueRequest(req, wire.Linearizable, func(ctx context.Context) (*wire.Reply, error) {
			return s.deps.Registry.Preview(ctx, s.who.User, req.URL)
		})
	default:
		s.change(req, now)
	}
}

// ScopeOf is what a key has to allow for a request.
func ScopeOf(t wire.Type) auth.Scopes {
	switch t {
	case wire.Hello, wire.Ping:
		return 0
	case wire.Send, wire.Edit, wire.Erase, wire.React, wire.Draft, wire.Preview, wire.DropPreview, wire.Key:
		return auth.Send
	case wire.Create, wire.Members, wire.Alter, wire.Invite, wire.Accept, wire.Pin, wire.Unpin, wire.Delete:
		return auth.Manage
	}
	return auth.Read
}

// RefuseFrame answers a frame that cannot be read, and ends the session after too
// many of them.
func (s *Session) RefuseFrame(err error, now time.Time) {
	s.mu.Lock()
	if s.state >= ending {
		s.mu.Unlock()
		return
	}
	s.refuseLocked(0, err)
	s.in.badFrames++
	out := s.in.badFrames >= s.cfg.BadFramesMax
	s.unlockAndWake()
	if out {
		s.End(chat.Invalid, fmt.Sprintf("closing the connection after %d frames that were not valid JSON", s.cfg.BadFramesMax), 0, now)
	}
}

// refuse answers ref with an error.
func (s *Session) refuse(ref uint64, err error) {
	s.mu.Lock()
	s.refuseLocked(ref, err)
	s.unlockAndWake()
}

func (s *Session) refuseLocked(ref uint64, err error) {
	if s.finished() {
		return
	}
	code, msg, wait := wire.Explain(err)
	s.deps.Registry.Meter.Failed(code)
	if wire.FaultOf(code).OfService() {
		s.deps.Logger.Error("request failed", "err", err, "session", s.id, "user", s.who.User, "ref", ref)
	}
	s.out.commit(wire.AppendError(s.out.begin(), ref, code, msg, uint64(wait.Milliseconds())))
}

func (s *Session) reply(r *wire.Reply) {
	s.mu.Lock()
	s.answerLocked(r.Ref, r, nil)
	s.unlockAndWake()
}

// answerLocked answers ref with err, or else with rep.
func (s *Session) answerLocked(ref uint64, rep *wire.Reply, err error) {
	if err != nil {
		s.refuseLocked(ref, err)
	} else if !s.finished() {
		rep.Ref = ref
		s.out.add(rep)
	}
}

// reserve raises a counter of unanswered requests, unless it is at its limit.
func (s *Session) reserve(counter *int, limit int) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if *counter >= limit {
		return false
	}
	*counter++
	return true
}

// finished reports whether nothing more goes out: the bye is the last frame. The lock
// is held.
func (s *Session) finished() bool { return s.out.byeSent || s.state == closed }

// Listen begins a session that has one subscription, for a user who is known. It is a device
// of its own, beside all others.
func Listen(ctx context.Context, cfg *Config, deps *Deps, tr Transport, who auth.Principal, subscribe *wire.SubscribeRequest) *Session {
	now := time.Now()
	s := New(ctx, cfg, deps, tr, "", now)
	s.enter(who, chat.DeviceID("s-"+s.id), now)
	s.subscribe(subscribe)
	return s
}
