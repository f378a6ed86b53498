package workload

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/check"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/wire"
)

const (
	bansConv  = "bans"
	moderator = "moderator"
	suspects  = 2
)

// bans is a public channel whose moderator repeatedly bans and unbans a few users. Meanwhile those users try to join it in every way, and
// to write and read. [check.Bans] checks the result.
type bans struct {
	l         *Workload
	moderator *client.Client
	suspects  []*client.Client

	mu     sync.Mutex // guards result
	result check.BanRun
}

func (l *Workload) newBans(ctx context.Context) (err error) {
	b := &bans{l: l, result: check.BanRun{Conv: bansConv}}
	l.bans = b
	if b.moderator, err = l.connect(ctx, moderator, device, l.c.addresses(), patient); err != nil {
		return err
	}
	for i := range suspects {
		cl, err := l.connect(ctx, fmt.Sprintf("suspect%d", i), device, from(i+1, l.c.addresses()), impatient)
		if err != nil {
			return err
		}
		b.suspects = append(b.suspects, cl)
	}
	ctx, cancel := context.WithTimeout(ctx, l.cfg.Liveness)
	defer cancel()
	if _, err := b.moderator.Create(ctx, client.Conversation{Conv: bansConv, Kind: chat.Channel, Title: bansConv, Listed: true}); err != nil {
		return fmt.Errorf("create %s: %w", bansConv, err)
	}
	return nil
}

// run works until ctx ends.
func (b *bans) run(ctx context.Context) {
	var wg sync.WaitGroup
	defer wg.Wait()
	for i, cl := range b.suspects {
		user := cl.Welcome().User
		for k, step := range []func(context.Context, *rand.Rand){
			func(ctx context.Context, rnd *rand.Rand) { b.toggle(ctx, rnd, user) },
			func(ctx context.Context, rnd *rand.Rand) { b.join(ctx, rnd, cl) },
			func(ctx context.Context, _ *rand.Rand) { b.sendAndRead(ctx, cl) },
		} {
			rnd := rand.New(rand.NewPCG(b.l.cfg.Seed, uint64(5000+10*i+k)))
			wg.Go(func() {
				for b.l.pause(ctx, time.Duration(rnd.IntN(300))*time.Millisecond) {
					attempt, cancel := context.WithTimeout(ctx, readTimeout)
					step(attempt, rnd)
					cancel()
				}
			})
		}
	}
}

// toggle bans a user, and lifts the ban a moment later. A request that fails may still take effect, which the final log shows.
func (b *bans) toggle(ctx context.Context, rnd *rand.Rand, user chat.UserID) {
	token, path := launch.Token(b.l.c.Secret, moderator, ""), "/v1/conversations/"+bansConv+"/bans/"+string(user)
	for _, method := range []string{http.MethodPut, http.MethodDelete} {
		var ack appended
		if status, err := b.l.ask(ctx, rnd.IntN(1<<20), method, path, token, client.NewID().String(), nil, &ack); err == nil && status == http.StatusOK {
			b.mu.Lock()
			b.result.Acks = append(b.result.Acks, check.BanAck{User: string(user), Lift: method == http.MethodDelete, Seq: ack.Seq})
			b.mu.Unlock()
		}
		b.l.pause(ctx, time.Duration(rnd.IntN(800))*time.Millisecond)
	}
}

// join tries one way of joining. The result is ignored, because the final log shows whether the user joined.
func (b *bans) join(ctx context.Context, rnd *rand.Rand, cl *client.Client) {
	switch rnd.IntN(3) {
	case 0:
		_, _ = cl.Join(ctx, bansConv)
	case 1:
		_, _ = b.moderator.ChangeMembers(ctx, bansConv, chat.Change{User: cl.Welcome().User, Role: chat.Writer})
	default:
		if link, err := b.moderator.Invite(ctx, client.Invitation{Conv: bansConv, Uses: 1, Expires: time.Now().Add(time.Minute)}); err == nil {
			_, _ = cl.Accept(ctx, bansConv, link.Code)
		}
	}
}

func (b *bans) sendAndRead(ctx context.Context, cl *client.Client) {
	_, _ = cl.Send(ctx, client.Message{Conv: bansConv, Text: "spam"}) // the final log shows whether it was accepted
	if page, err := cl.History(ctx, client.Query{Conv: bansConv, Limit: 1}); err == nil {
		b.mu.Lock()
		defer b.mu.Unlock()
		b.result.Reads = append(b.result.Reads, check.BanRead{User: string(cl.Welcome().User), Head: uint64(page.Head)})
	}
}

// final adds the channel's log to the result. Call it after run has returned.
func (b *bans) final(ctx context.Context) (check.BanRun, error) {
	run := b.result
	for more := true; more; {
		page, err := b.moderator.History(ctx, client.Query{Conv: bansConv, Page: wire.After, At: chat.Seq(len(run.Log))})
		if err != nil {
			return check.BanRun{}, fmt.Errorf("final read of %s: %w", bansConv, err)
		}
		for i := range page.Entries {
			e := &page.Entries[i]
			entry := check.BanEntry{Seq: uint64(e.Seq), Sender: string(e.Sender), Changes: finalEntry(e, client.Root{}).Changes}
			if e.Type == chat.Edit && e.Target == 1 {
				change := chat.ParseRestrictionChange(e.Body.Text)
				entry.Ban, entry.Unban = string(change.Ban), string(change.Unban)
			}
			run.Log = append(run.Log, entry)
		}
		more = page.More
	}
	return run, nil
}
