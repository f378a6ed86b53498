package admin

import (
	"context"
	"net/http"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/node/peer/certs"
	"github.com/chatnode/chatnode/shard"
)

// Values of [Certificates.State], which describe the TLS mode between nodes.
const (
	PeerTLSOff      = "off"
	PeerTLSOperator = "operator" // the operator supplies the certificates
	PeerTLSEnabling = "enabling"
	PeerTLSRotating = "rotating" // TLS is required, and the CA is being replaced
	PeerTLSOn       = "on"
)

// Certificates describes the state of TLS between nodes.
type Certificates struct {
	State       string         `json:"state"`
	Version     uint64         `json:"version"`     // increases with each step of a change
	Authorities []string       `json:"authorities"` // CA fingerprints, oldest first
	WaitsFor    []shard.NodeID `json:"waits_for"`   // nodes and front-ends that have not applied the latest step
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

// CertificatesChange is the response to a request to enable TLS or rotate the CA. The cluster completes the change in
// the background.
type CertificatesChange struct {
	Version uint64 `json:"version"` // the first [Certificates.Version] that reflects the change
}

// enableTLS creates a CA for a cluster that does not use TLS yet. It is idempotent.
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
		return nil, chat.E("certs", chat.Conflict, "the cluster has no certificate authority to rotate: create one with chatnode cluster certs enable", nil)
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
