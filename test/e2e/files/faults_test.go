//go:build e2e

package files

import (
	"io"
	"path/filepath"
	"sync"

	"github.com/chatnode/chatnode/internal/testkit/filescan"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// killsAtEveryStep kills the node that has the client after each step of one upload, and the client goes on at the next.
func killsAtEveryStep(c caller) {
	f, nodes, turn := newFile("", 2_900_000), c.c.Nodes, 0
	var down *clustertest.Node
	killOwn := func() {
		if down != nil {
			down.Start(c)
		}
		down, turn = nodes[turn%3], turn+1
		down.Kill(c)
		c = c.on(nodes[turn%3])
	}
	c = c.on(nodes[0])
	c.begin(201, f)
	c.uploadTo(f, 1_000_001)

	body, line := io.Pipe()
	req := c.request("PATCH", c.path(f), body, patchAt(1_000_001)...)
	var cutOff sync.WaitGroup
	cutOff.Go(func() { _, _ = try(req) })
	_, _ = line.Write([]byte(f.data[1_000_001:1_600_000])) // the node may have refused it already
	killOwn()
	line.Close()
	cutOff.Wait()
	if at := c.offset(f); at < 1_000_001 {
		c.Errorf("after a kill within a body the upload is at %d", at)
	}

	c.uploadTo(f, 2_000_000)
	killOwn() // one replica is left that has all bytes
	c.equal("the offset after a kill between two bodies", c.offset(f), 2_000_000)
	c.uploadTo(f, len(f.data))
	killOwn()
	c.send(200, f)

	copies := 0
	for _, n := range nodes {
		if n != down {
			n.Kill(c)
		}
	}
	for _, n := range nodes {
		found, err := filescan.FilesWith(filepath.Join(n.Dir, "files"), f.canary())
		if err != nil {
			c.Fatal(err)
		}
		copies += min(len(found), 1)
		n.Launch(c)
	}
	if copies < 2 {
		c.Errorf("an acknowledged file was on %d of 3 disks", copies)
	}
	c.c.WaitHealthy(c)
	c.awaitCopies(f, 1, nodes...)
	for _, n := range nodes {
		c.on(n).reads(f)
	}
}
