package main

import (
	"context"
	"log/slog"
	"net"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/internal/humanize"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/node"
)

// notifyTimeout bounds a message to a service manager that does not read.
const notifyTimeout = time.Second

// notify sends a message of sd_notify(3), if a service manager wants them.
func (a *app) notify(state string) {
	socket := a.env("NOTIFY_SOCKET")
	if socket == "" {
		return
	}
	c, err := net.DialUnix("unixgram", nil, &net.UnixAddr{Name: socket}) // a leading @ is an abstract name here, too
	if err != nil {
		return // the manager notices the silence
	}
	defer c.Close() //nolint:errcheck // nothing is buffered
	_ = c.SetDeadline(time.Now().Add(notifyTimeout))
	_, _ = c.Write([]byte(state))
}

// notifyStarted ends systemctl start, and gives systemctl status its line. A node that waits for others has
// started, too: who starts them one after the other would wait for ever.
func (a *app) notifyStarted(status string) {
	a.notify("READY=1\nSTATUS=" + strings.ReplaceAll(humanize.Printable(status), "\n", " ")) // a line is a message
}

// watchdog tells the service manager that the process is alive, until ctx ends or stop is called. Once a node
// runs, that depends on its pulse.
func (a *app) watchdog(ctx context.Context, log *slog.Logger, running *atomic.Pointer[service]) (stop func()) {
	ctx, stop = context.WithCancel(ctx)
	usec, err := strconv.ParseInt(a.env("WATCHDOG_USEC"), 10, 64)
	if pid := a.env("WATCHDOG_PID"); err != nil || usec <= 0 || pid != "" && pid != strconv.Itoa(os.Getpid()) {
		return stop
	}
	go func() { // nobody waits for it: it is meant to hang with a node that hangs
		var pulse func() bool
		for mono.Sleep(ctx, time.Duration(usec)*time.Microsecond/4) {
			if s := running.Load(); s != nil && pulse == nil {
				if n, ok := (*s).(*node.Node); ok {
					pulse = n.Pulse()
				}
			}
			if pulse == nil || pulse() {
				a.notify("WATCHDOG=1")
			} else {
				log.Warn("Raft log writes are stalled; if this continues, the systemd watchdog will kill this node")
			}
		}
	}()
	return stop
}
