package node

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/node/frontends"
	"github.com/chatnode/chatnode/shard"
)

// socketOf returns the WebSocket URL for a client address. Port 443 implies TLS, because a proxy may terminate TLS in
// front of this process.
func (a Addresses) socketOf(client string) string {
	return Addresses{Client: client, TLS: a.TLS || strings.HasSuffix(client, ":443")}.SocketURL() + "/v1/ws"
}

// reports sends this front-end's status to the store nodes periodically, and immediately when [Frontend.report] is
// called.
func (f *Frontend) reports(ctx context.Context) {
	var cpu frontends.Processors
	tick := time.NewTicker(frontends.Every)
	defer tick.Stop()
	for {
		own := frontends.Frontend{
			ID: f.self, Client: f.addrs.Client, URL: f.addrs.socketOf(f.addrs.Client), Zone: f.cfg.Zone, Version: f.how.Version, Level: uint32(fsm.LevelMax),
			Connections: f.clients.ws.Len(), Limit: f.clients.limit, Draining: f.draining.Load() || f.stopping.Load(), KeyIDs: f.secrets.KeyIDs(),
			Trust: f.attached.Followed(), BeforeSend: f.beforeSend.Fingerprint(), ClockOffsetMS: f.clock.Status().OffsetMS, Email: f.mailer.Status(),
			Unreachable: f.health.Own().Unreachable,
		}
		own.Load = max(min(1, float64(own.Connections)/float64(max(1, own.Limit))), cpu.Share())
		f.pool.Report(own.Encode())
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		case <-f.reported:
		}
	}
}

// report triggers an immediate status report.
func (f *Frontend) report() { f.reported.Notify() }

// others caches the list of front-ends obtained from a store node.
type others struct {
	mu   wake.Mutex // guards the fields below; held while a node is queried
	list []frontends.Frontend
	at   int64 // time of the last query, from mono.Now; 0 if never
}

// frontends returns the list of front-ends. It queries a store node at most once per reporting interval.
func (f *Frontend) frontends(ctx context.Context) []frontends.Frontend {
	f.others.mu.Lock()
	defer f.others.mu.Unlock()
	if f.sendsAway() != nil {
		return slices.DeleteFunc(slices.Clone(f.others.list), func(other frontends.Frontend) bool { return other.ID == f.self })
	}
	if f.others.at != 0 && mono.Since(f.others.at) < frontends.Every {
		return f.others.list
	}
	ctx, cancel := context.WithTimeout(ctx, f.router.RoundTrip().Timeout(time.Second))
	defer cancel()
	nodes := f.view.Map().Nodes
	first := int(shard.SlotOf(string(f.self))) // a hash, so that the front-ends ask different nodes
	ids := make([]shard.NodeID, len(nodes))
	for i := range nodes {
		ids[i] = nodes[(first+i)%len(nodes)].ID
	}
	f.health.Rank(ids)
	for _, id := range ids {
		if !f.pool.Up(id) {
			continue
		}
		b, err := f.pool.Frontends(ctx, id)
		if err != nil {
			continue
		}
		if all, err := frontends.ReadListing(b); err == nil {
			f.others.list, f.others.at = all, mono.Now()
			break
		}
	}
	return f.others.list
}
