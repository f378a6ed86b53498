package node

import (
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/node/peer/certs"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// enrolled starts a node that is stopped with the test, unless the test has done so.
func enrolled(t *testing.T, c Config, how Options) (*Node, error) {
	t.Helper()
	n, err := New(t.Context(), c, how, slog.New(slog.DiscardHandler))
	if err == nil {
		t.Cleanup(func() { halt(t, n) })
	}
	return n, err
}

func halt(t *testing.T, n *Node) {
	t.Helper()
	if n.stopping.Load() {
		return
	}
	if err := n.Stop(context.WithoutCancel(t.Context())); err != nil {
		t.Errorf("stop %s: %v", n.self, err)
	}
}

func mustEnrol(t *testing.T, c Config, how Options) *Node {
	t.Helper()
	n, err := enrolled(t, c, how)
	if err == nil {
		err = n.TokenShown() // else each start goes on founding
	}
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// joining is the configuration of another node beside the first one.
func joining(first Config, id, token string) Config {
	first.NodeID, first.DataDir, first.Cluster.JoinToken = id, filepath.Join(filepath.Dir(first.DataDir), id), token
	return first
}

func via(addr string) Options { return Options{JoinPeers: []string{addr}} }

// askOf sends a request of an administrator, and decodes the answer.
func askOf(p *base, method, path, body string, into any) error {
	token, err := p.Secret().Mint(auth.Principal{User: "ops", Admin: true}, time.Now(), time.Hour)
	if err != nil {
		return err
	}
	req, err := http.NewRequest(method, p.addrs.ClientURL()+path, strings.NewReader(body)) //nolint:noctx // the node answers within its limits
	if err != nil {
		return err
	}
	req.Close = true
	req.Header = http.Header{"Authorization": {"Bearer " + token}, "Content-Type": {"application/json"}}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	b, err := io.ReadAll(resp.Body)
	if err != nil || resp.StatusCode/100 != 2 {
		return errors.Join(fmt.Errorf("%s %s: %d %s", method, path, resp.StatusCode, b), err)
	}
	return json.Unmarshal(b, into)
}

func operate(t *testing.T, p *base, path, body string) {
	t.Helper()
	wait.Until(t, path, func() error { return askOf(p, "POST", "/v1/admin/"+path, body, new(any)) })
}

// inTheMiddle passes on all that is said at addr, as a proxy does that ends TLS with a certificate of its own.
func inTheMiddle(t *testing.T, addr string) string {
	t.Helper()
	authority, _ := certs.NewAuthority("c-other")
	key, public, _ := certs.NewKey()
	der, err := certs.Issue(authority, certs.Name{Cluster: "c-other", ID: "n1"}, public, time.Now(), time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	conf := &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}}, NextProtos: []string{peer.ALPNEnrol}}
	l, err := tls.Listen("tcp", "127.0.0.1:0", conf)
	if err != nil {
		t.Fatal(err)
	}
	var wg sync.WaitGroup
	t.Cleanup(func() { l.Close(); wg.Wait() })
	wg.Go(func() {
		for in, err := l.Accept(); err == nil; in, err = l.Accept() {
			out, err := tls.Dial("tcp", addr, &tls.Config{InsecureSkipVerify: true, NextProtos: conf.NextProtos})
			if err != nil {
				in.Close()
				continue
			}
			wg.Go(func() { io.Copy(out, in); out.Close() })
			wg.Go(func() { io.Copy(in, out); in.Close() })
		}
	})
	return l.Addr().String()
}

