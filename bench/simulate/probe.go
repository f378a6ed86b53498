package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/test/sim"
	"github.com/chatnode/chatnode/wire"
)

const probeEvery = 900 * time.Millisecond // less than workload.Quiet, after which a send takes longer

// probe is an SDK client with default settings that uses one conversation.
type probe struct {
	*client.Client
	sender    *client.Client // the same client, or another of its user
	name      string
	server    *place // on which it began
	conv      chat.ConvID
	textBytes int      // the least length of its messages
	archived  chat.Seq // 0 for none
	sub       *client.Subscription
	received  atomic.Uint64
	listed    *atomic.Uint64 // the head in the live conversation list; nil without one
	delivered wake.Signal
	longest   time.Duration // of all exchanges
	median    time.Duration // of the latest run
}

type probes []*probe

// connectProbes returns a probe for each pair of a server and a Raft group. It begins on that server, and knows the others.
func (r *run) connectProbes(ctx context.Context) (all probes, _ error) {
	ctx, cancel := context.WithTimeout(ctx, settleMax)
	defer cancel()
	m, err := r.placement()
	if err != nil {
		return nil, err
	}
	servers, slots := slices.Concat(r.nodes, r.frontends), m.SlotTable()
	for i, server := range servers {
		covered := map[shard.GroupID]bool{}
		for try := range 100 {
			id := fmt.Sprintf("probe-%d-%d-%d", time.Now().Unix(), i, try)
			if g := slots[shard.SlotOf(id)]; !covered[g] {
				covered[g] = true
				p := &probe{name: fmt.Sprintf("a client of %s in Raft group %d", server.ID(), g), conv: chat.ConvID(id), delivered: wake.New()}
				if p.Client, err = r.dial(ctx, id, server); err != nil {
					return all, err
				}
				p.server, p.sender = server, p.Client
				all = append(all, p)
			}
		}
	}
	return all, errors.Join(launch.Together(all, func(p *probe) error { return p.join(ctx) })...)
}

// dial connects a user to one server, with the addresses of all.
func (r *run) dial(ctx context.Context, user string, first *place) (*client.Client, error) {
	servers := slices.Concat(r.nodes, r.frontends)
	at := slices.Index(servers, first)
	var addresses []string
	for _, p := range slices.Concat(servers[at:], servers[:at]) {
		addresses = append(addresses, "http://"+p.Client())
	}
	cfg := client.DefaultConfig()
	cfg.NetDial, cfg.InOrder = r.cluster.Dial, true
	return client.Dial(ctx, addresses, client.StaticToken(launch.Token([]byte(sim.Secret), user, "")), cfg)
}

func (p *probe) join(ctx context.Context) error {
	if _, err := p.Create(ctx, client.Conversation{Conv: p.conv}); err != nil {
		return err
	}
	return p.subscribe()
}

// subscribe replaces the subscription.
func (p *probe) subscribe() (err error) {
	if p.sub != nil {
		p.sub.Close()
	}
	p.sub, err = p.SubscribeFunc(p.conv, chat.Seq(p.received.Load()+1), func(entries []chat.Entry) {
		for i := range entries {
			p.received.Store(uint64(entries[i].Seq))
		}
		p.delivered.Notify()
	})
	return err
}

// watchList makes every exchange also wait for the live conversation list. The watch ends when the client is closed.
func (p *probe) watchList(ctx context.Context) {
	p.listed = new(atomic.Uint64)
	go func() {
		for list, err := range p.WatchFeed(ctx, client.FeedQuery{}) {
			if err != nil {
				continue // the next exchange reports a list that stays behind
			}
			for i := range list.Rows {
				p.listed.Store(max(p.listed.Load(), uint64(list.Rows[i].Head)))
			}
			p.delivered.Notify()
		}
	}()
}

// send sends a message that cannot be compressed.
func (p *probe) send(ctx context.Context, bytes int) (chat.Ack, error) {
	text := []byte("probe ")
	for len(text) < bytes {
		text = strconv.AppendUint(text, rand.Uint64(), 36)
	}
	return p.sender.Send(ctx, client.Message{Conv: p.conv, Text: string(text)})
}

