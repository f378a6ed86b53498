//go:build e2e

package nodetest

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/internal/testkit/fault"
	"github.com/chatnode/chatnode/internal/testkit/fault/clock"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

const twoYears = 730 * 24 * time.Hour

// withRetention starts a cluster whose retention job runs every second. The conversation "tea" keeps its message for 90 days.
func withRetention(t *testing.T, nodes int) (*clustertest.Cluster, *room) {
	t.Helper()
	if fault.Need(fault.Clocks) != "" || !clock.Supported {
		require.Missing(t, "root on Linux amd64, to shift the clock of a process")
	}
	c := clustertest.Start(t, clustertest.Config{Nodes: nodes, Groups: 1, Args: []string{"--storage-erase-within", "4s"}})
	r := newRoom(t, c)
	r.create("tea", "ann")
	r.must(http.MethodPatch, r.running, "/v1/conversations/tea", "ann", map[string]any{"retention_ms": 90 * 24 * time.Hour.Milliseconds()}, nil)
	r.send(r.running, "tea", "ann", "keep me")
	return c, r
}

// commandAt runs the CLI, which takes the time for its tokens from the node.
func commandAt(t *testing.T, c *clustertest.Cluster, n *clustertest.Node, args ...string) func() (string, int) {
	t.Helper()
	return func() (string, int) {
		out, errs, code := clustertest.Run(t, append(args, "--addr", n.Client, "--auth-secret-file", c.SecretFile())...)
		return out + errs, code
	}
}

func awaitOutput(t *testing.T, command func() (string, int), want ...string) {
	t.Helper()
	clustertest.Until(t, fmt.Sprintf("the output has %q", want), func() error {
		if out, _ := command(); slices.ContainsFunc(want, func(s string) bool { return !strings.Contains(out, s) }) {
			return fmt.Errorf("it is:\n%s", out)
		}
		return nil
	})
}

// wantRightTime sends a message through n with a token and an ID that carry the true time.
func (r *room) wantRightTime(n *clustertest.Node) {
	r.t.Helper()
	sent := r.send(on(n), "tea", "ann", "now")
	resp, err := r.http.Get(n.URL() + "/healthz")
	if err != nil {
		r.t.Fatal(err)
	}
	defer resp.Body.Close()
	date, _ := http.ParseTime(resp.Header.Get("Date"))
	if stamp := time.UnixMilli(sent.Time); time.Since(stamp).Abs() > time.Minute || time.Since(date).Abs() > time.Minute {
		r.t.Errorf("through %s, a message got the time %v, and the Date header is %v", n.ID, stamp, date)
	}
	if texts := r.texts(n, "tea", "ann"); texts[0] != "keep me" {
		r.t.Errorf("the messages are %q", texts)
	}
}

func TestWrongClockIsIgnored(t *testing.T) {
	t.Parallel()
	c, r := withRetention(t, 3)
	frontend := c.AddFrontend(t)
	frontend.Start(t)
	for wrong, text := range map[time.Duration]string{twoYears: " is 730 days ahead of", -twoYears: " is 730 days behind"} {
		leader := c.Leader(t, 1)
		leader.SetClock(t, wrong)
		frontend.SetClock(t, wrong)
		r.wantRightTime(leader)
		r.wantRightTime(frontend)
		awaitOutput(t, commandAt(t, c, leader, "status"), "degraded", "node "+leader.ID+text, "front-end "+frontend.ID+text)
		clustertest.Until(t, "another node leads", func() error {
			if c.Leader(t, 1) == leader {
				return fmt.Errorf("%s still does", leader.ID)
			}
			return nil
		})
		metrics, err := c.Get("http://"+leader.Debug+"/metrics", "")
		if !strings.Contains(string(metrics), "\nchatnode_clock_offset_seconds "+fmt.Sprint(wrong.Seconds())[:4]) {
			t.Errorf("the metrics do not show the offset: %v", err)
		}

		leader.Kill(t) // by its own clock, all certificates have expired or lie in the future
		leader.Start(t)
		r.wantRightTime(leader)
		leader.SetClock(t, 0)
		frontend.SetClock(t, 0)
		c.WaitHealthy(t)
	}
}

