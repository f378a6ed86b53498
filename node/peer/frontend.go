package peer

import (
	"context"
	"crypto/x509"
	"encoding/hex"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/node/peer/certs"
	"github.com/chatnode/chatnode/shard"
)

// A front-end is not listed in the placement map. It therefore authenticates every stream and call by proving that it
// has the cluster's auth secret.
const (
	headerRole   = "chatnode-role"
	headerProof  = "chatnode-proof" // Unix time in minutes, ".", hex-encoded HMAC
	roleFrontend = "frontend"

	proofMinutes = 5 // maximum clock skew between the two sides

	// UnitFrontend is the organizational unit (OU) that restricts a certificate to front-end access on the peer port.
	UnitFrontend = certs.UnitFrontend
)

// Prover creates and verifies proofs that a process knows a shared secret. [auth.HS256] implements it for the auth
// secret, which signs tokens.
type Prover interface {
	Prove(text []byte) []byte
	Proves(text, proof []byte) bool
}

// remote describes the process that opened a stream or made a call.
type remote struct {
	frontend bool
	outcast  error // set if the process claims to be a node to which its certificate does not belong
}

func proofText(cluster, to, from, minute string) []byte {
	return []byte(strings.Join([]string{"chatnode frontend 1", cluster, to, from, minute}, "\x00"))
}

// outgoing adds the cluster ID, both node IDs and the wire version to the request metadata, plus a proof of the auth
// secret if this process is a front-end.
func (id *Identity) outgoing(ctx context.Context, cluster string, to shard.NodeID) context.Context {
	ctx = metadata.AppendToOutgoingContext(ctx, headerCluster, cluster, headerTo, string(to), headerFrom, string(id.Self), headerWire, ownWire)
	if !id.Frontend {
		return ctx
	}
	return metadata.AppendToOutgoingContext(ctx, headerRole, roleFrontend, headerProof, id.proofAt(cluster, to, id.Clock.Now()))
}

func (id *Identity) proofAt(cluster string, to shard.NodeID, now time.Time) string {
	minute := strconv.FormatInt(now.Unix()/60, 10)
	return minute + "." + hex.EncodeToString(id.Prover().Prove(proofText(cluster, string(to), string(id.Self), minute)))
}

// one returns the value of a header that occurs exactly once, and "" otherwise.
func one(md metadata.MD, key string) string {
	if v := md.Get(key); len(v) == 1 {
		return v[0]
	}
	return ""
}

// callerOf identifies and authenticates the caller.
func (s *Server) callerOf(ctx context.Context, md metadata.MD) (c remote, err error) {
	c.frontend = one(md, headerRole) == roleFrontend
	if p, ok := peer.FromContext(ctx); ok && !c.frontend {
		own, _ := p.AuthInfo.(connection)
		if ofFrontend(own.Conn) {
			return c, chat.E("connect", chat.Forbidden, "this is a front-end certificate (its OU is "+UnitFrontend+"): "+
				"a store node needs a certificate without that OU", nil)
		}
		c.outcast = s.deps.Guard.member(one(md, headerFrom), own.Conn)
	}
	if c.frontend {
		err = s.proven(md)
	}
	return c, err
}

func (s *Server) proven(md metadata.MD) error {
	minute, mac, _ := strings.Cut(one(md, headerProof), ".")
	proof, err := hex.DecodeString(mac)
	text := proofText(one(md, headerCluster), one(md, headerTo), one(md, headerFrom), minute)
	at, _ := strconv.ParseInt(minute, 10, 64) // on error, 0 fails the clock check
	return CheckFrontend(err == nil && s.deps.Identity.Prover != nil && s.deps.Identity.Prover().Proves(text, proof), at, s.deps.Identity.Clock.Now())
}

// CheckFrontend returns an error if a front-end has not proved that it knows the auth secret, or if the front-end's
// clock differs too much from the local clock. The front-end's time is given in minutes since the Unix epoch.
func CheckFrontend(proven bool, minute int64, now time.Time) error {
	refuse := func(format string, args ...any) error {
		return chat.E("attach", chat.Forbidden, fmt.Sprintf(format, args...), nil)
	}
	if !proven {
		return refuse("the front-end has a different auth.secret or auth.audience than the cluster: " +
			"use the same values as the store nodes (--auth-secret-file, --auth-audience)")
	}
	if apart := minute - now.Unix()/60; apart < -proofMinutes || apart > proofMinutes {
		return refuse(clocksDiffer+" by %d minutes: synchronize them with NTP", max(apart, -apart))
	}
	return nil
}

// clocksDiffer is compared between processes, and must not change.
const clocksDiffer = "the clocks of the front-end and this node differ"

// ClocksDiffer reports whether a node has rejected a front-end because of its time.
func ClocksDiffer(err error) bool { return strings.Contains(err.Error(), clocksDiffer) }

// ofFrontend reports whether the remote side of c has a front-end certificate.
func ofFrontend(c net.Conn) bool {
	other := certificateOf(c)
	return other != nil && FrontendCertificate(other)
}

// FrontendCertificate reports whether a certificate is restricted to front-ends.
func FrontendCertificate(c *x509.Certificate) bool {
	return slices.Contains(c.Subject.OrganizationalUnit, UnitFrontend)
}

// attachMax returns how many conversations the calling process may subscribe to. The argument `most` is the limit that
// applies if the calling process is a store node and not a front-end.
func (c remote) attachMax(most int) int {
	if c.frontend {
		return max(most, attachMaxFrontend)
	}
	return most
}

// mayPropose restricts which commands a front-end may propose to the meta group. A front-end may only set the first
// administrator and add audit records.
func (c remote) mayPropose(g shard.GroupID, cmd []byte) error {
	if !c.frontend || g != shard.Meta {
		return nil
	}
	if tag, _, err := fsm.Split(cmd); err == nil && tag == fsm.TagClaimAdmin || meta.OnlyRecords(cmd) {
		return nil
	}
	return errFrontend()
}

// mayCall authorizes a unary call. A removed node may still fetch the placement map and the status, so that the node
// can learn that it was removed.
func (c remote) mayCall(op string) error {
	if c.outcast != nil && op != opMap && op != opStatus {
		return c.outcast
	}
	if !c.frontend || slices.Contains([]string{opAttach, opFrontends, opMap, opStatus, opRecall}, op) {
		return nil
	}
	return errFrontend()
}

func errFrontend() error {
	return chat.E("forward", chat.Forbidden, "a front-end is not allowed to perform this operation: send the request to a store node", nil)
}

// AttachAt attaches this front-end to the cluster of the node at addr, and returns the placement map. A node whose
// version does not support front-ends responds with the error code wrong_cluster.
func AttachAt(ctx context.Context, dial Dialer, addr string, id *Identity, own shard.Node) (*shard.Map, error) {
	out, err := invokeAt(id.outgoing(ctx, "", ""), dial, addr, &controlCall{Op: opAttach, Node: own.Append(nil)})
	if chat.CodeOf(err) == chat.WrongClust {
		return nil, chat.E("attach", chat.UnsupportedVer, "the node at "+addr+" runs a version that does not support front-ends: "+
			"upgrade the store nodes first", nil)
	}
	return mapOf(out, err)
}
