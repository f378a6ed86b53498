package node

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/net/network"
	"github.com/chatnode/chatnode/wire"
)

// slowStart is how long a start may take before the client port reports the cause. Until then, requests wait to be served normally.
const slowStart = 2 * time.Second

// waitReason is the reason why a process does not serve yet.
type waitReason struct {
	summary string
	detail  string // only for administrators, because it contains addresses
}

// waitFor records what the start is waiting for. cause may be nil.
func (n *base) waitFor(summary string, cause error) {
	why := waitReason{summary: summary}
	if cause != nil {
		why.detail = cause.Error()
	}
	n.waiting.Store(&why)
}

// answerWhileStarting serves the client port from [slowStart] until n.endWait is called.
func (n *base) answerWhileStarting(ctx context.Context, client network.Listener, secret, summary string) {
	n.waitFor(summary, nil)
	own, _ := auth.NewHS256([]byte(secret), n.cfg.Auth.Audience) // nil for a dev node that has yet to generate its secret
	why := func() waitReason { return *n.waiting.Load() }
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() {
		if mono.Sleep(ctx, slowStart) {
			n.serveWaiting(ctx, client, n.waitingRoutes(own, why))
		}
	})
	n.endWait = func() { cancel(); running.Wait() }
	n.onStop("startup responses", n.endWait)
}

// waitingRoutes returns the health routes of a process that does not serve yet. All other requests fail with the reason.
func (n *base) waitingRoutes(own *auth.HS256, why func() waitReason) *http.ServeMux {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /healthz", func(w http.ResponseWriter, _ *http.Request) { answerText(w, http.StatusOK, "ok") })
	mux.HandleFunc("GET /readyz", func(w http.ResponseWriter, _ *http.Request) {
		answerText(w, http.StatusServiceUnavailable, "not ready: "+why().summary)
	})
	mux.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		reason, token := why(), auth.Bearer(r.Header.Get("Authorization"))
		if own != nil && reason.detail != "" {
			if p, err := auth.NewVerifier(own, n.clock.Now, n.log).Verify(token); err == nil && p.Admin {
				reason.summary += ": " + reason.detail
			}
		}
		answerProblem(w, token, chat.E("wait", chat.Unavailable, reason.summary, nil))
	})
	return mux
}

func answerProblem(w http.ResponseWriter, token string, err error) {
	p := wire.ProblemOf(err)
	p.NoToken = token == ""
	w.Header().Set("Cache-Control", "no-store")
	p.SetHeaders(w.Header().Set)
	w.WriteHeader(p.Status)
	_, _ = w.Write(wire.AppendProblem(nil, &p)) // fails only when the client is gone
}

// serveWaiting serves the client port until ctx ends, and leaves the listener open for the next server.
func (n *base) serveWaiting(ctx context.Context, client network.Listener, h http.Handler) {
	shared := sharedListener{client}
	defer shared.giveBack()
	conf := n.certs.ClientTLS()
	server := newHTTPServer(h, conf, n.log)
	server.SetKeepAlivesEnabled(false) // the next request may be meant for the fully started process
	seated := n.seats(shared, "client", waitingSeats, waitingSeats)
	seated.Bound(server, waitingSeats)
	var port net.Listener = seated
	if conf != nil {
		port = tls.NewListener(port, conf)
	}
	var serving sync.WaitGroup
	serving.Go(func() { _ = server.Serve(port) }) // returns on Shutdown
	<-ctx.Done()
	grace, done := context.WithTimeout(context.WithoutCancel(ctx), answerGrace)
	defer done()
	_ = server.Shutdown(grace) // Close aborts any slower request
	_ = server.Close()
	serving.Wait()
}
