package compare

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os/exec"
	"slices"
	"time"

	"github.com/chatnode/chatnode/bench"
	"github.com/chatnode/chatnode/bench/internal/valid"
)

// Config says what to compare with what.
type Config struct {
	Binary        string // of chatnode; "" looks beside this program and in the path
	PeerBench     string // the program of bench/peers
	JetStream     string // nats-server, "" to leave JetStream out
	Etcd          string // etcd, "" to leave it out
	Centrifugo    string // centrifugo, which does fanout alone, "" to leave it out
	Works         []Work
	Turns         int
	Bytes         int // of a message
	Conversations int // that chatnode spreads the messages over
	Groups        int // chatnode's Raft groups, and JetStream's streams in the clients workload
	Streams       int // JetStream's streams in the append workload
	Duration      time.Duration
	Settle        time.Duration // between appends and the look at what is stored
	Rounds        int           // kills of a failover
	Seed          uint64
}

// DefaultConfig returns the defaults of chatbench compare.
func DefaultConfig() Config {
	var works []Work
	for _, n := range []int{1, 16, 64, 256, 1024} {
		works = append(works, Work{Kind: "append", Outstanding: n})
	}
	return Config{
		PeerBench: "peerbench", Works: append(works, Work{Kind: "pages", Outstanding: 16}),
		Turns: 5, Bytes: 256, Conversations: 1000, Groups: 8, Streams: 1, Duration: 5 * time.Second, Rounds: 5,
	}
}

// Validate reports every fault at once, each under its flag.
func (c Config) Validate() error {
	var errs valid.Errors
	if c.JetStream == "" && c.Etcd == "" && c.Centrifugo == "" {
		errs.Addf("no system to compare with: specify a binary with --jetstream, --etcd or --centrifugo")
	}
	for flag, path := range map[string]string{"--peerbench": c.PeerBench, "--jetstream": c.JetStream, "--etcd": c.Etcd, "--centrifugo": c.Centrifugo} {
		if path == "" && flag != "--peerbench" {
			continue
		}
		if _, err := exec.LookPath(path); err != nil {
			errs.Addf("%s: %w (%s)", flag, err, buildHint)
		}
	}
	if len(c.Works) == 0 {
		errs.Addf("--work: at least one workload is required")
	}
	for _, w := range c.Works {
		if err := c.validate(w); err != nil {
			errs = append(errs, err)
		}
	}
	for _, w := range c.Works {
		if systems := c.systems(w); len(systems) < 2 {
			errs.Addf("--work: none of the specified systems supports %s", w.Name())
		}
	}
	errs.Within("--turns", c.Turns, 1, 100)
	errs.Within("--payload", c.Bytes, 8, 64<<10)
	errs.Within("--groups", c.Groups, 1, 64)
	errs.Within("--streams", c.Streams, 1, 64)
	if c.Duration <= 0 || c.Duration > peerDurationMax {
		errs.Addf("--duration: %v must be positive and at most %v", c.Duration, peerDurationMax)
	}
	if c.Settle < 0 || c.Settle > peerDurationMax {
		errs.Addf("--settle: %v must be between 0 and %v", c.Settle, peerDurationMax)
	}
	errs.Within("--rounds", c.Rounds, 1, peerRoundsMax)
	if c.Conversations < 1 {
		errs.Addf("--conversations: %d must be at least 1", c.Conversations)
	}
	return errs.Err()
}

// What the peers' driver takes at most.
const (
	peerDurationMax = 10 * time.Minute
	peerRoundsMax   = 100
)

// validate looks at a work as chatnode will be given it, too.
func (c Config) validate(w Work) error {
	if err := w.validate(); err != nil {
		return err
	}
	load, err := c.load(w)
	if err == nil {
		err = load.Validate()
	}
	if err != nil {
		return fmt.Errorf("work %s: %w", w.Name(), err)
	}
	return nil
}

