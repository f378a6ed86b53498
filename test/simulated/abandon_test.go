package simulated

import (
	"context"
	"io/fs"
	"log/slog"
	"path"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/node/frontends"
	"github.com/chatnode/chatnode/node/jobs"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/service/files"
	"github.com/chatnode/chatnode/shard/store"
	"github.com/chatnode/chatnode/test/sim"
)

// staysWithTheNode has the entries of a data directory that cluster.abandon must not move, with the reasons.
var staysWithTheNode = map[string]string{
	store.LockFile:   "locks the directory itself",
	files.DefaultDir: "a recovered cluster needs the attachments in the same place",
	"ballast":        "only reserves disk space",
	node.RunFile:     "describes the process, and each start replaces it",

	datadir.StorageKeysFile: "belongs to the node's auth secrets, and opens the secrets in an older backup",
}

// TestAbandonLeavesNothingOfTheCluster runs a node with every feature that writes to the data directory, and then abandons its cluster. Each
// entry must either move, or be listed in staysWithTheNode. A forgotten one would carry the old cluster's state into the new cluster.
func TestAbandonLeavesNothingOfTheCluster(t *testing.T) {
	withBallast := func(_ *sim.Machine, cfg *node.Config) { cfg.Storage.BallastBytes = 1 << 10 }
	simulate(t, sim.Config{Nodes: 1, Frontends: 1, Groups: 1, Configure: withBallast}, func(t *testing.T, c *cluster) {
		m := c.Nodes[0]
		c.create("tea", "ann", "bob")
		c.attach(m, "tea", 100)
		backups := must(backup.Open(t.TempDir(), backup.Options{Note: func(string) {}}))
		defer backups.Close()
		must(backups.Increment(c.ctx, &sim.BackupSource{Cluster: c.Cluster}, func(*backup.Full) {}))
		for _, name := range []string{datadir.SearchDir, datadir.CertificateFile, datadir.BackupsFile, frontends.KeptFile} {
			c.awaitEntry(m, name)
		}
		c.stop(c.Frontends[0], m)
		c.scrubSlowly(m)
		c.start(m)
		m.Kill() // unlike a shutdown, this leaves the entries of a running node

		before := entriesOf(m, "")
		check(t, datadir.Abandon(m.Disk().Store(), sim.DataDir, c.ID(), slog.New(slog.DiscardHandler)))
		moved, stayed := entriesOf(m, datadir.AbandonedDir), entriesOf(m, "")
		t.Logf("moved: %q", moved)
		for _, name := range before {
			if _, stays := staysWithTheNode[name]; !stays && !slices.Contains(moved, name) {
				t.Errorf("%s was not moved: add it to clusterEntries in node/datadir, or to staysWithTheNode if it is valid in any cluster", name)
			}
		}
		for name, reason := range staysWithTheNode {
			if !slices.Contains(stayed, name) {
				t.Errorf("%s is missing, but should stay (%s)", name, reason)
			}
		}
	})
}

func entriesOf(m *sim.Machine, dir string) (names []string) {
	for _, e := range must(fs.ReadDir(dataDir(m, dir), ".")) {
		names = append(names, e.Name())
	}
	return names
}

func (c *cluster) awaitEntry(m *sim.Machine, name string) {
	c.t.Helper()
	c.until("the entry "+name, func() error {
		_, err := m.Disk().Stat(path.Join(sim.DataDir, name))
		return err
	})
}

// scrubSlowly scans the tables of a stopped node on a disk that stalls, because only a pass of several minutes saves its position. Simulating
// a running node for that long would be expensive.
func (c *cluster) scrubSlowly(m *sim.Machine) {
	const stall = 6 * time.Minute
	var stalls atomic.Bool
	m.Disk().TableReadHook = func() {
		if stalls.Swap(false) {
			mono.Sleep(c.ctx, stall)
		}
	}
	stopped := must(datadir.OpenStopped(m.Disk().Store(), sim.DataDir, 1))
	defer func() { check(c.t, stopped.Close()) }()
	ctx, cancel := context.WithCancel(c.ctx)
	var scrubbing sync.WaitGroup
	defer scrubbing.Wait()
	defer cancel()
	scrub := &jobs.Scrub{Every: time.Second, State: stopped.State, Dir: stopped.Dir, Logger: slog.New(slog.DiscardHandler)}
	synctest.Wait() // until the store has done its own reading
	stalls.Store(true)
	scrubbing.Go(func() { scrub.Run(ctx) })
	mono.Sleep(ctx, stall)
	c.awaitEntry(m, datadir.ScrubFile)
}
