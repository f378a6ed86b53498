// Command chatnode is a self-hosted chat server replicated with Raft. The one binary runs cluster nodes and front-ends,
// administers a cluster, backs it up and restores it, and includes a terminal chat client.
//
// Run "chatnode dev" to start a development server, and "chatnode --help" to list the commands. The full reference is
// docs/reference/cli.md.
//
// Commands write results to standard output, and logs and errors to standard error.
package main

import (
	"context"
	"os"
	"os/signal"
	"syscall"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	// The first signal starts a graceful shutdown. It also restores the default handler, so that a second signal kills the
	// process immediately.
	context.AfterFunc(ctx, stop)
	a := &cli.App{Name: os.Args[0], Stdin: os.Stdin, Stdout: os.Stdout, Stderr: os.Stderr, Environ: os.Environ(), Nohup: signal.Ignored(syscall.SIGHUP)}
	os.Exit(run(ctx, a, os.Args[1:]))
}
