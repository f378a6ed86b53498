package server

import (
	"context"
	"log/slog"
	"net"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/node"
)

// notifyTimeout limits how long notify blocks if the service manager is not reading.
const notifyTimeout = time.Second

// notify sends an sd_notify(3) message if NOTIFY_SOCKET is set.
func (a *app) notify(state string) {
	socket := a.Env("NOTIFY_SOCKET")
	if socket == "" {
		return
	}
	c, err := net.DialUnix("unixgram", nil, &net.UnixAddr{Name: socket}) // as in systemd, a leading @ means an abstract socket
	if err != nil {
		return // the service manager will time out
	}
	defer c.Close() //nolint:errcheck // nothing is buffered
	_ = c.SetDeadline(time.Now().Add(notifyTimeout))
	_, _ = c.Write([]byte(state))
}

// notifyStarted reports readiness and a status line to systemd. A node that is waiting for its peers also counts as
// started; otherwise, starting nodes one after another would block forever.
func (a *app) notifyStarted(status string) {
	a.notify("READY=1\nSTATUS=" + strings.ReplaceAll(humanize.Printable(status), "\n", " ")) // sd_notify treats each line as a separate assignment
}

// watchdog sends keep-alive messages to systemd until ctx is canceled or the returned function `stop` is called. Once a
// node is running, the messages are sent only while [node.Node.Pulse] reports progress.
func (a *app) watchdog(ctx context.Context, log *slog.Logger, running *atomic.Pointer[service]) (stop func()) {
	ctx, stop = context.WithCancel(ctx)
	usec, err := strconv.ParseInt(a.Env("WATCHDOG_USEC"), 10, 64)
	if pid := a.Env("WATCHDOG_PID"); err != nil || usec <= 0 || pid != "" && pid != strconv.Itoa(os.Getpid()) {
		return stop
	}
	go func() { // not waited for, because it is meant to block if the node hangs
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
