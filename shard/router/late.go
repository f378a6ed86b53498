package router

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/late"
	"github.com/chatnode/chatnode/internal/mono"
)

// This file protects commands that overwrite state from their own late copies (invariant R9).

type idempotencyKey struct{}

// WithKey returns a context that carries the idempotency key of a client's request. Proposals that are made with it are applied only
// once, whichever nodes receive the request.
func WithKey(ctx context.Context, key late.Key) context.Context {
	return context.WithValue(ctx, idempotencyKey{}, key)
}

// KeyOf returns the idempotency key that [WithKey] has stored, or the zero key.
func KeyOf(ctx context.Context) late.Key {
	key, _ := ctx.Value(idempotencyKey{}).(late.Key)
	return key
}

// Once returns the context for one command that differs between the attempts of a request. Attempts with the same idempotency key and
// content apply it only once. A retry's result may lack its Data.
func Once(ctx context.Context, content string) context.Context {
	key := KeyOf(ctx)
	if key.ID.IsZero() {
		return ctx
	}
	key.Content, key.Once = content, true
	return WithKey(ctx, key)
}

// Deriver derives unpredictable values from the auth secret.
type Deriver interface {
	Derive(purpose string, body []byte) string
}

// Seeded is like [Once] for a request that generates an ID or a secret. It also returns the bytes from which to make them, which are the
// same for every attempt, or random without a key. An attempt under another auth secret counts as a new request, so that it never
// returns a secret that was not stored.
func Seeded(ctx context.Context, secret Deriver, content string) (_ context.Context, seed [32]byte) {
	key := KeyOf(ctx)
	if key.ID.IsZero() {
		_, _ = rand.Read(seed[:]) // never fails
		return ctx, seed
	}
	derived := secret.Derive("request", fmt.Appendf(nil, "%q %s %s", key.Caller, key.ID, content))
	return Once(ctx, derived), sha256.Sum256([]byte(derived))
}

// Proposer proposes commands by routing key, like [Router.Propose].
type Proposer[K ~string] interface {
	Propose(key K, cmd []byte, deadline time.Time, done func(fsm.Result, error))
}

// ProposeWithKey proposes a command for a request that may have an idempotency key. The key takes effect if p is or embeds a [Router].
func ProposeWithKey[K ~string](p Proposer[K], request late.Key, key K, cmd []byte, deadline time.Time, done func(fsm.Result, error)) {
	type keyed interface {
		propose(request late.Key, key string, cmd []byte, deadline time.Time, done func(fsm.Result, error))
	}
	if r, ok := p.(keyed); ok && !request.ID.IsZero() {
		r.propose(request, string(key), cmd, deadline, done)
		return
	}
	p.Propose(key, cmd, deadline, done)
}

// resendsMax limits how often a request is wrapped again after the state machine has answered it.
const resendsMax = 3

// protected is a request whose command is proposed inside an [fsm.Attempt].
type protected struct {
	r       *Router
	order   order // with the bare command
	attempt fsm.Attempt
	arrived int64 // as mono.Now
	resends int
	once    bool // see [late.Key.Once]
}

// submit proposes a command, inside an [fsm.Attempt] if it needs one.
func (r *Router) submit(o order, key late.Key) {
	p, needed := late.Protect(o.cmd, key)
	if !needed || r.Level() < fsm.LevelOf(fsm.TagAttempt) {
		r.enqueue(o)
		return
	}
	if p.Once && p.ID == (fsm.Digest{}) {
		_, _ = rand.Read(p.ID[:]) // never fails
	}
	attempt := fsm.Attempt{Command: o.cmd, ID: p.ID, Subjects: p.Subjects, Origin: r.origin, Number: r.requests.Add(1)}
	(&protected{r: r, order: o, attempt: attempt, arrived: mono.Now(), once: key.Once}).send()
}

func (p *protected) send() {
	r, o, sent := p.r, p.order, mono.Now()
	p.attempt.ArrivedMS = p.arrivedMS()
	o.cmd, o.wrapped = fsm.Encode(nil, p.attempt), true
	untie := func() {}
	if span := r.deps.Tracer.Of(p.order.cmd); span != nil {
		untie = span.Tie(o.cmd)
	}
	o.done = func(res fsm.Result, err error) {
		untie()
		p.answered(sent, res, err)
	}
	r.enqueue(o)
}

func (p *protected) answered(sent int64, res fsm.Result, err error) {
	if e, ok := errors.AsType[*chat.Error](err); ok && e.Reason == chat.ReasonUpgradeRequired {
		p.r.enqueue(p.order) // the Raft group has not followed the cluster to the new feature level yet
		return
	}
	if err != nil || res.Refused() {
		p.r.complete(p.order, res, err)
		return
	}
	outcome, err := fsm.Read[fsm.Outcome](res.Data)
	if err != nil {
		p.order.done(fsm.Result{}, chat.E("propose", chat.Internal, "cannot decode a Raft group's response to a write", err))
		return
	}
	p.clock().observe(outcome.TimeMS, sent, mono.Now())
	correction := p.arrivedMS() - p.attempt.ArrivedMS
	switch v := outcome.Verdict; {
	case v == fsm.Applied, v == fsm.Duplicate, v == fsm.ResultLost && p.once:
		res.Data = outcome.Data
		p.order.done(res, nil)
	case v == fsm.Superseded:
		p.order.done(fsm.Refuse(chat.Conflict,
			"an earlier request with this idempotency key was rejected, and the data has changed since: use a new key"), nil)
	case p.resends < resendsMax && v == fsm.ResultLost: // the caller needs a result, so this becomes a new request
		p.resends++
		_, _ = rand.Read(p.attempt.ID[:]) // never fails
		p.send()
	case p.resends < resendsMax && max(correction, -correction) > fsm.ConcurrentMS/2: // it was judged by a wrong time of arrival
		p.resends++
		p.send()
	default:
		p.order.done(fsm.Result{}, chat.E("propose", chat.Unavailable,
			"the request was delayed and could have undone a later change: send it again if the change is still wanted", nil))
	}
}

// clock returns the clock of the Raft group that currently receives the request.
func (p *protected) clock() *logClock {
	to := p.order.to
	if to.keyed {
		to = p.r.toSlot(to.slot)
	}
	return &p.r.groups[to.group].clock
}

func (p *protected) arrivedMS() int64 { return p.clock().at(p.arrived, p.r.deps.Clock) }
