//go:build e2e

package files

import (
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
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

// cutOffFromTheLeader checks that a node does not authorize a download alone. It cannot tell stopped peers from peers that it cannot reach,
// which may have removed the member. The same holds for a front-end that reaches only this node and has the file in its cache.
func cutOffFromTheLeader(c caller) {
	f, nodes := newFile("", 1000), c.c.Nodes
	c = c.on(nodes[0])
	c.post(201, f)
	c.send(200, f)
	c.awaitCopies(f, 1, nodes...)
	front := c.on(c.c.Frontends[0])
	front.reads(f)
	nodes[1].Kill(c)
	nodes[2].Kill(c)
	var downloads sync.WaitGroup
	for _, via := range []caller{c, front} {
		downloads.Go(func() {
			if _, err := try(via.request("GET", c.path(f), nil)); err == nil || !strings.Contains(err.Error(), "status 50") {
				c.Errorf("a download from %s without the leader returned %v, want a retryable error", via.node.ID, err)
			}
		})
	}
	downloads.Wait()
	nodes[1].Launch(c)
	nodes[2].Launch(c)
	c.c.WaitHealthy(c)
	c.reads(f)
}

// replacement takes a node out, and the one that takes its place gets the files.
func replacement(c caller) {
	f, leaving := newFile("", 100_000), c.c.Nodes[2]
	c.post(201, f)
	c.send(200, f)
	newcomer := c.c.Add(c)
	newcomer.Start(c)
	clustertest.Until(c, "the removal", func() error { // it is refused while a node seems to be away
		body := strings.NewReader(`{"node":"` + leaving.ID + `"}`)
		a, err := try(c.as("").request("POST", "/v1/admin/remove", body, "Authorization: Bearer "+c.c.AdminToken(c)))
		if err == nil && a.status != http.StatusAccepted && a.status != http.StatusNotFound {
			err = fmt.Errorf("status %d: %s", a.status, a.body)
		}
		return err
	})
	clustertest.Until(c, "a cluster without "+leaving.ID, func() error {
		report, err := c.c.Report(c, newcomer)
		for _, n := range report.Nodes {
			if string(n.Node) == leaving.ID {
				return fmt.Errorf("it has %d replicas", n.Replicas)
			}
		}
		return err
	})
	c.awaitCopies(f, 1, slices.DeleteFunc(slices.Clone(c.c.Nodes), func(n *clustertest.Node) bool { return n == leaving })...)
	c.on(newcomer).reads(f)
}
