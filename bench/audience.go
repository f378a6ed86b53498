package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/chatnode/chatnode/bench/internal/valid"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/mono"
)

// LiveAudience lets the members of a large channel comment through overload, a slot move and a leader crash, and accounts for every entry.
type LiveAudience struct {
	Members    int
	Connected  int           // members with a live subscription
	Commenters int           // connected members who comment
	Interval   time.Duration // mean pause between a member's comments
	Duration   time.Duration // minimum length of each phase
}

// DefaultLiveAudience has the largest possible channel.
func DefaultLiveAudience() LiveAudience {
	return LiveAudience{Members: chat.LargeChannelMembersMax, Connected: 10_000, Commenters: 1000, Interval: 2 * time.Second, Duration: 10 * time.Second}
}

// Validate reports every fault at once.
func (w LiveAudience) Validate() error {
	var errs valid.Errors
	errs.Within("members", w.Members, 2, chat.LargeChannelMembersMax)
	errs.Within("connected", w.Connected, 1, w.Members-1) // the owner does not subscribe
	errs.Within("commenters", w.Commenters, 1, min(w.Connected, viewersEach))
	if w.Interval <= 0 || w.Duration <= 0 {
		errs.Addf("interval and duration must be positive")
	}
	return errs.Err()
}

// The two IDs hash to the same slot, so the conversations always share a Raft group. In a new cluster, that is never the first group.
const (
	audienceConv   chat.ConvID = "audience"
	bystanderConv  chat.ConvID = "bystander-273"
	groupAfterMove             = 1
)

const (
	bystanderPause = 20 * time.Millisecond
	faultMax       = 5 * time.Minute // for a slot move, or for the recovery from a crash
	commentBytes   = 64
	busyMetric     = "chatnode_channel_busy_total"
)

// audienceRun is one run of a [LiveAudience].
type audienceRun struct {
	LiveAudience
	r          *Run
	res        Result
	begin      time.Time // stamps count from here
	text       string
	host       *client.Client
	commenters *Viewers
	load       clientProcesses // the other connected members

	mu    sync.Mutex // guards acked
	acked map[chat.ConvID][]growMessage
}

// Run gives one result, and fails if an entry is unaccounted for.
func (w LiveAudience) Run(ctx context.Context, r *Run) (err error) {
	status, err := r.Target.Status(ctx)
	if err != nil {
		return err
	}
	if !r.Target.Spawned() || len(status.Groups) < 3 || len(status.Groups[1].Replicas) < 3 {
		return errors.New("audience kills a node and moves a slot: use --spawn with at least three nodes, three replicas and two Raft groups")
	}
	e := &audienceRun{
		LiveAudience: w, r: r, begin: time.Now(), commenters: newViewers(ctx), acked: make(map[chat.ConvID][]growMessage),
		text: texts(rand.New(rand.NewPCG(r.Seed, 6)), commentBytes)[0],
	}
	e.res = r.result(ctx, "audience", fmt.Sprintf("%d members", w.Members), map[string]any{
		"members": w.Members, "connected": w.Connected, "commenters": w.Commenters, "interval_s": w.Interval.Seconds(), "phase_s": w.Duration.Seconds(),
	})
	if e.host, err = client.Dial(ctx, r.Target.URLs(), r.Target.Tokens(loadUser), client.DefaultConfig()); err != nil {
		return err
	}
	defer func() {
		closeAll(append(e.commenters.clients(), e.host))
		e.load.stop()
	}()
	for _, step := range []func(context.Context) error{e.create, e.connect, e.measure} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return e.verify(ctx)
}

