package peer

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/metadata"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/shard"
)

// shared proves by a secret that everybody can read.
type shared string

func (s shared) Prove(text []byte) []byte       { return append([]byte(s), text...) }
func (s shared) Proves(text, proof []byte) bool { return bytes.Equal(s.Prove(text), proof) }

func frontend(secret shared) Identity {
	id := identity("f", "test")
	id.Frontend, id.Prover = true, func() Prover { return secret }
	return id
}

func storeNode(t *testing.T) (addr string, b *backend) {
	t.Helper()
	b = &backend{}
	id := identity("s", "test")
	id.Prover = func() Prover { return shared("right") }
	addr, _ = serveAs(t, ServerDeps{Identity: id, Backend: b, Feed: noFeed{}, Control: b, Copies: noCopies{}}, nil)
	return addr, b
}

type noCopies struct{ Copies }

// TestFrontendProvesTheSecret: without it nobody attaches, or opens a stream as a front-end.
func TestFrontendProvesTheSecret(t *testing.T) {
	t.Parallel()
	addr, _ := storeNode(t)
	id, wrong := frontend("right"), frontend("wrong")
	if m, err := AttachAt(t.Context(), nil, addr, &id, shard.Node{ID: "f"}); err != nil || m.Cluster != "test" {
		t.Errorf("attach: %v", err)
	}
	_, err := AttachAt(t.Context(), nil, addr, &wrong, shard.Node{ID: "f"})
	if chat.CodeOf(err) != chat.Forbidden || !strings.Contains(err.Error(), "auth.secret") {
		t.Errorf("attach with another secret: %v", err)
	}
	in := connect(t, calm(), addr, PoolDeps{Identity: id})
	out := connect(t, calm(), addr, PoolDeps{Identity: wrong})
	wait.True(t, "a front-end is let in", func() bool { return in.Up("s") })
	if _, err := out.Status(t.Context(), "s"); chat.CodeOf(err) != chat.Forbidden || out.Up("s") {
		t.Errorf("with another secret: %v, up %v", err, out.Up("s"))
	}
}

// TestProofHoldsForItsMinutes: a recorded one is of no use later, or to another node.
func TestProofHoldsForItsMinutes(t *testing.T) {
	t.Parallel()
	id := frontend("right")
	s := &Server{deps: ServerDeps{Identity: id}}
	sent, _ := metadata.FromOutgoingContext(id.outgoing(t.Context(), "test", "s"))
	if err := s.proven(sent); err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct{ name, key, value string }{
		{"for another node", headerTo, "s2"},
		{"of another front-end", headerFrom, "g"},
		{"for another cluster", headerCluster, "other"},
		{"without a proof", headerProof, ""},
		{"of another minute", headerProof, "1" + one(sent, headerProof)},
	} {
		md := sent.Copy()
		md.Set(tt.key, tt.value)
		if err := s.proven(md); chat.CodeOf(err) != chat.Forbidden {
			t.Errorf("%s: %v", tt.name, err)
		}
	}
	old := sent.Copy()
	old.Set(headerProof, id.proofAt("test", "s", time.Now().Add(-10*time.Minute)))
	if err := s.proven(old); err == nil || !strings.Contains(err.Error(), "differ by 10 minutes") {
		t.Errorf("ten minutes old: %v", err)
	}
}

// TestFrontendChangesNoCluster: what only members may do is refused to it.
func TestFrontendChangesNoCluster(t *testing.T) {
	t.Parallel()
	addr, b := storeNode(t)
	p := connect(t, calm(), addr, PoolDeps{Identity: frontend("right")})
	wait.True(t, "up", func() bool { return p.Up("s") })
	c := &caller{ch: make(chan outcome, 1)}
	propose := func(g shard.GroupID, cmd fsm.Command) error {
		if err := p.Propose("s", g, fsm.Encode(nil, cmd), c, 1); err != nil {
			return err
		}
		return (<-c.ch).err
	}
	if err := propose(shard.Meta, meta.ClaimAdmin{User: "ann"}); err != nil {
		t.Errorf("the first administrator: %v", err)
	}
	if err := propose(1, fsm.RaiseLevel{To: 1}); err != nil { // stands for any command
		t.Errorf("a conversation group: %v", err)
	}
	for _, cmd := range []fsm.Command{meta.SetToken{}, meta.RemoveNode{ID: "s"}, fsm.RaiseLevel{To: 2}, meta.Audited(meta.Record{ID: "i"}, meta.SetToken{})} {
		if err := propose(shard.Meta, cmd); chat.CodeOf(err) != chat.Forbidden {
			t.Errorf("%T: %v", cmd, err)
		}
	}
	if len(b.cmds) != 2 {
		t.Errorf("%d commands got through, want 2", len(b.cmds))
	}
	if err := p.Change(t.Context(), "s", shard.Change{Op: shard.Transfer}); chat.CodeOf(err) != chat.Forbidden {
		t.Errorf("change: %v", err)
	}
	if _, err := p.Position(t.Context(), "s", 1); chat.CodeOf(err) != chat.Forbidden {
		t.Errorf("position: %v", err)
	}
	if err := p.Copy(t.Context(), "s", 1, 0, new(bytes.Buffer)); err == nil || !strings.Contains(err.Error(), "front-end") {
		t.Errorf("copy: %v", err)
	}
}

// TestFrontendCertificate: a certificate for front-ends opens nothing to who says to be a member,
// nor the Raft protocol.
func TestFrontendCertificate(t *testing.T) {
	t.Parallel()
	server, own := certificatesOf(t, pkix.Name{OrganizationalUnit: []string{UnitFrontend}})
	l := listen(t)
	rpc, raft, files, enrol, tunnels := Split(l, DefaultConfig(), Guard{Own: func() *tls.Config { return server }})
	tunnels.Close()
	enrol.Close()
	files.Close()
	defer raft.Close() // the test is over
	id := identity("s", "test")
	id.Prover = func() Prover { return shared("right") }
	b := &backend{}
	serveOn(t, rpc, ServerDeps{Identity: id, Backend: b, Feed: noFeed{}, Control: b})
	conf := func() *tls.Config { return own }
	dial := TLSDialer(nil, conf, ALPN)

	front := connect(t, calm(), l.Addr().String(), PoolDeps{Identity: frontend("right"), Dial: dial})
	wait.True(t, "up", func() bool { return front.Up("s") })
	if _, err := JoinAt(t.Context(), dial, l.Addr().String(), "", Join{Token: "secret"}); chat.CodeOf(err) != chat.Forbidden {
		t.Errorf("join: %v", err)
	}
	member := connect(t, calm(), l.Addr().String(), PoolDeps{Dial: dial})
	if _, err := member.Map(t.Context(), "s", nil); chat.CodeOf(err) != chat.Forbidden || member.Up("s") {
		t.Errorf("as a member: %v", err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	c, err := TLSDialer(nil, conf, ALPNRaft)(ctx, l.Addr().String())
	if err == nil {
		_, err = c.Read(make([]byte, 1))
		c.Close() // the test is over
	}
	if err == nil {
		t.Error("the Raft protocol is open")
	}
	if !FrontendCertificate(&x509.Certificate{Subject: pkix.Name{OrganizationalUnit: []string{"x", UnitFrontend}}}) {
		t.Error("one of two units is not seen")
	}
}
