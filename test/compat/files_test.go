//go:build e2e

package compat

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// refusesFiles checks a cluster below level 3.
func refusesFiles(t *testing.T, c *clustertest.Cluster, n *clustertest.Node) {
	t.Helper()
	const file = "018f3c5e-7b1a-7000-8000-0000000000f1"
	for _, r := range [][3]string{
		{"POST", "/v1/files/tea", "bytes"},
		{"GET", "/v1/files/tea/" + file, ""},
		{"GET", "/v1/conversations/tea/messages?view=files", ""},
		{"POST", "/v1/conversations/tea/messages", `{"attachments":[{"name":"a","file":"` + file + `"}]}`},
	} {
		if status, answer, err := ask(t, c, n, today, r[0], r[1], r[2]); status != http.StatusBadRequest || !strings.Contains(answer, "level 3") {
			t.Errorf("%s %s, asked %s: %d %s %v, want 400 and what helps", r[0], r[1], n.ID, status, answer, err)
		}
	}
	if _, err := os.Stat(filepath.Join(n.Dir, "files")); err == nil {
		t.Errorf("%s has a directory of files", n.ID)
	}
}
