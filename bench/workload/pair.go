package workload

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/url"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/check"
	"github.com/chatnode/chatnode/internal/testkit/launch"
)

// pairs is how many direct conversations a run has.
const pairs = 2

// pair is two users with a direct conversation. One sends messages continuously, while the other repeatedly blocks and unblocks
// the sender.
type pair struct {
	guest   // who writes
	blocker string
	token   string // the blocker's, for plain HTTP
	keyless bool   // the blocker sends no idempotency keys
}

func (l *Workload) newPairs(ctx context.Context) error {
	for i := range pairs {
		if err := l.newPair(ctx, i); err != nil {
			return err
		}
	}
	return nil
}

func (l *Workload) newPair(ctx context.Context, i int) error {
	p := &pair{
		guest:   guest{l: l, user: fmt.Sprintf("w%d", i), rnd: rand.New(rand.NewPCG(l.cfg.Seed, uint64(3000+i)))},
		blocker: fmt.Sprintf("b%d", i), keyless: i == 0 && l.cfg.Keyless,
	}
	p.conv = string(chat.DirectID(chat.UserID(p.user), chat.UserID(p.blocker)))
	p.token = launch.Token(l.c.Secret, p.blocker, "")
	l.pairs = append(l.pairs, p)
	var err error
	if p.cl, err = l.connect(ctx, p.user, device, from(i, l.c.addresses()), patient); err != nil {
		return err
	}
	return l.create(ctx, p.cl, client.Conversation{Conv: chat.ConvID(p.conv), Kind: chat.Direct, To: chat.UserID(p.blocker)}, p.user)
}

// run lives until ctx ends.
func (p *pair) run(ctx context.Context) {
	var wg sync.WaitGroup
	defer wg.Wait()
	wg.Go(func() {
		for ctx.Err() == nil {
			p.send(ctx)
			p.l.pause(ctx, 50*time.Millisecond)
		}
	})
	rnd := rand.New(rand.NewPCG(p.l.cfg.Seed, 4000))
	previous := ""
	for block := true; ctx.Err() == nil; block = !block {
		p.l.pause(ctx, time.Duration(rnd.IntN(1500))*time.Millisecond)
		key := p.set(ctx, block)
		if previous != "" { // a proxy delivers an attempt of the previous request only now
			p.attempt(ctx, rnd.IntN(100), !block, previous)
		}
		previous = key
	}
}

// attempt sends a block or unblock request to one node or front-end, and reports whether it was acknowledged.
func (p *pair) attempt(ctx context.Context, at int, block bool, key string) bool {
	status, err := p.l.ask(ctx, at, http.MethodPatch, "/v1/feed/"+url.PathEscape(p.conv), p.token, key, map[string]any{"blocked": block}, nil)
	return err == nil && status/100 == 2
}

// set retries a block or unblock request until it gets a response, and returns its idempotency key.
func (p *pair) set(ctx context.Context, block bool) (key string) {
	if !p.keyless {
		key = client.NewID().String()
	}
	op := p.l.invoke(&check.Op{Kind: check.Set, Conv: p.conv, User: p.blocker, Device: device, Block: block, Outcome: check.Unknown})
	for at := 0; op.Outcome == check.Unknown && ctx.Err() == nil; at++ {
		if p.attempt(ctx, at, block, key) {
			op.Outcome = check.OK
		}
		p.l.backOff(ctx, 50*time.Millisecond)
	}
	p.l.returned(op)
	return key
}
