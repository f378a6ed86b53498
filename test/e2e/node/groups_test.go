//go:build e2e

package nodetest

import (
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// TestMostGroups serves, crashes, backs up and restores a cluster with the maximum number of Raft groups. It does not run in parallel, because
// its thousands of disk syncs would slow down the other tests.
func TestMostGroups(t *testing.T) {
	require.Extended(t)
	began := time.Now()
	done := func(step string) {
		t.Logf("%s: %v", step, time.Since(began).Round(10*time.Millisecond))
		began = time.Now()
	}
	run := func(args ...string) string {
		// A restore of this many groups takes minutes while the tests of other packages use the disk.
		out, errs, code := clustertest.RunWithin(t, 10*time.Minute, clustertest.Binary(t), args...)
		if code != 0 {
			t.Fatalf("%q: code %d: %s%s", args, code, out, errs)
		}
		return out
	}

	c := clustertest.Start(t, clustertest.Config{Groups: shard.GroupsMax})
	n, r, convs := c.Nodes[0], newRoom(t, c), spreadConversations(64)
	connect := []string{"--addr", n.URL(), "--auth-secret-file", c.SecretFile()}
	done("bootstrap")
	for _, conv := range convs {
		r.create(conv, "ann")
		r.send(on(n), conv, "ann", "first")
	}
	done("create and send")
	n.Kill(t)
	n.Start(t)
	c.WaitHealthy(t)
	done("restart after a crash")
	servesAll(r, n, convs, "first")
	done("read, list and search")
	if out := run(append(connect, "status")...); !strings.Contains(out, "1025 of 1025 groups have a leader") || strings.Count(out, "\n") > 40 {
		t.Errorf("status:\n%s", out)
	}
	done("status")

	dir := filepath.Join(t.TempDir(), "backups")
	run(append(connect, "backup", dir)...)
	done("full backup")
	for _, conv := range convs {
		r.send(on(n), conv, "ann", "second")
	}
	r.create("busy", "bob")
	for range 500 {
		r.send(on(n), "busy", "bob", strings.Repeat("long ", 800))
	}
	done("send")
	run(append(connect, "backup", dir, "--incremental")...)
	if all, err := filepath.Glob(filepath.Join(dir, "log", "*", "*.inc")); err != nil || len(all) > 2 {
		t.Errorf("2 MB in one Raft group took %d incremental backups: %v", len(all), err)
	}
	done("incremental backup")
	if code := n.Stop(t); code != 0 {
		t.Errorf("the node stopped with code %d", code)
	}
	done("stop")
	run("check", n.Dir)
	done("check")
	run("backup", "verify", dir)
	done("verify")

	for _, groups := range []int{shard.GroupsMax, 3} {
		restored := clustertest.New(t, clustertest.Config{Groups: groups})
		n, r := restored.Add(t), newRoom(t, restored)
		run("restore", dir, "--data-dir", n.Dir, "--node-id", n.ID, "--groups", strconv.Itoa(groups))
		done(fmt.Sprintf("restore into %d groups", groups))
		run("check", n.Dir)
		done("check")
		n.Start(t)
		restored.WaitHealthy(t)
		done("start")
		for _, conv := range convs {
			r.send(on(n), conv, "ann", "third")
		}
		servesAll(r, n, convs, "first", "second", "third")
		if got := len(r.texts(n, "busy", "bob")); got != 500 {
			t.Errorf("the busy conversation has %d messages", got)
		}
		n.Stop(t)
		done("send, read, list, search and stop")
	}
}

// spreadConversations returns IDs in count different Raft groups of the largest cluster, including its first and last group.
func spreadConversations(count int) []string {
	groupOf, convs := shard.Spread(shard.GroupsMax), make([]string, count)
	for i, next := 0, 0; i < count; next++ {
		if id := fmt.Sprint("room-", next); int(groupOf[shard.SlotOf(id)]) == 1+i*(shard.GroupsMax-1)/(count-1) {
			convs[i] = id
			i++
		}
	}
	return convs
}

// servesAll checks that each conversation has exactly these messages, and that Ann's list and search find every conversation.
func servesAll(r *room, n *clustertest.Node, convs []string, want ...string) {
	r.t.Helper()
	for _, conv := range convs {
		if got := r.texts(n, conv, "ann"); !slices.Equal(got, want) {
			r.t.Errorf("%s has %q, want %q", conv, got, want)
		}
	}
	for _, path := range []string{"/v1/feed?limit=100", "/v1/search?limit=100&q=" + want[len(want)-1]} {
		clustertest.Until(r.t, path+" has every conversation", func() error {
			status, body, err := r.try(http.MethodGet, n, path, "ann", "", nil)
			missing := func(conv string) bool { return !strings.Contains(string(body), strconv.Quote(conv)) }
			if err == nil && (slices.ContainsFunc(convs, missing) || strings.Contains(string(body), `"partial":true`)) {
				err = fmt.Errorf("status %d: %.500s", status, body)
			}
			return err
		})
	}
}
