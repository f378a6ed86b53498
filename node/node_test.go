package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"go.uber.org/goleak"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/raftgroup"
	"github.com/chatnode/chatnode/shard/store"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// patience only guards against a hang.
const patience = 3 * time.Minute

func valid(t *testing.T) Config {
	t.Helper()
	c := Default()
	c.NodeID, c.DataDir = "n1", filepath.Join(t.TempDir(), "n1")
	c.Listen = Listen{Client: "127.0.0.1:0", Peer: "127.0.0.1:0", Debug: "127.0.0.1:0"}
	c.Auth.Secret = strings.Repeat("s", 32)
	c.Storage.ReserveBytes = 1 << 20
	return c
}

func TestValidateNamesEveryFault(t *testing.T) {
	t.Parallel()
	tests := []struct {
		key    string
		change func(*Config)
	}{
		{"node_id", func(c *Config) { c.NodeID = "no spaces" }},
		{"node_id", func(c *Config) { c.NodeID = "n1@rack" }}, // a device may be called so, a node not
		{"zone", func(c *Config) { c.Zone = "rack 1" }},
		{"zone", func(c *Config) { c.Zone = strings.Repeat("z", 65) }},
		{"data_dir", func(c *Config) { c.DataDir = "" }},
		{"listen.client", func(c *Config) { c.Listen.Client = "7400" }},
		{"listen.peer", func(c *Config) { c.Listen.Peer = "127.0.0.1:http" }},
		{"listen.client: 0.0.0.0:1 is reachable", func(c *Config) { c.Listen.Client = "0.0.0.0:1" }},
		{"listen.peer: :1 is reachable", func(c *Config) { c.Listen.Peer, c.TLS.PeerAuto = ":1", false }},
		{"tls.peer_life", func(c *Config) { c.TLS.PeerLife = time.Second }},
		{"listen.peer: 127.0.0.1:7400 is also used by listen.client", func(c *Config) {
			c.Listen.Client, c.Listen.Peer = "127.0.0.1:7400", "127.0.0.1:7400"
		}},
		{"listen.debug: 127.0.0.1:7401 is also used by listen.peer", func(c *Config) {
			c.Listen.Peer, c.Listen.Debug = "127.0.0.1:7401", "127.0.0.1:7401"
		}},
		{"listen.debug", func(c *Config) { c.Listen.Debug = "10.0.0.1:1"; c.Insecure = true }},
		{"advertise.peer", func(c *Config) { c.Advertise.Peer = "example.org:0" }},
		{"advertise.client", func(c *Config) { c.Advertise.Client = strings.Repeat("a", 255) + ":1" }},
		{"origins: \"example.org\"", func(c *Config) { c.Origins = []string{"https://a.example.org", "example.org"} }},
		{"tls.client_cert", func(c *Config) { c.TLS.ClientCert = "x" }},
		{"tls.peer_cert", func(c *Config) { c.TLS.PeerCert = "x" }},
		{"storage.log", func(c *Config) { c.Storage.Log = "paper" }},
		{"storage.cache_bytes", func(c *Config) { c.Storage.CacheBytes = 1 }},
		{"raft.election_timeout", func(c *Config) { c.Raft.ElectionTimeout = time.Millisecond }},
		{"cluster.groups", func(c *Config) { c.Cluster.Groups = 1025 }},
		{"list_index.nodes", func(c *Config) { c.ListIndex.Nodes = -1 }},
		{"list_index.quiet", func(c *Config) { c.ListIndex.Quiet = 0 }},
		{"cluster.replicas", func(c *Config) { c.Cluster.Replicas = 2 }},
		{"cluster.join_timeout", func(c *Config) { c.Cluster.JoinTimeout = -time.Second }},
		{"memory.limit_bytes", func(c *Config) { c.Memory.LimitBytes = -1 }},
		{"limits.user_connections", func(c *Config) { c.Limits.UserConnections = -1 }},
		{"log.level", func(c *Config) { c.Log.Level = "loud" }},
		{"memory.gc_percent", func(c *Config) { c.Memory.GCPercent = 1 }},
		{"stop_after", func(c *Config) { c.StopAfter = 0 }},
	}
	all := valid(t)
	all.Origins = []string{"*", "https://example.org", "http://[::1]:8080", "HTTPS://Example.org:444"}
	if err := all.Validate(); err != nil {
		t.Fatalf("a valid configuration: %v", err)
	}
	for _, tt := range tests {
		c := valid(t)
		tt.change(&c)
		if err := c.Validate(); err == nil || !strings.Contains(err.Error(), tt.key) {
			t.Errorf("Validate = %v, want an error about %s", err, tt.key)
		}
	}
	all.Storage.Log, all.Cluster.Groups = "", 0
	if err := all.Validate(); !strings.Contains(err.Error(), "storage.log") || !strings.Contains(err.Error(), "cluster.groups") {
		t.Errorf("Validate = %v, want both faults", err)
	}
}

