package session_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/service/session"
	"github.com/chatnode/chatnode/service/session/sessiontest"
	"github.com/chatnode/chatnode/shard/router"
)

// slowFirstCheck delays the first batch of reads until it is released, and records the order of proposals.
type slowFirstCheck struct {
	session.Backend
	release  chan struct{}
	reads    atomic.Int64
	mu       sync.Mutex
	proposed []chat.ConvID
}

func (b *slowFirstCheck) ReadEach(ctx context.Context, reads []router.GroupRead, timeout time.Duration) error {
	if b.reads.Add(1) == 1 {
		<-b.release
	}
	return b.Backend.ReadEach(ctx, reads, timeout)
}

func (b *slowFirstCheck) Propose(id chat.ConvID, cmd []byte, deadline time.Time, done func(fsm.Result, error)) {
	b.mu.Lock()
	b.proposed = append(b.proposed, id)
	b.mu.Unlock()
	b.Backend.Propose(id, cmd, deadline, done)
}

func TestCreationsAreCheckedConcurrentlyAndProposedInOrder(t *testing.T) {
	t.Parallel()
	c := sessiontest.New(t)
	deps := c.Deps()
	backend := &slowFirstCheck{Backend: deps.Backend, release: make(chan struct{})}
	sessiontest.UseBackend(deps, backend)
	d := sessiontest.Login(t, sessiontest.Config(), deps, "ann", "phone")
	var members []string
	for i := range 10 {
		members = append(members, fmt.Sprintf(`{"user":"user%d","role":"writer"}`, i))
	}
	create := func(ref uint64, conv string) {
		const frame = `{"type":"create","ref":%d,"id":%q,"conv":%q,"kind":"group","members":[%s]}`
		d.Send(fmt.Sprintf(frame, ref, sessiontest.ID(ref), conv, strings.Join(members, ",")))
	}

	create(1, "first")
	wait.True(t, "the first check to begin", func() bool { return backend.reads.Load() == 1 })
	create(2, "second")
	wait.True(t, "the second check to overtake it", func() bool { return backend.reads.Load() == 3 })
	close(backend.release)
	d.Send(sessiontest.SendFrame(3, 3, "first", "hello"))

	for ref := uint64(1); ref <= 3; ref++ {
		if reply := d.Answer(ref); reply.Code != chat.OK {
			t.Errorf("request %d failed: %+v", ref, reply)
		}
	}
	if want := []chat.ConvID{"first", "second", "first"}; !slices.Equal(backend.proposed, want) {
		t.Errorf("proposed to %v, want %v", backend.proposed, want)
	}
}