// TestEnrolment: a new cluster lets a node in by a token, at any member, and nobody without.
func TestEnrolment(t *testing.T) {
	require.Long(t)
	t.Parallel()
	first := valid(t)
	first.Cluster.Groups, first.Cluster.Replicas = 1, 1
	n1 := mustEnrol(t, first, Options{Bootstrap: true})
	if _, err := peer.JoinAt(t.Context(), nil, n1.addrs.Peer, "", peer.Join{Token: n1.JoinToken()}); !errors.Is(err, peer.ErrUnanswered) {
		t.Errorf("a join without TLS: %v, want no answer", err)
	}
	if _, err := enrolled(t, joining(first, "n2", n1.JoinToken()), via(inTheMiddle(t, n1.addrs.Peer))); chat.CodeOf(err) != chat.BadToken {
		t.Errorf("with a proxy in the middle: %v, want that the token does not hold", err)
	}
	n2 := mustEnrol(t, joining(first, "n2", n1.JoinToken()), via(n1.addrs.Peer))

	const once = "a token for one node only"
	operate(t, &n2.base, "join-tokens/create", fmt.Sprintf(`{"hash":"%x","ttl_seconds":3600}`, meta.HashToken(once)))
	var rivals [2]*Node
	var errs [2]error
	var wg sync.WaitGroup
	for i := range rivals {
		wg.Go(func() {
			rivals[i], errs[i] = enrolled(t, joining(first, fmt.Sprint("n", 3+i), once), via(n2.addrs.Peer))
		})
	}
	wg.Wait()
	winner, refusal := cmp.Or(rivals[:]...), cmp.Or(errs[:]...)
	if winner == nil || refusal == nil || !strings.Contains(refusal.Error(), "was used by node "+string(winner.self)) {
		t.Fatalf("two joins at once by one token: %v, want one refusal", errs)
	}

	f := startFrontend(t, first, n2.addrs.Peer)
	if name, _ := certs.NameOf(f.certs.Keyring.Own().Leaf); !name.Frontend || name.ID != f.self {
		t.Errorf("the front-end has the certificate of %+v", name)
	}
	removeMember(t, n1, winner)

	// An action goes without its record when group 0 is slow. A repetition is refused, and recorded all the same.
	var page admin.AuditPage
	wait.Until(t, "the audit has the new user, and no more than his name", func() error {
		added := askOf(&f.base, "POST", "/v1/admin/users", `{"USER":"bob","password":"a long password"}`, new(any))
		err := askOf(&f.base, "GET", "/v1/admin/audit", "", &page)
		if err == nil && slices.ContainsFunc(page.Records, func(r meta.Record) bool { return r.Action == "users" && r.Target == "user=bob" }) {
			return nil
		}
		return errors.Join(added, err, fmt.Errorf("%+v", page.Records))
	})
	for _, want := range []string{
		"token " + meta.HashToken(n1.JoinToken()).ID() + " join node=n2 ", "ops join-tokens/create id=" + meta.HashToken(once).ID(),
		"token " + meta.HashToken(once).ID() + " join node=" + string(winner.self), "ops remove node=" + string(winner.self),
	} {
		if !slices.ContainsFunc(page.Records, func(r meta.Record) bool { return strings.HasPrefix(r.Actor+" "+r.Action+" "+r.Target, want) }) {
			t.Errorf("the audit lacks %q: %+v", want, page.Records)
		}
	}

	// The console has the records when the nodes have forgotten their lines.
	halt(t, n1)
	n1 = mustEnrol(t, first, Options{})
	wait.Until(t, "the removal among the events", func() error {
		var got struct{ Events []admin.Event }
		err := askOf(&n1.base, "GET", "/v1/admin/events", "", &got)
		if err == nil && !slices.ContainsFunc(got.Events, func(e admin.Event) bool { return e.By == "ops" && e.Text == "requested remove" }) {
			err = fmt.Errorf("%+v", got.Events)
		}
		return err
	})
}

// removeMember takes a running node out. It learns that, though its certificate opens nothing any more.
func removeMember(t *testing.T, n1, gone *Node) {
	t.Helper()
	operate(t, &n1.base, "remove", fmt.Sprintf(`{"node":%q}`, gone.self))
	if err := <-gone.Failed(); !strings.Contains(err.Error(), "was removed") {
		t.Errorf("the removed node ends with %v", err)
	}
	wait.Until(t, "the refusal of the removed node", func() error {
		if _, err := gone.pool.Position(t.Context(), n1.self, 1); err == nil || !strings.Contains(err.Error(), "was removed") {
			return fmt.Errorf("it is answered %w", err)
		}
		return nil
	})
	wait.Until(t, "the end of its streams", func() error {
		if gone.pool.Up(n1.self) {
			return errors.New("one is open")
		}
		return nil
	})
	own := shard.Node{ID: gone.self}
	renewal := peer.Enrolment{Purpose: peer.ToRenew, Node: own}
	if got, err := peer.EnrolAt(t.Context(), nil, gone.certs.Keyring, n1.addrs.Peer, renewal, gone.secrets.Prover()); err == nil {
		t.Errorf("the removed node got a certificate under map %d", got.Map.Epoch)
	}
	halt(t, gone)
}