// TestFailedReplicationIsTold: when a part cannot be made, those before it are
// stopped and the reason is given.
func TestFailedReplicationIsTold(t *testing.T) {
	t.Parallel()
	c := valid(t)
	c.Raft.ElectionTimeout = time.Nanosecond // Validate would refuse it
	n := newNode(c, Options{Bootstrap: true}, slog.New(slog.DiscardHandler))
	if err := n.start(t.Context()); err == nil || !strings.Contains(err.Error(), "heartbeat") {
		t.Errorf("start = %v, want an error about the heartbeat", err)
	}
	if err := n.stopParts(t.Context()); err != nil {
		t.Errorf("stop: %v", err)
	}
}

// TestStartsAndStops runs a node in this process, twice on one directory, and
// leaves nothing behind.
func TestStartsAndStops(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"segment", "pebble", "bolt"} {
		t.Run(kind, func(t *testing.T) {
			c := valid(t)
			c.Storage.Log, c.Cluster.Groups, c.Cluster.Replicas = kind, 2, 1
			var cluster string
			for range 2 {
				n := start(t, c)
				if cluster != "" && n.cluster != cluster {
					t.Errorf("the second start is in cluster %s, want %s", n.cluster, cluster)
				}
				cluster = n.cluster
				if _, err := os.Stat(filepath.Join(c.DataDir, RunFile)); err != nil {
					t.Error(err)
				}
				if err := n.Stop(t.Context()); err != nil {
					t.Errorf("stop: %v", err)
				}
				if _, err := os.Stat(filepath.Join(c.DataDir, RunFile)); err == nil {
					t.Error("the run file is left")
				}
			}
			report, err := datadir.Check(t.Context(), store.LocalDisk(), c.DataDir, "", "")
			if err != nil || !report.Sound || len(report.Groups) != 3 {
				t.Errorf("check: %+v, %v", report, err)
			}
			for _, g := range report.Groups {
				if g.Last == 0 {
					t.Errorf("check found no log of group %d", g.Group)
				}
			}
		})
	}
}

// freeAddress is one that the system gives to nobody else while it is not in use.
func freeAddress(t *testing.T) string {
	t.Helper()
	addr, err := launch.FreeAddress("127.0.0.1")
	if err != nil {
		t.Fatal(err)
	}
	return addr
}

func start(t *testing.T, c Config) *Node {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	n, err := New(ctx, c, Options{Bootstrap: true}, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	if err := n.TokenShown(); err != nil {
		t.Fatal(err)
	}
	return n
}

// TestUnfinishedBootstrapGoesOn starts on a directory whose first start ended
// before the cluster was made.
func TestUnfinishedBootstrapGoesOn(t *testing.T) {
	t.Parallel()
	c := valid(t)
	c.Cluster.Replicas = 1
	plan := datadir.Plan{Cluster: "c-planned", Groups: 3, Token: strings.Repeat("t", 32)}
	if err := os.MkdirAll(c.DataDir, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := plan.Write(disk.OS, c.DataDir); err != nil {
		t.Fatal(err)
	}
	n := start(t, c)
	defer func() {
		if err := n.Stop(t.Context()); err != nil {
			t.Error(err)
		}
	}()
	if n.cluster != plan.Cluster || n.JoinToken() != plan.Token || len(n.router.Map().Groups) != 4 {
		t.Errorf("cluster %s with %d groups, want what was planned", n.cluster, len(n.router.Map().Groups))
	}
	if _, unfinished, err := datadir.ReadPlan(disk.OS, c.DataDir); unfinished || err != nil {
		t.Errorf("the plan is still there (%v)", err)
	}
}

// TestCutBootstrapGoesOn starts on directories whose first start ended when a
// group had promised to vote and its log had no entry yet.
func TestCutBootstrapGoesOn(t *testing.T) {
	t.Parallel()
	for cut := range shard.GroupID(2) {
		t.Run(fmt.Sprint(cut), func(t *testing.T) {
			c := valid(t)
			c.Cluster.Groups, c.Cluster.Replicas = 1, 1
			n := opened(t, c)
			if err := n.host.Bootstrap(cut, []raftgroup.Server{{ID: n.self, Voter: true}}); err != nil {
				t.Fatal(err)
			}
			log, err := n.stores.Logs.Group(cut)
			if err == nil {
				err = log.DeleteRange(1, 1)
			}
			if err == nil {
				err = datadir.Plan{Cluster: n.cluster, Groups: 1, Token: strings.Repeat("t", 32)}.Write(disk.OS, c.DataDir)
			}
			if err = errors.Join(err, n.stopParts(t.Context())); err != nil {
				t.Fatal(err)
			}
			n = start(t, c)
			if !n.Ready() {
				t.Error("a group has no leader")
			}
			if err := n.Stop(t.Context()); err != nil {
				t.Error(err)
			}
		})
	}
}

func TestFailedStartLeavesNothing(t *testing.T) {
	t.Parallel()
	c := valid(t)
	_, err := New(t.Context(), c, Options{}, slog.New(slog.DiscardHandler))
	if chat.CodeOf(err) != chat.Invalid || !strings.Contains(err.Error(), "--bootstrap") {
		t.Fatalf("New = %v, want an error that names --bootstrap", err)
	}
	left, err := os.ReadDir(c.DataDir)
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, f := range left {
		names = append(names, f.Name())
	}
	if !slices.Equal(names, []string{"LOCK"}) {
		t.Errorf("left behind: %v", cmp.Diff([]string{"LOCK"}, names))
	}
}
