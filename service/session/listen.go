package session

import (
	"context"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

// Listener starts the sessions behind server-sent event streams. The HTTP API reaches it through an interface of its own.
type Listener struct {
	cfg     Config
	deps    Deps
	present Deps // for the sessions of [Listener.Attend]
}

// NewListener returns a Listener with the default limits. Its sessions use only the dependencies that a subscription needs, so they
// are not counted in the metrics of WebSocket requests.
func NewListener(d *Deps) *Listener {
	l := &Listener{
		cfg:  DefaultConfig(),
		deps: Deps{Backend: d.Backend, Tails: d.Tails, Registry: d.Registry, Logger: d.Logger, Clock: d.Clock, CPU: d.CPU},
	}
	l.present = l.deps
	l.present.Presence = d.Presence
	return l
}

// Listen starts a session with a single subscription for an authenticated user, as a server-sent event stream needs. The
// session gets a unique device ID, so it never replaces another connection. The callback `wake` is as for [Transport].
func (l *Listener) Listen(ctx context.Context, wake func(), who auth.Principal, subscribe *wire.SubscribeRequest) *Session {
	now := time.Now()
	s := New(ctx, &l.cfg, &l.deps, wakeFunc(wake), "", now)
	s.enter(who, chat.DeviceID("s-"+s.id), now)
	s.subscribe(subscribe)
	return s
}

// Attend is like [Listener.Listen] for a live view, whose user counts as online. The session receives typing indicators if it receives
// read receipts. If subscribe is nil, the session has no output, and only closes when the user's credential expires or is revoked.
func (l *Listener) Attend(ctx context.Context, wake func(), who auth.Principal, subscribe *wire.SubscribeRequest) *Session {
	now := time.Now()
	s := New(ctx, &l.cfg, &l.present, wakeFunc(wake), "", now)
	s.presence.oneWay = true
	s.enter(who, chat.DeviceID("s-"+s.id), now)
	if subscribe == nil {
		return s
	}
	if subscribe.Receipts {
		s.hearTyping()
	}
	s.subscribe(subscribe)
	return s
}

type wakeFunc func()

// Wake implements [Transport].
func (f wakeFunc) Wake() { f() }

// NextText is like [Session.NextFrame], but returns a copy of the frame's text, or "" if there is no frame.
func (s *Session) NextText() (text string, ended bool) {
	f, end := s.NextFrame()
	if f == nil {
		return "", end != nil
	}
	defer s.Release(f)
	return string(f.Text), false
}

// UseFrame is like [Session.NextText], but copies nothing. If there is a frame, it calls `use`, which must not keep the text.
func (s *Session) UseFrame(use func(text []byte)) (ended bool) {
	f, end := s.NextFrame()
	if f == nil {
		return end != nil
	}
	defer s.Release(f)
	use(f.Text)
	return false
}
