package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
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
	name      string
	conv      chat.ConvID
	received  atomic.Uint64
	delivered wake.Signal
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
		var addresses []string
		for _, p := range slices.Concat(servers[i:], servers[:i]) {
			addresses = append(addresses, p.Client())
		}
		covered := map[shard.GroupID]bool{}
		for try := range 100 {
			id := fmt.Sprintf("probe-%d-%d-%d", time.Now().Unix(), i, try)
			if g := slots[shard.SlotOf(id)]; !covered[g] {
				covered[g] = true
				p := &probe{name: fmt.Sprintf("a client of %s in Raft group %d", server.ID(), g), conv: chat.ConvID(id), delivered: wake.New()}
				cfg := client.DefaultConfig()
				cfg.NetDial, cfg.InOrder = r.cluster.Dial, true
				if p.Client, err = client.Dial(ctx, addresses, client.StaticToken(launch.Token([]byte(sim.Secret), id, "")), cfg); err != nil {
					return all, err
				}
				all = append(all, p)
			}
		}
	}
	return all, errors.Join(launch.Together(all, func(p *probe) error { return p.join(ctx) })...)
}

func (p *probe) join(ctx context.Context) error {
	if _, err := p.Create(ctx, client.Conversation{Conv: p.conv}); err != nil {
		return err
	}
	_, err := p.SubscribeFunc(p.conv, 1, func(entries []chat.Entry) {
		for i := range entries {
			p.received.Store(uint64(entries[i].Seq))
		}
		p.delivered.Notify()
	})
	return err
}

// exchange sends a message, receives it, reads it, and finds it in the conversation list. Only the SDK retries, except for the list.
func (p *probe) exchange(ctx context.Context, limit time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	ack, err := p.Send(ctx, client.Message{Conv: p.conv, Text: "probe"})
	if err != nil {
		return fmt.Errorf("send: %w", err)
	}
	for p.received.Load() < uint64(ack.Seq) {
		select {
		case <-p.delivered:
		case <-ctx.Done():
			return fmt.Errorf("receive: %w", ctx.Err())
		}
	}
	if page, err := p.History(ctx, client.Query{Conv: p.conv, Limit: 1, Level: wire.Linearizable}); err != nil || page.Head < ack.Seq {
		return errors.Join(fmt.Errorf("read: got seq %d of %d", page.Head, ack.Seq), err)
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
	failures := launch.Together(all, func(p *probe) error {
		var took []time.Duration
		for ; time.Now().Before(end); mono.Sleep(ctx, min(probeEvery, time.Until(end))) {
			began := time.Now()
			if err := p.exchange(ctx, limit); err != nil {
				return fmt.Errorf("%s, after %v: %w", p.name, time.Since(began), err)
			}
			took = append(took, time.Since(began))
		}
		slices.Sort(took)
		p.median = took[len(took)/2]
		return nil
	})
	if len(failures) > 0 {
		return 0, fmt.Errorf("%d of %d clients are not served within %v, such as %w", len(failures), len(all), limit, failures[0])
	}
	for _, p := range all {
		latency = max(latency, p.median)
	}
	return latency, nil
}

// awaitLatency requires that the latency is at most want once a duration has passed.
func (all probes) awaitLatency(ctx context.Context, after, want time.Duration) error {
	if _, err := all.run(ctx, after, after); err != nil {
		return err
	}
	got, err := all.run(ctx, 3*probeEvery, pauseMax)
	if got > want {
		return fmt.Errorf("after %v, the latency is %v instead of at most %v", after, got, want)
	}
	return err
}

func (all probes) close() {
	for _, p := range all {
		_ = p.Close()
	}
}
