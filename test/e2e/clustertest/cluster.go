package clustertest

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/shard"
)

// Secret signs the tokens of every test cluster; JoinToken lets nodes in.
const (
	Secret    = "0123456789abcdef0123456789abcdef"
	JoinToken = "join-token-of-the-test-clusters"
)

// KeepEnv names a directory; logs and data of failed clusters are moved there.
const KeepEnv = "CHATNODE_TEST_KEEP"

// Config says which cluster to start.
type Config struct {
	Nodes    int      // 0 means 1
	Groups   int      // 0 means the default
	Replicas int      // 0 means the default
	Args     []string // more flags for every node
	Under    []string // words before the binary, of a program that becomes the node
}

// Cluster is a running cluster.
type Cluster struct {
	Nodes     []*Node
	Frontends []*Node

	cfg    Config
	dir    string
	keys   launch.Keys
	http   *http.Client
	scheme *auth.HS256
}

// Start bootstraps a node, joins the others, and waits until every group has
// all its replicas and a leader.
func Start(tb testing.TB, cfg Config) *Cluster {
	tb.Helper()
	c := New(tb, cfg)
	for i := range max(1, cfg.Nodes) {
		n := c.Add(tb)
		n.Launch(tb)
		if i == 0 {
			n.WaitReady(tb)
		}
	}
	for _, n := range c.Nodes {
		n.WaitReady(tb)
	}
	c.WaitHealthy(tb)
	return c
}

// New makes a cluster without nodes.
func New(tb testing.TB, cfg Config) *Cluster {
	tb.Helper()
	scheme, err := auth.NewHS256([]byte(Secret), "")
	if err != nil {
		tb.Fatal(err)
	}
	c := &Cluster{cfg: cfg, dir: tb.TempDir(), scheme: scheme, http: &http.Client{Timeout: 20 * time.Second, Transport: &http.Transport{DisableKeepAlives: true}}}
	if c.keys, err = launch.WriteKeys(c.dir, Secret, JoinToken); err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() { c.end(tb) })
	return c
}

// SecretFile holds the secret of the tokens.
func (c *Cluster) SecretFile() string { return c.keys.SecretFile }

// TokenFile holds the join token.
func (c *Cluster) TokenFile() string { return c.keys.TokenFile }

// Add makes one more node, which is not started yet: the first one will
// bootstrap, the others will join it.
func (c *Cluster) Add(tb testing.TB) *Node {
	tb.Helper()
	i := len(c.Nodes)
	id := fmt.Sprintf("n%d", i+1)
	n := &Node{ID: id, Dir: filepath.Join(c.dir, id), Client: Addr(tb), Peer: Addr(tb), Debug: Addr(tb), under: c.cfg.Under}
	n.process.Name, n.process.Log, n.process.Env = id, n.Dir+".log", environ()
	n.args = []string{"start", "--bootstrap"}
	if i > 0 {
		n.args = []string{"join", "--peer", c.Nodes[0].Peer}
		if i > 1 { // either may be down when this one joins
			n.args = append(n.args, "--peer", c.Nodes[1].Peer)
		}
	}
	n.args = append(n.args, c.keys.Flags(n.ID, n.Dir, n.Client, n.Peer)...)
	n.args = append(n.args, "--listen-debug", n.Debug, "--storage-reserve-bytes", strconv.Itoa(64<<20))
	if c.cfg.Groups > 0 {
		n.args = append(n.args, "--groups", strconv.Itoa(c.cfg.Groups))
	}
	if c.cfg.Replicas > 0 {
		n.args = append(n.args, "--replicas", strconv.Itoa(c.cfg.Replicas))
	}
	n.args = append(n.args, c.cfg.Args...)
	c.Nodes = append(c.Nodes, n)
	return n
}

// AddFrontend makes one more front-end of the nodes that there are, which is not started yet.
func (c *Cluster) AddFrontend(tb testing.TB) *Node {
	tb.Helper()
	f := &Node{ID: fmt.Sprintf("f%d", len(c.Frontends)+1), Client: Addr(tb), Debug: Addr(tb), under: c.cfg.Under}
	f.Dir = filepath.Join(c.dir, f.ID)
	f.process.Name, f.process.Log, f.process.Env = f.ID, f.Dir+".log", environ()
	var peers []string
	for _, n := range c.Nodes {
		peers = append(peers, n.Peer)
	}
	f.args = append([]string{"frontend", "--data-dir", f.Dir, "--listen-debug", f.Debug}, c.keys.FrontendFlags(f.ID, f.Client, peers...)...)
	c.Frontends = append(c.Frontends, f)
	return f
}

// AddWith makes a node that is started by a command of its own, with addresses
// and a directory and without the cluster's secret.
func (c *Cluster) AddWith(tb testing.TB, command ...string) *Node {
	tb.Helper()
	n := c.Add(tb)
	n.args = append(command, "--data-dir", n.Dir, "--listen-client", n.Client, "--listen-peer", n.Peer)
	return n
}

