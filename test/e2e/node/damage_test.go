//go:build e2e

package nodetest

import (
	"bytes"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// withHistory starts a cluster of one group whose conversation "tea" fills several blocks of a table.
func withHistory(t *testing.T, nodes int, args ...string) (c *clustertest.Cluster, r *room, texts []string) {
	t.Helper()
	c = clustertest.Start(t, clustertest.Config{Nodes: nodes, Groups: 1, Args: args})
	r = newRoom(t, c)
	r.create("tea", "ann")
	for range 60 {
		noise := make([]byte, 6000)
		_, _ = rand.Read(noise) // never fails
		texts = append(texts, base64.StdEncoding.EncodeToString(noise))
		r.send(r.running, "tea", "ann", texts[len(texts)-1])
	}
	for _, n := range c.Nodes {
		r.must(http.MethodGet, on(n), "/v1/conversations/tea?consistency=stale&min_seq=61", "ann", nil, nil)
	}
	return c, r, texts
}

// flip inverts a byte in the fullest file of a pattern, at a share of its content, and gives the file.
func flip(t *testing.T, n *clustertest.Node, pattern string, share float64) (file string) {
	t.Helper()
	files, _ := filepath.Glob(filepath.Join(n.Dir, pattern))
	var content []byte
	used := 0
	for _, f := range files {
		b, err := os.ReadFile(f)
		if err != nil {
			t.Fatal(err)
		}
		if size := len(bytes.TrimRight(b, "\x00")); size > used {
			file, content, used = f, b, size
		}
	}
	if file == "" {
		t.Fatalf("%s has no %s", n.ID, pattern)
	}
	content[int(float64(used-1)*share)] ^= 0xff
	if err := os.WriteFile(file, content, 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// awaitRepair waits until n has been copied anew, and verifies what it has then.
func awaitRepair(t *testing.T, r *room, n *clustertest.Node, want []string) {
	t.Helper()
	clustertest.Until(t, "the repair", func() error {
		if !strings.Contains(n.Log(), "re-replicated") {
			return errors.New(n.Tail(10))
		}
		return nil
	})
	r.c.WaitHealthy(t)
	want = append(want, "after the repair")
	last := r.send(on(n), "tea", "ann", "after the repair").Seq
	r.must(http.MethodGet, on(n), fmt.Sprintf("/v1/conversations/tea?consistency=stale&min_seq=%d", last), "ann", nil, nil)
	if got := r.texts(n, "tea", "ann"); !slices.Equal(got, want) {
		t.Errorf("the %d messages after the repair are not the %d that were sent", len(got), len(want))
	}
	for _, n := range r.c.Nodes {
		n.Stop(t)
	}
	if out, errs, code := clustertest.Run(t, "check", n.Dir); code != 0 {
		t.Errorf("check after the repair: code %d: %s%s", code, out, errs)
	}
}

func TestDamagedFileIsRepaired(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name, pattern string
		share         float64
	}{
		{"newest entries, met by applying", "state/*.sst", 0.9},
		{"footer of a table", "state/*.sst", 1},
		{"manifest", "state/MANIFEST-*", 0.1},
		{"log", "log-segments/*.log", 0.5},
		{"promises", "promises", 0.5},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			c, r, texts := withHistory(t, 3)
			n := c.Nodes[1]
			n.Stop(t)
			flip(t, n, tt.pattern, tt.share)
			r.send(r.running, "tea", "ann", "meanwhile")
			n.Start(t)
			awaitRepair(t, r, n, append(texts, "meanwhile"))
		})
	}
}

// TestDamagedLeader: readers get their page from another replica, and the damaged one is kept for as
// long as the group needs its vote.
func TestDamagedLeader(t *testing.T) {
	t.Parallel()
	c, r, texts := withHistory(t, 3)
	sound, damaged, away := c.Nodes[0], c.Nodes[1], c.Nodes[2]
	damaged.Stop(t)
	file := flip(t, damaged, "state/*.sst", 0.4)
	damaged.Start(t, "--search-index=false") // which would find the damage before a reader does
	c.WaitHealthy(t)
	away.Stop(t)
	clustertest.Until(t, "the transfer", func() error {
		if out, code := operate(t, c, sound, "transfer", "1", damaged.ID); code != 0 {
			return errors.New(out)
		}
		return nil
	})

	for _, level := range []string{"linearizable", "stale"} {
		clustertest.Until(t, "a "+level+" read", func() error {
			status, body, err := r.try(http.MethodGet, damaged, "/v1/conversations/tea/entries?after=0&consistency="+level, "ann", "", nil)
			if status == http.StatusGatewayTimeout { // Pebble first searches the block for a flipped bit, which is slow on a busy machine
				return errors.New(string(body))
			}
			if status != http.StatusOK {
				t.Fatalf("a %s read: status %d, %v: %s", level, status, err, body)
			}
			return nil
		})
	}
	clustertest.Until(t, "a degraded status with the file's name", func() error { // it is down while the leadership goes on
		report, err := c.Report(t, sound)
		if err == nil && (report.Health != admin.Degraded || !strings.Contains(strings.Join(report.Reasons, "\n"), file)) {
			err = fmt.Errorf("it is %s for %q", report.Health, report.Reasons)
		}
		return err
	})
	r.send(r.running, "tea", "ann", "meanwhile")
	if _, err := os.Stat(file); err != nil {
		t.Errorf("the replica was given up while a node was away: %v", err)
	}

	away.Start(t)
	awaitRepair(t, r, damaged, append(texts, "meanwhile"))
}

func TestLastCopyIsKept(t *testing.T) {
	t.Parallel()
	for _, nodes := range []int{1, 3} {
		t.Run(fmt.Sprintf("of %d", nodes), func(t *testing.T) {
			t.Parallel()
			c, _, _ := withHistory(t, nodes)
			for _, n := range c.Nodes {
				n.Kill(t)
			}
			n := c.Nodes[0]
			file := flip(t, n, "log-segments/*.log", 0.5)
			n.Launch(t, "--join-timeout=1s")
			code := n.Wait(t)
			lines := strings.Split(strings.TrimSpace(n.Log()), "\n")
			if last := lines[len(lines)-1]; code != 1 || !strings.Contains(last, filepath.Base(file)) || !strings.Contains(last, "keep this directory") {
				t.Errorf("ended with %d and %q, want 1 with the file's name and advice", code, last)
			}
			if _, err := os.Stat(file); err != nil {
				t.Error(err)
			}
		})
	}
}
