//go:build e2e

package web

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/testkit/releaselist"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

//go:embed testdata/upgrade.js
var upgradeJS string

// TestBrowserStorageSurvivesUpgrade leaves unsent messages, drafts and device keys in a browser with a release, and then replaces
// the server and the client.
func TestBrowserStorageSurvivesUpgrade(t *testing.T) {
	require.Extended(t)
	t.Parallel()
	for _, r := range releaselist.All(t, repository) {
		if fsm.Level(r.Level) < fsm.Level6 {
			continue // the steps below do not fit their web clients
		}
		old := clustertest.Release{Version: r.Version, Commit: r.Commit, Repository: repository}
		t.Run(old.Version, func(t *testing.T) {
			t.Run("web client", func(t *testing.T) { upgradeWebClient(t, old) })
			t.Run("SDK", func(t *testing.T) { upgradeSDK(t, old) })
			if fsm.Level(r.Level) >= fsm.Level8 {
				t.Run("script tag", func(t *testing.T) { upgradeScriptTag(t, old) })
			}
		})
	}
}

// startRelease starts a node of a release. Its next start runs the current version.
func startRelease(t *testing.T, old clustertest.Release, args ...string) (*clustertest.Cluster, *clustertest.Node) {
	t.Helper()
	c := clustertest.New(t, clustertest.Config{Groups: 1, Args: append(privateArgs(), args...)})
	n := c.Add(t)
	n.Binary = old.Build(t, "chatnode", "build", "./cmd/chatnode")
	n.Start(t)
	c.WaitHealthy(t)
	n.Binary = ""
	return c, n
}

// startCurrent starts the current version on a release's data, and finalizes the upgrade. Data from before the previous release is not
// served until then.
func startCurrent(t *testing.T, c *clustertest.Cluster, n *clustertest.Node) {
	t.Helper()
	n.Launch(t)
	clustertest.Until(t, "the upgrade is finalized", func() error {
		if out, errs, code := clustertest.Run(t, "upgrade", "--finalize", "--addr", n.URL(), "--token", c.AdminToken(t)); code != 0 {
			return fmt.Errorf("exit status %d: %s%s", code, out, errs)
		}
		return nil
	})
	n.WaitReady(t)
	c.WaitHealthy(t)
}

func upgradeWebClient(t *testing.T, old clustertest.Release) {
	t.Helper()
	c, node := startRelease(t, old)
	page := open(chromium(t), t, "about:blank", laptop())
	ann, bob := inChromium(page, node.URL()).registered("ann"), newDevice(t, node.URL()).registered("bob")
	run[any](page, upgradeJS+";0")
	ann.do("planPrivate", "Tea at four", "bob")
	ann.do("confirm", "Create group")
	paths := map[string]string{canary: "/c/" + ann.do("shownID"), control: "/c/d~ann~bob"}
	for word, path := range paths {
		ann.do("goTo", path)
		ann.do("write", "first "+word)
		ann.do("reads", "first "+word)
	}
	ann.do("goTo", paths[control]+"/thread/2")
	ann.do("says", ".side .msg", "first")
	ann.do("hold", `"type":"draft"`) // the drafts must come from the browser, not from the server
	ann.do("type", threadBox, "draft in a thread")
	ann.do("stall")
	for word, path := range paths {
		ann.do("goTo", path)
		ann.do("paste", []string{"sent.png"})
		ann.do("write", "photo of "+word)
		ann.do("choose", "first "+word, "Reply")
	}
	node.Kill(t)
	for word, path := range paths {
		ann.do("goTo", path)
		ann.do("write", "unsent "+word)
		ann.do("choose", "first "+word, "Reply")
		ann.do("paste", []string{"attached.png"})
		ann.do("type", talkBox, "draft of "+word)
	}
	stored := map[string]int{"outbox/": 2, "uploads/outbox/": 2, "user/ann/batch/": 2}
	if old.Version == "v0.6.0" { // it keeps messages with unfinished uploads outside the outbox
		stored = map[string]int{"outbox/": 2, "user/ann/batch/": 4}
	}
	ann.do("hasStored", stored)
	page.visit("about:blank")

	startCurrent(t, c, node)
	ann.load(node.URL())
	bob.load(node.URL())
	for word, path := range paths {
		for _, reader := range []device{bob, ann} { // bob is first, because sending must not wait until ann opens the conversation
			reader.do("goTo", path)
			reader.do("reads", "first "+word, "unsent "+word)
			reader.do("seesPictures", "photo of "+word, 1)
		}
		ann.do("holds", "draft of "+word)
		ann.do("says", ".composer .context", "first "+word)
		ann.do("uploaded", 1)
		ann.do("key", talkBox, "Enter")
		bob.do("seesPictures", "draft of "+word, 1)
		if texts := call[[]string](page, "sees", 4, ""); len(texts) != 4 {
			t.Errorf("the conversation has %q, want four messages", texts)
		}
	}
	ann.do("goTo", paths[control]+"/thread/2")
	if got := ann.do("filled", threadBox); got != "draft in a thread" {
		t.Errorf("the thread's draft is %q", got)
	}
	nodesHaveNoCanary(t, c)
}