// Token makes a token for a user.
func (c *Cluster) Token(tb testing.TB, user string) string {
	tb.Helper()
	return c.mint(tb, auth.Principal{User: chat.UserID(user)})
}

// AdminToken makes a token for the control routes.
func (c *Cluster) AdminToken(tb testing.TB) string {
	tb.Helper()
	return c.mint(tb, auth.Principal{User: "operator", Admin: true})
}

// RoleToken is the token of an administrator who has only some roles.
func (c *Cluster) RoleToken(tb testing.TB, roles auth.Roles) string {
	tb.Helper()
	return c.mint(tb, auth.Principal{User: "on:call", Roles: roles})
}

// VisitorToken is a confined token, with which a visitor can also ask for answers by email.
func (c *Cluster) VisitorToken(tb testing.TB, user string) string {
	tb.Helper()
	return c.mint(tb, auth.Principal{User: chat.UserID(user), Restricted: true, Confined: true, Scopes: auth.Read | auth.Send | auth.Email})
}

func (c *Cluster) mint(tb testing.TB, p auth.Principal) string {
	tb.Helper()
	token, err := c.scheme.Mint(p, time.Now(), time.Hour)
	if err != nil {
		tb.Fatal(err)
	}
	return token
}

// Addrs gives the base URLs of all nodes.
func (c *Cluster) Addrs() []string {
	all := make([]string, len(c.Nodes))
	for i, n := range c.Nodes {
		all[i] = n.URL()
	}
	return all
}

// Report asks a node how the cluster is.
func (c *Cluster) Report(tb testing.TB, from *Node) (admin.ClusterReport, error) {
	tb.Helper()
	var r admin.ClusterReport
	b, err := c.Get(from.URL()+"/v1/admin/status", c.AdminToken(tb))
	if err != nil {
		return r, err
	}
	return r, json.Unmarshal(b, &r)
}

// Get fetches a URL with a token and gives the body of a 2xx answer.
func (c *Cluster) Get(url, token string) ([]byte, error) {
	req, err := http.NewRequestWithContext(context.Background(), http.MethodGet, url, nil)
	if err != nil {
		return nil, err
	}
	if token != "" {
		req.Header.Set("Authorization", "Bearer "+token)
	}
	resp, err := c.http.Do(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	b, err := io.ReadAll(resp.Body)
	if err != nil {
		return nil, err
	}
	if resp.StatusCode/100 != 2 {
		return nil, fmt.Errorf("%s answered %d: %.300s", url, resp.StatusCode, b)
	}
	return b, nil
}

// WaitHealthy waits until every running node says that the whole cluster is
// healthy and has as many nodes as run.
func (c *Cluster) WaitHealthy(tb testing.TB) {
	tb.Helper()
	for _, n := range c.Nodes {
		if n.PID() == 0 {
			continue
		}
		Until(tb, "cluster healthy, asked "+n.ID, func() error {
			r, err := c.Report(tb, n)
			if err != nil {
				return err
			}
			if r.Health != admin.Healthy || len(r.Nodes) != len(c.Nodes) {
				return fmt.Errorf("%s with %d of %d nodes: %v", r.Health, len(r.Nodes), len(c.Nodes), r.Reasons)
			}
			return nil
		})
	}
}

// Leader gives the running node that leads a group.
func (c *Cluster) Leader(tb testing.TB, group shard.GroupID) *Node {
	tb.Helper()
	var leader *Node
	Until(tb, fmt.Sprintf("leader of group %d", group), func() error {
		for _, from := range c.Nodes {
			if from.PID() == 0 {
				continue
			}
			r, err := c.Report(tb, from)
			if err != nil || int(group) >= len(r.Groups) {
				continue
			}
			for _, n := range c.Nodes {
				if n.ID == string(r.Groups[group].Leader) && n.PID() != 0 {
					leader = n
					return nil
				}
			}
		}
		return fmt.Errorf("nobody leads")
	})
	return leader
}

// end ends all processes and shows or keeps what a failed test needs.
func (c *Cluster) end(tb testing.TB) {
	tb.Helper()
	all := slices.Concat(c.Frontends, c.Nodes)
	for _, n := range all {
		n.process.Kill()
	}
	if !tb.Failed() {
		return
	}
	for _, n := range all {
		tb.Logf("last lines of %s:\n%s", n.ID, n.Tail(30))
	}
	if keep := os.Getenv(KeepEnv); keep != "" {
		to := filepath.Join(keep, tb.Name(), "nodes"+time.Now().Format("-150405.000"))
		if err := os.CopyFS(to, os.DirFS(c.dir)); err != nil {
			tb.Logf("keep: %v", err)
			return
		}
		tb.Logf("kept in %s", to)
	}
}
