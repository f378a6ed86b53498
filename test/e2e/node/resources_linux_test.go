//go:build e2e

package nodetest

import (
	"bytes"
	"context"
	"crypto/rand"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

const smallMemoryMiB = 256

// smallMachine returns the configuration of a node in a cgroup with little memory, on a host with many cores. If it cannot create the cgroup,
// the node has no limit, and only wantSmallPeak checks its memory.
func smallMachine(t *testing.T) clustertest.Config {
	t.Helper()
	cfg := clustertest.Config{Args: []string{"--auth-registration", "open"}}
	group, err := launch.NewMemoryCgroup(smallMemoryMiB)
	if err != nil {
		t.Log("the limit is not enforced:", err)
		return cfg
	}
	t.Cleanup(func() { os.Remove(group) })
	cfg.Under = []string{"sh", "-c", `echo $$ > "$0/cgroup.procs" && GOMAXPROCS=32 exec "$@"`, group}
	return cfg
}

// wantSmallPeak returns the node's peak resident size in MiB.
func wantSmallPeak(t *testing.T, n *clustertest.Node) int {
	t.Helper()
	status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", n.PID()))
	_, line, _ := strings.Cut(string(status), "VmHWM:")
	var kiB int
	if _, err := fmt.Sscan(line, &kiB); err != nil || kiB > smallMemoryMiB<<10 {
		t.Fatalf("the peak resident size is %d KiB: %v\n%s", kiB, err, n.Tail(10))
	}
	return kiB >> 10
}

func dialAs(t *testing.T, c *clustertest.Cluster, token string) *client.Client {
	t.Helper()
	user, err := client.Dial(t.Context(), c.Addrs(), client.StaticToken(token), client.DefaultConfig())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { user.Close() })
	return user
}

func TestSmallTeamFitsInLittleMemory(t *testing.T) {
	t.Parallel()
	const users, messagesEach = 20, 25
	c := clustertest.Start(t, smallMachine(t))
	n, r := c.Nodes[0], newRoom(t, c)
	names, tokens := make([]string, users), make([]string, users)
	for i := range names {
		names[i] = fmt.Sprint("user", i)
	}
	everyone := func(do func(i int)) {
		var all sync.WaitGroup
		for i := range users {
			all.Go(func() { do(i) })
		}
		all.Wait()
		if t.Failed() {
			t.Fatal(n.Tail(10))
		}
	}
	everyone(func(i int) { (&person{t: t}).signIn(n, "/v1/register", names[i], http.StatusCreated) })
	everyone(func(i int) { tokens[i] = (&person{t: t}).signIn(n, "/v1/login", names[i], http.StatusOK).token })
	r.token[names[0]] = tokens[0]
	r.create("tea", names[0], names[1:]...)
	everyone(func(i int) {
		if err := chatUntilAllIsRead(t.Context(), dialAs(t, c, tokens[i]), messagesEach, users*messagesEach); err != nil {
			t.Error(err)
		}
	})
	if found := r.find("oolong", names[0]); len(found) != users*messagesEach {
		t.Errorf("the search found %d messages", len(found))
	}
	uploader, file := dialAs(t, c, tokens[0]), make([]byte, 32<<20)
	rand.Read(file)
	attachment, err := uploader.Upload(t.Context(), client.Upload{Conv: "tea", Name: "video", Data: bytes.NewReader(file), Size: int64(len(file))})
	if err == nil {
		_, err = uploader.Send(t.Context(), client.Message{Conv: "tea", Attachments: []chat.Attachment{attachment}})
	}
	if err != nil {
		t.Error(err)
	}
	t.Logf("the peak resident size is %d MiB", wantSmallPeak(t, n))
}

func chatUntilAllIsRead(ctx context.Context, user *client.Client, send, read int) error {
	ctx, cancel := context.WithTimeout(ctx, clustertest.Patience)
	defer cancel()
	entries, err := user.Subscribe("tea", 1)
	for i := 0; i < send && err == nil; i++ {
		_, err = user.Send(ctx, client.Message{Conv: "tea", Text: fmt.Sprint("oolong ", i)})
	}
	for read > 0 && err == nil {
		var e chat.Entry
		if e, err = entries.Next(ctx); e.Type == chat.Message {
			read--
		}
	}
	return err
}

func TestEveryStartFitsInLittleMemory(t *testing.T) {
	require.Extended(t)
	t.Parallel()
	n, peak := clustertest.New(t, smallMachine(t)).Add(t), 0
	for range 100 {
		n.Start(t)
		peak = max(peak, wantSmallPeak(t, n))
		n.Kill(t)
	}
	t.Logf("the peak resident size is %d MiB", peak)
}

// TestBriefShortageOfDescriptors lets the node open no file for a while, in which it must record its progress and begin a log segment.
func TestBriefShortageOfDescriptors(t *testing.T) {
	t.Parallel()
	c := clustertest.Start(t, clustertest.Config{Groups: 1})
	n, ann := c.Nodes[0], dialAs(t, c, c.Token(t, "ann"))
	send := func() {
		if _, err := ann.Send(t.Context(), client.Message{To: "bob", Text: strings.Repeat("tea ", 8<<10)}); err != nil {
			t.Fatalf("%v\n%s", err, n.Tail(10))
		}
	}
	send()
	pid, usual := n.PID(), new(unix.Rlimit)
	if err := unix.Prlimit(pid, unix.RLIMIT_NOFILE, nil, usual); err != nil {
		t.Fatal(err)
	}
	if err := unix.Prlimit(pid, unix.RLIMIT_NOFILE, &unix.Rlimit{Cur: 3, Max: usual.Max}, nil); err != nil {
		t.Fatal(err)
	}
	over := make(chan error, 1)
	time.AfterFunc(2*time.Second, func() { over <- unix.Prlimit(pid, unix.RLIMIT_NOFILE, usual, nil) })
	for range 400 {
		send()
	}
	if err := <-over; err != nil {
		t.Fatalf("%v\n%s", err, n.Tail(10))
	}
	send()
	if code := n.Stop(t); code != 0 {
		t.Errorf("the exit status is %d\n%s", code, n.Tail(10))
	}
}

// find returns the sequence numbers of the messages that a user finds.
func (r *room) find(text, user string) (seqs []uint64) {
	r.t.Helper()
	for page := ""; ; {
		var answer struct {
			Before  string
			Partial bool
			Hits    []struct{ Seq uint64 }
		}
		clustertest.Until(r.t, "all groups answer a search", func() error {
			answer.Before, answer.Partial, answer.Hits = "", false, nil
			r.must(http.MethodGet, r.running, "/v1/search?"+url.Values{"q": {text}, "page": {page}}.Encode(), user, nil, &answer)
			if answer.Partial {
				return fmt.Errorf("a search for %q is partial", text)
			}
			return nil
		})
		for _, h := range answer.Hits {
			seqs = append(seqs, h.Seq)
		}
		if page = answer.Before; page == "" {
			return seqs
		}
	}
}
