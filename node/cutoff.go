package node

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/node/frontends"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/wire"
)

// Timing for a front-end that cannot reach any node.
const (
	cutOffAfter    = 10 * time.Second // equals the request timeout, so clients do not notice a quick restart of the only node
	cutOffLooks    = 10               // number of checks within cutOffAfter
	cutOffLogEvery = time.Minute
)

var errCutOff = &chat.Error{
	Op: "route", Code: chat.Unavailable, NoEffect: true, RetryAfter: time.Second,
	Msg: "this front-end cannot reach any cluster node, so the request had no effect: try another address or retry later",
}

// watchNodes logs an error and disconnects all clients when the front-end cannot reach any node. The clients can then
// try another front-end instead of waiting.
func (f *Frontend) watchNodes(ctx context.Context) {
	after := cmp.Or(f.how.patience, cutOffAfter)
	reached, logged := mono.Now(), int64(0)
	for now := range mono.Ticks(ctx, after/cutOffLooks) {
		switch {
		case slices.ContainsFunc(f.view.Map().Nodes, func(n shard.Node) bool { return f.pool.Up(n.ID) }):
			if logged != 0 {
				f.router.CutOff(nil)
				f.log.Info("front-end reconnected to the cluster", "away_ms", mono.Since(reached).Milliseconds())
			}
			reached, logged = mono.Now(), 0
		case mono.Since(reached) >= after:
			f.router.CutOff(errCutOff)
			f.sessions.EndAll(errCutOff.Code, errCutOff.Msg, now)
			if logged == 0 || mono.Since(logged) >= cutOffLogEvery {
				logged = mono.Now()
				f.log.Error("front-end cannot reach any cluster node and is disconnecting its clients; "+
					"check the network and cluster.peers", "since_ms", mono.Since(reached).Milliseconds())
				f.attached.TellMissing(ctx)
			}
		}
	}
}

// verifySocket verifies the token of a WebSocket client. It rejects all clients while no node is reachable.
func (n *base) verifySocket(token string) (auth.Principal, error) {
	if err := n.router.Unreachable(); err != nil {
		return auth.Principal{}, err
	}
	who, err := n.verifier.Verify(token)
	if err != nil {
		return who, err
	}
	return who, n.accounts.MayConnect(who)
}

// startAddressAnnouncer starts the [frontends.AddressAnnouncer], which records the known front-ends and notifies them when this
// node's address changes.
func (n *Node) startAddressAnnouncer() {
	h := &frontends.AddressAnnouncer{
		Disk: n.dir.Disk(), Dir: n.dir.Path(), Network: n.how.Machine.Network,
		Frontends: n.frontends, Every: cmp.Or(n.how.patience, frontends.Every), Logger: n.log,
		Moved: func() frontends.Moved {
			return frontends.Moved{Peer: n.addrs.Peer, Proof: n.secrets.Prover().Prove(frontends.MovedText(n.cluster, n.addrs.Peer))}
		},
	}
	n.background("address announcer", h.Run)
}

// serveMoved handles an address announcement from a [frontends.AddressAnnouncer].
func (f *Frontend) serveMoved(w http.ResponseWriter, r *http.Request) {
	var m frontends.Moved
	err := json.NewDecoder(http.MaxBytesReader(w, r.Body, frontends.ReportBytesMax)).Decode(&m)
	if err != nil || !f.secrets.Prover().Proves(frontends.MovedText(f.cluster, m.Peer), m.Proof) {
		p := wire.ProblemOf(chat.E("moved", chat.Forbidden, "only nodes of this cluster may call this endpoint", err))
		p.RequestID = w.Header().Get("X-Request-Id")
		p.SetHeaders(w.Header().Set)
		w.WriteHeader(p.Status)
		_, _ = w.Write(wire.AppendProblem(nil, &p)) // fails only when the caller has disconnected
		return
	}
	f.attached.AskAlso(m.Peer)
	w.WriteHeader(http.StatusNoContent)
}
