package sessiontest

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/service/fanout"
	"github.com/chatnode/chatnode/service/session"
	"github.com/chatnode/chatnode/service/subscription"
	"github.com/chatnode/chatnode/shard/router"
)

// Fault makes one call of a dependency panic. The zero value is not armed.
type Fault struct{ armed atomic.Pointer[string] }

// Arm makes the next call of [Fault.Trip] with this name panic.
func (f *Fault) Arm(name string) { f.armed.Store(&name) }

// Trip panics if the fault is armed for this name.
func (f *Fault) Trip(name string) {
	if armed := f.armed.Load(); armed != nil && *armed == name && f.armed.CompareAndSwap(armed, nil) {
		panic("injected into " + name)
	}
}

// Inject returns a copy of deps that trips the fault in the backend's methods Read, ReadEach and Propose, in Tails, and in the tail's method
// Next. The copy shares the registries with the original.
func (f *Fault) Inject(deps *session.Deps) *session.Deps {
	faulty := *deps
	faulty.Subscriptions = new(*deps.Subscriptions)
	UseBackend(&faulty, faultyBackend{deps.Backend, f})
	faulty.Subscriptions.Tails = func(id chat.ConvID, live bool, moved func()) subscription.Tail {
		f.Trip("Tails")
		return faultyTail{deps.Subscriptions.Tails(id, live, moved), f}
	}
	return &faulty
}

type faultyBackend struct {
	session.Backend
	fault *Fault
}

func (b faultyBackend) Read(ctx context.Context, req []byte) ([]byte, error) {
	b.fault.Trip("Read")
	return b.Backend.Read(ctx, req)
}

func (b faultyBackend) ReadEach(ctx context.Context, parts []router.GroupRead, wait time.Duration) error {
	b.fault.Trip("ReadEach")
	return b.Backend.ReadEach(ctx, parts, wait)
}

func (b faultyBackend) Propose(id chat.ConvID, cmd []byte, deadline time.Time, done func(fsm.Result, error)) {
	b.fault.Trip("Propose")
	b.Backend.Propose(id, cmd, deadline, done)
}

type faultyTail struct {
	subscription.Tail
	fault *Fault
}

func (t faultyTail) Next(after, since chat.Seq, user chat.UserID, bytesMax int) (run fanout.Run, removed, ok bool) {
	t.fault.Trip("Next")
	return t.Tail.Next(after, since, user, bytesMax)
}
