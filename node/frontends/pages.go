package frontends

import (
	"context"
	"net/http"
	"strings"
	"time"

	"github.com/chatnode/chatnode/internal/origin"
)

// pageWait is how long a page waits for a newer list of front-ends.
const pageWait = 100 * time.Millisecond

// Pages decides where a page that the cluster has served may go when its node is gone (ADR 0033).
type Pages struct {
	Own       *origin.Cluster
	Nodes     func() []Frontend                    // all store nodes, running or not; it does not wait
	Frontends func(ctx context.Context) []Frontend // it may wait for another process
}

// Run notes the addresses until ctx ends: by the time a front-end's pages come here, it is no longer listed.
func (p *Pages) Run(ctx context.Context) {
	p.Own.Remember(originsOf(p.Nodes()))
	tick := time.NewTicker(Every)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
			p.Refresh(ctx)
		}
	}
}

// Refresh notes the present addresses and returns the front-ends.
func (p *Pages) Refresh(ctx context.Context) []Frontend {
	fronts := p.Frontends(ctx)
	p.Own.Remember(originsOf(append(p.Nodes(), fronts...)))
	return fronts
}

// Peers returns the origins that the page asked for by r may connect to. Store nodes behind front-ends
// stay unnamed, as at [Path], and a page that came through a proxy gets none.
func (p *Pages) Peers(r *http.Request) (peers []string) {
	ctx, cancel := context.WithTimeout(r.Context(), pageWait)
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

// Handler is [Handler], except that it names nobody to a page that is not at one of the cluster's own addresses.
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
