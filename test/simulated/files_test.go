package simulated

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/test/sim"
)

// attachment is a file that ann has sent.
type attachment struct{ path, content string }

func (c *cluster) attach(via *sim.Machine, conv chat.ConvID, bytes int) attachment {
	ann, content := c.dial(token("ann"), via), noise(bytes)
	file := must(ann.Upload(c.ctx, client.Upload{Conv: conv, Name: "a", Data: strings.NewReader(content), Size: int64(len(content))}))
	must(ann.Send(c.ctx, client.Message{Conv: conv, Text: "attached", Attachments: []chat.Attachment{file}}))
	return attachment{fmt.Sprintf("/v1/files/%s/%s", conv, file.File), content}
}

func (c *cluster) wantDownload(from *sim.Machine, a attachment) {
	c.t.Helper()
	if status, body, err := c.try(from, token("ann"), "GET", a.path, "", nil); status != http.StatusOK || string(body) != a.content {
		c.t.Fatalf("the download from %s: status %d, %v: %.200s", from.ID(), status, err, body)
	}
}

// awaitCopies waits until each node has the content of an attachment in exactly one file.
func (c *cluster) awaitCopies(a attachment) {
	c.t.Helper()
	for _, m := range c.Nodes {
		c.until("a copy on "+m.ID(), func() error {
			if found := filesWith(dataDir(m, ""), a.content[len(a.content)-32:]); len(found) != 1 {
				return fmt.Errorf("the content is in %q", found)
			}
			return nil
		})
	}
}

// TestFiles has the cases that wait for timeouts. The test of the same name in test/e2e/files has the others.
func TestFiles(t *testing.T) {
	t.Run("cut-off", func(t *testing.T) { simulate(t, sim.Config{Nodes: 3, Frontends: 1, Groups: 2}, cutOffFromTheLeader) })
	t.Run("replacement", func(t *testing.T) { simulate(t, sim.Config{Nodes: 3, Groups: 2}, replacement) })
}

// cutOffFromTheLeader checks that a node does not authorize a download alone. It cannot distinguish stopped peers from unreachable ones,
// which may have removed the member. The same applies to a front-end that reaches only this node and has the file in its cache.
func cutOffFromTheLeader(t *testing.T, c *cluster) {
	t.Helper()
	c.create("tea", "ann", "bob")
	file := c.attach(c.Nodes[0], "tea", 1000)
	c.awaitCopies(file)
	c.wantDownload(c.Frontends[0], file)
	c.Nodes[1].Kill()
	c.Nodes[2].Kill()
	check(t, errors.Join(launch.Together([]*sim.Machine{c.Nodes[0], c.Frontends[0]}, func(via *sim.Machine) error {
		status, _, err := c.try(via, token("ann"), "GET", file.path, "", nil)
		if status != http.StatusServiceUnavailable && status != http.StatusGatewayTimeout {
			return fmt.Errorf("a download from %s without the leader returned %d (%w), want a retryable error", via.ID(), status, err)
		}
		return nil
	})...))
	c.Nodes[1].Start()
	c.Nodes[2].Start()
	c.awaitHealthy()
	c.wantDownload(c.Nodes[0], file)
}

// replacement removes a node, and checks that its successor gets the files.
func replacement(t *testing.T, c *cluster) {
	t.Helper()
	c.create("tea", "ann", "bob")
	file, newcomer := c.attach(c.Nodes[1], "tea", 100_000), c.add()
	c.start(newcomer)
	check(t, c.Remove(c.ctx, c.Nodes[2].ID()))
	c.Nodes = slices.Delete(c.Nodes, 2, 3)
	c.awaitCopies(file)
	c.wantDownload(newcomer, file)
}
