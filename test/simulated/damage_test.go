package simulated

import (
	"crypto/rand"
	"encoding/base64"
	"fmt"
	mathrand "math/rand/v2"
	"net/http"
	"path"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/test/sim"
)

// noise returns an incompressible text.
func noise(bytes int) string {
	b := make([]byte, bytes)
	rand.Read(b)
	return base64.StdEncoding.EncodeToString(b)
}

// writeHistory creates the conversation "tea", which fills several blocks of a table.
func (c *cluster) writeHistory() (texts []string) {
	c.t.Helper()
	c.create("tea", "ann")
	for i := range 60 {
		texts = append(texts, noise(6000))
		c.send(nil, "tea", "ann", texts[i])
	}
	for _, m := range c.Nodes {
		c.call(m, "ann", "GET", "/v1/conversations/tea?consistency=stale&min_seq=61", nil, nil)
	}
	return texts
}

// awaitRepair waits until a node has been replicated again, and verifies its data.
func (c *cluster) awaitRepair(m *sim.Machine, want []string) {
	c.t.Helper()
	c.until("the repair", func() error { return contains(c.log(m), "re-replicated") })
	c.awaitHealthy()
	last := c.send(m, "tea", "ann", "after the repair").Seq
	c.call(m, "ann", "GET", fmt.Sprintf("/v1/conversations/tea?consistency=stale&min_seq=%d", last), nil, nil)
	c.wantTexts(m, "tea", append(want, "after the repair")...)
	c.stopAndCheck(m)
}

func TestDamagedFileIsRepaired(t *testing.T) {
	for _, tt := range []struct {
		name, pattern string
		fraction      float64
	}{
		{"newest entries, met by applying", "state/*.sst", 0.9},
		{"footer of a table", "state/*.sst", 1},
		{"manifest", "state/MANIFEST-*", 0.1},
		{"log", "log-segments/*.log", 0.5},
		{"promises", "promises", 0.5},
	} {
		t.Run(tt.name, func(t *testing.T) {
			simulate(t, sim.Config{Nodes: 3, Groups: 1}, func(_ *testing.T, c *cluster) {
				texts, m := c.writeHistory(), c.Nodes[1]
				c.stop(m)
				c.flip(m, tt.pattern, tt.fraction)
				c.send(nil, "tea", "ann", "meanwhile")
				c.start(m)
				c.awaitRepair(m, append(texts, "meanwhile"))
			})
		})
	}
}

// The damaged node's map still lists a replica that has been removed since, and which would be needed for a majority of four.
func TestRepairWithAnOutdatedMap(t *testing.T) {
	simulate(t, sim.Config{Nodes: 3, Groups: 1}, func(t *testing.T, c *cluster) {
		texts, m := c.writeHistory(), c.Nodes[1]
		c.stop(m)
		old := must(datadir.ReadMap(m.Disk(), sim.DataDir))
		old.Epoch--
		old.Nodes = append(old.Nodes, shard.Node{ID: "n9", Client: "127.76.0.9:7400", Peer: "127.76.0.9:7401", State: shard.Leaving})
		old.Groups[1].Replicas = append(old.Groups[1].Replicas, "n9")
		check(t, datadir.WriteMap(m.Disk(), sim.DataDir, old))
		c.flip(m, "log-segments/*.log", 0.5)
		c.start(m)
		c.awaitRepair(m, texts)
	})
}

func TestRepairNeedsNoIntactCertificate(t *testing.T) {
	for _, pattern := range []string{"promises", "state/MANIFEST-*"} { // a start reads one before the auth secret, and one after it
		simulate(t, sim.Config{Nodes: 3, Groups: 1}, func(_ *testing.T, c *cluster) {
			texts, m := c.writeHistory(), c.Nodes[1]
			c.stop(m)
			c.flip(m, pattern, 0.1)
			c.flip(m, "peer.pem", 0)
			c.start(m)
			c.awaitRepair(m, texts)
		})
	}
}

// Without its map, a node does not know the feature level, and would reject requests permanently or skip checks.
func TestNodeWithoutAMapServesNoClients(t *testing.T) {
	withoutTLS := func(_ *sim.Machine, cfg *node.Config) { cfg.TLS.PeerAuto = false } // which would flush the meta group's state
	simulate(t, sim.Config{Nodes: 3, Groups: 1, Configure: withoutTLS}, func(t *testing.T, c *cluster) {
		texts, m := c.writeHistory(), c.Nodes[1]
		for _, each := range c.Nodes {
			each.Kill()
		}
		c.flip(m, "map", 0.5)
		process := m.Start()
		c.until("the reason", func() error {
			_, err := c.report(m)
			return contains(fmt.Sprint(err), "has lost its placement map")
		})
		c.Nodes[0].Start()
		c.start(c.Nodes[2])
		check(t, process.AwaitReady(c.ctx))
		c.wantTexts(m, "tea", texts...)
	})
}

func TestDamagedPebbleLog(t *testing.T) {
	configure := func(_ *sim.Machine, cfg *node.Config) { cfg.Storage.Log = "pebble" }
	simulate(t, sim.Config{Nodes: 3, Groups: 1, Configure: configure}, func(_ *testing.T, c *cluster) {
		texts, m := c.writeHistory(), c.Nodes[1]
		c.stop(m)
		c.flip(m, "log-pebble/*.log", 0.5)
		c.start(m)
		c.awaitRepair(m, texts)
	})
}

