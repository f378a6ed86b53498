package node

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
	"uuid"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/node/peer"
)

// appends is load on all processes of a cluster. Each command goes through the router as a client's
// message does, and one that fails is counted and repeated.
type appends struct {
	done, failed atomic.Int64
	why          atomic.Pointer[error]
	stop         func()
}

func startAppends(t *testing.T, all []*base) *appends {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	var wg sync.WaitGroup
	a := &appends{stop: func() { cancel(); wg.Wait() }}
	t.Cleanup(a.stop)
	for _, p := range all {
		wg.Go(func() {
			tick := time.NewTicker(20 * time.Millisecond)
			defer tick.Stop()
			for ; ctx.Err() == nil; <-tick.C {
				id := uuid.NewV4()
				cmd := fsm.Encode(nil, conv.Create{Conv: chat.ConvID(id.String()), Kind: chat.Group, Creator: "ann", Device: "d", ClientID: chat.ClientID(id)})
				answer := make(chan error, 1)
				p.router.Propose(id.String(), cmd, time.Now().Add(5*time.Second), func(r fsm.Result, err error) { answer <- errors.Join(err, r.Err("create")) })
				if err := <-answer; err != nil {
					a.failed.Add(1)
					a.why.Store(&err)
				} else {
					a.done.Add(1)
				}
			}
		})
	}
	return a
}

// threeAndFrontend starts a cluster, and gives its processes.
func threeAndFrontend(t *testing.T, first Config) []*base {
	t.Helper()
	first.Cluster.Groups = 2
	n1 := mustEnrol(t, first, Options{Bootstrap: true})
	all := []*base{&n1.base}
	for _, id := range []string{"n2", "n3"} {
		all = append(all, &mustEnrol(t, joining(first, id, n1.JoinToken()), via(n1.addrs.Peer)).base)
	}
	awaitHealth(t, all[0])
	return append(all, &startFrontend(t, first, n1.addrs.Peer).base)
}

// awaitTrust waits for the end of a change, at a version of the trust, and until all processes reach all nodes.
func awaitTrust(t *testing.T, all []*base, version uint64) {
	t.Helper()
	wait.Until(t, fmt.Sprint("version ", version, " of the trust"), func() error {
		for _, p := range all {
			var c admin.Certificates
			if err := askOf(p, "GET", "/v1/admin/certs", "", &c); err != nil || c.Version != version || c.State != admin.PeerTLSOn || len(c.WaitsFor) > 0 {
				return errors.Join(err, fmt.Errorf("%s says %+v", p.self, c))
			}
		}
		return nil
	})
}

// TestTLSIsEnabledUnderLoad takes a cluster without TLS to it, which includes a rotation of the authority.
// A busy machine may lose a leader at any time, so that only the slow test demands that no append fails.
func TestTLSIsEnabledUnderLoad(t *testing.T) {
	require.Long(t)
	t.Parallel()
	first := valid(t)
	first.TLS.PeerAuto = false
	all := threeAndFrontend(t, first)
	plain, err := all[1].certs.Dialer(peer.ALPN)(t.Context(), all[0].addrs.Peer)
	if err != nil {
		t.Fatal(err)
	}
	defer plain.Close()
	load := startAppends(t, all)
	operate(t, all[1], "certs/enable", "")
	awaitTrust(t, all, 6)
	before := load.done.Load()
	wait.Until(t, "appends after the change", func() error {
		if load.done.Load() < before+20 {
			return errors.New("too few")
		}
		return nil
	})
	load.stop()
	t.Logf("%d appends, %d failed", load.done.Load(), load.failed.Load())
	if os.Getenv("CHATNODE_SLOW") != "" && load.failed.Load() > 0 {
		t.Errorf("%d appends failed, the last one with %v", load.failed.Load(), *load.why.Load())
	}
	if _, err := plain.Write([]byte("P")); err == nil {
		t.Error("a connection without TLS is still open")
	}
	if _, err := peer.JoinAt(t.Context(), nil, all[0].addrs.Peer, "", peer.Join{Token: "any"}); !errors.Is(err, peer.ErrUnanswered) {
		t.Errorf("a call without TLS: %v, want no answer", err)
	}
}

// TestShortCertificatesAndRotations runs a cluster with certificates of a minute for five, replaces its
// authority and its secret meanwhile, and wants that no append fails.
func TestShortCertificatesAndRotations(t *testing.T) {
	if os.Getenv("CHATNODE_SLOW") == "" {
		t.Skip("SKIPPED: takes five minutes; set CHATNODE_SLOW=1")
	}
	t.Parallel()
	first, dir := valid(t), t.TempDir()
	old, next := first.Auth.Secret, strings.Repeat("n", 32)
	first.TLS.PeerLife, first.Auth.Secret = time.Minute, ""
	first.Auth.SecretFile, first.Auth.AcceptSecretFiles = filepath.Join(dir, "secret"), []string{filepath.Join(dir, "accepted")}
	write := func(secret, accepted string) {
		t.Helper()
		err := os.WriteFile(first.Auth.AcceptSecretFiles[0], []byte(accepted), 0o600)
		if err := errors.Join(err, os.WriteFile(first.Auth.SecretFile, []byte(secret), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	write(old, "")
	all := threeAndFrontend(t, first)
	load, end := startAppends(t, all), time.After(5*time.Minute)
	for i, step := range [][2]string{{old, next}, {next, old}, {next, ""}} {
		before := make([]*auth.HS256, len(all))
		for i, p := range all {
			before[i] = p.Secret()
		}
		write(step[0], step[1])
		operate(t, all[i], "certs/rotate-ca", "")
		for i, p := range all {
			wait.True(t, "the secret is read", func() bool { return p.Secret() != before[i] })
		}
		awaitTrust(t, all, uint64(4+3*i))
	}
	<-end
	load.stop()
	t.Logf("%d appends", load.done.Load())
	if load.failed.Load() > 0 {
		t.Errorf("%d appends failed, the last one with %v", load.failed.Load(), *load.why.Load())
	}
	for _, p := range all[1:] { // connections that are open outlive their certificates
		if _, err := peer.MeetAt(t.Context(), p.certs.Dialer(peer.ALPN), all[0].addrs.Peer, p.cluster, p.view.Map().Nodes[1], 1<<62); err != nil &&
			!strings.Contains(err.Error(), "is a front-end certificate") {
			t.Errorf("%s opens no new connection: %v", p.self, err)
		}
	}
}
