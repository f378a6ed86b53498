package compare

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/chatnode/chatnode/bench"
)

const buildHint = "build the driver with: scripts/go.sh build -C bench/peers -o ../../bin/peerbench ."

// peerLine is the line that peerbench prints.
type peerLine struct {
	PIDs    []int     `json:"pids"` // of the servers, with --polled
	Ops     int64     `json:"ops"`
	Failed  int64     `json:"failed"`
	Seconds float64   `json:"seconds"`
	Rate    float64   `json:"rate"`
	Ack     peerTimes `json:"ack"`
	E2E     peerTimes `json:"end_to_end"`
	Server  float64   `json:"server_cpu_us_per_op"`
	Load    float64   `json:"load_cpu_us_per_op"`
	Disk    float64   `json:"disk_bytes_per_op"`
	Stolen  float64   `json:"stolen_share"`
	Gaps    []float64 `json:"gaps_ms"`
}

type peerTimes struct {
	P50 float64 `json:"p50_ms"`
	P99 float64 `json:"p99_ms"`
	Max float64 `json:"max_ms"`
}

func (t peerTimes) latency(n int64) bench.Latency {
	return bench.Latency{Count: n, P50: t.P50, P99: t.P99, Max: t.Max}
}

// version asks a server's binary which it is; "" when it does not say.
func version(ctx context.Context, binary string) string {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	out, err := exec.CommandContext(ctx, binary, "--version").Output()
	if err != nil {
		return ""
	}
	line, _, _ := strings.Cut(strings.TrimSpace(string(out)), "\n")
	return line
}

// peer is a system that peerbench drives.
func (c Config) peer(name, binary string, args ...string) system {
	command := func(ctx context.Context, w Work, more ...string) *exec.Cmd {
		args := append(slices.Concat(args, more), "--binary="+binary, "--bytes="+strconv.Itoa(c.Bytes), "--duration="+c.Duration.String(),
			"--rounds="+strconv.Itoa(c.Rounds), "--streams="+strconv.Itoa(c.streams(w)), "--settle="+c.Settle.String())
		if w.Kind == "clients" {
			args = append(args, "--work=append", "--connections="+strconv.Itoa(w.Outstanding))
		} else {
			args = append(args, "--work="+w.Kind)
		}
		for flag, n := range map[string]int{"outstanding": w.Outstanding, "rate": w.Rate, "subscribers": w.Subscribers, "share": w.Share} {
			if n > 0 {
				args = append(args, fmt.Sprintf("--%s=%d", flag, n))
			}
		}
		cmd := exec.CommandContext(ctx, c.PeerBench, args...)
		cmd.Stderr, cmd.WaitDelay = new(bytes.Buffer), 10*time.Second
		cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) } // it ends its servers itself
		return cmd
	}
	contend := func(ctx context.Context, w Work) (*bench.Contender, error) {
		return polled(name, command(ctx, w, "--polled"))
	}
	return system{name: name, contend: contend, measure: func(ctx context.Context, w Work) (measurement, bench.Result, error) {
		cmd := command(ctx, w)
		out, err := cmd.Output()
		if err != nil {
			return measurement{}, bench.Result{}, withStderr(cmd, err)
		}
		m, res, err := peerFigures(w, out)
		res.Versions.System = version(ctx, binary)
		return m, res, err
	}}
}

func withStderr(cmd *exec.Cmd, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%w: %s", err, strings.TrimSpace(fmt.Sprint(cmd.Stderr)))
}

// polled starts peerbench, which then answers each line of input with its counts.
func polled(name string, cmd *exec.Cmd) (*bench.Contender, error) {
	in, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		return nil, fmt.Errorf("%w (%s)", err, buildHint)
	}
	stop := sync.OnceValue(func() error {
		_ = in.Close() // fails only if peerbench has exited, which Wait reports
		return withStderr(cmd, cmd.Wait())
	})
	lines := json.NewDecoder(out)
	var counts peerLine
	if err := lines.Decode(&counts); err != nil {
		return nil, errors.Join(stop(), fmt.Errorf("peerbench did not start its servers: %w", err))
	}
	poll := func() (int64, int64, error) {
		_, err := io.WriteString(in, "\n")
		if err == nil {
			err = lines.Decode(&counts)
		}
		return counts.Ops, counts.Failed, err
	}
	return &bench.Contender{
		PIDs: counts.PIDs, Counts: poll, Stop: stop,
		Start:  func() error { _, _, err := poll(); return err },
		Finish: func(res *bench.Result) { res.System, res.Versions.System = name, "" },
	}, nil
}

func peerFigures(w Work, out []byte) (measurement, bench.Result, error) {
	var p peerLine
	if err := json.Unmarshal(out, &p); err != nil {
		return measurement{}, bench.Result{}, fmt.Errorf("peerbench printed %.200q: %w", out, err)
	}
	res := bench.Result{
		Workload: w.Kind, Label: w.Name(), Time: time.Now().UTC(), Machine: bench.ThisMachine(), Versions: bench.Versions{Load: bench.LoadVersion()},
		Seconds: p.Seconds, Count: p.Ops, Rate: p.Rate, Latency: map[string]bench.Latency{"ack": p.Ack.latency(p.Ops)},
		Resources: bench.Resources{NodeCPUPerOpUS: p.Server, LoadCPUPerOpUS: p.Load, StoredBytesPerOp: p.Disk, StolenShare: p.Stolen},
	}
	if p.Failed > 0 {
		res.Errors = map[string]int64{"failed": p.Failed}
	}
	switch w.Kind {
	case "latency":
		res.Latency["end_to_end"] = p.E2E.latency(p.Ops)
	case "fanout":
		res.Latency = map[string]bench.Latency{"delivery": p.E2E.latency(p.Ops)}
	}
	if len(p.Gaps) > 0 {
		res.Latency["gap"] = bench.Latency{Count: int64(len(p.Gaps)), P50: bench.Median(p.Gaps), Max: slices.Max(p.Gaps)}
	}
	return measured(res), res, nil
}
