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
	old := releaseAt(t, fsm.Level4)
	c, n := single(t, "segment", old.binary)
	n.Start(t)
	c.WaitHealthy(t)
	first, later := slackExport(t, 0), slackExport(t, 10)
	expect := func(binary, addr, file, prefix, want string) {
		t.Helper()
		stdout, stderr, code := clustertest.RunBinary(t, binary, "import", "slack", file, "--prefix", prefix, "--addr", addr, "--token", c.AdminToken(t))
		if got := fmt.Sprint(stdout, stderr, "exit ", code); !strings.Contains(got, want) {
			t.Errorf("importing with the prefix %s does not print %q:\n%s", prefix, want, got)
		}
	}
	expect(old.binary, n.URL(), first, "complete-", "exit 0")
	expect(old.binary, n.URL(), first, "deleted-", "exit 0")
	expect(old.binary, twoBatchesOnly(t, n), first, "early-", "exit 1")
	expect(old.binary, twoBatchesOnly(t, n), first, "late-", "exit 1")
	expect(old.binary, n.URL(), misdatedExport(t, 1), "future-", "exit 0")
	app, err := backend.New(backend.Config{Addresses: c.Addrs(), Secret: []byte(clustertest.Secret)})
	noError(t, err)
	_, err = app.DeleteConversation(t.Context(), "deleted-channel-0")
	noError(t, err)

	current := clustertest.Binary(t)
	expect(current, n.URL(), first, "early-", "exit 0")
	n.Stop(t)
	n.Binary = now
	n.Start(t)
	expect(current, n.URL(), later, "complete-", "run chatnode upgrade --finalize, and repeat the import\nexit 1")
	raise(t, c)
	expect(current, n.URL(), first, "late-", "exit 0")
	for _, prefix := range []string{"complete-", "early-"} { // the permissions
		expect(current, n.URL(), first, prefix, "New in this run: 1 settings change.")
	}
	for _, prefix := range []string{"complete-", "early-", "late-"} {
		expect(current, n.URL(), first, prefix, "New in this run: no changes")
		expect(current, n.URL(), later, prefix, "New in this run: 10 messages")
	}
	expect(current, n.URL(), later, "deleted-", "1  conversations: deleted here")
	expect(current, n.URL(), misdatedExport(t, 2), "future-", "New in this run: 1 message")
	expect(current, n.URL(), misdatedExport(t, 2), "future-", "New in this run: no changes")
	if info, err := app.Conversation(t.Context(), "late-channel-0"); err != nil || info.MsgNo != 1010 || info.MemberCount != 110 {
		t.Errorf("the finished import has %d messages and %d members: %v", info.MsgNo, info.MemberCount, err)
	}
	n.Stop(t)
	check(t, n)
}

// TestReleasedImportIsCorrected repeats an import of release 0.6.0, which let a guest own a channel, set no permissions, gave group messages
// a title and kept the capitals of reactions.
func TestReleasedImportIsCorrected(t *testing.T) {
	t.Parallel()
	old := releaseAt(t, fsm.Level6)
	c, n := single(t, "segment", old.binary)
	n.Start(t)
	c.WaitHealthy(t)
	file := filepath.Join(t.TempDir(), "import.jsonl")
	noError(t, os.WriteFile(file, []byte(`{"type":"channel","channel":{"team":"t","name":"a","type":"O"}}
			{"type":"user","user":{"username":"gus","roles":"system_guest","teams":[{"name":"t","channels":[{"name":"a"}]}]}}
			{"type":"user","user":{"username":"ann","teams":[{"name":"t","channels":[{"name":"a"}]}]}}
			{"type":"post","post":{"team":"t","channel":"a","user":"ann","message":"hi","create_at":1,"reactions":[{"user":"ann","emoji_name":"Blob"}]}}
			{"type":"direct_post","direct_post":{"channel_members":["ann","gus","gone"],"user":"ann","message":"hi","create_at":1}}`), 0o600))
	expect := func(binary, want string) {
		t.Helper()
		stdout, stderr, code := clustertest.RunBinary(t, binary, "import", "mattermost", file, "--addr", n.URL(), "--token", c.AdminToken(t))
		if code != 0 || !strings.Contains(stdout+stderr, want) {
			t.Errorf("exit code %d, want %q in:\n%s%s", code, want, stdout, stderr)
		}
	}
	expect(old.binary, "")
	expect(clustertest.Binary(t), "New in this run: 2 reaction changes, 2 membership changes, 1 settings change.")
	n.Stop(t)
	n.Binary = now
	n.Start(t)
	expect(clustertest.Binary(t), "require feature level 7")
	raise(t, c)
	expect(clustertest.Binary(t), "New in this run: 2 settings changes.")
	expect(clustertest.Binary(t), "New in this run: no changes")
	expect(old.binary, "2  messages")
	n.Stop(t)
	check(t, n)
}

func slackExport(t *testing.T, added int) string {
	t.Helper()
	f, err := os.Create(filepath.Join(t.TempDir(), "export.zip"))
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