// streams returns the number of JetStream streams in a workload. Each stream is a Raft group.
func (c Config) streams(w Work) int {
	switch w.Kind {
	case "clients":
		return c.Groups
	case "append":
		return c.Streams
	}
	return 1
}

// setup describes a workload's connections and shards, on which its ratios depend.
func (c Config) setup(w Work) string {
	text := fmt.Sprintf("%s: chatnode has %d Raft groups", w.Kind, c.Groups)
	if c.JetStream != "" && w.Kind != "fanout" {
		text += fmt.Sprintf(", JetStream has %d (one per stream)", c.streams(w))
	}
	switch w.Kind {
	case "clients":
		text += "; one message in flight per connection"
	case "append":
		text += "; messages are pipelined over a few connections"
	}
	return text
}

// system is a side of the comparison.
type system struct {
	name    string
	measure func(ctx context.Context, w Work) (measurement, bench.Result, error) // by itself, for [Config.Run]
	contend func(ctx context.Context, w Work) (*bench.Contender, error)          // alongside the others, for [Turns.Run]
}

// systems are those that do a work, chatnode first.
func (c Config) systems(w Work) []system {
	out := []system{{name: "chatnode", measure: c.own}}
	if w.Kind == "fanout" {
		if c.Centrifugo != "" {
			out = append(out, c.peer("centrifugo", c.Centrifugo, "--system=centrifugo"))
		}
		return out
	}
	if c.JetStream != "" {
		for _, sync := range []string{"always", "default"} {
			out = append(out, c.peer("jetstream-"+sync, c.JetStream, "--system=jetstream", "--sync="+sync))
		}
	}
	if c.Etcd != "" {
		out = append(out, c.peer("etcd", c.Etcd, "--system=etcd"))
	}
	return out
}

// Run measures every work on every system, Turns times, and gives the table. Each
// measurement goes to sink as it comes. With an error comes the table of what was
// measured before it; nil when nothing was.
func (c Config) Run(ctx context.Context, sink bench.Sink, say bench.Progress) (*Table, error) {
	if err := c.Validate(); err != nil {
		return nil, err
	}
	if say == nil {
		say = func(string, ...any) {}
	}
	t := &Table{works: c.Works}
	for _, w := range c.Works {
		if setup := c.setup(w); !slices.Contains(t.setups, setup) {
			t.setups = append(t.setups, setup)
		}
		for _, s := range c.systems(w) {
			if !slices.Contains(t.systems, s.name) {
				t.systems = append(t.systems, s.name)
			}
		}
	}
	rng := rand.New(rand.NewPCG(c.Seed, 0))
	for turn := range c.Turns {
		for _, w := range c.Works {
			systems := c.systems(w)
			for _, i := range rng.Perm(len(systems)) {
				s := systems[i]
				say("turn %d of %d: %s, %s", turn+1, c.Turns, w.Name(), s.name)
				m, res, err := s.measure(ctx, w)
				if err != nil {
					return t.orNothing(), fmt.Errorf("%s, %s: %w", s.name, w.Name(), err)
				}
				if err := sink.Add(c.stamped(res, s.name, turn, w)); err != nil {
					return t.orNothing(), err
				}
				t.add(turn, w, s.name, m)
			}
		}
	}
	return t, nil
}

// stamped names a measurement as those of the other systems are named, so that
// whoever reads the results finds what belongs together.
func (c Config) stamped(res bench.Result, system string, turn int, w Work) bench.Result {
	res.System, res.Seed, res.Workload, res.Label = system, c.Seed, w.Kind, w.Name()
	if res.Config == nil {
		res.Config = map[string]any{"payload_bytes": c.Bytes}
		if w.Outstanding > 0 {
			res.Config["outstanding"] = w.Outstanding
		}
		if w.Kind == "pages" {
			res.Config["reads"] = 1
		}
	}
	res.Config["turn"], res.Config["settle_seconds"] = turn+1, c.Settle.Seconds()
	res.Config["compared"] = fmt.Sprintf("%d B, %d conversations beside %d streams", c.Bytes, c.Conversations, c.streams(w))
	return res
}
