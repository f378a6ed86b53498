// Package files compares attachment upload and download performance with nginx, and prints each result next to its
// target.
//
// Invariants:
//
//	G1  The same client code is used for nginx and chatnode, and their measurements alternate. A reported ratio is
//	    the median of the per-turn ratios.
//	G2  A failed request aborts the run, so no result is based on an incomplete transfer.
package files

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/chatnode/chatnode/bench/internal/valid"
	"github.com/chatnode/chatnode/bench/target"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/launch"
)

// Config describes a run. Start from [DefaultConfig].
type Config struct {
	Binary string // of chatnode; "" looks beside this program and in the path
	Dir    string // in which a temporary directory takes all data; "" for the system's

	Only []string // of [Parts]; nil for all

	Turns       int
	Window      time.Duration // of one measurement in one turn
	LargeBytes  int           // of a large download; an upload has half of it
	LineBytes   int           // of the upload over a line that breaks
	Photos      int           // whose latency is measured
	SlowUploads int

	Progress func(format string, args ...any) // may be nil
}

// DefaultConfig returns the sizes for which the targets are defined. A run takes about four minutes and 5 GB of disk space.
func DefaultConfig() Config {
	return Config{Turns: 3, Window: 2500 * time.Millisecond, LargeBytes: 256 << 20, LineBytes: 2000 << 20, Photos: 500, SlowUploads: 500}
}

// Validate returns all errors in the configuration.
func (c Config) Validate() error {
	var errs valid.Errors
	errs.Within("turns", c.Turns, 1, 100)
	errs.Within("large", c.LargeBytes, 1<<20, 1<<30)
	errs.Within("line", c.LineBytes>>20, 1, 4000)
	errs.Within("photos", c.Photos, 1, 100_000)
	errs.Within("slow_uploads", c.SlowUploads, 1, 512)
	for _, name := range c.Only {
		if !slices.Contains(Parts(), name) {
			errs.Addf("only: %q is not one of %s", name, strings.Join(Parts(), ", "))
		}
	}
	if c.Window <= 0 || c.Window > time.Minute {
		errs.Addf("window must be positive and at most 1m")
	}
	return errs.Err()
}

const (
	user                 = "bench"
	conv     chat.ConvID = "files"
	stopMax              = 10 * time.Second
	startMax             = 2 * time.Minute
)

// run contains the servers and results of a benchmark run.
type run struct {
	Config
	one, three *target.Target // three has a front-end, too
	nginx      string         // its URL
	http       *http.Client
	noise      noise
	rows       Table
}

var parts = []struct {
	name, what string
	measure    func(*run, context.Context) error
}{
	{"memory", "slow uploads", (*run).memory}, // first, while the nodes have no heap left over from other work
	{"photos", "photos", (*run).photos},
	{"downloads", "downloads", (*run).downloads},
	{"uploads", "uploads", (*run).uploads},
	{"appends", "appends beside uploads", (*run).appends},
	{"line", "a line that breaks", (*run).brokenLine},
}

// Parts names what can be measured alone.
func Parts() (names []string) {
	for _, p := range parts {
		names = append(names, p.name)
	}
	return names
}

// Run runs the measurements. On error, the table contains the rows that were completed.
func Run(ctx context.Context, cfg Config) (_ Table, err error) {
	dir, err := os.MkdirTemp(cfg.Dir, "chatbench-files-")
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	r := &run{Config: cfg, noise: newNoise(), http: &http.Client{Transport: &http.Transport{
		MaxIdleConnsPerHost: smallStreams, DisableCompression: true, WriteBufferSize: bufferBytes,
	}}}
	defer r.http.CloseIdleConnections()
	starting, cancel := context.WithTimeout(ctx, startMax)
	defer cancel()
	nginx, err := r.startNginx(starting, dir)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, nginx.Stop(stopMax)) }()
	r.say("starting one node, and three with a front-end")
	if r.one, err = r.spawn(starting, target.Config{Nodes: 1, Replicas: 1, Dir: filepath.Join(dir, "one")}); err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, r.one.Close()) }()
	if r.three, err = r.spawn(starting, target.Config{Nodes: 3, Frontends: 1, Dir: filepath.Join(dir, "three")}); err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, r.three.Close()) }()
	for _, p := range parts {
		if len(cfg.Only) > 0 && !slices.Contains(cfg.Only, p.name) {
			continue
		}
		r.say("measuring %s", p.what)
		if err := p.measure(r, ctx); err != nil {
			return r.rows, fmt.Errorf("%s: %w", p.what, errors.Join(err, r.one.Alive(), r.three.Alive()))
		}
	}
	return r.rows, nil
}

func (r *run) say(format string, args ...any) {
	if r.Progress != nil {
		r.Progress(format, args...)
	}
}

func (r *run) startNginx(ctx context.Context, dir string) (*launch.Process, error) {
	address, err := launch.FreeAddress("127.0.0.1")
	if err != nil {
		return nil, err
	}
	r.nginx = "http://" + address
	return launch.Nginx(ctx, dir, address, runtime.NumCPU(), `sendfile on; tcp_nopush on; keepalive_requests 1000000;
client_max_body_size 0; client_body_buffer_size 1m;
server { listen `+address+`; root www; dav_methods PUT DELETE; create_full_put_path on; }`)
}

// spawn starts a cluster and creates the conversation that receives all files.
func (r *run) spawn(ctx context.Context, cfg target.Config) (*target.Target, error) {
	cfg.Binary = r.Binary
	t, err := target.Spawn(ctx, cfg)
	if err != nil {
		return nil, err
	}
	c, err := dial(ctx, t, client.DefaultConfig())
	if err == nil {
		err = errors.Join(r.create(ctx, c), c.Close())
	}
	if err != nil {
		return nil, errors.Join(err, t.Close())
	}
	return t, nil
}

// create makes the conversation, with enough members for the slow uploads.
func (r *run) create(ctx context.Context, c *client.Client) error {
	if _, err := c.Create(ctx, client.Conversation{Conv: conv, Kind: chat.Channel, Policy: chat.AllHistory}); err != nil {
		return err
	}
	var members []chat.Change
	for i := 0; i < r.SlowUploads; i += uploadsOfUser {
		members = append(members, chat.Change{User: chat.UserID(slowUser(i)), Role: chat.Writer})
	}
	for some := range slices.Chunk(members, chat.MembersPerCommand) {
		if _, err := c.ChangeMembers(ctx, conv, some...); err != nil {
			return err
		}
	}
	return nil
}

// dial connects to the first node.
func dial(ctx context.Context, t *target.Target, cfg client.Config) (*client.Client, error) {
	return client.Dial(ctx, []string{t.Nodes[0].URL}, t.Tokens(user), cfg)
}
