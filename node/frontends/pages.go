package frontends

import (
	"context"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/net/origin"
	"github.com/chatnode/chatnode/internal/net/rtt"
)

// pageWait is how long a request for the web client waits for an updated list of front-ends.
const pageWait = 100 * time.Millisecond

// eagerMax is the number of servers up to which every request rebuilds the list of their origins. With more, that would dominate its cost.
const eagerMax = 64

// Pages determines the origins to which the web client may fail over when the node that served the web client is down
// (ADR 0033).
type Pages struct {
	Own       *origin.Cluster
	Nodes     func() []Frontend                    // returns all store nodes, running or not; does not block
	Frontends func(ctx context.Context) []Frontend // returns the front-ends; may block on a remote call
	RoundTrip *rtt.Estimate

	many atomic.Bool // there are more than eagerMax servers
}

// Run records the web origins (scheme, host and port) of the cluster's servers until ctx is canceled. The origins must
// be recorded in advance: by the time that the web clients of a failed front-end fail over to this process, that
// front-end is no longer listed.
func (p *Pages) Run(ctx context.Context) {
	p.Own.Remember(originsOf(p.Nodes()))
	for range mono.Ticks(ctx, Every) {
		p.record(p.Frontends(ctx))
	}
}

func (p *Pages) record(fronts []Frontend) {
	all := append(p.Nodes(), fronts...)
	p.Own.Remember(originsOf(all))
	p.many.Store(len(all) > eagerMax)
}

// Refresh returns the front-ends. It records the web origins of the current servers, except in a large cluster, which relies on [Pages.Run].
func (p *Pages) Refresh(ctx context.Context) []Frontend {
	fronts := p.Frontends(ctx)
	if !p.many.Load() {
		p.record(fronts)
	}
	return fronts
}

// Peers returns the origins to which the web client may connect, where r is the request that loads the web client. As
// with [Path], store nodes are omitted if there are front-ends. Peers returns nil if the request came through a proxy.
func (p *Pages) Peers(r *http.Request) (peers []string) {
	ctx, cancel := context.WithTimeout(r.Context(), p.RoundTrip.Timeout(pageWait))
	defer cancel()
	all := p.Refresh(ctx)
	if !p.Own.Has("http://"+r.Host) && !p.Own.Has("https://"+r.Host) {
		return nil
	}
	if len(all) == 0 {
		all = p.Nodes()
	}
	for _, o := range originsOf(all) {
		peers = append(peers, o.String())
	}
	return peers
}

// Handler is like the function [Handler], but returns an empty list to a web client that was not loaded from one of the
// cluster's own origins.
func (p *Pages) Handler(list func(ctx context.Context) []Frontend) http.Handler {
	some, none := Handler(list), Handler(func(context.Context) []Frontend { return nil })
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if page := r.URL.Query().Get("page"); page != "" && !p.Own.Has(page) {
			none.ServeHTTP(w, r)
			return
		}
		some.ServeHTTP(w, r)
	})
}

func originsOf(all []Frontend) (origins []origin.Origin) {
	for _, f := range all {
		if o, err := origin.Parse("http" + strings.TrimSuffix(strings.TrimPrefix(f.URL, "ws"), "/v1/ws")); err == nil {
			origins = append(origins, o)
		}
	}
	return origins
}
