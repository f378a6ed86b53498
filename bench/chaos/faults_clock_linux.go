package chaos

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/check"
	"github.com/chatnode/chatnode/internal/testkit/fault/clock"
	"github.com/chatnode/chatnode/internal/testkit/launch"
)

const (
	year      = 365 * 24 * time.Hour
	retention = 90 * 24 * time.Hour
)

// clockOffset returns the error of the next wrong clock. A run takes the offsets in turn, and its seed selects the first one.
func (x *env) clockOffset() time.Duration {
	offsets := []time.Duration{-time.Hour, 2 * year, -2 * year, time.Hour, 20 * year, -20 * year}
	x.mu.Lock()
	defer x.mu.Unlock()
	return offsets[(x.cfg.Seed+uint64(x.done[x.name]))%uint64(len(offsets))]
}

// timekeeper reserves a process whose clock matters: a leader, which timestamps and expires entries, or a front-end, which checks tokens.
func (x *env) timekeeper() *node {
	if len(x.c.fronts) > 0 && x.rnd.IntN(3) == 0 {
		return x.front()
	}
	return x.leader()
}

func jump(x *env, n *node) error {
	p := n.process()
	if p == nil {
		return errIdle
	}
	offset := x.clockOffset()
	x.note("clock of %s jumps by %v", n.ID(), offset)
	if err := clock.Jump(p.PID(), offset); err != nil {
		return err
	}
	return x.correctClock(n)
}

// restartWithWrongClock differs from jump in that the process cannot notice a step against its monotonic clock.
func restartWithWrongClock(x *env, n *node) error {
	n.clockOffset = x.clockOffset()
	defer func() { n.clockOffset = 0 }()
	x.note("clock of %s is off by %v at its next start", n.ID(), n.clockOffset)
	err := kill(x, n)
	return errors.Join(err, x.correctClock(n)) // also if the process did not become ready
}

// correctClock ends a clock fault after the retention job has run at least once, which it does every eraseWithin/4.
func (x *env) correctClock(n *node) error {
	x.hold(eraseWithin/3, 8*time.Second)
	p := n.process()
	if p == nil {
		return fmt.Errorf("%s ended while its clock was wrong", n.ID())
	}
	x.note("clock of %s is right again", n.ID())
	return clock.Jump(p.PID(), 0)
}

// retain gives a conversation a retention period that can end during the run only by a wrong clock.
func (l *load) retain(ctx context.Context, conv string) error {
	id, ms := client.NewID().String(), retention.Milliseconds()
	op := &check.Op{Kind: check.Amend, Conv: conv, User: owner, MsgID: id, Sum: amendSum(chat.Edit, owner, id, 1, fmt.Sprintf(`{"retention_ms":%d}`, ms))}
	l.insist(ctx, op, 0, http.MethodPatch, "/v1/conversations/"+conv, launch.Token(l.c.keys.Secret, owner, ""), map[string]int64{"retention_ms": ms})
	if op.Outcome != check.OK {
		return fmt.Errorf("set the retention period of %s: the outcome is %s", conv, op.Outcome)
	}
	l.retained = append(l.retained, conv)
	return nil
}

func (l *load) clockRun() check.ClockRun {
	l.c.mu.Lock()
	defer l.c.mu.Unlock()
	return check.ClockRun{Start: l.start, Retained: l.retained, Reader: auditor, Rejections: slices.Clone(l.c.rejections)}
}

// revokedKey marks the context of requests whose session may have been revoked. All other requests have valid credentials.
type revokedKey struct{}

// tokenWatch records the responses that reject a token. It reads them from the connection, because the SDKs hide some by retrying.
type tokenWatch struct {
	net.Conn
	c *cluster
}

func (w tokenWatch) Read(b []byte) (int, error) {
	n, err := w.Conn.Read(b)
	if i := bytes.Index(b[:n], []byte(`"code":"unauthenticated"`)); i >= 0 {
		w.c.mu.Lock()
		defer w.c.mu.Unlock()
		if len(w.c.rejections) < check.ViolationsMax {
			w.c.rejections = append(w.c.rejections, check.Rejection{At: time.Now(), Address: w.RemoteAddr().String(), Response: string(b[i:min(n, i+160)])})
		}
	}
	return n, err
}
