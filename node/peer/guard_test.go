package peer

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/node/peer/certs"
	"github.com/chatnode/chatnode/shard"
)

// issuer is a cluster of the nodes c and s at epoch 5.
type issuer struct {
	t         *testing.T
	authority meta.Authority
	m         *shard.Map
}

func newIssuer(t *testing.T) *issuer {
	t.Helper()
	a, err := certs.NewAuthority("test")
	if err != nil {
		t.Fatal(err)
	}
	m, err := shard.New(shard.Map{
		Cluster: "test", Epoch: 5, Groups: []shard.Group{{ID: 0}, {ID: 1}},
		Nodes: []shard.Node{{ID: "c", Client: "h:1", Peer: "h:2", State: shard.Active}, {ID: "s", Client: "h:1", Peer: "h:3", State: shard.Active}},
		Trust: shard.Trust{Version: 1, Mode: shard.TLSRequired, Authorities: [][]byte{a.Certificate}},
	}, shard.Spread(1))
	if err != nil {
		t.Fatal(err)
	}
	return &issuer{t, a, m}
}

// guard has a certificate of a day, made some time from now.
func (i *issuer) guard(name certs.Name, in time.Duration) Guard {
	i.t.Helper()
	name.Cluster = "test"
	key, public, err1 := certs.NewKey()
	der, err2 := certs.Issue(i.authority, name, public, time.Now().Add(in), 24*time.Hour)
	keys := &certs.Keyring{}
	if err := errors.Join(err1, err2, keys.Follow(i.m), keys.Use(certs.Credentials{Certificate: der, Key: key})); err != nil {
		i.t.Fatal(err)
	}
	return Guard{Keys: keys}
}

// guarded is a peer port. It says over the Raft protocol what it thinks of a caller who claims to be c.
func guarded(t *testing.T, g Guard, decide Registrar) string {
	t.Helper()
	l := listen(t)
	rpc, raft, files, enrol, tunnels := Split(l, DefaultConfig(), g)
	tunnels.Close()
	ctx, cancel := context.WithCancel(t.Context())
	var wg sync.WaitGroup
	wg.Go(func() { ServeEnrolments(ctx, enrol, decide) })
	wg.Go(func() {
		for c, err := raft.Accept(); err == nil; c, err = raft.Accept() {
			verdict := "let in"
			if err := g.Verify("c", c); err != nil {
				verdict = err.Error()
			}
			c.Write([]byte(verdict))
			c.Close()
		}
	})
	t.Cleanup(func() { cancel(); rpc.Close(); raft.Close(); files.Close(); wg.Wait() })
	return l.Addr().String()
}

func TestCertificatesOpenForTheirNodeOnly(t *testing.T) {
	t.Parallel()
	ours := newIssuer(t)
	s, c := certs.Name{ID: "s", Epoch: 1}, certs.Name{ID: "c", Epoch: 1}
	stranger := newIssuer(t)
	stranger.m.Trust.Authorities = append(stranger.m.Trust.Authorities, ours.authority.Certificate)
	for _, tt := range []struct {
		name           string
		client, server Guard
		expect         shard.NodeID
		want           string
	}{
		{"members", ours.guard(c, 0), ours.guard(s, 0), "s", "let in"},
		{"made by a clock that is ahead", ours.guard(c, 1000*time.Hour), ours.guard(s, 1000*time.Hour), "s", "let in"},
		{"in another node's name", ours.guard(s, 0), ours.guard(s, 0), "s", "issued to s, but c was expected"},
		{"another node at the address", ours.guard(c, 0), ours.guard(c, 0), "s", "issued to c, but s was expected"},
		{"a client's that has ended", ours.guard(c, -25*time.Hour), ours.guard(s, 0), "s", "bad certificate"},
		{"a server's that has ended", ours.guard(c, 0), ours.guard(s, -25*time.Hour), "s", "expired at"},
		{"a client of another authority", stranger.guard(c, 0), ours.guard(s, 0), "s", "bad certificate"},
		{"a server of another authority", ours.guard(c, 0), stranger.guard(s, 0), "s", "not issued by this cluster's certificate authority"},
		{"a removed node as server", ours.guard(c, 0), ours.guard(certs.Name{ID: "x", Epoch: 5}, 0), "", "was removed"},
		{"a node of a newer map as server", ours.guard(c, 0), ours.guard(certs.Name{ID: "x", Epoch: 6}, 0), "", "let in"},
		{"a front-end as server", ours.guard(c, 0), ours.guard(certs.Name{ID: "s", Frontend: true}, 0), "s", "front-end"},
	} {
		addr := guarded(t, tt.server, nil)
		var said []byte
		until := time.Now().Add(time.Minute)
		conn, err := tt.client.Expecting(tt.client.Dialer(ALPNRaft), tt.expect)(t.Context(), addr)
		for errors.Is(err, context.DeadlineExceeded) && time.Now().Before(until) { // a machine that stood still
			conn, err = tt.client.Expecting(tt.client.Dialer(ALPNRaft), tt.expect)(t.Context(), addr)
		}
		if err == nil {
			said = make([]byte, 200)
			_, err = conn.Read(said)
			conn.Close()
		}
		if err != nil {
			said = []byte(err.Error())
		}
		if !strings.Contains(string(said), tt.want) {
			t.Errorf("%s: %q, want %q", tt.name, bytes.TrimRight(said, "\x00"), tt.want)
		}
	}
}

