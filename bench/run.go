package bench

import (
	"context"
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/chatnode/chatnode/bench/target"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/launch"
)

// Run is what every workload needs.
type Run struct {
	Target   *target.Target
	Sink     Sink
	Progress Progress
	Notify   Progress // for what the operator must see, even if progress is not shown
	Seed     uint64

	once    sync.Once // guards version and cluster
	version string
	cluster Cluster

	created []chat.ConvID // by [Run.conversations], including those whose creation failed

	stored   int64 // bytes on the nodes' disks before the first append
	appended int64 // messages since then
}

// Workload is one kind of measurement. Only a valid one may be run.
type Workload interface {
	Validate() error
	Run(ctx context.Context, r *Run) error
}

// Progress is told what a person may want to see meanwhile. It must not block.
type Progress func(format string, args ...any)

func (r *Run) say(format string, args ...any) {
	if r.Progress != nil {
		r.Progress(format, args...)
	}
}

func (r *Run) notify(format string, args ...any) {
	if r.Notify != nil {
		r.Notify(format, args...)
	}
}

// loadUser is the user who makes the load.
const loadUser = "bench"

// describe asks the cluster, once, for its version and size.
func (r *Run) describe(ctx context.Context) (version string, _ Cluster) {
	r.once.Do(func() {
		r.cluster.Kind = Existing
		if r.Target.Spawned() {
			r.cluster = Cluster{Kind: Temporary, FileSystem: fileSystem(r.Target.Dir)}
		}
		s, err := r.Target.Status(ctx)
		if err != nil || len(s.Nodes) == 0 {
			return // a user's token cannot read the status
		}
		var versions []string // there are several during a rolling upgrade
		for _, n := range s.Nodes {
			if n.Version != "" && !slices.Contains(versions, n.Version) {
				versions = append(versions, n.Version)
			}
		}
		r.version = strings.Join(versions, " and ")
		r.cluster.Nodes, r.cluster.Groups = len(s.Nodes), max(0, len(s.Groups)-1)
	})
	return r.version, r.cluster
}

func (r *Run) systemVersion(ctx context.Context) string {
	version, _ := r.describe(ctx)
	return version
}

// SignIn checks that a cluster accepts the credentials of the load.
func SignIn(ctx context.Context, t *target.Target) error {
	r := Run{Target: t}
	clients, err := r.dial(ctx, 1, nil)
	closeAll(clients)
	return err
}

// result starts a result of a workload.
func (r *Run) result(ctx context.Context, workload, label string, cfg map[string]any) Result {
	cfg["nodes"] = len(r.Target.Nodes)
	if n := len(r.Target.Frontends); n > 0 {
		cfg["frontends"] = n
	}
	version, cluster := r.describe(ctx)
	return Result{
		Workload: workload, System: "chatnode", Label: label, Time: time.Now().UTC(), Seed: r.Seed,
		Config: cfg, Machine: ThisMachine(), Cluster: cluster,
		Versions: Versions{Load: LoadVersion(), System: version, Go: runtime.Version()},
		Latency:  make(map[string]Latency), Values: make(map[string]float64),
	}
}

// NewResult starts a result of a workload that another package implements.
func (r *Run) NewResult(ctx context.Context, workload, label string, cfg map[string]any) Result {
	return r.result(ctx, workload, label, cfg)
}

// elections begins to count the elections of a window; the function that it gives
// writes their number down. A target that does not tell has none in its result.
func (r *Run) elections(ctx context.Context) func(*Result) {
	before, failed := r.Target.Terms(ctx)
	return func(res *Result) {
		if after, err := r.Target.Terms(ctx); err == nil && failed == nil {
			res.Values["elections"] = float64(after) - float64(before)
		}
	}
}

// storing is called before messages are appended.
func (r *Run) storing() {
	if r.appended == 0 {
		r.stored = r.Target.Stored()
	}
}

// storedEach is what the nodes have on their disks for each message of this run. What one
// part of it left is made smaller during the next.
func (r *Run) storedEach() float64 {
	if r.appended == 0 {
		return 0
	}
	return float64(r.Target.Stored()-r.stored) / float64(r.appended)
}

// use fills in what was used during the window. What a node had used is gone with its
// process: a window in which one ended by itself has no figures.
func (r *Run) use(res *Result, u launch.Usage) error {
	if err := r.Target.Alive(); err != nil {
		return fmt.Errorf("during the measurement: %w", err)
	}
	res.SetUsage(u, r.Target.Spawned())
	return nil
}