// create creates the conversations, and adds all members except the commenters.
func (e *audienceRun) create(ctx context.Context) error {
	for _, c := range []client.Conversation{
		{Conv: audienceConv, Kind: chat.Channel, Title: "bench", Listed: true, MembersMax: chat.LargeChannelMembersMax},
		{Conv: bystanderConv, Title: "bench"},
	} {
		if _, err := e.host.Create(ctx, c); err != nil {
			return fmt.Errorf("create %s: %w", c.Conv, err)
		}
	}
	var members []chat.Change
	for i := e.Commenters; i < e.Members-1; i++ {
		members = append(members, chat.Change{User: chat.UserID(viewerName(i)), Role: chat.Writer})
	}
	e.r.say("adding %d members", len(members))
	start, batches := time.Now(), slices.Collect(slices.Chunk(members, chat.MembersPerCommand))
	err := each(len(batches), atOnce, func(i int) error {
		_, err := e.host.ChangeMembers(ctx, audienceConv, batches[i]...)
		return err
	})
	e.res.Values["add_members_seconds"] = time.Since(start).Seconds()
	e.noteMemory("unconnected")
	return err
}

// connect subscribes the connected members. The commenters then join the channel, all at once.
func (e *audienceRun) connect(ctx context.Context) (err error) {
	e.r.say("connecting %d members", e.Connected)
	all := Audience{Conv: audienceConv, From: 1, Begin: e.begin, Members: true}
	if e.load, err = startClients(ctx, (e.Connected-e.Commenters+viewersEach-1)/viewersEach); err != nil {
		return err
	}
	if err := e.load.openViewers(ctx, e.r, all, e.Commenters, e.Connected); err != nil {
		return err
	}
	own, err := all.share(ctx, e.r, 0, e.Commenters)
	if err != nil {
		return err
	}
	if err := e.commenters.Open(own, nil); err != nil {
		return err
	}
	took, start := newSharedHist(), time.Now()
	err = each(e.Commenters, e.Commenters, func(i int) error {
		_, err := e.commenters.all[i].Join(ctx, audienceConv)
		took.record(time.Since(start))
		return err
	})
	e.res.Latency["join"] = took.latency()
	return err
}

func (e *audienceRun) noteMemory(phase string) {
	e.res.Values["rss_mib_"+phase] = float64(e.r.Target.Usage().RSS >> 20)
}

// measure runs the phases. The result's rate and resources are those of the steady phase.
func (e *audienceRun) measure(ctx context.Context) error {
	commenters := e.commenters.clients()
	if err := e.phase(ctx, "quiet", nil, 0, nil); err != nil {
		return err
	}
	start, before := time.Now(), e.r.Target.Usage()
	if err := e.phase(ctx, "steady", commenters, e.Interval, nil); err != nil {
		return err
	}
	e.res.count(int64(len(e.acked[audienceConv])), time.Since(start))
	steady := Result{Latency: make(map[string]Latency), Values: make(map[string]float64)}
	if err := errors.Join(e.r.use(&e.res, e.r.Target.Usage().Sub(before)), e.viewed(&steady, 0)); err != nil {
		return err
	}
	e.res.Latency["delivery_steady"] = steady.Latency["delivery"]
	if err := e.phase(ctx, "flood", commenters, 0, nil); err != nil {
		return err
	}
	if err := e.phase(ctx, "move", commenters, e.Interval, e.move); err != nil {
		return err
	}
	return e.phase(ctx, "crash", commenters, e.Interval, e.crash)
}

// phase lets the commenters and the bystander write until the fault, if any, is over and the phase's duration has passed.
func (e *audienceRun) phase(ctx context.Context, name string, commenters []*client.Client, pause time.Duration, fault func(context.Context) error) error {
	e.r.say("phase %s", name)
	writers, ctx := errgroup.WithContext(ctx)
	running, stop := context.WithCancel(ctx)
	defer stop()
	start, comments, others := time.Now(), newSharedHist(), newSharedHist()
	write := func(c *client.Client, conv chat.ConvID, pause time.Duration, took *sharedHist) {
		writers.Go(func() (err error) {
			for err == nil && mono.Sleep(running, time.Duration(rand.ExpFloat64()*float64(pause))) && running.Err() == nil {
				err = e.send(ctx, c, conv, took)
			}
			return err
		})
	}
	write(e.host, bystanderConv, bystanderPause, others)
	for _, c := range commenters {
		write(c, audienceConv, pause, comments)
	}
	var err error
	if fault != nil && mono.Sleep(ctx, e.Duration/4) {
		limited, cancel := context.WithTimeout(ctx, faultMax)
		defer cancel()
		err = fault(limited)
	}
	mono.Sleep(ctx, e.Duration-time.Since(start))
	stop()
	if err := errors.Join(err, writers.Wait()); err != nil {
		return fmt.Errorf("phase %s: %w", name, err)
	}
	e.res.Latency["bystander_"+name] = others.latency()
	if l := comments.latency(); l.Count > 0 {
		e.res.Latency["comment_"+name], e.res.Values["comments_per_second_"+name] = l, float64(l.Count)/time.Since(start).Seconds()
	}
	e.noteMemory(name)
	return nil
}

