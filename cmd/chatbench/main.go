// Command chatbench runs benchmarks and chaos tests against a chatnode cluster.
package main

import (
	"context"
	"os"
	"os/signal"
	"syscall"

	"github.com/chatnode/chatnode/internal/tuning/hugepage"
)

func main() {
	ends := []os.Signal{os.Interrupt, syscall.SIGTERM}
	if !signal.Ignored(syscall.SIGHUP) { // not under nohup; else a lost terminal must not leave mounts and namespaces
		ends = append(ends, syscall.SIGHUP)
	}
	ctx, stop := signal.NotifyContext(context.Background(), ends...)
	_ = hugepage.Heap() // the load is a part of what is measured; without them it costs a little more
	a := &app{stdout: os.Stdout, stderr: os.Stderr, environ: os.Environ()}
	code := a.run(ctx, os.Args[1:])
	stop()
	os.Exit(code)
}
