//go:build e2e

package clients

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// program runs until the test ends, and keeps what it prints.
type program struct {
	mu  sync.Mutex
	out bytes.Buffer
}

func (p *program) Write(b []byte) (int, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.out.Write(b)
}

func runProgram(t *testing.T, name string, args ...string) *program {
	t.Helper()
	p, cmd := new(program), exec.CommandContext(t.Context(), name, args...)
	cmd.Stdout, cmd.Stderr, cmd.Dir = p, p, t.TempDir()
	cmd.Env = []string{"HOME=" + cmd.Dir}
	_, err := cmd.StdinPipe() // stays open
	if err = errors.Join(err, cmd.Start()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { cmd.Wait() })
	return p
}

// prints waits until the texts were printed in this order.
func (p *program) prints(t *testing.T, texts ...string) {
	t.Helper()
	clustertest.Until(t, "the program's output", func() error {
		p.mu.Lock()
		defer p.mu.Unlock()
		rest := p.out.String()
		for _, text := range texts {
			var found bool
			if _, rest, found = strings.Cut(rest, text); !found {
				return fmt.Errorf("%q is missing in:\n%s", text, &p.out)
			}
		}
		return nil
	})
}

func must[T any](v T, err error) func(*testing.T) T {
	return func(t *testing.T) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
}

// readUntil reads a subscription up to a text, or to its end.
func readUntil(t *testing.T, s *client.Subscription, text string) (chat.Seq, error) {
	t.Helper()
	for {
		if e, err := s.Next(within(t)); err != nil || e.Body.Text == text {
			return e.Seq, err
		}
	}
}

// TestClientsAfterARestore: the restored history of tea has grown past the cursors of all clients before they see it. That
// of quiet is as it was, and late was created after the backup.
func TestClientsAfterARestore(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("node"); err != nil {
		require.Missing(t, "node")
	}
	c := clustertest.Start(t, clustertest.Config{Groups: 1})
	ctx, cancel := context.WithTimeout(t.Context(), 4*clustertest.Patience) // it spans eight starts of processes
	defer cancel()
	n, token := c.Nodes[0], c.Token(t, "ann")
	rewinds, cfg := make(chan *client.RewoundError, 3), client.DefaultConfig()
	cfg.OnRewound = func(r *client.RewoundError) { rewinds <- r }
	ann := must(client.Dial(ctx, []string{n.URL()}, client.StaticToken(token), cfg))(t)
	defer ann.Close()
	subs := map[chat.ConvID]*client.Subscription{}
	begin := func(conv chat.ConvID) {
		must(ann.Create(ctx, client.Conversation{Conv: conv}))(t)
		must(ann.Send(ctx, client.Message{Conv: conv, Text: "first"}))(t)
		subs[conv] = must(ann.Subscribe(conv, 1))(t)
		must(readUntil(t, subs[conv], "first"))(t)
	}
	begin("tea")
	begin("quiet")
	backup, old := c.Backup(t), ann.Welcome().Cluster
	begin("late")
	must(ann.Send(ctx, client.Message{Conv: "tea", Text: "lost of go"}))(t)

	ts := runProgram(t, "node", must(filepath.Abs("testdata/restored.mjs"))(t),
		must(filepath.Abs("../../../client/ts/dist/index.js"))(t), n.URL(), token)
	for _, line := range []string{"tea 4 lost of ts", "quiet 2 first", "late 2 first"} {
		ts.prints(t, line)
	}
	must(readUntil(t, subs["tea"], "lost of ts"))(t)
	tail := runProgram(t, clustertest.Binary(t), "tail", "tea", "--follow", "--addr", n.URL(), "--token", token)
	talk := runProgram(t, clustertest.Binary(t), "chat", "tea", "--addr", n.URL(), "--token", token)
	tail.prints(t, "lost of ts")
	talk.prints(t, "lost of ts")

	var feedEnd error
	for _, feedEnd = range ann.WatchFeed(ctx, client.FeedQuery{}) {
		if feedEnd != nil || ann.Welcome().Cluster != old || backup == "" {
			continue
		}
		n.Restore(t, backup, func() {
			other := dial(t, c, "ann", n.URL())
			defer other.Close()
			for i := range 4 {
				must(other.Send(ctx, client.Message{Conv: "tea", Text: fmt.Sprint("new ", i)}))(t)
			}
			must(other.Send(ctx, client.Message{Conv: "quiet", Text: "goes on"}))(t)
		})
		backup = ""
	}
	if _, ok := errors.AsType[*client.RewoundError](feedEnd); !ok {
		t.Fatalf("the watch of the feed ends with %v", feedEnd)
	}
	if seq, err := readUntil(t, subs["quiet"], "goes on"); seq != 3 || err != nil {
		t.Errorf("quiet goes on with %d, %v", seq, err)
	}
	for _, want := range []client.RewoundError{
		{Conv: "late", Common: 0, Seen: 2, Lost: []client.Message{{Text: "first"}}}, {Conv: "tea", Common: 2, Seen: 4, Lost: []client.Message{{Text: "lost of go"}}},
	} {
		_, err := readUntil(t, subs[want.Conv], "new 3")
		if r, ok := errors.AsType[*client.RewoundError](err); !ok || r.Common != want.Common || chat.CodeOf(err) != chat.Conflict {
			t.Fatalf("the subscription of %s ends with %v, want %v", want.Conv, err, &want)
		}
		got := <-rewinds
		if got.Error() != want.Error() || len(got.Lost) != 1 || got.Lost[0].Text != want.Lost[0].Text {
			t.Fatalf("OnRewound: %v with %+v, want %v with %+v", got, got.Lost, &want, want.Lost)
		}
		if got.Conv == "tea" {
			must(ann.Send(ctx, got.Lost[0]))(t)
		}
	}

	ts.prints(t, "tea ended: common 2", "tea 3 new 0", "tea 6 new 3", "lost of ts")
	for _, line := range []string{"quiet 3 goes on", "late ended: common 0", "feed quiet,tea\n"} {
		ts.prints(t, line)
	}
	tail.prints(t, "entries 3 to 4 of tea were lost", "--from 3")
	talk.prints(t, "entries 3 to 4 of tea were lost", "new 0", "new 3", "lost of go")
	resp := must(http.Head(n.URL() + "/healthz"))(t)
	resp.Body.Close()
	http.DefaultClient.CloseIdleConnections()
	if got := resp.Header.Get("Chatnode-Cluster"); got == old || got != ann.Welcome().Cluster {
		t.Errorf("the header names cluster %q, the welcome %q, and the old one was %q", got, ann.Welcome().Cluster, old)
	}
}
