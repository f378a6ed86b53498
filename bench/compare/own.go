package compare

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/chatnode/chatnode/bench"
	"github.com/chatnode/chatnode/bench/target"
)

const startWait = time.Minute

// last keeps the newest result of a workload.
type last struct{ res bench.Result }

func (l *last) Add(r bench.Result) error { l.res = r; return nil }

// own measures chatnode on fresh processes, as many as a peer gets.
func (c Config) own(ctx context.Context, w Work) (m measurement, res bench.Result, err error) {
	starting, cancel := context.WithTimeout(ctx, startWait)
	defer cancel()
	nodes := 3
	if w.Kind == "fanout" {
		nodes = 1
	}
	t, err := target.Spawn(starting, target.Config{Binary: c.Binary, Nodes: nodes, Groups: c.Groups})
	if err != nil {
		return m, res, err
	}
	defer func() { err = errors.Join(err, t.Close()) }()
	var l last
	run := &bench.Run{Target: t, Sink: &l, Seed: c.Seed}
	load, err := c.load(w)
	if err != nil {
		return m, res, err
	}
	if err := load.Run(ctx, run); err != nil {
		return m, res, err
	}
	if n := l.res.Errors; w.Kind == "pages" && len(n) > 0 {
		return m, l.res, fmt.Errorf("history requests failed: %v", n)
	}
	return measured(l.res), l.res, nil
}

// load is the work as chatnode is given it.
func (c Config) load(w Work) (bench.Workload, error) {
	switch w.Kind {
	case "clients", "append", "pages":
		load := c.closedLoop(w.Kind != "clients", w.Outstanding)
		if w.Kind == "pages" {
			load = pages(load)
		}
		return load, nil
	case "latency":
		return c.latency(w), nil
	case "fanout":
		load := bench.DefaultFanout()
		load.Subscribers, load.Rate, load.Bytes, load.Duration = []int{w.Subscribers}, float64(w.Rate), c.Bytes, c.Duration
		return load, nil
	case "failover":
		load := bench.DefaultFailover()
		load.Repetitions = c.Rounds
		return load, nil
	}
	return nil, fmt.Errorf("work %q is unknown", w.Kind)
}

// closedLoop keeps appends in flight, either pipelined over a few connections or each on its own.
func (c Config) closedLoop(pipelined bool, outstanding ...int) bench.Throughput {
	load := bench.DefaultThroughput()
	load.Outstanding, load.Bytes, load.Conversations, load.Duration, load.Settle = outstanding, c.Bytes, c.Conversations, c.Duration, c.Settle
	if !pipelined && len(outstanding) > 0 {
		load.Connections = slices.Max(outstanding)
	}
	return load
}

// latency is one point: at the rate at which the peers are measured, or, as they,
// at a share of the own maximum.
func (c Config) latency(w Work) bench.LatencyLoad {
	load := bench.DefaultLatency()
	load.Rates, load.Shares = []float64{float64(w.Rate)}, nil
	if w.Share > 0 {
		load.Rates, load.Shares = nil, []float64{float64(w.Share) / 100}
	}
	load.Bytes, load.Conversations, load.Duration = c.Bytes, c.Conversations, c.Duration
	return load
}

// preload is how many messages there are before pages are read, as in the
// drivers of the peers.
const preload = 20_000

// pages fills few conversations and then reads pages of 50 from anywhere in them.
func pages(load bench.Throughput) bench.Throughput {
	load.Conversations = max(1, min(load.Conversations, 50)) // what is below 1 is refused elsewhere
	load.Preload = (preload + load.Conversations - 1) / load.Conversations
	load.Reads, load.PageLimit, load.Anywhere = 1, 50, true
	load.Settle = 0
	return load
}

func measured(r bench.Result) measurement {
	ack := r.Latency["ack"]
	if read, ok := r.Latency["read"]; ok && ack.Count == 0 {
		ack = read
	}
	e2e, gap := r.Latency["end_to_end"], r.Latency["gap"]
	if delivery, ok := r.Latency["delivery"]; ok {
		e2e = delivery
	}
	return measurement{
		Rate: r.Rate, AckP50: ack.P50, AckP99: ack.P99, E2EP50: e2e.P50, E2EP99: e2e.P99,
		CPUMicros: r.Resources.NodeCPUPerOpUS, StoredBytes: r.Resources.StoredBytesPerOp, GapMedian: gap.P50,
	}
}
