package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/launch"
)

const (
	// viewersEach is the default number of viewers per process. It is well below the usual limits on open files and on ports per
	// source address.
	viewersEach  = 10_000
	processesMax = 200

	otherConversations = 20
)

// show is one measurement of a [Fanout] with Live set: a public channel, its viewers, and other concurrent conversations.
type show struct {
	Fanout
	r       *Run
	viewers int
	begin   time.Time // stamps count from here
	host    *client.Client
	channel chat.ConvID
	others  []chat.ConvID
	load    clientProcesses
	res     Result
}

// live first measures the other conversations alone. It then connects the viewers, and measures both while messages are sent to
// the channel.
func (w Fanout) live(ctx context.Context, r *Run, viewers int) (err error) {
	s := &show{Fanout: w, r: r, viewers: viewers, begin: time.Now()}
	if s.Processes == 0 {
		s.Processes = (viewers + viewersEach - 1) / viewersEach
	}
	s.res = r.result(ctx, "live", fmt.Sprintf("%d viewers", viewers), map[string]any{
		"viewers": viewers, "rate": w.Rate, "burst": w.Burst, "payload_bytes": w.Bytes, "processes": s.Processes,
		"idle_s": w.Idle.Seconds(), "others_rate": w.Others, "yield": w.Yield,
	})
	if s.host, err = r.dialOne(ctx, 0, loadUser, nil); err != nil {
		return err
	}
	defer closeAll([]*client.Client{s.host})
	head, err := s.create(ctx)
	if err != nil {
		return err
	}
	if _, err := s.probe(ctx, w.Warmup); err != nil {
		return err
	}
	began := s.usage()
	if s.res.Latency["others_calm"], err = s.probe(ctx, w.Duration); err != nil {
		return err
	}
	calm := s.usage()
	s.load, err = startClients(ctx, s.Processes)
	defer s.load.stop()
	if err != nil {
		return err
	}
	if err := s.gather(ctx, head+1, calm); err != nil {
		return err
	}
	return s.measure(ctx, calm.cores(began), calm.RSS)
}

// moment is what has been used up to a time.
type moment struct {
	launch.Usage
	at time.Time
}

// usage counts the viewer processes as part of the load generator.
func (s *show) usage() moment {
	u := s.r.Target.Usage()
	u.OwnCPU += launch.Used(s.load.pids(), "").CPU
	return moment{u, time.Now()}
}

// cores returns the average number of CPU cores that the nodes have used since an earlier sample.
func (m moment) cores(since moment) float64 {
	return (m.CPU - since.CPU).Seconds() / m.at.Sub(since.at).Seconds()
}

// create creates the conversations and returns the channel's latest entry.
func (s *show) create(ctx context.Context) (head chat.Seq, err error) {
	if s.others, err = s.r.conversations(ctx, s.host, otherConversations); err != nil {
		return 0, err
	}
	s.channel = s.others[0] + "-show"
	if _, err := s.host.Create(ctx, client.Conversation{Conv: s.channel, Kind: chat.Channel, Title: "bench"}); err != nil {
		return 0, fmt.Errorf("create the channel: %w", err)
	}
	ack, err := s.host.Alter(ctx, s.channel, client.Changes{Open: new(true)})
	return ack.Seq, err
}

// probe writes to the other conversations for a period, and returns the latency from send to delivery.
func (s *show) probe(ctx context.Context, window time.Duration) (Latency, error) {
	f, err := LatencyLoad{Conversations: len(s.others), Bytes: s.Bytes, Duration: window}.open(ctx, s.r, s.others)
	if err != nil {
		f.close()
		return Latency{}, err
	}
	f.begin = time.Now()
	sent := f.send(ctx, s.Others, s.r.Seed, func() {})
	settle(ctx, 10*time.Millisecond, func() bool { return f.arrived.Load()+f.errors.total.Load() >= sent })
	f.close()
	if missing := sent - f.arrived.Load(); missing > 0 && ctx.Err() == nil {
		return Latency{}, fmt.Errorf("%d of %d messages to other conversations did not arrive; errors: %v", missing, sent, f.errors.counts())
	}
	return merged(f.ends).Latency(), ctx.Err()
}

// gather connects the viewers, each as a different user, and leaves them idle.
func (s *show) gather(ctx context.Context, from chat.Seq, before moment) error {
	s.r.say("connecting %d viewers from %d processes", s.viewers, len(s.load))
	if err := s.load.openViewers(ctx, s.r, Audience{Conv: s.channel, From: from, Begin: s.begin, Yield: s.Yield}, 0, s.viewers); err != nil {
		return err
	}
	joined := s.usage()
	s.r.say("%d viewers after %.1f s; the channel is quiet for %v", s.viewers, joined.at.Sub(before.at).Seconds(), s.Idle)
	if !mono.Sleep(ctx, s.Idle) {
		return ctx.Err()
	}
	idle, n := s.usage(), float64(s.viewers)
	s.res.Values["joins_per_second"] = n / joined.at.Sub(before.at).Seconds()
	s.res.Values["join_cpu_us"] = (joined.CPU - before.CPU).Seconds() * 1e6 / n
	s.res.Values["idle_kib_per_viewer"] = float64(idle.RSS-before.RSS) / n / 1024
	s.res.Values["idle_cpu_us_per_viewer_second"] = idle.cores(joined) * 1e6 / n
	return nil
}

