package subscription

import (
	"context"
	"sync"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

// Client is the connection that a [Set] delivers to.
type Client interface {
	// The client's lock guards the set too, so that events are ordered with the client's other output. Unlock must wake the transport if an
	// event is queued, or [Set.Pending] is not zero. A tail's lock may be acquired while it is held.
	sync.Locker
	// Emit queues an event. The lock is held.
	Emit(Event)
	// Schedule runs a read on another goroutine, and passes its panic to Fail. A `retry` follows a timeout, so it may take long. The lock is held.
	Schedule(read func(context.Context), retry bool)
	// AwaitRoom waits until the client can take a page of the given size, or is closed. The lock is held, except while it waits.
	AwaitRoom(bytes int)
	// Fail disconnects the client after a panic. The lock is not held.
	Fail(error)
}

// Set holds the subscriptions of one client. Calls of Subscribe, Unsubscribe and Close must not overlap.
type Set struct {
	cfg    *Config
	deps   *Service
	who    *auth.Principal
	client Client
	typed  bool // the client uses [Event.Entry]
	direct bool // the first read is never batched, so that its error has a reason, such as a ban

	// The client's lock guards the following fields.
	all          map[chat.ConvID]*subscription
	ready        []*subscription // the subscriptions that may have entries to write
	closingTails []Tail          // the tails to close after the client is unlocked
	hearsTyping  bool            // the client receives typing indicators
	stopped      bool
}

// NewSet returns an empty set. The user `who` must be known before the first subscription.
func (s *Service) NewSet(cfg *Config, who *auth.Principal, client Client) *Set {
	return &Set{cfg: cfg, deps: s, who: who, client: client}
}

// locked calls fn with the client's lock, and releases the lock even if fn panics.
func (s *Set) locked(fn func()) {
	s.client.Lock()
	defer s.client.Unlock()
	fn()
}

// Len returns the number of subscriptions. The caller holds the client's lock.
func (s *Set) Len() int { return len(s.all) }

// Has reports whether the client has subscribed to a conversation, and whether its access has been confirmed. The caller holds the client's lock.
func (s *Set) Has(id chat.ConvID) (subscribed, open bool) {
	b := s.all[id]
	return b != nil, b != nil && b.open
}

// Cursors returns the positions of up to [wire.ResumeMax] subscriptions. The caller holds the client's lock.
func (s *Set) Cursors() (cursors []wire.Cursor) {
	for _, b := range s.all {
		if b.open && len(cursors) < wire.ResumeMax {
			cursors = append(cursors, wire.Cursor{Conv: b.conv, Seq: b.cursor})
		}
	}
	return cursors
}

// Stop freezes the cursors of a client that is closing. The set emits no more entries and schedules no more reads. The caller holds the
// client's lock.
func (s *Set) Stop() { s.stopped, s.ready = true, nil }

// Close releases the subscriptions. The client must then cancel the scheduled reads, and wait for them.
func (s *Set) Close() {
	s.locked(func() {
		s.Stop()
		for _, b := range s.all {
			b.closed = true
			s.closingTails = append(s.closingTails, b.tail)
		}
		s.all = nil
	})
	s.closeTails()
}
