package account

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"math"
	"sync"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/contain"
	"github.com/chatnode/chatnode/internal/net/ratelimit"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

// Failed sign-ins are counted per user name and per IP address. Each count is kept in the memory of the node that leads the Raft group for
// that name or address, and all processes query that node. The updates are sent as read requests, so that unauthenticated callers cannot
// write to a Raft log (ADR 0060).

const guessWait = time.Second // the timeout after which this process falls back to its local counts

// guessStep selects the method of [auth.Failures] that a request calls.
type guessStep byte

const (
	stepAddressWait guessStep = 1 + iota
	stepEndAddress
	stepBeginName
	stepEndName
	stepMail // see [mailCount]
)

// guess is a request that reports one step of a sign-in attempt to the node that counts failed sign-ins. The response is how long the
// attempt must wait.
type guess struct {
	step          guessStep
	outcome       auth.Outcome
	name, address string
}

// Request implements [router.Query].
func (g guess) Request() ([]byte, error) {
	key := g.name
	if g.step == stepAddressWait || g.step == stepEndAddress {
		key = digest(g.address)
	}
	h := fsm.ReadHeader{Kind: fsm.QueryFailedSignIns, Level: wire.Leader, Options: [2]byte{byte(g.step), byte(g.outcome)}, Key: key}
	b, err := h.Append(nil)
	return append(b, g.address...), err
}

// Decode implements [router.Query].
func (guess) Decode(b []byte) (time.Duration, error) {
	d, err := fsm.Read[delay](b)
	return d.Duration, err
}

type delay struct{ time.Duration }

// Walk implements [fsm.Walker].
func (d *delay) Walk(f *fsm.Codec) { fsm.Uint(f, 1, &d.Duration, math.MaxInt64) }

// digest returns a fixed-length key for any text. The key is never a valid user name.
func digest(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:16])
}

// LoginThrottle counts failed sign-ins and emails for the Raft groups that a node leads. The zero value is ready to use.
type LoginThrottle struct {
	failures  auth.Failures
	initMails sync.Once
	mails     [len(mailLimits)]*ratelimit.Rate
}

// Answer handles a request of the kind [fsm.QueryFailedSignIns], and appends the response to dst.
func (g *LoginThrottle) Answer(dst, req []byte, now time.Time) ([]byte, error) {
	h, rest, err := fsm.CutReadHeader(req)
	if err == nil && guessStep(h.Options[0]) == stepMail {
		return g.countMail(dst, mailLimit(h.Options[1]), h.Key)
	}
	address, outcome := string(rest), auth.Outcome(h.Options[1])
	if err != nil || outcome > auth.Right {
		return dst, fsm.ErrRead()
	}
	var d delay
	switch guessStep(h.Options[0]) {
	case stepAddressWait:
		d.Duration = g.failures.AddressWait(now, address)
	case stepEndAddress:
		g.failures.EndAddress(now, address, outcome)
	case stepBeginName:
		d.Duration = g.failures.BeginName(now, h.Key, address)
	case stepEndName:
		g.failures.EndName(now, h.Key, address, outcome)
	default:
		return dst, fsm.ErrRead()
	}
	return fsm.Write(dst, d), nil
}

// beginGuess registers a password attempt, or rejects it while its user name or IP address is throttled. The caller must call the function
// `done` with the outcome. This process also counts failures locally. The local counts apply if the leader that keeps the cluster-wide
// counts is unreachable.
func (s *SignIn) beginGuess(ctx context.Context, u chat.UserID, address string, level wire.Level) (done func(auth.Outcome), err error) {
	if level == wire.Stale {
		return s.failures.Begin(s.deps.Now(), string(u), address)
	}
	ctx = context.WithoutCancel(ctx) // disconnecting must not let a caller force the fallback to local counts
	g := guess{name: string(u), address: address}
	if !user.ValidName(u) {
		g.name = digest(g.name)
	}
	wait, byAddress := s.count(ctx, g, stepAddressWait)
	if !byAddress {
		wait = s.failures.AddressWait(s.deps.Now(), address)
	}
	if wait > 0 {
		return nil, auth.Slowed(wait)
	}
	wait, byName := s.count(ctx, g, stepBeginName)
	if wait > 0 {
		return nil, auth.Slowed(wait)
	}
	ownWait := s.failures.BeginName(s.deps.Now(), string(u), address)
	if ownWait > 0 && !byName {
		return nil, auth.Slowed(ownWait)
	}
	return func(o auth.Outcome) {
		s.failures.EndAddress(s.deps.Now(), address, o)
		if ownWait == 0 {
			s.failures.EndName(s.deps.Now(), string(u), address, o)
		}
		g.outcome = o
		var wg contain.WaitGroup
		if byAddress && o != auth.Undecided {
			wg.Go(func() { s.count(ctx, g, stepEndAddress) })
		}
		if byName && o != auth.Wrong {
			s.count(ctx, g, stepEndName)
		}
		wg.Wait()
	}, nil
}

// count reports one step of a sign-in attempt to the node that counts failed sign-ins for the whole cluster.
func (s *SignIn) count(ctx context.Context, g guess, step guessStep) (wait time.Duration, answered bool) {
	ctx, cancel := context.WithTimeout(ctx, s.deps.RoundTrip.Timeout(guessWait))
	defer cancel()
	g.step = step
	wait, err := router.Ask(ctx, s.deps.Store, g)
	return wait, err == nil
}
