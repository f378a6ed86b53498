package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"runtime"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/chatnode/chatnode/bench/plan"
	"github.com/chatnode/chatnode/bench/target"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/wire"
)

// The population of a sampler. Each user is in 16 conversations.
const (
	sampleUsers   = 256
	sampleConvs   = 1024
	sampleMembers = 4
)

// sample is the work that a cluster did per second, and the CPU time that it used.
type sample struct {
	plan.Traffic
	entries          float64 // Raft log entries per second
	cores, loadCores float64 // used by the nodes, and by the load generator
	millis           float64 // median latency of the requests
}

// modeled returns the cores that the model assigns to the sample's work, given the measured batches.
func (s sample) modeled(f plan.Figures) float64 {
	const busyMax = 0.95 // the measured utilization can exceed 1
	c := f.Cost(s.Traffic, s.entries, min((s.cores+s.loadCores)/float64(runtime.NumCPU()), busyMax))
	return c.Store + c.Front
}

// sampler runs one kind of work at a time on a cluster. It keeps the first error, after which its samples are meaningless.
type sampler struct {
	*Run
	duration time.Duration
	shape    plan.Traffic
	users    []*client.Client
	convs    []chat.ConvID
	texts    []string
	err      error
}

// on starts a cluster and takes samples on it.
func (c Calibration) on(ctx context.Context, nodes, groups int, take func(*sampler)) (err error) {
	r := &Run{Sink: NewLines(io.Discard), Progress: c.Progress, Seed: 1}
	r.say("starting %d nodes with %d Raft groups", nodes, groups)
	starting, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	if r.Target, err = target.Spawn(starting, target.Config{Binary: c.Binary, Nodes: nodes, Groups: groups, Push: true}); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, r.Target.Close()) }()
	s := &sampler{
		Run: r, duration: c.Duration, shape: plan.Traffic{Nodes: float64(nodes), Groups: float64(groups), Replicas: 3},
		users: make([]*client.Client, sampleUsers), texts: texts(rand.New(rand.NewPCG(r.Seed, 1)), 256),
	}
	defer closeAll(s.users)
	if s.err = s.populate(ctx); s.err == nil {
		s.awaitBalance(ctx)
		take(s)
	}
	return errors.Join(s.err, ctx.Err())
}

// member returns the index of the user who is the nth member of a conversation.
func member(conv, n int) int { return (conv + n) % sampleUsers }

func userName(i int) string { return fmt.Sprintf("user%d", i) }

// populate connects the users, and creates conversations that have one unread message each.
func (s *sampler) populate(ctx context.Context) error {
	owner, err := s.dialOne(ctx, 0, loadUser, nil)
	if err != nil {
		return err
	}
	defer closeAll([]*client.Client{owner})
	members := make([][]chat.Change, sampleConvs)
	for k := range members {
		for n := range sampleMembers {
			members[k] = append(members[k], chat.Change{User: chat.UserID(userName(member(k, n))), Role: chat.Writer})
		}
	}
	if s.convs, err = s.conversationsOf(ctx, owner, "c", members); err != nil {
		return err
	}
	if err := sendAll(ctx, "preload", sampleConvs, func(k int) (*client.Client, client.Message) {
		return owner, client.Message{Conv: s.convs[k], Text: s.texts[k]}
	}); err != nil {
		return err
	}
	return each(sampleUsers, atOnce, func(i int) (err error) {
		s.users[i], err = s.dialOne(ctx, i, userName(i), lean)
		return err
	})
}

// awaitBalance waits until the cluster has stopped moving leaders, which would count as part of the first samples.
func (s *sampler) awaitBalance(ctx context.Context) {
	var last uint64
	settle(ctx, 2*time.Second, func() bool {
		previous := last
		last, _ = s.Target.Terms(ctx) // 0 if the status is unavailable
		return last > 0 && last == previous
	})
}

// failed records an error, and reports whether the sampler has one.
func (s *sampler) failed(err error) bool {
	if s.err == nil {
		s.err = err
	}
	return s.err != nil
}

// proposed returns the number of Raft log "entries" or "commands" so far.
func (s *sampler) proposed(ctx context.Context, what string) (sum float64) {
	values, err := s.Target.Metric(ctx, "chatnode_proposed_"+what+"_total")
	s.failed(err)
	for _, v := range values {
		sum += v
	}
	return sum
}

// drive starts requests at random times, with the given mean rate. It returns the sample without its work, and the achieved rate.
func (s *sampler) drive(ctx context.Context, rate float64, request func(i int) error) (m sample, achieved float64) {
	entries, rnd, took := s.proposed(ctx, "entries"), rand.New(rand.NewPCG(s.Seed, 2)), newSharedHist()
	if s.err != nil {
		return m, 0
	}
	var requests errgroup.Group
	before, begin := s.Target.Usage(), time.Now()
	for i, due := 0, 0.0; rate > 0 && due < s.duration.Seconds() && ctx.Err() == nil; i, due = i+1, due+rnd.ExpFloat64()/rate {
		mono.Sleep(ctx, time.Duration(due*float64(time.Second))-time.Since(begin))
		requests.Go(func() error {
			defer func(start time.Time) { took.record(time.Since(start)) }(time.Now())
			return request(i)
		})
	}
	mono.Sleep(ctx, s.duration-time.Since(begin))
	s.failed(requests.Wait())
	used, seconds := s.Target.Usage().Sub(before), time.Since(begin).Seconds()
	return sample{
		Traffic: s.shape, entries: (s.proposed(ctx, "entries") - entries) / seconds, millis: took.latency().P50,
		cores: used.CPU.Seconds() / seconds, loadCores: used.OwnCPU.Seconds() / seconds,
	}, float64(took.h.Count()) / seconds
}

