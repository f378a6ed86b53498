package workload

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"net/http"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/check"
	"github.com/chatnode/chatnode/internal/testkit/launch"
)

const retention = 90 * 24 * time.Hour

// retain gives a conversation a retention period that can end during the run only by a wrong clock.
func (l *Workload) retain(ctx context.Context, conv string) error {
	id, ms := client.NewID().String(), retention.Milliseconds()
	op := &check.Op{Kind: check.Amend, Conv: conv, User: owner, MsgID: id, Sum: amendSum(chat.Edit, owner, id, 1, fmt.Sprintf(`{"retention_ms":%d}`, ms))}
	l.insist(ctx, op, 0, http.MethodPatch, "/v1/conversations/"+conv, launch.Token(l.c.Secret, owner, ""), map[string]int64{"retention_ms": ms})
	if op.Outcome != check.OK {
		return fmt.Errorf("set the retention period of %s: the outcome is %s", conv, op.Outcome)
	}
	l.retained = append(l.retained, conv)
	return nil
}

func (l *Workload) clockRun() check.ClockRun {
	l.mu.Lock()
	defer l.mu.Unlock()
	return check.ClockRun{Start: l.start, Retained: l.retained, Reader: auditor, Rejections: slices.Clone(l.rejections), LateMax: l.lateMax}
}

// AllowLateTimestamps sets [check.ClockRun.LateMax], unless it is larger already.
func (l *Workload) AllowLateTimestamps(by time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.lateMax = max(l.lateMax, by)
}

// revokedKey marks the context of requests whose session may have been revoked. All other requests have valid credentials.
type revokedKey struct{}

// dial connects a client to the cluster.
func (l *Workload) dial(ctx context.Context, network, addr string) (net.Conn, error) {
	conn, err := l.c.Dial(ctx, network, addr)
	if err != nil || ctx.Value(revokedKey{}) != nil {
		return conn, err
	}
	return tokenWatch{conn, l}, nil
}

// tokenWatch records the responses that reject a token. It reads them from the connection, because the SDKs hide some by retrying.
type tokenWatch struct {
	net.Conn
	l *Workload
}

func (w tokenWatch) Read(b []byte) (int, error) {
	n, err := w.Conn.Read(b)
	if i := bytes.Index(b[:n], []byte(`"code":"unauthenticated"`)); i >= 0 {
		w.l.mu.Lock()
		defer w.l.mu.Unlock()
		if len(w.l.rejections) < check.ViolationsMax {
			w.l.rejections = append(w.l.rejections, check.Rejection{At: time.Now(), Address: w.RemoteAddr().String(), Response: string(b[i:min(n, i+160)])})
		}
	}
	return n, err
}