// archive makes every exchange also read a message from a table. It waits until the purge of another message has written one.
func (p *probe) archive(ctx context.Context) error {
	ack, err := p.send(ctx, 16<<10)
	if err != nil {
		return err
	}
	p.archived = ack.Seq
	if ack, err = p.send(ctx, 0); err == nil {
		_, err = p.Erase(ctx, p.conv, ack.Seq)
	}
	mono.Sleep(ctx, eraseWithin)
	return err
}

// await waits until a position has reached seq.
func (p *probe) await(ctx context.Context, position *atomic.Uint64, seq chat.Seq) error {
	for position != nil && position.Load() < uint64(seq) {
		select {
		case <-p.delivered:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

// exchange sends a message, receives it, reads it, and finds it in the conversation list. Only the SDK retries, except for the list.
func (p *probe) exchange(ctx context.Context, limit time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	ack, err := p.send(ctx, p.textBytes)
	if err != nil {
		return fmt.Errorf("send: %w", err)
	}
	if err := p.await(ctx, &p.received, ack.Seq); err != nil {
		return fmt.Errorf("receive: %w", err)
	}
	if err := p.await(ctx, p.listed, ack.Seq); err != nil {
		return fmt.Errorf("live list: %w", err)
	}
	if page, err := p.History(ctx, client.Query{Conv: p.conv, Limit: 1, Level: wire.Linearizable}); err != nil || page.Head < ack.Seq {
		return errors.Join(fmt.Errorf("read: got seq %d of %d", page.Head, ack.Seq), err)
	}
	if p.archived > 0 {
		if _, err := p.History(ctx, client.Query{Conv: p.conv, Page: wire.After, At: p.archived - 1, Limit: 1}); err != nil {
			return fmt.Errorf("read an old message: %w", err)
		}
	}
	return launch.Until(ctx, "list", func() error {
		list, err := p.Feed(ctx, client.FeedQuery{})
		if err == nil && (len(list.Rows) != 1 || list.Rows[0].Head < ack.Seq) {
			err = errors.New("the message is missing")
		}
		return err
	})
}

// run starts exchanges for a duration, each with a time limit. It returns the median latency of the slowest probe.
func (all probes) run(ctx context.Context, duration, limit time.Duration) (latency time.Duration, _ error) {
	end := time.Now().Add(duration)
	err := all.together(limit, func(p *probe, limit time.Duration) error {
		var took []time.Duration
		for ; time.Now().Before(end); mono.Sleep(ctx, min(probeEvery, time.Until(end))) {
			began := time.Now()
			if err := p.exchange(ctx, limit); err != nil {
				return fmt.Errorf("after %v: %w", time.Since(began), err)
			}
			took = append(took, time.Since(began))
		}
		slices.Sort(took)
		p.median, p.longest = took[len(took)/2], max(p.longest, took[len(took)-1])
		return nil
	})
	if err != nil {
		return 0, err
	}
	for _, p := range all {
		latency = max(latency, p.median)
	}
	return latency, nil
}

// together calls fn for all probes concurrently, with the time limit of an exchange, and summarizes the failures.
func (all probes) together(limit time.Duration, fn func(*probe, time.Duration) error) error {
	failures := launch.Together(all, func(p *probe) error {
		if err := fn(p, limit); err != nil {
			return fmt.Errorf("%s: %w", p.name, err)
		}
		return nil
	})
	if len(failures) > 0 {
		return fmt.Errorf("%d of %d clients are not served within %v, such as %w", len(failures), len(all), limit, failures[0])
	}
	return nil
}

// awaitLatency requires that the latency is at most want once a duration has passed. Until then, each exchange has a time limit.
func (all probes) awaitLatency(ctx context.Context, after, limit, want time.Duration) error {
	if _, err := all.run(ctx, after, limit); err != nil {
		return err
	}
	got, err := all.run(ctx, 3*probeEvery, pauseMax)
	if got > want {
		return fmt.Errorf("the latency is still %v instead of at most %v", got, want)
	}
	return err
}

func (all probes) close() {
	for _, p := range all {
		_ = p.Close()
	}
}