func (s *sampler) idle(ctx context.Context) sample {
	m, _ := s.drive(ctx, 0, nil)
	return m
}

func (s *sampler) heartbeats(ctx context.Context, rate float64) sample {
	m, rate := s.drive(ctx, rate, func(i int) error {
		_, err := s.users[i%sampleUsers].Ping(ctx)
		return err
	})
	m.Heartbeats = rate
	return m
}

func (s *sampler) lists(ctx context.Context, rate float64) sample {
	m, rate := s.drive(ctx, rate, func(i int) error {
		_, err := s.users[i%sampleUsers].Feed(ctx, client.FeedQuery{})
		return err
	})
	m.Lists = rate
	return m
}

func (s *sampler) marks(ctx context.Context, rate float64) sample {
	m, rate := s.drive(ctx, rate, func(i int) error {
		k := i % sampleConvs
		return s.users[member(k, i/sampleConvs%sampleMembers)].Mark(ctx, wire.Mark{Conv: s.convs[k], Read: 2}) // the preloaded message
	})
	m.Marks = rate
	return m
}

func (s *sampler) sends(ctx context.Context, rate float64) sample {
	m, rate := s.drive(ctx, rate, func(i int) error {
		k := i % sampleConvs
		_, err := s.users[member(k, 0)].Send(ctx, client.Message{Conv: s.convs[k], Text: s.texts[i%len(s.texts)]})
		return err
	})
	m.Commands = rate
	return m
}

// deliveries sends messages to a few conversations with so many subscribers that their cost stands out from the noise.
func (s *sampler) deliveries(ctx context.Context, rate float64) sample {
	const convs, audience = 32, 40
	members := make([][]chat.Change, convs)
	for k := range members {
		for n := 1; n < audience; n++ {
			members[k] = append(members[k], chat.Change{User: chat.UserID(userName(n)), Role: chat.Writer})
		}
	}
	ids, err := s.conversationsOf(ctx, s.users[0], "audience", members)
	subs := make([]*client.Subscription, convs*audience)
	if s.failed(err) || s.failed(each(len(subs), atOnce, func(i int) (err error) {
		if subs[i], err = s.users[i%audience].SubscribeFunc(ids[i/audience], 0, func([]chat.Entry) {}); err != nil {
			return err
		}
		return subs[i].Ready(ctx)
	})) {
		return sample{}
	}
	m, rate := s.drive(ctx, rate, func(i int) error {
		_, err := s.users[i%audience].Send(ctx, client.Message{Conv: ids[i%convs], Text: s.texts[i%len(s.texts)]})
		return err
	})
	m.Commands, m.Deliveries = rate, rate*audience
	for _, sub := range subs {
		sub.Close()
	}
	return m
}

// full keeps one message in flight on each of 1,024 connections.
func (s *sampler) full(ctx context.Context, convs []chat.ConvID) sample {
	w := DefaultThroughput()
	w.Connections, w.Conversations, w.Duration = 1024, len(convs), s.duration
	entries, commands := s.proposed(ctx, "entries"), s.proposed(ctx, "commands")
	m, res := s.of(func() (Result, error) { return w.Point(ctx, s.Run, convs, w.Connections) })
	m.entries = res.Rate * (s.proposed(ctx, "entries") - entries) / (s.proposed(ctx, "commands") - commands)
	return m
}

func (s *sampler) mixed(ctx context.Context, b Behavior, users int) sample {
	w := DefaultMixed()
	w.Behavior, w.Duration = b, 2*s.duration
	if b.Offline > 0 {
		w.Warmup = 22 * time.Second // the nodes check each new push subscription once, after 20 seconds
	}
	m, res := s.of(func() (Result, error) {
		pushes, err := startPushReceiver(s.Target.PushTLS)
		if err != nil {
			return Result{}, err
		}
		defer pushes.close()
		return w.point(ctx, s.Run, pushes, users)
	})
	v := res.Values
	m.Marks, m.Pushes, m.Connects, m.ListUpdates = v["marks_per_s"], v["pushes_per_s"], v["connects_per_s"], v["list_updates_per_s"]
	m.Opens, m.Heartbeats = v["opens_per_s"], float64(users)/pingAfter.Seconds()
	for _, in := range b.Memberships {
		m.Conversations += float64(in.Count)
	}
	m.Active = m.Conversations
	m.Deliveries, m.Online, m.entries = v["deliveries_per_s"], float64(users), v["raft_entries_per_s"]
	return m
}

// of runs a workload that counts messages, and returns its result as a sample.
func (s *sampler) of(run func() (Result, error)) (m sample, res Result) {
	if s.err != nil {
		return m, res
	}
	res, err := run()
	if res.Rate == 0 { // a sample without messages measures something else
		delete(res.Errors, "no_deliveries")
	}
	if !s.failed(err) && len(res.Errors) > 0 {
		s.failed(fmt.Errorf("the %s workload had errors: %v", res.Workload, res.Errors))
	}
	m = sample{Traffic: s.shape, cores: res.Resources.NodeCPUSeconds / res.Seconds, loadCores: res.Resources.LoadCPUSeconds / res.Seconds}
	m.Commands = res.Rate
	return m, res
}
