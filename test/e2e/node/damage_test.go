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