// dial opens n connections, spread evenly over the nodes, each with its own
// device.
func (r *Run) dial(ctx context.Context, n int, adjust func(*client.Config)) ([]*client.Client, error) {
	clients := make([]*client.Client, 0, n)
	for i := range n {
		c, err := r.dialOne(ctx, i, loadUser, adjust)
		if err != nil {
			closeAll(clients)
			return nil, fmt.Errorf("connection %d: %w", i, err)
		}
		clients = append(clients, c)
	}
	return clients, nil
}

// dialOne opens connection i: to one node, and to no other when it is lost.
func (r *Run) dialOne(ctx context.Context, i int, user string, adjust func(*client.Config)) (*client.Client, error) {
	cfg := client.DefaultConfig()
	cfg.Agent, cfg.NetDial = "chatbench", r.Target.NetDial()
	if adjust != nil {
		adjust(&cfg)
	}
	urls := r.Target.URLs()
	return client.Dial(ctx, []string{urls[i%len(urls)]}, r.Target.Tokens(user), cfg)
}

// inFlight lets a connection have n messages of any size in flight.
func inFlight(n int) func(*client.Config) {
	return func(cfg *client.Config) { cfg.InFlightMax, cfg.InFlightBytesMax = n, 1<<30 }
}

func closeAll(clients []*client.Client) {
	var wg sync.WaitGroup
	for _, c := range clients {
		if c != nil {
			wg.Go(func() { _ = c.Close() })
		}
	}
	wg.Wait()
}

// prepare is like conversations, over a connection of its own.
func (r *Run) prepare(ctx context.Context, n int) ([]chat.ConvID, error) {
	setup, err := r.dial(ctx, 1, nil)
	if err != nil {
		return nil, err
	}
	defer closeAll(setup)
	return r.conversations(ctx, setup[0], n)
}

// conversations creates n conversations of nobody but the load and gives their ids.
func (r *Run) conversations(ctx context.Context, c *client.Client, n int) ([]chat.ConvID, error) {
	ids, err := r.conversationsOf(ctx, c, fmt.Sprintf("b%08x", rand.Uint32()), make([][]chat.Change, n))
	r.created = append(r.created, ids...)
	return ids, err
}

// conversationsOf creates a conversation for each list of members beside the load. Their
// ids begin with name.
func (r *Run) conversationsOf(ctx context.Context, c *client.Client, name string, members [][]chat.Change) ([]chat.ConvID, error) {
	ids := convIDs(name, len(members))
	return ids, each(len(ids), atOnce, func(i int) error {
		made := client.Conversation{Conv: ids[i], Title: "bench", Policy: chat.AllHistory, Members: members[i]}
		if len(members[i]) > 0 {
			made.MembersMax = len(members[i]) + 1
		}
		if _, err := c.Create(ctx, made); err != nil {
			return fmt.Errorf("create: %w", err)
		}
		return nil
	})
}

func convIDs(name string, n int) []chat.ConvID {
	ids := make([]chat.ConvID, n)
	for i := range ids {
		ids[i] = chat.ConvID(fmt.Sprintf("%s-%d", name, i))
	}
	return ids
}

// A run draws its messages from as many texts as textsBytes hold, within
// textsMin and textsMax: with few of them a store that compresses would find the
// same ones again in a block, and its size on disk would say nothing; with very
// many, the load would wait for memory.
const (
	textsBytes = 4 << 20
	textsMin   = 32
	textsMax   = 16 << 10
)

// textsKept is the number of texts of n bytes.
func textsKept(n int) int { return min(max(textsBytes/n, textsMin), textsMax) }

// textBytes is how many bytes a message of about n bytes has: at most as many as
// the limit of characters allows.
func textBytes(n int) int { return min(n, 4*chat.TextRunesMax) }

// texts gives messages of textBytes(n) bytes. Those with more bytes than the
// limit of characters have as many four-byte characters as they need.
func texts(rnd *rand.Rand, n int) []string {
	const letters = "abcdefghijklmnopqrstuvwxyz ABCDEFGHIJKLMNOPQRSTUVWXYZ 0123456789"
	n = textBytes(n)
	wide := max(0, (n-chat.TextRunesMax+2)/3)
	all := make([]string, textsKept(n))
	for i := range all {
		var b strings.Builder
		b.Grow(n)
		for b.Len() < n-4*wide {
			b.WriteByte(letters[rnd.IntN(len(letters))])
		}
		for range wide {
			b.WriteRune(0x1F600 + rnd.Int32N(64))
		}
		all[i] = b.String()
	}
	return all
}
