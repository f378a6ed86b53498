package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"regexp"
	"runtime/pprof"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"golang.org/x/term"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/bench"
	"github.com/chatnode/chatnode/bench/target"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/fs/textfile"
	"github.com/chatnode/chatnode/internal/ops/units"
)

// common are the flags of every workload.
type common struct {
	addresses  []string
	secretFile string
	token      string
	pids       []int
	spawn      target.Config
	out        string
	jsonOut    string
	text       bool
	seed       uint64
	quiet      bool
	profile    string
	startup    time.Duration
	liveMemory bool // the workload reads live memory from the pprof ports
}

// frontendsFlag is for the workloads that front-ends may serve.
func (c *common) frontendsFlag(fs *pflag.FlagSet) {
	fs.IntVar(&c.spawn.Frontends, "frontends", c.spawn.Frontends, "with --spawn: start this many front-ends and connect all clients to them")
}

func commonFlags(cmd *cobra.Command) *common {
	c := clusterFlags(cmd)
	fs := cmd.Flags()
	fs.StringVar(&c.out, "out", "", "append the results to this file (default: standard output)")
	fs.BoolVar(&c.text, "text", false, "print readable text instead of JSON lines")
	fs.StringVar(&c.jsonOut, "json-out", "", "also append the results to this file as JSON lines, which chatbench report reads")
	return c
}

// clusterFlags defines the common flags, except for those of the output.
func clusterFlags(cmd *cobra.Command) *common {
	c := &common{}
	fs := cmd.Flags()
	fs.StringSliceVar(&c.addresses, "target", nil, "comma-separated client addresses (HOST:PORT) of a running cluster")
	fs.StringVar(&c.secretFile, "secret-file", "", "with --target: file that contains the auth secret (or set CHATNODE_AUTH_SECRET or CHATNODE_AUTH_SECRET_FILE)")
	fs.StringVar(&c.token, "token", "", "with --target: bearer token to use instead of the auth secret")
	fs.IntSliceVar(&c.pids, "pid", nil, "with --target: process IDs of all nodes, in the order of --target, for measuring CPU time")
	fs.IntVar(&c.spawn.Nodes, "spawn", 0, "start a temporary cluster with this many nodes")
	fs.StringVar(&c.spawn.Binary, "binary", "", "with --spawn: path of the chatnode binary (default: next to chatbench, or in PATH)")
	fs.StringVar(&c.spawn.Dir, "dir", "", "with --spawn: data directory, which must be unused and is kept after the run (default: a temporary directory)")
	fs.StringVar(&c.spawn.Dataset, "dataset", "", "with --spawn: start on a copy of this directory from chatbench dataset, with a small cache and no search index")
	fs.BoolVar(&c.spawn.Keep, "keep", false, "with --spawn: keep the temporary data directory after the run")
	fs.IntVar(&c.spawn.Groups, "groups", 0, "with --spawn: number of Raft groups for conversations (default: the server's default)")
	fs.IntVar(&c.spawn.Replicas, "replicas", 0, "with --spawn: number of replicas per Raft group (default: the server's default)")
	fs.StringArrayVar(&c.spawn.Args, "node-arg", nil, "with --spawn: extra flag for every node, such as --node-arg=--storage-log=pebble (repeatable)")
	fs.BoolVar(&c.spawn.Debug, "debug-ports", false, "with --spawn: enable pprof on each node and print its URL")
	fs.Uint64Var(&c.seed, "seed", 0, "random seed for everything except generated names (default: random, and recorded in the result)")
	fs.BoolVar(&c.quiet, "quiet", false, "do not print progress messages")
	fs.StringVar(&c.profile, "cpuprofile", "", "write a CPU profile of the load generator to this file")
	fs.DurationVar(&c.startup, "startup-timeout", time.Minute,
		"maximum time to wait for a spawned cluster to become healthy, or for the --target nodes to respond")
	return c
}

// target starts or finds the cluster.
func (c *common) target(ctx context.Context, a *app) (*target.Target, error) {
	switch {
	case c.spawn.Nodes > 0 && len(c.addresses) > 0:
		return nil, errors.New("--spawn and --target cannot be used together")
	case c.spawn.Nodes > 0:
		starting, cancel := context.WithTimeout(ctx, c.startup)
		defer cancel()
		cfg := c.spawn
		cfg.Debug = cfg.Debug || c.liveMemory
		return target.Spawn(starting, cfg)
	case len(c.addresses) > 0:
		secret := []byte(a.env("CHATNODE_AUTH_SECRET"))
		file, source := c.secretFile, "--secret-file"
		if file == "" && len(secret) == 0 && c.token == "" {
			source = "CHATNODE_AUTH_SECRET_FILE"
			file = a.env(source)
		}
		if file != "" {
			var err error
			if secret, err = textfile.ReadFile(file); err != nil {
				return nil, fmt.Errorf("%s: %w", source, err)
			}
		}
		if len(secret) > 0 && c.token == "" {
			if secret = auth.Key(secret); secret == nil {
				return nil, fmt.Errorf("the auth secret is shorter than %d bytes: check that it is the secret of this cluster", auth.SecretBytesMin)
			}
		}
		t, err := target.Attach(c.addresses, secret, c.token, c.pids)
		if err != nil {
			return nil, err
		}
		return t, c.connect(ctx, t)
	default:
		return nil, errors.New("no cluster specified: use --spawn N or --target URL,…")
	}
}

