package node

import (
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/node/frontends"
)

// TestFrontendWithoutNodes: the whole cluster stops, and comes back at an address that the front-end has never heard of.
func TestFrontendWithoutNodes(t *testing.T) {
	t.Parallel()
	c := valid(t)
	c.Cluster.Groups, c.Cluster.Replicas = 1, 1
	quiet := slog.New(slog.DiscardHandler)
	startAt := func(peer string) *Node {
		c.Listen.Peer = peer
		n, err := New(t.Context(), c, Options{Bootstrap: true, patience: 200 * time.Millisecond}, quiet)
		if err != nil {
			t.Fatal(err)
		}
		stopLater(t, n)
		return n
	}
	peers := []string{freeAddress(t), freeAddress(t)}
	n := startAt(peers[0])
	own := c
	own.NodeID, own.DataDir = "f1", ""
	f, err := NewFrontend(t.Context(), own, Options{Peers: peers[:1]}, quiet)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { f.Stop(t.Context()) })
	ann := &person{t: t, base: f.Addresses().ClientURL(), token: newUser(t, n, c).token}
	says := func(method, path, body, want string) func() bool {
		return func() bool {
			_, got := ann.do(method, path, body, "Idempotency-Key", client.NewID().String())
			return strings.Contains(got, want)
		}
	}
	logged := func(text string) func() bool {
		return func() bool {
			return slices.ContainsFunc(f.past.Events.Since(time.Time{}), func(e admin.Event) bool { return strings.Contains(e.Text, text) })
		}
	}
	socket, _, err := websocket.DefaultDialer.Dial(f.addrs.socketOf(f.addrs.Client), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer socket.Close()
	socket.WriteMessage(websocket.TextMessage, []byte(`{"type":"hello","ref":1,"token":"`+ann.token+`"}`))
	wait.True(t, "the node remembers the front-end", func() bool {
		_, err := os.Stat(filepath.Join(c.DataDir, frontends.KeptFile))
		return err == nil
	})

	if err := n.Stop(t.Context()); err != nil {
		t.Fatal(err)
	}
	wait.True(t, "the log", logged("cannot reach a quorum"))
	wait.True(t, "readiness", says("GET", "/readyz", "", "cannot reach a quorum"))
	wait.True(t, "the metric", says("GET", "/metrics", "", "\nchatnode_members_reached 0\n"))
	wait.True(t, "a write", says("POST", "/v1/conversations", `{"conv":"room","kind":"group"}`, "cannot reach a quorum"))
	wait.True(t, "a read", says("GET", "/v1/feed", "", "cannot reach a quorum"))
	for err == nil {
		_, _, err = socket.ReadMessage()
	}
	if !websocket.IsCloseError(err, 4001) {
		t.Errorf("the socket ends with %v, want the code of shutting_down", err)
	}
	if res, _ := ann.do("POST", frontends.MovedPath, `{"peer":"`+peers[1]+`","proof":"AAAA"}`); res.StatusCode != http.StatusForbidden {
		t.Errorf("an address without a proof is answered by %s", res.Status)
	}

	startAt(peers[1])
	wait.True(t, "the log", logged("accepting clients again"))
	wait.True(t, "a write", says("POST", "/v1/conversations", `{"kind":"direct","to":"bob"}`, `"seq":1`))
}
