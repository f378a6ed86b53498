//go:build e2e

package imports

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/bench/exportgen"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// interrupt starts an import, and calls fault while the given batch is on its way to the cluster. It returns the importer's result.
func (c cluster) interrupt(t *testing.T, file string, batch int32, fault func(importer *exec.Cmd)) error {
	t.Helper()
	node, err := url.Parse(c.Nodes[0].URL())
	must(t, err)
	var batches atomic.Int32
	reached, proxy := make(chan error, 2), httputil.NewSingleHostReverseProxy(node)
	proxy.ErrorHandler = func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) }
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/v1/admin/import/") && r.ContentLength > 1000 && batches.Add(1) == batch {
			reached <- nil
		}
		proxy.ServeHTTP(w, r)
	}))
	defer server.Close()
	var output bytes.Buffer
	importer := exec.CommandContext(t.Context(), clustertest.Binary(t), "import", "slack", file, "--addr", server.URL, "--auth-secret-file", c.SecretFile())
	importer.Env, importer.Stdout, importer.Stderr = []string{"HOME=" + t.TempDir()}, &output, &output
	must(t, importer.Start())
	go func() {
		_ = importer.Wait() // the state below includes the exit status
		reached <- fmt.Errorf("the importer ended with %v:\n%s", importer.ProcessState, &output)
	}()
	must(t, <-reached)
	fault(importer)
	return <-reached
}

func TestInterruptedImportEqualsUninterrupted(t *testing.T) {
	t.Parallel()
	const groups, channels, perChannel = 2, 3, 3000
	c := connect(t, clustertest.Start(t, clustertest.Config{Nodes: 3, Groups: groups}))
	var archive bytes.Buffer
	must(t, exportgen.Config{Messages: channels * perChannel, PerChannel: perChannel, Users: 120, Seed: 1}.Slack(&archive))
	file := filepath.Join(folder(t, map[string]string{"export.zip": archive.String()}), "export.zip")
	seed := rand.Uint64()
	t.Logf("seed %d", seed)
	r := rand.New(rand.NewPCG(seed, 0))

	for range 2 {
		t.Log(c.interrupt(t, file, 1+r.Int32N(4), func(importer *exec.Cmd) { must(t, importer.Process.Kill()) }))
	}
	leader := c.Leader(t, shard.GroupID(1+r.IntN(groups)))
	t.Log(c.interrupt(t, file, 1+r.Int32N(3), func(*exec.Cmd) {
		leader.Kill(t)
		leader.Start(t)
	}))
	contains(t, c.run(t, 0, "import", "slack", file), "9000  messages")
	contains(t, c.run(t, 0, "import", "slack", file), "An earlier run had already imported 3 of the 3 conversations")
	c.run(t, 0, "import", "slack", file, "--prefix", "copy-")

	for n := range channels {
		got, messages := c.entries(t, exportgen.Channel(n)), 0
		if diff := cmp.Diff(c.entries(t, "copy-"+exportgen.Channel(n)), got); diff != "" {
			t.Errorf("channel %d (-uninterrupted +interrupted):\n%s", n, diff)
		}
		for _, e := range got {
			if e.Type == "message" && strings.Contains(e.Text, fmt.Sprintf("c%dm", n)) {
				messages++
			}
		}
		if messages != perChannel {
			t.Errorf("channel %d has %d messages, want %d", n, messages, perChannel)
		}
	}
	for _, feed := range []string{c.get(t, "user1", "/v1/feed"), c.get(t, "user119", "/v1/feed")} {
		contains(t, feed, `"channel-0"`)
		if strings.Count(feed, `unread":`) != strings.Count(feed, `unread":0`) || strings.Contains(feed, `"threads"`) {
			t.Errorf("something is unread: %s", feed)
		}
	}
	clustertest.Until(t, "an imported message is found", func() error {
		if found := c.get(t, "user1", "/v1/search?q=c1m1234&conv=channel-1"); !strings.Contains(found, `c1m1234"`) {
			return fmt.Errorf("found %s", found)
		}
		return nil
	})
	contains(t, c.get(t, "user119", "/v1/conversations/channel-1/messages"), "not_found")
	listed := c.get(t, "stranger", "/v1/channels")
	contains(t, listed, `"channel-0"`, `"channel-2"`)
	if strings.Contains(listed, "channel-1") {
		t.Errorf("the directory lists a private channel: %s", listed)
	}
}