func TestSingleNodePostponesDeletions(t *testing.T) {
	t.Parallel()
	c, r := withRetention(t, 1)
	n := c.Nodes[0]
	r.create("brief", "ann")
	r.send(on(n), "brief", "ann", "due by either time")
	n.SetClock(t, twoYears)
	awaitOutput(t, commandAt(t, c, n, "status"), "degraded", "the time jumped 730 days ahead", "postponed for 24 hours")
	awaitSaid(t, commandAt(t, c, n, "conversation", "update", "brief", "--retention", "1s", "--yes", "--user", "ann"), 0, "")
	clustertest.Until(t, "the retention job has run", func() error {
		if out, code := commandAt(t, c, n, "tail", "brief", "--user", "ann")(); code != 0 || strings.Contains(out, "due by either time") {
			return fmt.Errorf("the history is:\n%s", out)
		}
		return nil
	})
	n.Kill(t)
	n.Start(t)
	awaitOutput(t, commandAt(t, c, n, "status"), "degraded", "the time jumped 730 days ahead")
	awaitSaid(t, commandAt(t, c, n, "send", "tea", "from the future", "--user", "ann"), 0, "")
	n.SetClock(t, 0)
	c.WaitHealthy(t)
	r.send(on(n), "tea", "ann", "usable again")
	if texts := r.texts(n, "tea", "ann"); !slices.Equal(texts, []string{"keep me", "from the future", "usable again"}) {
		t.Errorf("the messages are %q", texts)
	}
}

// startCommand runs the CLI until the test ends. The returned function reads its output.
func startCommand(t *testing.T, c *clustertest.Cluster, args ...string) func() (string, int) {
	t.Helper()
	home := t.TempDir()
	out, err := os.Create(filepath.Join(home, "output"))
	if err != nil {
		t.Fatal(err)
	}
	defer out.Close()
	cmd := exec.CommandContext(t.Context(), clustertest.Binary(t), append(args, "--addr", c.Nodes[0].Client, "--auth-secret-file", c.SecretFile())...)
	cmd.Env, cmd.Stdout, cmd.Stderr = []string{"HOME=" + home}, out, out
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() })
	return func() (string, int) {
		text, _ := os.ReadFile(out.Name())
		return string(text), 0
	}
}

func TestFollowingCommandsSurviveAClockJump(t *testing.T) {
	t.Parallel()
	c, _ := withRetention(t, 1)
	n, cursor := c.Nodes[0], filepath.Join(t.TempDir(), "cursor")
	awaitSaid(t, commandAt(t, c, n, "cluster", "changes", "enable"), 0, "")
	awaitSaid(t, commandAt(t, c, n, "cluster", "changes", "--cursor-file", cursor), 0, "")
	changes := startCommand(t, c, "cluster", "changes", "--follow", "--cursor-file", cursor)
	backup := startCommand(t, c, "backup", t.TempDir(), "--follow", "--json", "--every", "1s")
	for i, wrong := range []time.Duration{0, twoYears, 0} {
		n.SetClock(t, wrong)
		for j := range 2 { // the first message may complete a request that began before the jump
			text := fmt.Sprint("message ", i, j)
			awaitSaid(t, commandAt(t, c, n, "send", "tea", text, "--user", "ann"), 0, "")
			awaitOutput(t, changes, text)
		}
		clustertest.Until(t, "the backup has resumed with a full backup", func() error {
			if out, _ := backup(); strings.Count(out, "writing incremental backups") <= i || strings.Count(out, `"stored_bytes"`) <= i {
				return fmt.Errorf("its output is:\n%s", out)
			}
			return nil
		})
	}
}