// endedCertificate is the file of a node that has been off for a year.
func endedCertificate(t *testing.T, signer *Node, id shard.NodeID) []byte {
	t.Helper()
	v, err := signer.host.View(shard.Meta)
	if err != nil {
		t.Fatal(err)
	}
	defer v.Close()
	m := signer.router.Map()
	authority, _, err1 := meta.ReadAuthority(v, m.Trust.SigningAuthority())
	key, public, err2 := certs.NewKey()
	der, err3 := certs.Issue(authority, certs.Name{Cluster: m.Cluster, ID: id, Epoch: m.Epoch}, public, time.Now().AddDate(-1, 0, 0), 90*24*time.Hour)
	var keys certs.Keyring
	err = errors.Join(err1, err2, err3, keys.Follow(m), keys.Use(certs.Credentials{Certificate: der, Key: key}))
	file, unencoded := keys.Encode()
	if err := errors.Join(err, unencoded); err != nil {
		t.Fatal(err)
	}
	return file
}

// TestCertificatesComeBack has four nodes, of which one has no replica of group 0. It sends applicants on, and gets
// a certificate again when its own is damaged. Then all start with certificates that have ended.
func TestCertificatesComeBack(t *testing.T) {
	require.Long(t)
	t.Parallel()
	first := valid(t)
	first.Cluster.Groups, first.Cluster.JoinToken = 1, strings.Repeat("j", datadir.JoinTokenMin)
	var nodes []*Node
	for i := range 4 {
		c, how := joining(first, fmt.Sprint("n", i+1), first.Cluster.JoinToken), Options{Bootstrap: true}
		if i > 0 {
			how = via(nodes[i-1].addrs.Peer)
		}
		c.Listen.Peer = freeAddress(t)
		nodes = append(nodes, mustEnrol(t, c, how))
	}
	awaitHealth(t, &nodes[0].base)
	without := slices.IndexFunc(nodes, func(n *Node) bool { return !nodes[0].router.Map().Groups[shard.Meta].Has(n.self) })
	if without < 0 {
		t.Fatal("all nodes have a replica of group 0")
	}
	outsider := nodes[without]
	if err := startFrontend(t, first, outsider.addrs.Peer).Stop(t.Context()); err != nil {
		t.Error(err)
	}
	ended := make([][]byte, len(nodes))
	for i, n := range nodes {
		ended[i] = endedCertificate(t, nodes[(without+1)%len(nodes)], n.self)
	}
	restart := func(token string, files map[int][]byte) {
		t.Helper()
		for i := range files {
			halt(t, nodes[i])
		}
		var wg sync.WaitGroup
		errs := make([]error, len(nodes))
		for i, file := range files {
			c := nodes[i].cfg
			c.Cluster.JoinToken = token
			if errs[i] = datadir.WriteCertificate(disk.OS, c.DataDir, file); errs[i] == nil {
				wg.Go(func() { nodes[i], errs[i] = enrolled(t, c, Options{}) })
			}
		}
		wg.Wait()
		if err := errors.Join(errs...); err != nil {
			t.Fatal(err)
		}
		awaitHealth(t, &nodes[without].base)
		for i, file := range files {
			wait.True(t, "a new certificate is kept", func() bool {
				kept, _ := os.ReadFile(filepath.Join(nodes[i].cfg.DataDir, datadir.CertificateFile))
				return !slices.Equal(kept, file)
			})
		}
	}
	restart(first.Cluster.JoinToken, map[int][]byte{without: ended[without][:300]})
	restart("", maps.Collect(slices.All(ended)))

	// Neither the secret nor an ended certificate is enough by itself.
	outsider = nodes[without]
	var stale certs.Keyring
	other, err := auth.NewHS256([]byte(strings.Repeat("o", 32)), "")
	if err := errors.Join(err, stale.Load(ended[without], outsider.cluster, outsider.self)); err != nil {
		t.Fatal(err)
	}
	own, _ := outsider.router.Map().Node(outsider.self)
	for keys, prover := range map[*certs.Keyring]peer.Prover{{}: outsider.secrets.Prover(), &stale: other} {
		wait.Until(t, "the refusal of a renewal", func() error {
			_, err := peer.EnrolAt(t.Context(), nil, keys, nodes[(without+1)%len(nodes)].addrs.Peer, peer.Enrolment{Purpose: peer.ToRenew, Node: *own}, prover)
			if err == nil {
				t.Fatal("the certificate was renewed")
			}
			if chat.CodeOf(err) != chat.Unauthenticated {
				return err
			}
			return nil
		})
	}
}

