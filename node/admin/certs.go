package admin

import (
	"context"
	"net/http"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/node/peer/certs"
	"github.com/chatnode/chatnode/shard"
)

// How the peer ports are secured.
const (
	PeerTLSOff      = "off"
	PeerTLSOperator = "operator" // by certificates that the operator gives
	PeerTLSEnabling = "enabling"
	PeerTLSRotating = "rotating" // required, while the authority is replaced
	PeerTLSOn       = "on"
)

// Certificates say how the peer ports are secured.
type Certificates struct {
	State       string         `json:"state"`
	Version     uint64         `json:"version"`     // grows with each step of a change
	Authorities []string       `json:"authorities"` // their fingerprints, the older one first
	WaitsFor    []shard.NodeID `json:"waits_for"`   // nodes and front-ends that have not taken the last step of a change
}

func (a *admin) certificates(r *http.Request) (any, error) {
	m, err := a.known("certs")
	if err != nil {
		return nil, err
	}
	t := &m.Trust
	out := Certificates{Version: t.Version, Authorities: []string{}, WaitsFor: []shard.NodeID{}}
	switch {
	case a.OwnCertificates:
		out.State = PeerTLSOperator
		return out, nil
	case t.Mode == shard.TLSOff:
		out.State = PeerTLSOff
		return out, nil
	case t.Mode != shard.TLSRequired:
		out.State = PeerTLSEnabling
	case !t.Steady():
		out.State = PeerTLSRotating
	default:
		out.State = PeerTLSOn
	}
	for _, der := range t.Authorities {
		out.Authorities = append(out.Authorities, certs.Fingerprint(der))
	}
	for _, n := range askAll(r.Context(), m, a.Cluster.Status) {
		if n.err != nil || n.what.Trust < t.Version {
			out.WaitsFor = append(out.WaitsFor, n.node)
		}
	}
	for _, f := range a.Frontends(r.Context()) {
		if f.Trust < t.Version {
			out.WaitsFor = append(out.WaitsFor, f.ID)
		}
	}
	return out, nil
}

// CertificatesChange answers a request for a change, which the cluster then takes to its end by itself.
type CertificatesChange struct {
	Version uint64 `json:"version"` // of [Certificates], from which on they show the change
}

// enableTLS gives a cluster without TLS an authority. Asked again it answers the same.
func (a *admin) enableTLS(r *http.Request) (any, error) {
	m, err := a.trustToChange(r.Context())
	switch {
	case err != nil:
		return nil, err
	case m.Trust.Mode != shard.TLSOff:
		return CertificatesChange{m.Trust.Version}, nil
	}
	return a.addAuthority(r, m)
}

func (a *admin) rotateAuthority(r *http.Request) (any, error) {
	m, err := a.trustToChange(r.Context())
	switch {
	case err != nil:
		return nil, err
	case m.Trust.Mode == shard.TLSOff:
		return nil, chat.E("certs", chat.Conflict, "the cluster has no certificate authority to rotate: create one with chatnode certs enable", nil)
	}
	return a.addAuthority(r, m)
}

func (a *admin) trustToChange(ctx context.Context) (*shard.Map, error) {
	if a.OwnCertificates {
		return nil, chat.E("certs", chat.Conflict, "the nodes use certificates that you supplied (tls.peer_cert): replace those files instead", nil)
	}
	ctx, cancel := context.WithTimeout(ctx, moveTimeout)
	defer cancel()
	return a.Cluster.Map(ctx)
}

func (a *admin) addAuthority(r *http.Request, m *shard.Map) (any, error) {
	authority, err := certs.NewAuthority(m.Cluster)
	if err != nil {
		return nil, chat.E("certs", chat.Internal, "", err)
	}
	rec, name := recordOf(r), certs.Fingerprint(authority.Certificate)
	rec.Target = "authority=" + name
	if err := a.propose(r.Context(), rec, meta.AddAuthority{From: m.Trust.Version, Authority: authority}); err != nil {
		return nil, err
	}
	a.by(r).Info("switching the cluster to a new certificate authority", "authority", name)
	return CertificatesChange{m.Trust.Version + 1}, nil
}
