package node

import (
	"cmp"
	"encoding/json"
	"net/http"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/node/frontends"
	"github.com/chatnode/chatnode/wire"
)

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