func (e *audienceRun) send(ctx context.Context, c *client.Client, conv chat.ConvID, took *sharedHist) error {
	at := time.Since(e.begin)
	ack, err := c.Send(ctx, client.Message{Conv: conv, Text: stamped(e.text, at)})
	if err != nil {
		return fmt.Errorf("send to %s: %w", conv, err)
	}
	took.record(time.Since(e.begin) - at)
	e.mu.Lock()
	defer e.mu.Unlock()
	e.acked[conv] = append(e.acked[conv], growMessage{at, ack.Seq})
	return nil
}

func (e *audienceRun) move(ctx context.Context) error {
	start := time.Now()
	err := e.r.Target.MoveSlot(ctx, audienceConv, groupAfterMove)
	e.res.Values["move_seconds"] = time.Since(start).Seconds()
	return err
}

// crash kills the channel's leader, and restarts it when another node has taken over.
func (e *audienceRun) crash(ctx context.Context) error {
	leader, err := e.r.Target.LeaderOf(ctx, groupAfterMove)
	if err != nil {
		return err
	}
	busy, err := e.r.Target.Metric(ctx, busyMetric)
	if err != nil {
		return err
	}
	e.res.Values["busy"] = busy[leader] // its counter restarts at zero
	n := e.r.Target.Nodes[leader]
	if err := errors.Join(n.Kill(), e.send(ctx, e.host, audienceConv, newSharedHist())); err != nil {
		return err
	}
	return whole(ctx, e.r.Target, n, faultMax)
}

// viewed adds to res what the connected members have received, once they have reached the entry `newest`.
func (e *audienceRun) viewed(res *Result, newest chat.Seq) error {
	seen := make([]Viewed, 1+len(e.load))
	err := errors.Join(e.commenters.End(newest, &seen[0]),
		e.load.call("Viewers.End", func(int) any { return newest }, func(p int) any { return &seen[1+p] }), sumViewed(res, seen))
	delete(res.Latency, "first")
	return err
}

// verify reports the result, and checks the subscribers, the members and the histories.
func (e *audienceRun) verify(ctx context.Context) error {
	info, err := e.host.Info(ctx, audienceConv)
	if err != nil {
		return err
	}
	busy, err := e.r.Target.Metric(ctx, busyMetric)
	for _, n := range busy {
		e.res.Values["busy"] += n
	}
	if err := errors.Join(err, e.viewed(&e.res, info.Head)); err != nil {
		return err
	}
	e.res.Values["entries"], e.res.Values["comments"] = float64(info.Head), float64(len(e.acked[audienceConv]))
	errs := []error{e.r.Sink.Add(e.res), uncovered(&e.res)}
	if info.MemberCount != e.Members {
		errs = append(errs, fmt.Errorf("the channel has %d members instead of %d", info.MemberCount, e.Members))
	}
	for conv, acked := range e.acked {
		slices.SortFunc(acked, func(a, b growMessage) int { return cmp.Compare(a.seq, b.seq) })
		if err := verifyHistory(ctx, e.host, conv, acked); err != nil {
			errs = append(errs, fmt.Errorf("history of %s: %w", conv, err))
		}
	}
	return errors.Join(errs...)
}
