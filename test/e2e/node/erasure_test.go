//go:build e2e

package nodetest

import (
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/internal/testkit/filescan"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// filesWith lists the files of all nodes that have one of the texts.
func filesWith(t *testing.T, c *clustertest.Cluster, texts ...string) (files []string) {
	t.Helper()
	for _, n := range c.Nodes {
		for _, text := range texts {
			found, err := filescan.FilesWith(n.Dir, []byte(text))
			if err != nil {
				t.Fatal(err)
			}
			files = append(files, found...)
		}
	}
	return files
}

// logFiles lists the files of the Raft logs of nodes that run.
func logFiles(t *testing.T, c *clustertest.Cluster) (files []string) {
	t.Helper()
	for _, n := range c.Nodes {
		if n.PID() == 0 {
			continue
		}
		found, err := filepath.Glob(filepath.Join(n.Dir, "log-segments", "*.log"))
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, found...)
	}
	return files
}

// fullReport fails unless every node that runs has answered: one that is late shows neither lag nor erasures.
func fullReport(t *testing.T, c *clustertest.Cluster) (admin.ClusterReport, error) {
	t.Helper()
	r, err := c.Report(t, c.Nodes[0])
	for i, n := range r.Nodes {
		if !n.Reachable && c.Nodes[i].PID() != 0 {
			return r, fmt.Errorf("%s does not answer", n.Node)
		}
	}
	return r, err
}

// awaitPurge waits until all nodes that run have got out of their files what was erased before.
// A node that was away may purge its log before it hears of that, so what counts is a purge
// after it has caught up.
func awaitPurge(t *testing.T, c *clustertest.Cluster) {
	t.Helper()
	clustertest.Until(t, "the nodes have caught up", func() error {
		r, err := fullReport(t, c)
		if err != nil {
			return err
		}
		for _, g := range r.Groups {
			for _, p := range g.Replicas {
				if p.Lag > 0 {
					return fmt.Errorf("%s lacks %d entries of group %d", p.Node, p.Lag, g.Group)
				}
			}
		}
		return nil
	})
	old := logFiles(t, c)
	clustertest.Until(t, "the nodes have purged their files", func() error {
		now := logFiles(t, c)
		if slices.ContainsFunc(old, func(f string) bool { return slices.Contains(now, f) }) {
			return errors.New("there are logs of before")
		}
		r, err := fullReport(t, c)
		if err != nil {
			return err
		}
		for _, n := range r.Nodes {
			if n.Erasures > 0 {
				return fmt.Errorf("%d erasures wait on %s", n.Erasures, n.Node)
			}
		}
		return nil
	})
}

// TestErasedTextIsInNoFile deletes a message and looks for its texts in all that the nodes have
// on disk: rows that are hidden, Raft logs of groups that have nothing else to do, and what is
// left in files that are used again. One node has the texts in tables, for it was stopped
// gracefully. Another one is away until the rest have purged their logs, and needs a snapshot.
func TestErasedTextIsInNoFile(t *testing.T) {
	t.Parallel()
	c := clustertest.Start(t, clustertest.Config{Nodes: 3, Groups: 2, Args: []string{"--storage-erase-within", "5s"}})
	r := newRoom(t, c)
	r.create("tea", "ann", "bob")
	first, second, kept := rand.Text(), rand.Text(), rand.Text()
	sent := r.send(r.running, "tea", "ann", first)
	message := fmt.Sprintf("/v1/conversations/tea/messages/%d", sent.Seq)
	r.must(http.MethodPatch, r.running, message, "ann", map[string]any{"text": second}, nil)
	r.must(http.MethodPost, r.running, "/v1/conversations/tea/messages", "bob", map[string]any{"text": kept, "target": sent.Seq}, nil)
	if code := c.Nodes[2].Stop(t); code != 0 {
		t.Fatalf("n3 ended with %d", code)
	}
	c.Nodes[2].Start(t)
	c.WaitHealthy(t)
	if n := len(filesWith(t, c, first)); n < 3 {
		t.Fatalf("the text of a message is in %d files, want one of each node at least", n)
	}
	c.Nodes[1].Kill(t)
	r.must(http.MethodDelete, r.running, message, "ann", struct{}{}, nil)
	awaitPurge(t, c)
	c.Nodes[1].Start(t)
	c.WaitHealthy(t)
	awaitPurge(t, c)
	for _, file := range filesWith(t, c, first, second) {
		if strings.HasSuffix(file, ".log") {
			t.Fatalf("an erased text is in %s", file)
		}
	}
	clustertest.Until(t, "tables that were merged are removed", func() error {
		if files := filesWith(t, c, first, second); len(files) > 0 {
			return fmt.Errorf("erased texts are in %q", files)
		}
		return nil
	})
	if n := len(filesWith(t, c, kept)); n < 3 {
		t.Errorf("the answer is in %d files", n)
	}
}

// TestKeptTextIsNoticed: the test before has to fail with a binary that keeps the texts.
func TestKeptTextIsNoticed(t *testing.T) {
	t.Parallel()
	cmd := exec.Command(os.Args[0], "-test.run=^TestErasedTextIsInNoFile$")
	cmd.Env = append(os.Environ(), clustertest.BinEnv+"="+clustertest.Sabotaged(t), "CHATNODE_SABOTAGE=keepbody")
	out, err := cmd.CombinedOutput()
	if err == nil || !strings.Contains(string(out), "an erased text is in ") {
		t.Errorf("it ended with %v:\n%s", err, out)
	}
}
