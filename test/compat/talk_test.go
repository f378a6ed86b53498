//go:build e2e

package compat

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os/exec"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// pause is how long a writer waits between two messages.
const pause = 20 * time.Millisecond

// talk is what goes on in conversations while the nodes below them change: today's SDK and the
// commands of a released version write to each and follow it. Every answer is kept.
type talk struct {
	c     *clustertest.Cluster
	convs []chat.ConvID
	done  chan struct{} // closed when the writers have to end
	stop  func()        // closes it, and waits until they have
	all   sync.WaitGroup

	writers   []*writer
	followers []*follower
}

// writer is one user who says 0, 1, 2, … in one conversation.
type writer struct {
	conv chat.ConvID
	user chat.UserID
	err  error // valid when it has ended

	mu   sync.Mutex // guards the rest
	acks []chat.Seq // of its messages in order
}

// follower is one program that was shown a conversation from its first entry on.
type follower struct {
	name string
	conv chat.ConvID

	mu   sync.Mutex // guards the rest
	seen []line
}

// line is what counts of an entry.
type line struct {
	Seq    chat.Seq    `json:"seq"`
	Sender chat.UserID `json:"sender"`
	Text   string      `json:"text"`
}

const (
	today    chat.UserID = "today"    // writes with today's SDK
	released chat.UserID = "released" // writes with the commands of the released version
)

// startTalk begins the conversations at the nodes.
func startTalk(t *testing.T, c *clustertest.Cluster, old release, convs ...chat.ConvID) *talk {
	t.Helper()
	return startTalkAt(t, c, old, c.Addrs(), convs...)
}

// startTalkAt begins them at given addresses, of which each command has one.
func startTalkAt(t *testing.T, c *clustertest.Cluster, old release, at []string, convs ...chat.ConvID) *talk {
	t.Helper()
	k := &talk{c: c, convs: convs, done: make(chan struct{})}
	k.stop = sync.OnceFunc(func() {
		close(k.done)
		k.all.Wait()
	})
	t.Cleanup(k.stop)
	sdk := dial(t, c, today, at...)
	members := []chat.Change{{User: released, Role: chat.Writer}, {User: silent, Role: chat.Reader}}
	for i, conv := range convs {
		_, err := sdk.Create(t.Context(), client.Conversation{Conv: conv, Policy: chat.AllHistory, Members: members})
		if err != nil {
			t.Fatal(err)
		}
		f := k.follower("today's SDK", conv)
		if _, err := sdk.SubscribeFunc(conv, 1, func(entries []chat.Entry) { f.add(lines(entries)...) }); err != nil {
			t.Fatal(err)
		}
		k.write(sdk, conv, today)

		person := []string{string(conv), "--addr", at[i%len(at)], "--token", c.Token(t, string(released)), "--timeout", clustertest.Patience.String()}
		k.oldTail(t, exec.CommandContext(t.Context(), old.binary, append([]string{"tail", "--follow", "--json", "--from", "1"}, person...)...), conv)
		k.oldSend(t, exec.CommandContext(t.Context(), old.binary, append([]string{"send"}, person...)...), conv)
	}
	return k
}

func (k *talk) writer(conv chat.ConvID, user chat.UserID) *writer {
	w := &writer{conv: conv, user: user}
	k.writers = append(k.writers, w)
	return w
}

// write has a user write with today's SDK.
func (k *talk) write(sdk *client.Client, conv chat.ConvID, user chat.UserID) {
	w := k.writer(conv, user)
	k.all.Go(func() { w.err = w.write(sdk, k.done) })
}

// joinedBy lets one more user write to all conversations.
func (k *talk) joinedBy(t *testing.T, user chat.UserID) {
	t.Helper()
	admin, sdk := dial(t, k.c, today, k.c.Addrs()...), dial(t, k.c, user, k.c.Addrs()...)
	for _, conv := range k.convs {
		if _, err := admin.ChangeMembers(t.Context(), conv, chat.Change{User: user, Role: chat.Writer}); err != nil {
			t.Fatal(err)
		}
		k.write(sdk, conv, user)
	}
}

func (k *talk) follower(name string, conv chat.ConvID) *follower {
	f := &follower{name: name, conv: conv}
	k.followers = append(k.followers, f)
	return f
}

func (w *writer) add(seq chat.Seq) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.acks = append(w.acks, seq)
}

func (w *writer) count() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.acks)
}

func (f *follower) add(more ...line) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.seen = append(f.seen, more...)
}

func lines(entries []chat.Entry) []line {
	all := make([]line, len(entries))
	for i, e := range entries {
		all[i] = line{e.Seq, e.Sender, e.Body.Text}
	}
	return all
}

// write says numbers until done is closed.
func (w *writer) write(sdk *client.Client, done <-chan struct{}) error {
	tick := time.NewTicker(pause)
	defer tick.Stop()
	for {
		select {
		case <-done:
			return nil
		case <-tick.C:
		}
		ctx, cancel := context.WithTimeout(context.Background(), clustertest.Patience)
		ack, err := sdk.Send(ctx, client.Message{Conv: w.conv, Text: strconv.Itoa(w.count())})
		cancel()
		if err != nil {
			return err
		}
		w.add(ack.Seq)
	}
}

