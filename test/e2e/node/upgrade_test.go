//go:build e2e

package nodetest

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// The newest level of the product, and the one that the next version brings.
const oldLevel, newLevel = fsm.LevelMax, fsm.LevelMax + 1

// operate runs a command of the next version against a node.
func operate(t *testing.T, c *clustertest.Cluster, n *clustertest.Node, args ...string) (out string, code int) {
	t.Helper()
	args = append(args, "--addr", n.URL(), "--auth-secret-file", c.SecretFile())
	stdout, stderr, code := clustertest.RunBinary(t, clustertest.Ahead(t), args...)
	return stdout + stderr, code
}

// probe asks for the one thing that came with the next version, and gives the answer.
func probe(t *testing.T, c *clustertest.Cluster, n *clustertest.Node) string {
	t.Helper()
	r := newRoom(t, c)
	r.token["operator"] = c.AdminToken(t)
	status, out, err := r.try(http.MethodPost, n, "/v1/admin/probe", "operator", "", map[string]string{"conv": "tea"})
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprintf("%d %s", status, out)
}

// TestUpgrade takes a cluster to the next version node by node. What that brings works
// when every node can read it and the operator has said so, and not before.
func TestUpgrade(t *testing.T) {
	t.Parallel()
	c := clustertest.Start(t, clustertest.Config{Nodes: 3})
	n1, n2, n3 := c.Nodes[0], c.Nodes[1], c.Nodes[2]
	r := newRoom(t, c)
	r.create("tea", "ann")
	sent := 0
	change := func(n *clustertest.Node, bin string) {
		t.Helper()
		n.Stop(t)
		n.Binary = bin
		n.Start(t)
		c.WaitHealthy(t)
		r.send(r.running, "tea", "ann", "still here")
		sent++
	}
	says := func(n *clustertest.Node, code int, want string, args ...string) {
		t.Helper()
		awaitSaid(t, func() (string, int) { return operate(t, c, n, args...) }, code, want)
	}
	next := clustertest.Ahead(t)
	change(n1, next)
	change(n2, next)
	change(n2, "") // until the level is raised a node can go back
	change(n2, next)

	if got := probe(t, c, n1); !strings.Contains(got, `"busy"`) {
		t.Errorf("a command of the next level: %s, want busy", got)
	}
	says(n1, 1, fmt.Sprintf("node n3 supports only feature level %d: upgrade it", oldLevel), "upgrade", "--finalize")
	n3.Stop(t)
	away := fmt.Sprintf("node n3 is unreachable: start it with a version that supports feature level %d, or remove it (chatnode nodes remove n3)", newLevel)
	says(n1, 1, away, "upgrade", "--finalize")
	n3.Binary = next
	n3.Start(t)
	c.WaitHealthy(t)
	says(n1, 0, fmt.Sprintf("hint: every node supports feature level %d: run chatnode upgrade --finalize", newLevel), "status")
	says(n1, 0, fmt.Sprintf("level %d: a probe", newLevel), "upgrade")
	for range 2 {
		says(n2, 0, fmt.Sprintf("the cluster uses feature level %d", newLevel), "upgrade", "--finalize")
	}
	for i, n := range c.Nodes {
		if got, want := probe(t, c, n), fmt.Sprintf("200 %d\n", i+1); got != want {
			t.Errorf("probe %d, by %s: %q, want %q", i+1, n.ID, got, want)
		}
	}
	if got := len(r.texts(n3, "tea", "ann")); got != sent {
		t.Errorf("%d messages, want %d", got, sent)
	}

	n1.Stop(t)
	n1.Binary = ""
	n1.Launch(t)
	if code := n1.Wait(t); code != 1 || !strings.Contains(n1.Tail(3), fmt.Sprintf("the cluster uses level %d, by chatnode upgrade --finalize", newLevel)) {
		t.Errorf("the older version ended with %d:\n%s", code, n1.Tail(3))
	}
}

// TestNewClustersBeginAtTheNewestLevel, and so does dev with what it finds: nobody else
// has to follow.
func TestNewClustersBeginAtTheNewestLevel(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name    string
		command []string
		first   string // the binary of an earlier start
	}{
		{"start", []string{"start", "--bootstrap", "--node-id", "n1"}, ""},
		{"dev", []string{"dev"}, ""},
		{"dev on old data", []string{"dev"}, clustertest.Binary(t)},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c := clustertest.New(t, clustertest.Config{})
			n := c.AddWith(t, append(tt.command, "--auth-secret-file", c.SecretFile())...)
			if n.Binary = tt.first; n.Binary != "" {
				n.Start(t)
				n.Stop(t)
			}
			n.Binary = clustertest.Ahead(t)
			n.Start(t)
			if got := probe(t, c, n); got != "200 1\n" {
				t.Errorf("the newest command, as soon as the node is ready: %q, want it to work", got)
			}
		})
	}
}
