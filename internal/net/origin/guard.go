package origin

import (
	"log/slog"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
)

// refusalsEvery is the least time between two refusals in the log.
const refusalsEvery = 10 * time.Second

// Guard tells pages that may use a node from others.
type Guard struct {
	// Cluster has the origins of the other nodes, whose pages come here when their own node is gone.
	Cluster Cluster

	rules    Rules
	loopback bool
	log      *slog.Logger

	mu     sync.Mutex // guards what follows
	logged int64      // as mono.Now
	silent int        // refusals since then
}

// NewGuard makes a guard that lets pages of the host itself in, those that the
// rules name, and with loopback those that this machine served.
func NewGuard(rules Rules, loopback bool, log *slog.Logger) *Guard {
	return &Guard{rules: rules, loopback: loopback, log: log}
}

// Allows reports whether the page that sent the request may use the node. What is
// no browser sends no Origin, and is no page.
func (g *Guard) Allows(r *http.Request) bool {
	sent := r.Header["Origin"]
	return len(sent) == 0 || g.allows(sent, r.Host)
}

// AllowsOrigin is like [Guard.Allows] for a request to the given host that names its origin elsewhere than in the Origin header.
func (g *Guard) AllowsOrigin(origin, host string) bool { return g.allows([]string{origin}, host) }

func (g *Guard) allows(sent []string, host string) bool {
	reason := g.refusal(sent, host)
	if reason != "" {
		g.report(sent[0], host, reason)
	}
	return reason == ""
}

// refusal says why an origin is not allowed, "" when it is.
func (g *Guard) refusal(sent []string, host string) string {
	if len(sent) > 1 {
		return "the request has more than one Origin header"
	}
	o, err := Parse(sent[0])
	switch {
	case g.rules.all:
	case err != nil:
		return err.Error()
	case g.rules.allow(o), o.serves(host), g.loopback && o.isLoopback(), g.Cluster.Has(sent[0]):
	default:
		return "the origin does not match the request's Host header and is not listed in the origins setting"
	}
	return ""
}

// serves reports whether the header Host of a request names the place that the
// page came from. The scheme is not compared: a proxy may have ended TLS.
func (o Origin) serves(host string) bool {
	if _, web := defaultPorts[o.scheme]; !web {
		return false
	}
	own, err := Parse(o.scheme + "://" + host)
	return err == nil && own == o
}

func (g *Guard) report(sent, host, reason string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.logged != 0 && mono.Since(g.logged) < refusalsEvery {
		g.silent++
		return
	}
	g.log.Warn("rejected a browser request from an origin that is not allowed; to allow it, add it to the origins setting",
		"origin", clip(sent), "host", clip(host), "reason", reason, "refused_before", g.silent)
	g.logged, g.silent = mono.Now(), 0
}

// clip keeps what a stranger sent short.
func clip(s string) string {
	const most = 200
	if len(s) > most {
		return strings.ToValidUTF8(s[:most], "") + "…"
	}
	return s
}