// oldSend gives numbers to a `chatnode send` until done is closed.
func (k *talk) oldSend(t *testing.T, cmd *exec.Cmd, conv chat.ConvID) {
	t.Helper()
	in, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	out := start(t, cmd)
	w := k.writer(conv, released)
	k.all.Go(func() {
		defer in.Close()
		tick := time.NewTicker(pause)
		defer tick.Stop()
		for n := 0; ; n++ {
			select {
			case <-k.done:
				return
			case <-tick.C:
			}
			if _, err := fmt.Fprintln(in, n); err != nil {
				return // it has ended, and says why
			}
		}
	})
	k.all.Go(func() {
		for out.Scan() {
			seq, err := strconv.ParseUint(out.Text(), 10, 64)
			if err != nil {
				w.err = err
				break
			}
			w.add(chat.Seq(seq))
		}
		if err := cmd.Wait(); err != nil {
			w.err = fmt.Errorf("%w: %s", err, cmd.Stderr)
		}
	})
}

// oldTail keeps what a `chatnode tail --follow` prints until the test ends.
func (k *talk) oldTail(t *testing.T, cmd *exec.Cmd, conv chat.ConvID) {
	t.Helper()
	out := start(t, cmd)
	f := k.follower("tail of the released version", conv)
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		for out.Scan() {
			var l line
			if err := json.Unmarshal(out.Bytes(), &l); err != nil {
				l.Text = err.Error()
			}
			f.add(l)
		}
		_ = cmd.Wait() // the end of the test kills it
	}()
	t.Cleanup(func() {
		<-ended
		if t.Failed() {
			t.Logf("%s of %s: %s", f.name, conv, cmd.Stderr)
		}
	})
}

// goesOn waits until every writer has got some more answers.
func (k *talk) goesOn(t *testing.T) {
	t.Helper()
	for _, w := range k.writers {
		enough := w.count() + 10
		clustertest.Until(t, fmt.Sprintf("%s writes to %s", w.user, w.conv), func() error {
			if n := w.count(); n < enough {
				return fmt.Errorf("%d messages, want %d", n, enough)
			}
			return nil
		})
	}
}

// heads gives the newest entry of each conversation.
func (k *talk) heads(t *testing.T) map[chat.ConvID]chat.Seq {
	t.Helper()
	sdk, all := dial(t, k.c, today, k.c.Addrs()...), map[chat.ConvID]chat.Seq{}
	for _, conv := range k.convs {
		info, err := sdk.Info(t.Context(), conv)
		if err != nil {
			t.Fatal(err)
		}
		all[conv] = info.Head
	}
	return all
}

// end lets the writers end, and checks what each program was told against the log.
func (k *talk) end(t *testing.T) {
	t.Helper()
	k.stop()
	logs := map[chat.ConvID][]line{}
	for _, n := range k.c.Nodes {
		sdk := dial(t, k.c, today, n.URL())
		for _, conv := range k.convs {
			var log []line
			err := sdk.ReadAll(t.Context(), conv, 0, func(e chat.Entry) bool {
				log = append(log, lines([]chat.Entry{e})...)
				return true
			})
			if err != nil {
				t.Fatal(err)
			}
			if logs[conv] != nil && !slices.Equal(log, logs[conv]) {
				t.Errorf("%s has another %s than the nodes before it", n.ID, conv)
			}
			logs[conv] = log
		}
	}
	for _, w := range k.writers {
		w.check(t, logs[w.conv])
	}
	for _, f := range k.followers {
		f.check(t, logs[f.conv])
	}
}

// check compares the log with the answers: each message stands there once, at its seq, in order.
func (w *writer) check(t *testing.T, log []line) {
	t.Helper()
	if w.err != nil || len(w.acks) == 0 {
		t.Errorf("%s wrote %d messages to %s: %v", w.user, len(w.acks), w.conv, w.err)
	}
	var got, want []line
	for i, e := range log {
		if e.Seq != chat.Seq(i+1) {
			t.Fatalf("entry %d of %s has seq %d", i+1, w.conv, e.Seq)
		}
		if e.Sender == w.user && e.Text != "" {
			got = append(got, e)
		}
	}
	if w.user == released { // its command prints acks as they come, and one may overtake another when the leader changes
		slices.Sort(w.acks)
	}
	for n, seq := range w.acks {
		want = append(want, line{seq, w.user, strconv.Itoa(n)})
	}
	t.Logf("%s wrote %d messages to %s", w.user, len(want), w.conv)
	differ(t, fmt.Sprintf("%s, as it was acknowledged to %s", w.conv, w.user), got, want)
}

// check waits until the follower has seen the whole log, and compares.
func (f *follower) check(t *testing.T, log []line) {
	t.Helper()
	var seen []line
	clustertest.Until(t, f.name+" sees all of "+string(f.conv), func() error {
		f.mu.Lock()
		defer f.mu.Unlock()
		if seen = f.seen; len(seen) < len(log) {
			return fmt.Errorf("%d of %d entries", len(seen), len(log))
		}
		return nil
	})
	differ(t, string(f.conv)+" as shown by "+f.name, seen, log)
}

// differ names the first place where two logs part.
func differ(t *testing.T, what string, got, want []line) {
	t.Helper()
	for i := range max(len(got), len(want)) {
		if i >= len(got) || i >= len(want) || got[i] != want[i] {
			t.Errorf("%s: %d entries, want %d; from the %dth on they are %v, want %v", what, len(got), len(want), i+1,
				got[min(i, len(got)):min(i+3, len(got))], want[min(i, len(want)):min(i+3, len(want))])
			return
		}
	}
}

// start starts a command that ends with the test at the latest, and gives its output.
func start(t *testing.T, cmd *exec.Cmd) *bufio.Scanner {
	t.Helper()
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	cmd.Stderr = new(bytes.Buffer)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	return bufio.NewScanner(out)
}
