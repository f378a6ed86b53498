package email

import (
	"context"
	"math"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/wire"
)

const askTimeout = 5 * time.Second // after which a process falls back to its own limiter

// ReadFunc sends a read request to the leader of its Raft group, as a node's router does.
type ReadFunc func(ctx context.Context, req []byte) ([]byte, error)

type action uint8

const (
	acquire action = iota + 1 // join the queue, or ask again
	renew                     // the submission is still in progress
	release                   // the submission has ended, or the email leaves the queue
)

// request describes one attempt of a mailer to a [Limiter]. It carries the limits, so the leader needs no email settings.
type request struct {
	action                         action
	id                             uint64
	priority                       Priority
	patience                       time.Duration // how much longer the sender will wait
	connections, perMinute, perDay int
	result                         result // of a release
	text                           string
}

// Walk implements [fsm.Walker].
func (r *request) Walk(f *fsm.Codec) {
	fsm.Uint(f, 1, &r.action, uint64(release))
	fsm.Uint(f, 2, &r.id, math.MaxUint64)
	fsm.Uint(f, 3, &r.priority, uint64(Announcement))
	fsm.Uint(f, 4, &r.patience, math.MaxInt64)
	fsm.Uint(f, 5, &r.connections, connectionsMax)
	fsm.Uint(f, 6, &r.perMinute, emailsMax)
	fsm.Uint(f, 7, &r.perDay, emailsMax)
	fsm.Text(f, 8, &r.result)
	fsm.Text(f, 9, &r.text)
}

// verdict is a limiter's response: ask again after a wait, or give up with a result. The zero value grants the turn.
type verdict struct {
	wait   time.Duration
	result result
	text   string
}

// Walk implements [fsm.Walker].
func (v *verdict) Walk(f *fsm.Codec) {
	fsm.Uint(f, 1, &v.wait, math.MaxInt64)
	fsm.Text(f, 2, &v.result)
	fsm.Text(f, 3, &v.text)
}

// IsRead reports whether a read request is for a [Limiter].
func IsRead(req []byte) bool {
	h, _, err := fsm.CutReadHeader(req)
	return err == nil && h.Kind == fsm.QueryEmailLimiter
}

// Answer handles a request of the kind [fsm.QueryEmailLimiter], and appends the response to dst.
func (l *Limiter) Answer(dst []byte, rows fsm.Reader, group uint32, req []byte) ([]byte, error) {
	_, body, badHeader := fsm.CutReadHeader(req)
	r, err := fsm.Read[request](body)
	if badHeader != nil || err != nil {
		return dst, fsm.ErrRead()
	}
	stored, err := user.ReadEmailUsage(rows, group)
	if err != nil {
		return dst, err
	}
	return fsm.Write(dst, l.handle(r, stored)), nil
}

// turn is one attempt's place in the queue, and then its lease of a connection.
type turn struct {
	request
	cluster ReadFunc // nil once the cluster's limiter has failed to respond
	own     *Limiter
}

func (m *Mailer) newTurn(p Priority) *turn {
	r := request{id: rand.Uint64(), priority: p, connections: m.config.Connections, perMinute: m.config.PerMinute, perDay: m.config.PerDay}
	return &turn{r, m.cluster, &m.limiter}
}

// ask completes even if ctx is canceled, so that the limiter learns what became of the email.
func (t *turn) ask(ctx context.Context, a action) verdict {
	t.action = a
	if t.cluster != nil {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), askTimeout)
		defer cancel()
		header := fsm.ReadHeader{Kind: fsm.QueryEmailLimiter, Level: wire.Leader, Key: user.EmailUsageKey}
		req, _ := header.Append(nil) // the key is short enough
		response, err := t.cluster(ctx, fsm.Write(req, t.request))
		if v, malformed := fsm.Read[verdict](response); err == nil && malformed == nil {
			return v
		}
		t.cluster = nil
	}
	return t.own.handle(t.request, nil)
}

// await returns nil when the email may be submitted.
func (t *turn) await(ctx context.Context, deadline time.Time) error {
	for {
		t.patience = max(time.Until(deadline), 0)
		switch v := t.ask(ctx, acquire); {
		case v.result != "":
			return &sendError{v.result, v.text}
		case v.wait == 0:
			return nil
		case t.patience == 0:
			return errBusy
		case !mono.Sleep(ctx, min(v.wait, t.patience)):
			return ctx.Err()
		}
	}
}

// hold keeps the lease while it calls submit.
func (t *turn) hold(ctx context.Context, submit func() error) error {
	var renewing sync.WaitGroup
	ctx, stop := context.WithCancel(ctx)
	renewing.Go(func() {
		for mono.Sleep(ctx, leaseLife/3) {
			t.ask(ctx, renew)
		}
	})
	err := submit()
	stop()
	renewing.Wait()
	t.result = resultOf(err)
	if err != nil {
		t.text = err.Error()
	}
	return err
}
