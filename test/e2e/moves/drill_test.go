//go:build e2e

package moves

import (
	"context"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// TestBackupsWhileGroupsAreAdded: people write and list while two groups become four. A backup follows, full ones are taken one after
// the other, and the nodes are killed in the middle of a later balancing. Whatever is made of these has all that was acknowledged.
func TestBackupsWhileGroupsAreAdded(t *testing.T) {
	if os.Getenv("CHATNODE_SLOW") == "" {
		t.Skip("SKIPPED: it makes several clusters; set CHATNODE_SLOW=1")
	}
	c := &cluster{Cluster: clustertest.Start(t, clustertest.Config{Nodes: 3, Groups: 2}), t: t, ctx: t.Context()}
	w := startWriting(c, 150)
	defer w.stop()

	followed, said := t.TempDir(), new(strings.Builder)
	c.run("backup", followed)
	follow := exec.CommandContext(t.Context(), clustertest.Binary(t),
		"backup", followed, "--follow", "--every", "200ms", "--addr", c.Nodes[0].Client, "--auth-secret-file", c.SecretFile())
	follow.Stdout, follow.Stderr = said, said
	if err := follow.Start(); err != nil {
		t.Fatal(err)
	}
	c.run("groups", "add", "2")
	fulls := make(map[string]map[chat.ConvID]chat.Seq)
	for range 3 {
		c.awaitMove()
		dir := t.TempDir()
		fulls[dir] = w.acknowledged()
		c.run("backup", dir)
	}
	c.run("groups", "balance", "--wait")
	beforeEnd := w.acknowledged()
	_ = follow.Process.Signal(syscall.SIGTERM)
	if err := follow.Wait(); err != nil {
		t.Fatalf("backup --follow: %v\n%s", err, said)
	}
	c.run("groups", "add", "1")
	c.awaitMove()
	w.stop()
	for _, n := range c.Nodes {
		n.Kill(t)
	}

	wantRebuilt(t, beforeEnd, "restore", followed)
	for dir, want := range fulls {
		wantRebuilt(t, want, "restore", dir)
	}
	wantRebuilt(t, w.acknowledged(), "recover", c.Nodes[0].Dir, c.Nodes[1].Dir, "--rolled-back", "--accept-loss", "--no-probe")
}

func (c *cluster) awaitMove() {
	c.t.Helper()
	clustertest.Until(c.t, "a move", func() error {
		if out := c.run("groups"); !strings.Contains(out, " from group ") {
			return fmt.Errorf("none is in:\n%s", out)
		}
		return nil
	})
}

// writing is ann, who writes to many conversations in turn, and bob, who lists them after each message.
type writing struct {
	stop func()

	mu    sync.Mutex // guards heads
	heads map[chat.ConvID]chat.Seq
}

func startWriting(c *cluster, convs int) *writing {
	w := &writing{heads: map[chat.ConvID]chat.Seq{}}
	ann, bob := c.dial("ann", c.Nodes[0]), c.dial("bob", c.Nodes[1])
	for i := range convs {
		id := chat.ConvID(fmt.Sprint("room", i))
		group(c, ann, id, "bob")
		w.heads[id] = 1
	}
	ctx, cancel := context.WithCancel(c.ctx)
	var running sync.WaitGroup
	w.stop = func() { cancel(); running.Wait() }
	running.Go(func() {
		partial, longest := 0, time.Duration(0)
		for n := 1; ctx.Err() == nil && !c.t.Failed(); n++ {
			id, began := chat.ConvID(fmt.Sprint("room", n%convs)), time.Now()
			ack, err := ann.Send(c.ctx, client.Message{Conv: id, Text: "hello"})
			w.mu.Lock()
			w.heads[id] = ack.Seq
			w.mu.Unlock()
			f, failed := bob.Feed(c.ctx, client.FeedQuery{Limit: convs + 1})
			if f.Partial {
				partial++
			} else if err != nil || failed != nil || len(f.Rows) != convs || int(f.TotalUnread) != n {
				c.t.Errorf("message %d: %v; then %d rows with %d unread, %v", n, err, len(f.Rows), f.TotalUnread, failed)
			}
			longest = max(longest, time.Since(began))
			if ctx.Err() != nil {
				c.t.Logf("%d messages and lists, %d partial, the longest pair %v", n, partial, longest)
			}
		}
	})
	return w
}

func (w *writing) acknowledged() map[chat.ConvID]chat.Seq {
	w.mu.Lock()
	defer w.mu.Unlock()
	return maps.Clone(w.heads)
}

// wantRebuilt makes a cluster by a command, and compares its conversations.
func wantRebuilt(t *testing.T, want map[chat.ConvID]chat.Seq, command ...string) {
	t.Helper()
	c := &cluster{Cluster: clustertest.New(t, clustertest.Config{}), t: t, ctx: t.Context()}
	n := c.AddWith(t, "start", "--auth-secret-file", c.SecretFile())
	if out, errs, code := clustertest.Run(t, append(command, "--data-dir", n.Dir, "--node-id", n.ID)...); code != 0 {
		t.Fatalf("%v: %s%s", command, out, errs)
	}
	n.Start(t)
	f := must(c.dial("bob", n).Feed(c.ctx, client.FeedQuery{Limit: len(want) + 1}))
	if len(f.Rows) != len(want) {
		t.Errorf("%v: %d conversations, want %d", command, len(f.Rows), len(want))
	}
	for _, r := range f.Rows {
		if r.Head < want[r.Conv] {
			t.Errorf("%v: %s ends at %d, want %d or later", command, r.Conv, r.Head, want[r.Conv])
		}
	}
	n.Stop(t)
	if out, errs, code := clustertest.Run(t, "check", n.Dir); code != 0 {
		t.Errorf("%v: %s%s", command, out, errs)
	}
}