// TestEnrolmentBelievesNoImpostor: whoever answers has to know the token, too.
func TestEnrolmentBelievesNoImpostor(t *testing.T) {
	t.Parallel()
	cluster, token := newIssuer(t), TokenProver(meta.HashToken("right"))
	for knows, want := range map[TokenProver]chat.Code{token: chat.OK, TokenProver(meta.HashToken("guessed")): chat.Forbidden} {
		addr := guarded(t, cluster.guard(certs.Name{ID: "s"}, 0), func(_ context.Context, a *Applicant) (Grant, error) {
			der, err := certs.Issue(cluster.authority, certs.Name{Cluster: "test", ID: a.Node.ID}, a.Key, time.Now(), time.Hour)
			return Grant{Certificate: der, Map: cluster.m, Prover: knows}, err
		})
		var err error
		wait.True(t, "an answer", func() bool {
			_, err = EnrolAt(t.Context(), nil, &certs.Keyring{}, addr, Enrolment{Purpose: ToJoin, Node: shard.Node{ID: "c"}}, token)
			return !errors.Is(err, ErrUnanswered)
		})
		if chat.CodeOf(err) != want {
			t.Errorf("EnrolAt = %v, want %q", err, want)
		}
	}
}

// TestCertificateFile: what is kept comes back, also as an editor saves it, and no damage passes for another certificate.
func TestCertificateFile(t *testing.T) {
	t.Parallel()
	keys := newIssuer(t).guard(certs.Name{ID: "c"}, 0).Keys
	file, err := keys.Encode()
	if err != nil {
		t.Fatal(err)
	}
	var loaded certs.Keyring
	if err := loaded.Load(append([]byte("\ufeff"), bytes.ReplaceAll(file, []byte("\n"), []byte("\r\n"))...), "test", "c"); err != nil {
		t.Fatal(err)
	}
	if again, _ := loaded.Encode(); !bytes.Equal(again, file) || loaded.Mode() != shard.TLSRequired {
		t.Errorf("loaded without a map it has mode %d and\n%s", loaded.Mode(), again)
	}
	for i := 0; i < len(file); i += 7 {
		damaged := bytes.Clone(file)
		damaged[i] ^= 1
		var k certs.Keyring
		if k.Load(damaged, "test", "c") == nil && !k.Own().Leaf.Equal(keys.Own().Leaf) {
			t.Errorf("with byte %d flipped it has another certificate", i)
		}
	}
}

func FuzzEnrolmentMessage(f *testing.F) {
	f.Add([]byte("\x00\x00\x00\x12{\"purpose\":\"join\"}\x00\x00\x00\x01p"))
	f.Add([]byte("\xff\xff\xff\xff"))
	f.Fuzz(func(t *testing.T, b []byte) {
		body, proof, err := readMessage(bytes.NewReader(b), questionBytesMax)
		if err == nil && (len(body) > questionBytesMax || len(proof) > proofBytesMax) {
			t.Errorf("%d and %d bytes are taken", len(body), len(proof))
		}
		var q question
		if json.Unmarshal(body, &q) == nil {
			shard.DecodeNode(q.Node)
		}
	})
}

func TestFutureCertificateIsDueForRenewal(t *testing.T) {
	for issuedIn, want := range map[time.Duration]bool{-17 * time.Hour: true, 0: false, 5 * time.Minute: false, time.Hour: true, 730 * 24 * time.Hour: true} {
		if at := newIssuer(t).guard(certs.Name{ID: "c"}, issuedIn).Keys.RenewAt(); at.Before(time.Now()) != want {
			t.Errorf("a certificate dated %v from now is renewed at %v, want due: %v", issuedIn, at, want)
		}
	}
}
