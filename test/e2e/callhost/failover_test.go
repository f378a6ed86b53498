//go:build e2e

package callhost

import (
	"net"
	"net/http"
	"strings"
	"syscall"
	"testing"

	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// One call moves between two front-ends, of which one has TLS, while the store nodes have calls turned off.
func TestCallOutlastsItsServers(t *testing.T) {
	t.Parallel()
	c := clustertest.Start(t, clustertest.Config{Nodes: 3, Groups: 1})
	secure, plain := c.AddFrontend(t), c.AddFrontend(t)
	secureFlags := append(selfSignedFlags(t), "--calls-listen", clustertest.Addr(t))
	secure.Start(t, secureFlags...)
	plain.Start(t, "--calls-listen", clustertest.Addr(t))
	secureURL, plainURL := "https://"+secure.Client, plain.URL()
	operator := &user{t, "operator", c.AdminToken(t)}
	owner := &user{t, "ann", c.Token(t, "ann")}
	owner.createRoom(plainURL, "bob")

	t.Log("An offer is forwarded to the host, also by a server that hosts no calls.")
	ann, bob := owner.join(secureURL), (&user{t, "bob", c.Token(t, "bob")}).join(plainURL)
	talk(ann, bob)
	bob.connect(c.Nodes[0].URL())
	talk(ann, bob)
	bob.refused(plainURL, "v=0", http.StatusBadRequest, "invalid offer")
	awaitMetric(t, secureURL, "chatnode_calls_participants 2")

	t.Log("The media continues while the conversation has no leader, and afterward.")
	c.Leader(t, 1).Kill(t)
	talk(ann, bob)
	ann.must("POST", plainURL+room+"/messages", `{"text":"there is a new leader"}`, nil)
	talk(ann, bob)
	if epoch := ann.listedCall(plainURL).Epoch; epoch != 1 || bob.epoch != 1 {
		t.Fatalf("the call has the epoch %d, and bob's answer %d, want both to be 1", epoch, bob.epoch)
	}
	reconnect := func(annVia, bobVia string) {
		t.Helper()
		before := ann.epoch
		ann.connect(annVia)
		bob.connect(bobVia)
		talk(ann, bob)
		if ann.epoch <= before || ann.epoch != bob.epoch {
			t.Fatalf("the answers have the epochs %d and %d, want the same one after %d", ann.epoch, bob.epoch, before)
		}
	}
	awaitRelease := func(via string) {
		t.Helper()
		wait.True(t, "the list shows a new epoch", func() bool { return ann.listedCall(via).Epoch > ann.epoch })
	}

	t.Log("A drained host gives the call up, and does not take it back.")
	operator.must("POST", secureURL+"/v1/admin/drain", `{}`, nil)
	awaitRelease(plainURL)
	ann.refused(secureURL, ann.media.Offer, http.StatusServiceUnavailable, "draining")
	reconnect(plainURL, secureURL)
	operator.must("POST", secureURL+"/v1/admin/drain", `{"off":true}`, nil)

	t.Log("A host that hangs loses the call, and ends its media when it continues.")
	plain.Signal(t, syscall.SIGSTOP)
	stale := *bob
	bob.media = nil // stays connected to the old host
	reconnect(secureURL, secureURL)
	plain.Signal(t, syscall.SIGCONT)
	awaitMetric(t, plainURL, "chatnode_calls_hosted 0")
	stale.media.Close()

	t.Log("A crashed host loses the call.")
	secure.Kill(t)
	reconnect(plainURL, plainURL)
	awaitMetric(t, plainURL, "chatnode_calls_takeovers_total 1")

	t.Log("A host that stops gives the call up.")
	secure.Start(t, secureFlags...)
	if code := plain.Stop(t); code != 0 {
		t.Errorf("the host exited with %d", code)
	}
	awaitRelease(secureURL)
	reconnect(secureURL, secureURL)
	awaitMetric(t, secureURL, "chatnode_calls_takeovers_total 0")
}

func TestBusyMediaPortFailsTheStart(t *testing.T) {
	t.Parallel()
	taken, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	n := clustertest.New(t, clustertest.Config{Groups: 1}).Add(t)
	n.Launch(t, "--calls-listen", taken.Addr().String())
	if err := n.AwaitReady(); err == nil || !strings.Contains(n.Log(), "calls.listen") {
		t.Errorf("the start ended with %v, want an error that names calls.listen:\n%s", err, n.Tail(10))
	}
}