func upgradeSDK(t *testing.T, old clustertest.Release) {
	t.Helper()
	mux := http.NewServeMux()
	for prefix, tree := range map[string]string{"/old/": old.Tree(t), "/new/": repository} {
		mux.Handle(prefix, http.StripPrefix(prefix, http.FileServer(http.Dir(filepath.Join(tree, "client/ts/dist")))))
	}
	site := httptest.NewServer(mux)
	t.Cleanup(site.Close)
	c, node := startRelease(t, old, "--origins", site.URL)
	ann := open(chromium(t), t, "about:blank", laptop())
	load := func(version string) {
		ann.visit(site.URL + version)
		run[any](ann, upgradeJS+";0")
		call[bool](ann, "startSDK", node.URL(), c.Token(t, "ann"))
	}
	load("/old/")
	call[bool](ann, "leaveUnsent")
	node.Kill(t)
	startCurrent(t, c, node)
	load("/new/")
	want := []string{"first rooibos", "unsent rooibos", "file: leaves", "last rooibos", "first oolong", "unsent oolong", "last oolong", "devices: 1"}
	if got := call[[]string](ann, "readBack"); !slices.Equal(got, want) {
		t.Errorf("after the upgrade the SDK reads %q, want %q", got, want)
	}
}

// upgradeScriptTag leaves a draft in the frame of a released script tag, and keeps the site's page open during the upgrade. The released
// script then loads the current frame.
func upgradeScriptTag(t *testing.T, old clustertest.Release) {
	t.Helper()
	mux := http.NewServeMux()
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	site := strings.Replace(server.URL, "127.0.0.1", "localhost", 1) // another site than the node's
	c, node := startRelease(t, old, "--origins", site)
	nodeURL, token := node.URL(), c.Token(t, "bob")
	mux.HandleFunc("POST /session", func(w http.ResponseWriter, _ *http.Request) {
		_ = json.NewEncoder(w).Encode(map[string]string{"token": token, "conv": "help"})
	})
	mux.HandleFunc("GET /{$}", func(w http.ResponseWriter, _ *http.Request) {
		_, _ = fmt.Fprintf(w, `<!doctype html><html lang="en"><title>Shop</title><link rel="icon" href="data:,">
			<script src="%s/embed.js" data-session="/session" data-title="Support"></script>`, nodeURL)
	})
	dan := program(t, c, "dan")
	defer func() { _ = dan.Close() }()
	_, err := dan.Create(t.Context(), client.Conversation{Conv: "help", Kind: chat.Group, Members: []chat.Change{{User: "bob", Role: chat.Writer}}})
	noError(t, err)

	page := open(fullChromium(t), t, site+"/", laptop())
	bob := page.openChat()
	call[string](bob, "focused", "Message to Support")
	call[bool](bob, "fill", talkBox, "A draft")
	call[bool](bob, "key", talkBox, "Escape")
	page.launcherSays("Open chat")
	sendAs(t, dan, client.Message{Conv: "help", Text: "Are you there?"})
	page.launcherSays("Open chat, 1 unread")
	run[any](page, "chatnode.reset()") // removes the released frame

	node.Stop(t)
	startCurrent(t, c, node)
	bob = page.openChat()
	call[string](bob, "says", ".msg", "Are you there?")
	call[string](bob, "holds", "A draft")
	call[bool](bob, "key", talkBox, "Enter")
	call[string](bob, "says", ".mine", "A draft")
	page.launcherSays("Close chat")
	call[bool](bob, "key", talkBox, "Escape")
	page.launcherSays("Open chat")
	sendAs(t, dan, client.Message{Conv: "help", Text: "Thank you"})
	page.launcherSays("Open chat, 1 unread")
}
