package bench

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"time"
)

// jetStreamSyncs maps the names of JetStream's clusters to peerbench's flag --sync.
var jetStreamSyncs = map[string]string{"jetstream_always": "always", "jetstream_default": "default"}

// peerCounts is a line that peerbench prints with --polled.
type peerCounts struct {
	PIDs   []int `json:"pids"`
	Ops    int64 `json:"ops"`
	Failed int64 `json:"failed"`
}

// jetStream starts a JetStream cluster through peerbench, with as many streams as r's cluster has Raft groups for conversations.
func (w Turns) jetStream(ctx context.Context, r *Run, syncMode string, n int) (*contender, error) {
	status, err := r.Target.Status(ctx)
	if err != nil {
		return nil, err
	}
	cmd := exec.CommandContext(ctx, w.PeerBench, "--polled", "--system=jetstream", "--binary="+w.JetStream, "--sync="+syncMode,
		"--streams="+strconv.Itoa(len(status.Groups)-1), "--outstanding="+strconv.Itoa(n), "--connections="+strconv.Itoa(n), "--bytes="+strconv.Itoa(w.Bytes))
	var stderr bytes.Buffer
	cmd.Stderr, cmd.WaitDelay = &stderr, 10*time.Second
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) } // peerbench stops its servers itself
	in, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		return nil, fmt.Errorf("%w (build the driver with: scripts/go.sh build -C bench/peers -o ../../bin/peerbench .)", err)
	}
	stop := sync.OnceValue(func() error {
		_ = in.Close() // fails only if peerbench has exited, which Wait reports
		if err := cmd.Wait(); err != nil {
			return fmt.Errorf("%w: %s", err, strings.TrimSpace(stderr.String()))
		}
		return nil
	})
	lines := json.NewDecoder(out)
	var counts peerCounts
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
	return &contender{
		pids: counts.PIDs, counts: poll, stop: stop,
		start:  func() error { _, _, err := poll(); return err },
		finish: func(res *Result) { res.System, res.Versions.System = "jetstream-"+syncMode, "" },
	}, nil
}
