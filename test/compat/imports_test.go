//go:build e2e

package compat

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/chatnode/chatnode/bench/exportgen"
	"github.com/chatnode/chatnode/client/backend"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// TestReleasedImportsContinue finishes and extends imports that a released binary has begun or completed.
func TestReleasedImportsContinue(t *testing.T) {
	t.Parallel()
	expectOf := func(c *clustertest.Cluster, binary, addr, file, prefix, want string) {
		t.Helper()
		stdout, stderr, code := clustertest.RunBinary(t, binary, "import", "slack", file, "--prefix", prefix, "--addr", addr, "--token", c.AdminToken(t))
		if got := fmt.Sprint(stdout, stderr, "exit ", code); !strings.Contains(got, want) {
			t.Errorf("importing with the prefix %s does not print %q:\n%s", prefix, want, got)
		}
	}
	c, n, dir := upgradedNode(t, fsm.Level4, "imports", func(c *clustertest.Cluster, n *clustertest.Node, dir string) {
		n.Start(t)
		c.WaitHealthy(t)
		first := slackExport(t, filepath.Join(dir, "first.zip"), 0)
		slackExport(t, filepath.Join(dir, "later.zip"), 10)
		expectOf(c, n.Binary, n.URL(), first, "complete-", "exit 0")
		expectOf(c, n.Binary, n.URL(), first, "deleted-", "exit 0")
		expectOf(c, n.Binary, twoBatchesOnly(t, n), first, "late-", "exit 1")
		expectOf(c, n.Binary, n.URL(), misdatedExport(t, 1), "future-", "exit 0")
		_, err := application(t, c).DeleteConversation(t.Context(), "deleted-channel-0")
		noError(t, err)
	})
	first, later := filepath.Join(dir, "first.zip"), filepath.Join(dir, "later.zip")
	expect := func(file, prefix, want string) {
		t.Helper()
		expectOf(c, clustertest.Binary(t), n.URL(), file, prefix, want)
	}
	expect(first, "late-", "exit 0")
	expect(first, "complete-", "New in this run: 1 settings change.") // the permissions
	for _, prefix := range []string{"complete-", "late-"} {
		expect(first, prefix, "New in this run: no changes")
		expect(later, prefix, "New in this run: 10 messages")
	}
	expect(later, "deleted-", "1  conversations: deleted here")
	expect(misdatedExport(t, 2), "future-", "New in this run: 1 message")
	expect(misdatedExport(t, 2), "future-", "New in this run: no changes")
	if info, err := application(t, c).Conversation(t.Context(), "late-channel-0"); err != nil || info.MsgNo != 1010 || info.MemberCount != 110 {
		t.Errorf("the finished import has %d messages and %d members: %v", info.MsgNo, info.MemberCount, err)
	}
	n.Stop(t)
	check(t, n)
}

// TestReleasedImportIsCorrected repeats an import of release 0.6.0, which let a guest own a channel, set no permissions, gave group messages
// a title and kept the capitals of reactions.
func TestReleasedImportIsCorrected(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "import.jsonl")
	noError(t, os.WriteFile(file, []byte(`{"type":"channel","channel":{"team":"t","name":"a","type":"O"}}
			{"type":"user","user":{"username":"gus","roles":"system_guest","teams":[{"name":"t","channels":[{"name":"a"}]}]}}
			{"type":"user","user":{"username":"ann","teams":[{"name":"t","channels":[{"name":"a"}]}]}}
			{"type":"post","post":{"team":"t","channel":"a","user":"ann","message":"hi","create_at":1,"reactions":[{"user":"ann","emoji_name":"Blob"}]}}
			{"type":"direct_post","direct_post":{"channel_members":["ann","gus","gone"],"user":"ann","message":"hi","create_at":1}}`), 0o600))
	run := func(c *clustertest.Cluster, n *clustertest.Node) string {
		return command(t, n, "import", "mattermost", file, "--addr", n.URL(), "--token", c.AdminToken(t))
	}
	c, n, _ := upgradedNode(t, fsm.Level6, "import", func(c *clustertest.Cluster, n *clustertest.Node, _ string) {
		n.Start(t)
		c.WaitHealthy(t)
		run(c, n)
	})
	for _, want := range []string{"2 reaction changes, 2 membership changes, 2 settings changes.", "no changes"} {
		if got := run(c, n); !strings.Contains(got, "New in this run: "+want) {
			t.Errorf("want %q in:\n%s", want, got)
		}
	}
	n.Stop(t)
	check(t, n)
}

func application(t *testing.T, c *clustertest.Cluster) *backend.Client {
	t.Helper()
	app, err := backend.New(backend.Config{Addresses: c.Addrs(), Secret: []byte(clustertest.Secret)})
	noError(t, err)
	return app
}

func slackExport(t *testing.T, path string, added int) string {
	t.Helper()
	f, err := os.Create(path)
	noError(t, err)
	defer f.Close()
	noError(t, exportgen.Config{Messages: 1000, PerChannel: 1000, Users: 110, Added: added}.Slack(f))
	return f.Name()
}

// misdatedExport returns an export with a message from the year 2200, and the given number of others.
func misdatedExport(t *testing.T, others int) string {
	t.Helper()
	messages := []string{`{"ts":"7258118400.000000","user":"U9","text":"from the future"}`}
	for i := range others {
		messages = append(messages, fmt.Sprintf(`{"ts":"%d.000000","user":"U9","text":"hello"}`, 1_600_000_000+i))
	}
	name := filepath.Join(t.TempDir(), "misdated.json")
	noError(t, os.WriteFile(name, []byte("["+strings.Join(messages, ",")+"]"), 0o600))
	return name
}

// twoBatchesOnly returns the address of a proxy that interrupts an import.
func twoBatchesOnly(t *testing.T, n *clustertest.Node) string {
	t.Helper()
	node, err := url.Parse(n.URL())
	noError(t, err)
	var batches atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/v1/admin/import/") && batches.Add(1) > 2 {
			http.Error(w, `{"type":"error","code":"invalid","message":"interrupted"}`, http.StatusBadRequest)
			return
		}
		httputil.NewSingleHostReverseProxy(node).ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	return server.URL
}
