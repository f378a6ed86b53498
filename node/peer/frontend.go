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

// A front-end is no member, so no map vouches for it: with each stream and call it proves that
// it has the secret by which the cluster verifies tokens.
const (
	headerRole   = "chatnode-role"
	headerProof  = "chatnode-proof" // minutes of the Unix time "." HMAC in hexadecimal
	roleFrontend = "frontend"

	proofMinutes = 5 // that the clocks of both ends may differ

	// UnitFrontend is the organizational unit of certificates that open the peer port to
	// front-ends only.
	UnitFrontend = certs.UnitFrontend
)

// Prover proves that a process knows the secret of the tokens. [auth.HS256] is one.
type Prover interface {
	Prove(text []byte) []byte
	Proves(text, proof []byte) bool
}

// remote is who has opened a stream, or calls.
type remote struct {
	frontend bool
	wire     uint32
	outcast  error // why its certificate is not that of the member that it claims to be
}

func proofText(cluster, to, from, minute string) []byte {
	return []byte(strings.Join([]string{"chatnode frontend 1", cluster, to, from, minute}, "\x00"))
}

// outgoing names the cluster, both ends and the wire version to the other side.
func (id *Identity) outgoing(ctx context.Context, cluster string, to shard.NodeID) context.Context {
	ctx = metadata.AppendToOutgoingContext(ctx, headerCluster, cluster, headerTo, string(to), headerFrom, string(id.Self), headerWire, wireText(id.Wire))
	if !id.Frontend {
		return ctx
	}
	return metadata.AppendToOutgoingContext(ctx, headerRole, roleFrontend, headerProof, id.proofAt(cluster, to, time.Now()))
}

func (id *Identity) proofAt(cluster string, to shard.NodeID, now time.Time) string {
	minute := strconv.FormatInt(now.Unix()/60, 10)
	return minute + "." + hex.EncodeToString(id.Prover().Prove(proofText(cluster, string(to), string(id.Self), minute)))
}

// one gives a header that is there once, else "".
func one(md metadata.MD, key string) string {
	if v := md.Get(key); len(v) == 1 {
		return v[0]
	}
	return ""
}

// callerOf finds out who is at the other end.
func (s *Server) callerOf(ctx context.Context, md metadata.MD) (c remote, err error) {
	c.wire, c.frontend = agreed(s.deps.Identity.Wire, md), one(md, headerRole) == roleFrontend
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
	at, _ := strconv.ParseInt(minute, 10, 64) // 0 is far from now
	return CheckFrontend(err == nil && s.deps.Identity.Prover != nil && s.deps.Identity.Prover().Proves(text, proof), at)
}

// CheckFrontend refuses a front-end that has not proven the secret of the tokens, or whose clock, in minutes, is too far from the one here.
func CheckFrontend(proven bool, minute int64) error {
	refuse := func(format string, args ...any) error {
		return chat.E("attach", chat.Forbidden, fmt.Sprintf(format, args...), nil)
	}
	if !proven {
		return refuse("the front-end has a different auth.secret or auth.audience than the cluster: " +
			"use the same values as the store nodes (--auth-secret-file, --auth-audience)")
	}
	if apart := minute - time.Now().Unix()/60; apart < -proofMinutes || apart > proofMinutes {
		return refuse("the clocks of the front-end and this node differ by %d minutes: synchronize them with NTP", max(apart, -apart))
	}
	return nil
}

// ofFrontend reports whether the certificate at the other end is one for front-ends only.
func ofFrontend(c net.Conn) bool {
	other := certificateOf(c)
	return other != nil && FrontendCertificate(other)
}

// FrontendCertificate reports whether a certificate is one for front-ends only.
func FrontendCertificate(c *x509.Certificate) bool {
	return slices.Contains(c.Subject.OrganizationalUnit, UnitFrontend)
}

// attachMax is how many conversations it may have open, when a member may have most.
func (c remote) attachMax(most int) int {
	if c.frontend {
		return max(most, attachMaxFrontend)
	}
	return most
}

// mayPropose refuses what a front-end has no business with: of the meta group it may have the
// first administrator entered, and a record added to the audit, and nothing else.
func (c remote) mayPropose(g shard.GroupID, cmd []byte) error {
	if !c.frontend || g != shard.Meta {
		return nil
	}
	if tag, _, err := fsm.Split(cmd); err == nil && tag == fsm.TagClaimAdmin || meta.OnlyRecords(cmd) {
		return nil
	}
	return errFrontend()
}

// mayCall does it for unary calls. A node that was removed may find that out.
func (c remote) mayCall(op string) error {
	if c.outcast != nil && op != opMap && op != opStatus {
		return c.outcast
	}
	if !c.frontend || slices.Contains([]string{opAttach, opFronts, opMap, opStatus, opRecall}, op) {
		return nil
	}
	return errFrontend()
}

func errFrontend() error {
	return chat.E("forward", chat.Forbidden, "a front-end is not allowed to perform this operation: send the request to a store node", nil)
}

// AttachAt asks the node at addr to let this front-end use its cluster, and gives the map. A
// node of a version without front-ends takes the call for one of another cluster.
func AttachAt(ctx context.Context, dial Dialer, addr string, id *Identity, own shard.Node) (*shard.Map, error) {
	out, err := invokeAt(id.outgoing(ctx, "", ""), dial, addr, &controlCall{Op: opAttach, Node: own.Append(nil)})
	if chat.CodeOf(err) == chat.WrongClust {
		return nil, chat.E("attach", chat.UnsupportedVer, "the node at "+addr+" runs a version that does not support front-ends: "+
			"upgrade the store nodes first", nil)
	}
	return mapOf(out, err)
}
