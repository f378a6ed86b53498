package node

import (
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/node/admin"
)

// closedPort is an address at which nothing listens.
const closedPort = "127.0.0.1:1"

func attended(through *Node) Options {
	how := via(through.addrs.Peer)
	how.Attended = true
	return how
}

// TestJoinWithAddressThatWorksLater covers addresses that lead to a node only once it is ready, such as that of a load balancer.
func TestJoinWithAddressThatWorksLater(t *testing.T) {
	require.Long(t)
	t.Parallel()
	for _, command := range []string{"start", "join in a script", "join in a terminal"} {
		t.Run(command, func(t *testing.T) {
			t.Parallel()
			first := valid(t)
			n1 := mustEnrol(t, first, Options{Bootstrap: true})
			second := joining(first, "n2", n1.JoinToken())
			second.Advertise.Peer = closedPort
			how := via(n1.addrs.Peer)
			switch command {
			case "start":
				how = Options{Peers: []string{n1.addrs.Peer}}
			case "join in a terminal":
				how = attended(n1)
				if _, err := enrolled(t, second, how); !strings.Contains(fmt.Sprint(err), "run the same command again") {
					t.Fatalf("the first attempt ends with %v", err)
				}
			}
			mustEnrol(t, second, how)
		})
	}
}

// TestWrongTokenCausesNoProbe checks that the cluster rejects the token, and has not connected to the address in the request.
func TestWrongTokenCausesNoProbe(t *testing.T) {
	require.Long(t)
	t.Parallel()
	first := valid(t)
	first.TLS.PeerAuto = false
	n1 := mustEnrol(t, first, Options{Bootstrap: true})
	l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	second := joining(first, "n2", strings.Repeat("wrong", 8))
	second.Advertise.Peer = l.Addr().String()
	if _, err := enrolled(t, second, attended(n1)); chat.CodeOf(err) != chat.BadToken {
		t.Fatalf("the join ends with %v", err)
	}
	_ = l.SetDeadline(time.Now().Add(10 * time.Millisecond)) // a probe would already be in the backlog
	if c, err := l.Accept(); err == nil {
		c.Close()
		t.Error("the node connected to the address")
	}
}

// TestUnreachableNodeIsNotAdmitted lets a node advertise wrong addresses, and then corrects it on the same data directory.
func TestUnreachableNodeIsNotAdmitted(t *testing.T) {
	require.Long(t)
	t.Parallel()
	for _, withTLS := range []bool{true, false} {
		t.Run(fmt.Sprint("TLS=", withTLS), func(t *testing.T) {
			t.Parallel()
			first := valid(t)
			first.TLS.PeerAuto = withTLS
			n1 := mustEnrol(t, first, Options{Bootstrap: true})
			second := joining(first, "n2", n1.JoinToken())
			_, port, _ := net.SplitHostPort(n1.addrs.Peer)
			for addr, want := range map[string]string{
				closedPort:          "connection refused",
				n1.addrs.Client:     "leads to another process",
				"localhost:" + port: "leads to another process", // as a loopback address does on another machine
			} {
				wrong := second
				wrong.Advertise.Peer = addr
				_, err := enrolled(t, wrong, attended(n1))
				if text := fmt.Sprint(err); !strings.Contains(text, "cannot reach the joining node at "+addr) || !strings.Contains(text, want) {
					t.Fatalf("a node that advertises %s gets %v, want %q", addr, err, want)
				}
			}
			if nodes := n1.agent.Map().Nodes; len(nodes) != 1 {
				t.Fatalf("the cluster has the nodes %v", nodes)
			}
			mustEnrol(t, second, via(n1.addrs.Peer))
		})
	}
}

// TestUnreachedMemberWarns restarts a member with an address that leads nowhere.
func TestUnreachedMemberWarns(t *testing.T) {
	require.Long(t)
	t.Parallel()
	first := valid(t)
	n1 := mustEnrol(t, first, Options{Bootstrap: true})
	second := joining(first, "n2", n1.JoinToken())
	halt(t, mustEnrol(t, second, via(n1.addrs.Peer)))
	second.Advertise.Peer = closedPort
	n2 := mustEnrol(t, second, via(n1.addrs.Peer))
	warned := func(n *Node) bool {
		return slices.ContainsFunc(n.past.Events.Since(time.Time{}), func(e admin.Event) bool {
			return strings.Contains(fmt.Sprint(e), "no other node has been able to reach this node")
		})
	}
	wait.Until(t, "the warning", func() error {
		if !warned(n2) {
			return errors.New("n2 has not warned")
		}
		return nil
	})
	if warned(n1) {
		t.Error("n1 warns, although it is reachable")
	}
}

// TestPreflight checks that one error names every missing setting, and advises a new secret only where no cluster has one yet.
func TestPreflight(t *testing.T) {
	for _, tt := range []struct {
		name         string
		how          Options
		want, unwant []string
	}{
		{"join", via("n1:7401"), []string{"--data-dir", "--auth-secret-file", "--join-token-file"}, []string{"generate"}},
		{"bootstrap", Options{Bootstrap: true}, []string{"--data-dir", "generate one"}, []string{"--join-token-file"}},
		{"start", Options{Peers: []string{"n1:7401"}}, []string{"the cluster's other nodes. For a new cluster, generate"}, nil},
		{"dev", Options{Bootstrap: true, Dev: true}, []string{"--data-dir"}, []string{"secret"}},
	} {
		got := fmt.Sprint(Default().Preflight(tt.how))
		says := func(text string) bool { return strings.Contains(got, text) }
		if slices.ContainsFunc(tt.unwant, says) || slices.ContainsFunc(tt.want, func(text string) bool { return !says(text) }) {
			t.Errorf("%s: want %q and not %q in:\n%s", tt.name, tt.want, tt.unwant, got)
		}
	}
}
