package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"

	"github.com/chatnode/chatnode/internal/testkit/launch"
)

// options is one run: which system, and what work for how long.
type options struct {
	System      string        // jetstream, etcd or centrifugo
	Binary      string        // of the server
	Sync        string        // always or default; jetstream only
	Streams     int           // jetstream only
	Work        string        // append, pages, latency or failover; fanout, which centrifugo alone does
	Subscribers int           // of fanout
	Outstanding int           // closed loop: operations in flight
	Connections int           // closed loop: connections that share them; 0 for the system's default
	Rate        int           // open loop: operations per second
	Share       int           // open loop: or percent of the maximum, which is measured first
	Bytes       int           // of one message
	Duration    time.Duration // of the measured part
	Settle      time.Duration // between appends and the look at what is stored
	Preload     int           // messages there before pages are read
	Rounds      int           // of failover
	Polled      bool          // see [runner.polled]
	Dir         string        // for data; "" is a temporary directory
}

const (
	outstandingMax = 4096
	streamsMax     = 64
	subscribersMax = 20_000
	bytesMax       = 1 << 20
	rateMax        = 1_000_000
	stampBytes     = 8 // of a message of an open loop: when it was due
	durationMax    = 10 * time.Minute
	warmUp         = time.Second
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, os.Args[1:], os.Stdout, os.Stderr); err != nil {
		fmt.Fprintln(os.Stderr, "peerbench:", err)
		stop()
		os.Exit(1) //nolint:gocritic // the deferred stop has been called
	}
}

func run(ctx context.Context, args []string, stdout, stderr io.Writer) error {
	o, err := parse(args, stderr)
	if err != nil {
		return err
	}
	res, err := measure(ctx, o, stdout)
	if err != nil || o.Polled {
		return err
	}
	return json.NewEncoder(stdout).Encode(res)
}

func parse(args []string, stderr io.Writer) (options, error) {
	var o options
	f := flag.NewFlagSet("peerbench", flag.ContinueOnError)
	f.SetOutput(stderr)
	f.StringVar(&o.System, "system", "jetstream", "jetstream, etcd or centrifugo")
	f.StringVar(&o.Binary, "binary", "", "path of the server's binary")
	f.StringVar(&o.Sync, "sync", "always", "jetstream's sync_interval: always or default")
	f.IntVar(&o.Streams, "streams", 1, "jetstream's streams, each a Raft group; appends take turns")
	f.StringVar(&o.Work, "work", "append", "append, pages, latency or failover; fanout with centrifugo")
	f.IntVar(&o.Subscribers, "subscribers", 1000, "connections that subscribe (work fanout)")
	f.IntVar(&o.Outstanding, "outstanding", 64, "operations in flight (closed loop)")
	f.IntVar(&o.Connections, "connections", 0, "connections that share the operations in flight (default: 32 for jetstream, 16 for etcd)")
	f.IntVar(&o.Rate, "rate", 1000, "operations per second (works latency and fanout)")
	f.IntVar(&o.Share, "share", 0, "percent of the maximum instead of --rate (work latency)")
	f.IntVar(&o.Bytes, "bytes", 256, "bytes of one message")
	f.DurationVar(&o.Duration, "duration", 5*time.Second, "of the measured part")
	f.DurationVar(&o.Settle, "settle", 0, "time before the size of what is stored is looked at (work append)")
	f.IntVar(&o.Preload, "preload", 20_000, "messages there before pages are read")
	f.IntVar(&o.Rounds, "rounds", 5, "kills (work failover)")
	f.BoolVar(&o.Polled, "polled", false, "append until the input ends, and print the counts for each input line (for chatbench turns)")
	f.StringVar(&o.Dir, "dir", "", "directory for data (default: a temporary one)")
	if err := f.Parse(args); err != nil {
		return o, err
	}
	var errs []error
	fault := func(format string, a ...any) { errs = append(errs, fmt.Errorf(format, a...)) }
	within := func(name string, v, most int) {
		if v < 1 || v > most {
			fault("--%s %d: want 1 to %d", name, v, most)
		}
	}
	switch o.System {
	case "jetstream", "etcd", "centrifugo":
	default:
		fault("--system %q: want jetstream, etcd or centrifugo", o.System)
	}
	if o.Binary == "" {
		fault("--binary is missing: name the server's binary")
	}
	if o.Sync != "always" && o.Sync != "default" {
		fault("--sync %q: want always or default", o.Sync)
	}
	switch o.Work {
	case "append", "pages", "latency", "failover", "fanout":
		if (o.Work == "fanout") != (o.System == "centrifugo") {
			fault("--work %q: centrifugo does fanout, and nobody else", o.Work)
		}
	default:
		fault("--work %q: want append, pages, latency, failover or fanout", o.Work)
	}
	if o.Polled && o.Work != "append" {
		fault("--polled requires the work append, not %s", o.Work)
	}
	within("subscribers", o.Subscribers, subscribersMax)
	within("streams", o.Streams, streamsMax)
	if o.Streams > 1 && o.Work != "append" {
		fault("--streams %d: the work %s uses one stream", o.Streams, o.Work)
	}
	within("outstanding", o.Outstanding, outstandingMax)
	if o.Connections != 0 {
		within("connections", o.Connections, outstandingMax)
	}
	within("bytes", o.Bytes, bytesMax)
	if o.Duration <= 0 || o.Duration > durationMax {
		fault("--duration %v: want up to %v", o.Duration, durationMax)
	}
	if o.Settle < 0 || o.Settle > durationMax {
		fault("--settle %v: want up to %v", o.Settle, durationMax)
	}
	if o.Share < 0 || o.Share > 100 {
		fault("--share %d: want up to 100", o.Share)
	}
	if o.Work == "latency" && o.Bytes < stampBytes {
		fault("--bytes %d: the work latency needs %d", o.Bytes, stampBytes)
	}
	if o.Rate < 1 || o.Rate > rateMax || o.Preload < pageMessages || o.Rounds < 1 || o.Rounds > 100 {
		fault("--rate (at most %d) and --rounds (at most 100) must be 1 or more, --preload %d or more", rateMax, pageMessages)
	}
	return o, errors.Join(errs...)
}

const nodes = 3 // of a system

// freeAddresses gives addresses of loopback where nobody listens.
func freeAddresses(n int) ([]string, error) {
	addrs := make([]string, n)
	errs := make([]error, n)
	for i := range addrs {
		addrs[i], errs[i] = launch.FreeAddress("127.0.0.1")
	}
	return addrs, errors.Join(errs...)
}

// servers are the processes of a system.
type servers []*launch.Process

func (s *servers) procs() []*launch.Process { return *s }

func (s *servers) spawn(binary, dir, name string, args ...string) error {
	p := &launch.Process{Name: name, Path: binary, Log: filepath.Join(dir, name+".log"), Args: args}
	err := p.Start()
	if err == nil {
		*s = append(*s, p)
	}
	return err
}

func (s *servers) kill() {
	for _, p := range *s {
		p.Kill()
	}
}

// ready repeats an attempt until it succeeds, for startWait at most.
func ready(ctx context.Context, try func() error) error {
	ctx, cancel := context.WithTimeout(ctx, startWait)
	defer cancel()
	return launch.Until(ctx, "not ready", try)
}
