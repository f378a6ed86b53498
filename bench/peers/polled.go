package main

import (
	"bufio"
	"context"
	"encoding/json"
	"io"
	"sync"
	"sync/atomic"
	"time"
)

// polled runs the closed loop for chatbench turns, which suspends and resumes the servers. It prints their process IDs when they are
// ready. The first line of input starts the load, every line is answered with the counts so far, and the end of the input stops the load.
func (r *runner) polled(ctx context.Context, in io.Reader, out io.Writer) error {
	var pids []int
	for _, p := range r.procs() {
		pids = append(pids, p.PID())
	}
	var ops, failed atomic.Int64
	report := func() error {
		return json.NewEncoder(out).Encode(map[string]any{"pids": pids, "ops": ops.Load(), "failed": failed.Load()})
	}
	var loop sync.WaitGroup
	defer loop.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	start := sync.OnceFunc(func() {
		loop.Go(func() {
			r.s.appendLoop(ctx, r.o.Outstanding, r.body(), func(_ time.Duration, err error) {
				if err != nil {
					failed.Add(1)
				} else {
					ops.Add(1)
				}
			})
		})
	})
	err := report()
	for lines := bufio.NewScanner(in); err == nil && lines.Scan(); err = report() {
		start()
	}
	return err
}
