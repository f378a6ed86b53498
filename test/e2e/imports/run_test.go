//go:build e2e

package imports

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"
	"uuid"

	"github.com/chatnode/chatnode/client/backend"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

func TestDryRunPredictsTheImport(t *testing.T) {
	t.Parallel()
	c := connect(t, clustertest.Start(t, clustertest.Config{Nodes: 1, Groups: 1}))
	must(t, c.app.Do(t.Context(), backend.Request{
		Method: http.MethodPost, Path: "/v1/conversations", User: "zoe", Key: uuid.NewV4().String(),
		Body: map[string]string{"conv": "general", "kind": "channel"},
	}, nil))
	files := map[string]string{
		"users.json":              `[{"id":"U1","name":"ann"}]`,
		"channels.json":           `[{"id":"C1","name":"general","members":["U1"]},{"id":"C2","name":"fresh","members":["U1"]}]`,
		"general/2020-09-13.json": `[{"user":"U1","text":"hello","ts":"1600000000.000100"}]`,
	}
	export := folder(t, files)
	dry := c.run(t, 0, "import", "slack", export, "--dry-run")
	contains(t, c.get(t, "zoe", "/v1/conversations/fresh/messages"), "not_found")
	contains(t, c.run(t, 0, "import", "slack", export), strings.TrimPrefix(dry, "Would import:"))
	contains(t, dry, "the ID is in use")
	contains(t, c.run(t, 0, "import", "slack", export, "--dry-run"), "already imported 2 of the 2 conversations")

	files["general/2020-09-14.json"] = `[{"user":"U1","text":"newer","ts":"1600100000.000100"}]`
	contains(t, c.run(t, 0, "import", "slack", folder(t, files), "--dry-run"), "New in this run: 1 message.")
}

// The server limits the concurrent uploads of a user. With large files, an upload that it rejects would run out of retries.
func TestUploadsStayWithinTheLimitOfTheirUser(t *testing.T) {
	t.Parallel()
	const channels, perChannel = 8, 8
	c := connect(t, clustertest.Start(t, clustertest.Config{Nodes: 1, Groups: 1}))
	files := map[string]string{"data/empty.txt": "", "data/full.txt": strings.Repeat("x", 100_000)}
	for n := range channels {
		files["import.jsonl"] += fmt.Sprintf(
			`{"type":"post","post":{"channel":"c%d","user":"ann","create_at":1600000000000,"attachments":[%s{"path":"empty.txt"}]}}`+"\n",
			n, strings.Repeat(`{"path":"full.txt"},`, perChannel-1))
	}
	node, err := url.Parse(c.Nodes[0].URL())
	must(t, err)
	proxy := httputil.NewSingleHostReverseProxy(node)
	proxy.ModifyResponse = func(r *http.Response) error {
		if r.Request.Method == http.MethodPut && r.StatusCode != http.StatusOK {
			t.Errorf("an upload failed with status %d", r.StatusCode)
		}
		return nil
	}
	server := httptest.NewServer(proxy)
	defer server.Close()
	stdout, stderr, _ := clustertest.Run(t, "import", "mattermost", folder(t, files), "--addr", server.URL, "--auth-secret-file", c.SecretFile())
	contains(t, stdout+stderr, fmt.Sprintf("%d  attachments\n", channels*perChannel))
}