// measure runs the measurement and reports it. calmCores and calmRSS are the nodes' resource use without viewers.
func (s *show) measure(ctx context.Context, calmCores float64, calmRSS int64) error {
	start := time.Since(s.begin)
	if err := s.load.call("Viewers.Start", func(int) any { return start }, nothing); err != nil {
		return err
	}
	before := s.usage()
	var others Latency
	var probeErr error
	var probing sync.WaitGroup
	probing.Go(func() { others, probeErr = s.probe(ctx, s.Duration) })
	sent, newest, err := s.broadcast(ctx, start)
	probing.Wait()
	if err := errors.Join(err, probeErr); err != nil {
		return err
	}
	seen := make([]Viewed, len(s.load))
	if err := s.load.call("Viewers.End", func(int) any { return newest }, func(p int) any { return &seen[p] }); err != nil {
		return err
	}
	after, res, n := s.usage(), &s.res, float64(s.viewers)
	if err := sumViewed(res, seen); err != nil {
		return err
	}
	res.count(res.Latency["delivery"].Count, after.at.Sub(before.at))
	res.Latency["others"] = others
	res.Values["others_p99_ratio"] = others.P99 / res.Latency["others_calm"].P99
	res.Values["messages"] = float64(sent)
	res.Values["deliveries_missing"] = float64(sent)*n - float64(res.Count) - res.Values["skipped"]
	res.Values["kib_per_viewer"] = float64(after.RSS-calmRSS) / n / 1024
	res.Values["cpu_us_per_viewer_second"] = (after.cores(before) - calmCores) * 1e6 / n
	if err := errors.Join(s.r.use(res, after.Sub(before.Usage)), ctx.Err()); err != nil {
		return err
	}
	if err := s.r.Sink.Add(*res); err != nil {
		return err
	}
	return uncovered(res)
}

// uncovered returns an error if a viewer has missed an entry without notice.
func uncovered(res *Result) error {
	if v := res.Values; v["gaps"] > 0 || v["behind"] > 0 {
		return fmt.Errorf(
			"some entries were neither delivered nor reported as skipped: %.0f gaps, and %.0f viewers did not reach the last entry", v["gaps"], v["behind"])
	}
	return nil
}

// broadcast sends the initial burst at start, and then sends at the configured rate. It returns the number of messages and the
// last sequence number.
func (s *show) broadcast(ctx context.Context, start time.Duration) (sent int, newest chat.Seq, err error) {
	filler := texts(rand.New(rand.NewPCG(s.r.Seed, 6)), s.Bytes)[0]
	var mu sync.Mutex // guards last and failed
	var last chat.Seq
	var failed error
	var out sync.WaitGroup
	done := func(ack chat.Ack, err error) {
		defer out.Done()
		mu.Lock()
		defer mu.Unlock()
		last, failed = max(last, ack.Seq), cmp.Or(failed, err)
	}
	for ; ; sent++ {
		due := time.Duration(float64(max(0, sent+1-s.Burst)) / s.Rate * float64(time.Second))
		if due >= s.Duration || !mono.Sleep(ctx, start+due-time.Since(s.begin)) {
			break
		}
		out.Add(1)
		if err := s.host.SendAsync(ctx, client.Message{Conv: s.channel, Text: stamped(filler, start+due)}, done); err != nil {
			done(chat.Ack{}, err)
			break
		}
	}
	if err := answered(ctx, &out); err != nil {
		return 0, 0, err
	}
	return sent, last, failed
}

// sumViewed adds up what the viewers of each process have seen.
func sumViewed(res *Result, seen []Viewed) error {
	first, delivery := NewHistogram(), NewHistogram()
	for i := range seen {
		s := &seen[i]
		f, err := s.First.Histogram()
		if err != nil {
			return err
		}
		d, err := s.Delivery.Histogram()
		if err != nil {
			return err
		}
		first.Merge(f)
		delivery.Merge(d)
		res.Values["frames"] += float64(s.Frames)
		res.Values["skipped"] += float64(s.Skipped)
		res.Values["gaps"] += float64(s.Gaps)
		res.Values["reconnects"] += float64(s.Reconnects)
		res.Values["behind"] += float64(s.Behind)
	}
	res.Latency["first"], res.Latency["delivery"] = first.Latency(), delivery.Latency()
	return nil
}
