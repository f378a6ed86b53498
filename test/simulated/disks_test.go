package simulated

import (
	"bytes"
	"fmt"
	"io/fs"
	"path"
	"slices"

	"github.com/chatnode/chatnode/internal/testkit/filescan"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/test/sim"
)

// dataDir returns a snapshot of a machine's data directory, or of a directory in it.
func dataDir(m *sim.Machine, dir string) fs.FS {
	return must(fs.Sub(m.Disk().Clone(), path.Join(sim.DataDir, dir)[1:]))
}

func filesWith(dir fs.FS, texts ...string) []string {
	return must(filescan.FindFS(dir, func(b []byte) bool {
		return slices.ContainsFunc(texts, func(text string) bool { return bytes.Contains(b, []byte(text)) })
	}))
}

// awaitPurged waits until no file of a node has any of the texts.
func (c *cluster) awaitPurged(m *sim.Machine, texts ...string) {
	c.t.Helper()
	c.until("the purge on "+m.ID(), func() error {
		if found := filesWith(dataDir(m, ""), texts...); len(found) > 0 {
			return fmt.Errorf("the texts are in %q", found)
		}
		return nil
	})
}

// flip inverts a bit in the fullest file that matches a pattern, at a fraction of its content, and returns the file's path.
func (c *cluster) flip(m *sim.Machine, pattern string, fraction float64) (file string) {
	c.t.Helper()
	dir, used := dataDir(m, ""), 0
	for _, name := range must(fs.Glob(dir, pattern)) {
		if size := len(bytes.TrimRight(must(fs.ReadFile(dir, name)), "\x00")); size > used {
			file, used = path.Join(sim.DataDir, name), size
		}
	}
	if file == "" {
		c.t.Fatalf("%s has no %s", m.ID(), pattern)
	}
	check(c.t, m.Disk().FlipBit(file, 8*int64(float64(used-1)*fraction)))
	return file
}

// stopAndCheck stops nodes, and does what chatnode check does with their directories.
func (c *cluster) stopAndCheck(machines ...*sim.Machine) {
	c.t.Helper()
	for _, m := range machines {
		c.stop(m)
		if report, err := datadir.Check(c.ctx, m.Disk().Store(), sim.DataDir, "", ""); err != nil || !report.Sound {
			c.t.Errorf("the check of %s returned %+v, %v", m.ID(), report, err)
		}
	}
}
