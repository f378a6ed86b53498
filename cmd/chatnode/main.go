// Command chatnode is a self-hosted chat server replicated with Raft. The one binary runs cluster nodes and front-ends,
// administers a cluster, backs it up and restores it, and includes a terminal chat client.
//
// Run "chatnode dev" to start a development server, and "chatnode --help" to list the commands. The full reference is
// docs/reference/cli.md.
//
// Commands write results to standard output, and logs and errors to standard error. Scripts depend on the names of
// commands and flags, so a renamed one keeps its old name as a hidden alias.
package main

import (
	"context"
	"io"
	"os"
	"os/signal"
	"syscall"
)

// app holds the streams and environment of the process. Commands use it instead of globals, so that tests can run them
// in-process.
type app struct {
	name    string // os.Args[0]
	stdin   io.Reader
	stdout  io.Writer // results
	stderr  io.Writer // logs and errors
	environ []string
	nohup   bool // SIGHUP was ignored at startup, as under nohup
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	// The first signal starts a graceful shutdown. It also restores the default handler, so that a second signal kills the
	// process immediately.
	context.AfterFunc(ctx, stop)
	a := &app{name: os.Args[0], stdin: os.Stdin, stdout: os.Stdout, stderr: os.Stderr, environ: os.Environ(), nohup: signal.Ignored(syscall.SIGHUP)}
	os.Exit(a.run(ctx, os.Args[1:]))
}
