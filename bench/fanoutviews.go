package bench

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
)

const viewsConv chat.ConvID = "views"

const (
	reactorsMax   = 1000
	burstEmoji    = "👍"
	readsMetric   = `chatnode_peer_requests_total{kind="read"}`
	viewsWorkload = "views"
)

// transport is one way for a viewer to follow a conversation.
type transport struct {
	name string
	open func(r *Run, ctx context.Context, address, user string, conv chat.ConvID) (frameReader, error)
}

var (
	webSockets = transport{"WebSocket", (*Run).subscribe}
	liveViews  = transport{"live view", (*Run).openView}
)

// views compares live views with WebSocket subscriptions. Each round measures both, in alternating order, because the machine's speed drifts.
func (w Fanout) views(ctx context.Context, r *Run, n int) error {
	if !r.Target.Spawned() || len(r.Target.Frontends) == 0 {
		return errors.New("fanout: --views starts a cluster for each measurement, and counts the reads of its front-ends; use --spawn 1 --frontends 1")
	}
	samples := make(map[string][]float64)
	order := []transport{webSockets, liveViews}
	for round := 1; round <= w.Rounds; round++ {
		values := make(map[string]map[string]float64)
		for _, via := range order {
			res := r.result(ctx, viewsWorkload, fmt.Sprintf("%d viewers, %s, round %d", n, via.name, round), w.viewsConfig(n))
			if err := w.turn(ctx, r, via, n, &res); err != nil {
				return fmt.Errorf("%s: %w", res.Label, err)
			}
			if err := r.Sink.Add(res); err != nil {
				return err
			}
			values[via.name] = res.Values
		}
		view, socket := values[liveViews.name], values[webSockets.name]
		for ratio, name := range map[string]string{"cpu_ratio": "cpu_ms_per_message", "p99_ratio": "p99_ms", "memory_ratio": "live_kib_per_viewer"} {
			if socket[name] > 0 { // a very small run may use less than the system can measure
				samples[ratio] = append(samples[ratio], view[name]/socket[name])
			}
		}
		samples["reaction_reads"] = append(samples["reaction_reads"], view["reaction_reads"])
		slices.Reverse(order)
	}
	summary := r.result(ctx, viewsWorkload, fmt.Sprintf("%d viewers, medians of %d rounds", n, w.Rounds), w.viewsConfig(n))
	for name, all := range samples {
		summary.Values[name] = Median(all)
	}
	return r.Sink.Add(summary)
}

func (w Fanout) viewsConfig(n int) map[string]any {
	return map[string]any{"viewers": n, "rate": w.Rate, "payload_bytes": w.Bytes, "rounds": w.Rounds, "reactions": min(n, reactorsMax)}
}

// turn measures one transport. It starts a new cluster, because a process keeps memory that earlier connections have used.
func (w Fanout) turn(ctx context.Context, first *Run, via transport, n int, res *Result) (err error) {
	r, err := first.twin(ctx, "")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, r.Target.Close()) }()
	host, err := r.dialOne(ctx, 0, loadUser, nil)
	if err != nil {
		return err
	}
	defer closeAll([]*client.Client{host})
	reactors := min(n, reactorsMax)
	message, err := createViewed(ctx, host, reactors)
	if err != nil {
		return err
	}
	alone, err := r.Target.Live(ctx)
	if err != nil {
		return err
	}
	a, urls := newDeliveries(), r.Target.URLs()
	a.awaited = fmt.Appendf(nil, `"reactions":{%q:%d}`, burstEmoji, reactors)
	stop, err := a.listen(n, func(i int) (frameReader, error) { return via.open(r, ctx, urls[i%len(urls)], viewerName(i), viewsConv) })
	defer stop()
	if err != nil {
		return err
	}
	connected, err := r.Target.Live(ctx)
	if err != nil {
		return err
	}
	sent, used, err := w.measure(ctx, r, host, viewsConv, a, n, res)
	if err != nil {
		return err
	}
	if missing := res.Values["deliveries_missing"]; missing != 0 {
		return fmt.Errorf("%.0f deliveries are missing; lower --rate or --subscribers", missing)
	}
	res.Values["live_kib_per_viewer"] = float64(connected-alone) / float64(n) / 1024
	res.Values["cpu_ms_per_message"] = used.CPU.Seconds() * 1000 / float64(max(sent, 1))
	res.Values["p99_ms"] = res.Latency["delivery"].P99
	if via.name == webSockets.name { // its clients get each reaction, and do the counting themselves
		return nil
	}
	return r.react(ctx, message, reactors, func() bool { return a.reached.Load() >= int64(n) }, res)
}

// createViewed creates a public channel in which the first viewers are members, and returns a message to which they can react.
func createViewed(ctx context.Context, host *client.Client, members int) (chat.Seq, error) {
	channel := client.Conversation{Conv: viewsConv, Kind: chat.Channel, Title: "bench", Listed: true, MembersMax: chat.LargeChannelMembersMax}
	if _, err := host.Create(ctx, channel); err != nil {
		return 0, fmt.Errorf("create the channel: %w", err)
	}
	changes := make([]chat.Change, members)
	for i := range changes {
		changes[i] = chat.Change{User: chat.UserID(viewerName(i)), Role: chat.Writer}
	}
	for some := range slices.Chunk(changes, chat.MembersPerCommand) {
		if _, err := host.ChangeMembers(ctx, viewsConv, some...); err != nil {
			return 0, fmt.Errorf("add members: %w", err)
		}
	}
	ack, err := host.Send(ctx, client.Message{Conv: viewsConv, Text: "react to this"})
	return ack.Seq, err
}

// react lets n members react to a message at once, and counts the front-ends' reads until all viewers show the final count. The members
// connect to a node, so that their own reads are not counted.
func (r *Run) react(ctx context.Context, message chat.Seq, n int, shown func() bool, res *Result) error {
	members := make([]*client.Client, n)
	defer closeAll(members)
	cfg := client.DefaultConfig()
	lean(&cfg)
	cfg.NetDial = r.Target.NetDial()
	err := each(n, atOnce, func(i int) (err error) {
		members[i], err = client.Dial(ctx, []string{r.Target.Nodes[0].URL}, r.Target.Tokens(viewerName(i)), cfg)
		return err
	})
	if err != nil {
		return err
	}
	before, err := r.peerReads(ctx)
	if err != nil {
		return err
	}
	start := time.Now()
	err = each(n, n, func(i int) error {
		_, err := members[i].AddReaction(ctx, viewsConv, message, burstEmoji)
		return err
	})
	if err != nil {
		return fmt.Errorf("react: %w", err)
	}
	settle(ctx, 10*time.Millisecond, shown)
	if !shown() {
		return fmt.Errorf("some viewers have not received all reactions within %v", drainMax)
	}
	res.Values["reaction_seconds"] = time.Since(start).Seconds()
	after, err := r.peerReads(ctx)
	res.Values["reaction_reads"] = after - before
	return err
}

// peerReads returns the number of read requests that the nodes have received from other processes.
func (r *Run) peerReads(ctx context.Context) (sum float64, err error) {
	all, err := r.Target.Metric(ctx, readsMetric)
	for _, reads := range all {
		sum += reads
	}
	return sum, err
}
