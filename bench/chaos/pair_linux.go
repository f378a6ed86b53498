package chaos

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
	"github.com/chatnode/chatnode/internal/mono"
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
	as      launch.Operator  // the blocker, by plain HTTP
	byNode  []*client.Client // the blocker, one bound to each node, for the last reads
}

func (l *load) newPair(ctx context.Context, i int) error {
	p := &pair{
		guest:   guest{l: l, user: fmt.Sprintf("w%d", i), rnd: rand.New(rand.NewPCG(l.cfg.Seed, uint64(3000+i)))},
		blocker: fmt.Sprintf("b%d", i), as: l.c.Operator,
	}
	p.conv = string(chat.DirectID(chat.UserID(p.user), chat.UserID(p.blocker)))
	p.as.Token = launch.Token(l.c.keys.Secret, p.blocker, "")
	l.pairs = append(l.pairs, p)
	var err error
	if p.cl, err = l.connect(ctx, p.user, device, from(i, l.c.addresses()), patient); err != nil {
		return err
	}
	if p.byNode, err = l.onEachNode(ctx, p.blocker); err != nil {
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
			mono.Sleep(ctx, 50*time.Millisecond)
		}
	})
	rnd := rand.New(rand.NewPCG(p.l.cfg.Seed, 4000))
	for block := true; ctx.Err() == nil; block = !block {
		mono.Sleep(ctx, time.Duration(rnd.IntN(1500))*time.Millisecond)
		p.set(ctx, block)
	}
}

// set retries a block or unblock request until it gets a response.
func (p *pair) set(ctx context.Context, block bool) {
	op := p.l.invoke(&check.Op{Kind: check.Set, Conv: p.conv, User: p.blocker, Device: device, Block: block, Outcome: check.Unknown})
	for op.Outcome == check.Unknown && ctx.Err() == nil {
		for _, n := range p.l.c.running() {
			call, cancel := context.WithTimeout(ctx, readTimeout)
			err := p.as.Call(call, http.MethodPatch, n.URL+"/v1/feed/"+url.PathEscape(p.conv), map[string]any{"blocked": block}, nil)
			cancel()
			if err == nil {
				op.Outcome = check.OK
				break
			}
		}
		mono.Sleep(ctx, 50*time.Millisecond)
	}
	p.l.returned(op)
}