// TestDamagedLeader checks that readers get their page from another replica, and that the damaged one is kept while its vote is needed.
func TestDamagedLeader(t *testing.T) {
	index := true
	configure := func(_ *sim.Machine, cfg *node.Config) { cfg.Search.Index = index }
	simulate(t, sim.Config{Nodes: 3, Groups: 1, Configure: configure}, func(t *testing.T, c *cluster) {
		texts, sound, damaged, away := c.writeHistory(), c.Nodes[0], c.Nodes[1], c.Nodes[2]
		c.stop(damaged)
		file := c.flip(damaged, "state/*.sst", 0.4)
		index = false // the indexer would find the damage before a reader does
		c.start(damaged)
		index = true
		c.awaitHealthy()
		c.stop(away)
		c.until("the transfer", func() error { return c.Transfer(c.ctx, 1, damaged.ID()) })

		for _, level := range []string{"linearizable", "stale"} {
			status, body, err := c.try(damaged, token("ann"), "GET", "/v1/conversations/tea/entries?after=0&consistency="+level, "", nil)
			if status != http.StatusOK {
				t.Fatalf("a %s read: status %d, %v: %s", level, status, err, body)
			}
		}
		c.awaitDegraded(sound, file)
		c.send(nil, "tea", "ann", "meanwhile")
		if _, err := damaged.Disk().Stat(file); err != nil {
			t.Errorf("the replica was discarded while a node was down: %v", err)
		}
		c.start(away)
		c.awaitRepair(damaged, append(texts, "meanwhile"))
	})
}

func TestLastCopyIsKept(t *testing.T) {
	for _, nodes := range []int{1, 3} {
		t.Run(fmt.Sprintf("of %d", nodes), func(t *testing.T) {
			simulate(t, sim.Config{Nodes: nodes, Groups: 1}, func(t *testing.T, c *cluster) {
				c.writeHistory()
				for _, m := range c.Nodes {
					m.Kill()
				}
				m := c.Nodes[0]
				file := c.flip(m, "log-segments/*.log", 0.5)
				c.wantFailure(m, path.Base(file), "keep this directory")
				_, err := m.Disk().Stat(file)
				check(t, err)
			})
		})
	}
}

// TestDamagedSmallFiles checks that a node restores the files that identify it without the help of other nodes.
func TestDamagedSmallFiles(t *testing.T) {
	simulate(t, sim.Config{Nodes: 1, Groups: 1}, func(t *testing.T, c *cluster) {
		m := c.Nodes[0]
		c.create("tea", "ann")
		c.send(m, "tea", "ann", "before")
		c.stop(m)
		for _, pattern := range []string{"identity", "incarnation", "map", "peer.pem", "state/OPTIONS-*"} {
			c.flip(m, pattern, 0.5)
		}
		c.start(m)
		c.send(m, "tea", "ann", "after")
		c.wantTexts(m, "tea", "before", "after")
		if got := strings.Count(c.log(m), "restored from its copy"); got != 2 {
			t.Errorf("the log names %d restored files, want 2", got)
		}
	})
}

// TestNewDirectoriesSurviveAPowerLoss loses everything that a first start has not synced.
func TestNewDirectoriesSurviveAPowerLoss(t *testing.T) {
	for name, filesDir := range map[string]string{"data directory": "", "attachment directory": "/mnt/large/attachments"} {
		t.Run(name, func(t *testing.T) {
			configure := func(_ *sim.Machine, cfg *node.Config) { cfg.Files.Dir = filesDir }
			simulate(t, sim.Config{Nodes: 1, Groups: 1, Configure: configure}, func(t *testing.T, c *cluster) {
				m := c.Nodes[0]
				c.create("tea", "ann")
				file := c.attach(m, "tea", 100)
				m.LosePower(mathrand.New(mathrand.NewPCG(0, 0)), 0)
				if filesDir != "" {
					owner, err := disk.ReadFile(m.Disk(), filesDir+"/OWNER")
					check(t, err)
					check(t, contains(string(owner), " n1\n"))
				}
				c.start(m)
				c.wantTexts(m, "tea", "attached")
				c.wantDownload(m, file)
			})
		})
	}
}

// TestFullLeaderHandsOver transfers the leadership to a node whose disk is below its reserve. Writes must resume without an operator.
func TestFullLeaderHandsOver(t *testing.T) {
	simulate(t, sim.Config{Nodes: 3, Groups: 1}, func(_ *testing.T, c *cluster) {
		full := c.Nodes[2]
		c.create("tea", "ann", "bob")
		c.stop(full)
		full.Disk().SetFree(node.Default().Storage.ReserveBytes / 2)
		c.start(full)
		c.until("the full node leads", func() error { return c.Transfer(c.ctx, 1, full.ID()) })
		c.until("another node leads", func() error {
			if c.leader(1) == full {
				return fmt.Errorf("%s still does", full.ID())
			}
			return nil
		})
		c.send(full, "tea", "ann", "hello")
	})
}