// connect checks that a running cluster responds, and that it accepts the credentials.
func (c *common) connect(ctx context.Context, t *target.Target) error {
	ctx, cancel := context.WithTimeout(ctx, c.startup)
	defer cancel()
	if err := t.WaitAnswers(ctx); err != nil {
		return fmt.Errorf("%w\ncheck that --target lists the client addresses of running nodes, with https:// if they use TLS and http:// if they do not", err)
	}
	err := bench.SignIn(ctx, t)
	switch {
	case chat.CodeOf(err) != chat.Unauthenticated:
		return err
	case c.token != "":
		return fmt.Errorf("the cluster rejected --token; check that it is for this cluster and has not expired: %w", err)
	default:
		return fmt.Errorf("the cluster rejected the auth secret; check that it is this cluster's, or use --token if the nodes set auth.audience: %w", err)
	}
}

// env gives a variable of the environment that the process was given.
func (a *app) env(name string) string {
	for _, entry := range slices.Backward(a.environ) {
		if k, v, ok := strings.Cut(entry, "="); ok && k == name {
			return v
		}
	}
	return ""
}

// with runs workloads, and writes their results where the flags say.
func (c *common) with(ctx context.Context, a *app, all ...bench.Workload) error {
	return c.withSink(a, func(sink bench.Sink) error { return c.run(ctx, a, sink, c.progress(a), all...) })
}

// withSink opens the outputs that the flags name for the duration of a call.
func (c *common) withSink(a *app, use func(bench.Sink) error) (err error) {
	out := a.stdout
	if c.out != "" {
		f, err := appendTo(c.out)
		if err != nil {
			return fmt.Errorf("--out: %w", err)
		}
		defer func() { err = errors.Join(err, f.Close()) }()
		out = f
	}
	var sink bench.Sink = bench.NewLines(out)
	if c.text {
		sink = bench.NewText(out)
	}
	if c.jsonOut != "" {
		f, openErr := appendTo(c.jsonOut)
		if openErr != nil {
			return fmt.Errorf("--json-out: %w", openErr)
		}
		defer func() { err = errors.Join(err, f.Close()) }()
		first, lines := sink, bench.NewLines(f)
		sink = bench.SinkFunc(func(r bench.Result) error {
			if err := lines.Add(r); err != nil {
				return err
			}
			return first.Add(r)
		})
	}
	return use(sink)
}

// chooseSeed returns --seed, after choosing a random one if the flag is not set.
func (c *common) chooseSeed() uint64 {
	if c.seed == 0 {
		c.seed = rand.Uint64() >> 11 // so that any JSON reader keeps all its digits
	}
	return c.seed
}

// run runs workloads, one after the other, on the cluster that the flags name.
func (c *common) run(ctx context.Context, a *app, sink bench.Sink, progress bench.Progress, all ...bench.Workload) (err error) {
	if progress != nil && c.spawn.Nodes > 0 {
		progress("Starting a temporary cluster.")
	} else if progress != nil && len(c.addresses) > 0 {
		progress("Connecting to the cluster.")
	}
	t, err := c.target(ctx, a)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, t.Close()) }()
	if c.spawn.Debug {
		for _, n := range slices.Concat(t.Nodes, t.Frontends) {
			fmt.Fprintf(a.stderr, "%s: pid %d, profiles at http://%s/debug/pprof/\n", n.ID, n.PID(), n.Debug)
		}
	}
	stop, err := c.startProfile()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, stop()) }()
	run := &bench.Run{Target: t, Sink: a.withCommand(sink), Progress: progress, Notify: a.notify, Seed: c.chooseSeed()}
	for _, w := range all {
		if err := w.Run(ctx, run); err != nil {
			return err
		}
	}
	return nil
}

// startProfile begins the profile that was asked for and gives its end.
func (c *common) startProfile() (stop func() error, err error) {
	if c.profile == "" {
		return func() error { return nil }, nil
	}
	f, err := os.Create(c.profile)
	if err != nil {
		return nil, fmt.Errorf("--cpuprofile: %w", err)
	}
	if err := pprof.StartCPUProfile(f); err != nil {
		return nil, errors.Join(fmt.Errorf("--cpuprofile: %w", err), f.Close())
	}
	return func() error {
		pprof.StopCPUProfile()
		return f.Close()
	}, nil
}

// progress writes to a terminal only.
func (c *common) progress(a *app) bench.Progress {
	f, ok := a.stderr.(*os.File)
	if c.quiet || !ok || !term.IsTerminal(int(f.Fd())) {
		return nil
	}
	return a.notify
}

// size is a flag for a number of bytes.
type size int

var binaryUnits = regexp.MustCompile(`(?i)([KM])B\s*$`)

func (s *size) String() string { return strconv.Itoa(int(*s)) }
func (s *size) Type() string   { return "size" }

func (s *size) Set(text string) error {
	// KB and MB have always been binary units here, and results must stay comparable with those of earlier releases.
	n, err := units.ParseSize(binaryUnits.ReplaceAllString(text, "${1}iB"))
	if n > math.MaxInt {
		return fmt.Errorf("the size %q is too large", text)
	}
	*s = size(n)
	return err
}

func appendTo(path string) (*os.File, error) {
	return os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
}

// flag defines a flag whose default is the present value of its variable.
func flag[T int | float64 | time.Duration](fs *pflag.FlagSet, v *T, name, usage string) {
	switch v := any(v).(type) {
	case *int:
		fs.IntVar(v, name, *v, usage)
	case *float64:
		fs.Float64Var(v, name, *v, usage)
	case *time.Duration:
		fs.DurationVar(v, name, *v, usage)
	}
}