// TestAuthorityOutlastsAPowerCut: the key gets into the files of the state. The log is of no use to nodes whose
// certificates have ended: they replay it only once they have a quorum.
func TestAuthorityOutlastsAPowerCut(t *testing.T) {
	t.Parallel()
	c := valid(t)
	c.Cluster.Groups, c.Cluster.Replicas = 1, 1
	n := mustEnrol(t, c, Options{Bootstrap: true})
	left := filepath.Join(t.TempDir(), "state")
	wait.Until(t, "the key of the authority in a copy of the state", func() error {
		if err := errors.Join(os.RemoveAll(left), os.CopyFS(left, os.DirFS(filepath.Join(c.DataDir, "state")))); err != nil {
			return err
		}
		state, err := store.OpenState(left, store.StateOptions{})
		if err != nil {
			return err
		}
		defer state.Close()
		g, err := state.Group(shard.Meta)
		if err != nil {
			return err
		}
		v, err := g.View()
		if err != nil {
			return err
		}
		defer v.Close()
		if _, found, err := meta.ReadAuthority(v, n.router.Map().Trust.SigningAuthority()); !found {
			return cmp.Or(err, errors.New("it is not there"))
		}
		return nil
	})
}

func awaitHealth(t *testing.T, p *base) {
	t.Helper()
	wait.Until(t, "a healthy cluster", func() error {
		var r admin.ClusterReport
		if err := askOf(p, "GET", "/v1/admin/status", "", &r); err != nil || r.Health != admin.Healthy {
			return errors.Join(err, fmt.Errorf("%v", r.Reasons))
		}
		return nil
	})
}

// TestNoWayDown: a port beyond loopback is not left without TLS unless the operator says so.
func TestNoWayDown(t *testing.T) {
	t.Parallel()
	first := valid(t)
	first.Cluster.Groups, first.Cluster.Replicas, first.TLS.PeerAuto = 1, 1, false
	n1 := mustEnrol(t, first, Options{Bootstrap: true})
	// The settings know loopback by its usual spelling only, so that this one stands for any other address.
	open := func(c Config) Config {
		c.Listen.Peer, c.TLS.PeerAuto = net.JoinHostPort("LOCALHOST", "0"), true
		return c
	}
	if _, err := enrolled(t, open(joining(first, "n2", n1.JoinToken())), via(n1.addrs.Peer)); err == nil || !strings.Contains(err.Error(), "certs enable") {
		t.Errorf("a join at a cluster without TLS: %v", err)
	}
	_, port, _ := net.SplitHostPort(n1.addrs.Peer)
	remote := net.JoinHostPort("LOCALHOST", port)
	newcomer := joining(first, "n2", n1.JoinToken())
	newcomer.TLS.PeerAuto, newcomer.Insecure = true, true
	if _, err := enrolled(t, newcomer, via(remote)); !strings.Contains(fmt.Sprint(err), "--tls-peer-auto=false") {
		t.Errorf("a join at a remote peer without TLS: %v", err)
	}
	newcomer.DataDir, newcomer.Cluster.JoinTimeout = "", 2*time.Second
	wait.Until(t, "the advice for a front-end of a remote peer without TLS", func() error { // on a busy machine, no attempt may finish in time
		_, err := NewFrontend(t.Context(), newcomer, Options{Peers: []string{remote}}, slog.New(slog.DiscardHandler))
		if err == nil {
			t.Fatal("the front-end has started")
		}
		if !strings.Contains(err.Error(), "--tls-peer-auto=false") {
			return err
		}
		return nil
	})
	startFrontend(t, first, remote)
	halt(t, n1)
	if _, err := enrolled(t, open(first), Options{}); err == nil || !strings.Contains(err.Error(), "--insecure") {
		t.Errorf("a member of a cluster without TLS: %v", err)
	}
	if n := mustEnrol(t, open(joining(first, "n3", "")), Options{Bootstrap: true}); n.certs.Keyring.Mode() != shard.TLSRequired {
		t.Errorf("a new cluster has mode %d", n.certs.Keyring.Mode())
	}
}
