//go:build e2e

package filetools

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"filippo.io/age"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/net/s3/s3test"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
	"github.com/chatnode/chatnode/wire"
)

// acked is a message that the cluster has acknowledged.
type acked struct {
	conv chat.ConvID
	seq  chat.Seq
	text string
	file *shared
	at   time.Time // when the sender had the answer
}

// drill is a cluster under load, with an encrypted backup that follows it.
type drill struct {
	t              *testing.T
	c              *clustertest.Cluster
	dest, identity string
	recipient      string
	convs          []chat.ConvID

	mu    sync.Mutex // guards acks
	acks  []acked
	pause time.Duration // between the messages of a conversation
}

func newDrill(t *testing.T, cfg clustertest.Config, dest string, pause time.Duration) *drill {
	t.Helper()
	key, err := age.GenerateX25519Identity()
	d := &drill{t: t, dest: dest, identity: filepath.Join(t.TempDir(), "key"), convs: []chat.ConvID{tea, "bread", "salt", "wine"}, pause: pause}
	if err != nil || os.WriteFile(d.identity, []byte(key.String()), 0o600) != nil {
		t.Fatal(err)
	}
	d.c, d.recipient = clustertest.Start(t, cfg), key.Recipient().String()
	return d
}

// command is the binary with the keys of the test's bucket.
func (d *drill) command(args ...string) *exec.Cmd {
	cmd := exec.CommandContext(d.t.Context(), clustertest.Binary(d.t), args...)
	cmd.Env = []string{"AWS_ACCESS_KEY_ID=" + s3test.KeyID, "AWS_SECRET_ACCESS_KEY=" + s3test.Secret, "TMPDIR=" + d.t.TempDir()}
	return cmd
}

func (d *drill) run(args ...string) []byte {
	d.t.Helper()
	cmd, said := d.command(args...), new(strings.Builder)
	cmd.Stderr = said
	out, err := cmd.Output()
	d.t.Logf("%s %s:\n%s%s", args[0], args[1], out, said)
	if err != nil {
		d.t.Fatal(err)
	}
	return out
}

// follow starts the backup, and gives the function that kills it.
func (d *drill) follow(at *clustertest.Node, flags ...string) (kill func()) {
	d.t.Helper()
	cmd, said := d.command(append([]string{
		"backup", d.dest, "--follow", "--every", "200ms", "--recipient", d.recipient, "--addr", at.URL(), "--auth-secret-file", d.c.SecretFile(),
	}, flags...)...), new(strings.Builder)
	cmd.Stdout, cmd.Stderr = said, said
	if err := cmd.Start(); err != nil {
		d.t.Fatal(err)
	}
	kill = sync.OnceFunc(func() {
		_ = cmd.Process.Kill()
		d.t.Logf("backup --follow (%v):\n%s", cmd.Wait(), said)
	})
	d.t.Cleanup(kill)
	return kill
}

// load writes to all conversations until it is stopped; each fifth message in one of them has a file.
func (d *drill) load(ann *client.Client) (stop func()) {
	ctx, cancel := context.WithCancel(d.t.Context())
	var senders sync.WaitGroup
	for _, conv := range d.convs {
		senders.Go(func() {
			tick := time.NewTicker(d.pause)
			defer tick.Stop()
			for i := 0; ctx.Err() == nil; i++ {
				<-tick.C
				one := acked{conv: conv, text: fmt.Sprintf("%s %d", conv, i)}
				message := client.Message{Conv: conv, Text: one.text}
				if conv == tea && i%5 == 0 {
					data := noise(one.text, 2000)
					a, err := ann.Upload(ctx, uploadOf(data))
					if err != nil {
						continue
					}
					message.Attachments, one.file = []chat.Attachment{a}, &shared{Attachment: a, data: data}
				}
				if ack, err := ann.Send(ctx, message); err == nil {
					one.seq, one.at = ack.Seq, time.Now()
					d.mu.Lock()
					d.acks = append(d.acks, one)
					d.mu.Unlock()
				}
			}
		})
	}
	stop = func() { cancel(); senders.Wait() }
	d.t.Cleanup(stop)
	return stop
}

// seconds reads a time of the last backup from the metrics of a node.
func (d *drill) seconds(n *clustertest.Node, name string) (float64, error) {
	metrics, err := d.c.Get(n.URL()+"/metrics", "")
	found := regexp.MustCompile(`(?m)^chatnode_backup_` + name + `_timestamp_seconds (\S+)$`).FindSubmatch(metrics)
	if found == nil {
		return 0, fmt.Errorf("%s has no time of the last backup: %w", n.ID, err)
	}
	return strconv.ParseFloat(string(found[1]), 64)
}

// awaitSaved waits for further messages, one with a file among them, and then until a node says that they are in the backup.
func (d *drill) awaitSaved(n *clustertest.Node, messages int) time.Time {
	d.t.Helper()
	d.mu.Lock()
	from := len(d.acks)
	d.mu.Unlock()
	clustertest.Until(d.t, "more messages", func() error {
		d.mu.Lock()
		defer d.mu.Unlock()
		for _, one := range d.acks[min(from+messages, len(d.acks)):] {
			if one.file != nil {
				return nil
			}
		}
		return fmt.Errorf("%d have come", len(d.acks)-from)
	})
	now := time.Now()
	last := float64(now.UnixMilli()) / 1000
	for range 2 { // a report is a little late, so the first may be of a round that began before now
		clustertest.Until(d.t, "the backup has them", func() error {
			at, err := d.seconds(n, "last_success")
			if err != nil || at <= last {
				return fmt.Errorf("it has all before %.3f: %w", at, err)
			}
			last = at
			return nil
		})
	}
	return now
}

// destroy kills all nodes and removes their directories.
func (d *drill) destroy() {
	for _, n := range d.c.Nodes {
		if n.PID() != 0 {
			n.Kill(d.t)
		}
		if err := os.RemoveAll(n.Dir); err != nil {
			d.t.Fatal(err)
		}
	}
}

// restore makes a new cluster, and gives the moment before which it should have everything.
func (d *drill) restore(nodes, groups int, flags ...string) (*client.Client, time.Time) {
	d.t.Helper()
	c := clustertest.New(d.t, clustertest.Config{Groups: groups})
	n := c.Add(d.t)
	var r struct{ Started time.Time }
	out := d.run(append([]string{
		"restore", d.dest, "--identity", d.identity, "--groups", fmt.Sprint(groups), "--data-dir", n.Dir, "--node-id", n.ID, "--json",
	}, flags...)...)
	if err := json.Unmarshal(out, &r); err != nil {
		d.t.Fatal(err)
	}
	n.Start(d.t)
	for range nodes - 1 {
		n = c.Add(d.t)
		n.Start(d.t)
		c.WaitHealthy(d.t)
	}
	return dial(d.t, c, n.URL()), r.Started
}

func entries(t *testing.T, c *client.Client, conv chat.ConvID) (all []chat.Entry) {
	t.Helper()
	for {
		page, err := c.History(t.Context(), client.Query{Conv: conv, Page: wire.After, At: chat.Seq(len(all))})
		if err != nil {
			t.Fatal(err)
		}
		if len(page.Entries) == 0 {
			return all
		}
		all = append(all, page.Entries...)
	}
}

// wantAll finds every message that was acknowledged before a moment at its seq, and gives what there is.
func (d *drill) wantAll(ann *client.Client, before time.Time, erased ...acked) map[chat.ConvID][]chat.Entry {
	d.t.Helper()
	history := map[chat.ConvID][]chat.Entry{}
	for _, conv := range d.convs {
		history[conv] = entries(d.t, ann, conv)
	}
	var messages, files int
	for _, one := range d.acks {
		if !one.at.Before(before) {
			continue
		}
		if len(erased) > 0 && erased[0].conv == one.conv && erased[0].seq == one.seq {
			one.text, one.file = "", nil
		}
		if list := history[one.conv]; int(one.seq) > len(list) || list[one.seq-1].Body.Text != one.text {
			d.t.Fatalf("%q is not at %d of the %d entries", one.text, one.seq, len(list))
		}
		messages++
		if one.file != nil {
			one.file.Attachment = history[one.conv][one.seq-1].Structure().Attachments[0]
			one.file.mustDownload(d.t, ann)
			files++
		}
	}
	d.t.Logf("%d of %d messages were acknowledged before %s and are there, with %d files", messages, len(d.acks), backup.FormatTime(before), files)
	return history
}

func (d *drill) begin() *client.Client {
	d.t.Helper()
	ann := begin(d.t, d.c)
	for _, conv := range d.convs[1:] {
		if _, err := ann.Create(d.t.Context(), client.Conversation{Conv: conv}); err != nil {
			d.t.Fatal(err)
		}
	}
	return ann
}

// TestDrill: a cluster under load loses the node that the backup asks, and then all directories.
func TestDrill(t *testing.T) {
	t.Parallel()
	d := newDrill(t, clustertest.Config{Nodes: 3, Groups: 2}, t.TempDir(), 50*time.Millisecond)
	asked, other := d.c.Nodes[0], d.c.Nodes[1]
	if at, err := d.seconds(other, "last_success"); at != 0 || err != nil {
		t.Errorf("before any backup the last one is at %v: %v", at, err)
	}
	stop := d.load(d.begin())
	kill := d.follow(asked)
	d.awaitSaved(other, 10)
	asked.Kill(t)
	saved := d.awaitSaved(other, 10)
	kill()
	stop()
	other.Kill(t)
	other.Launch(t) // without a majority
	clustertest.Until(t, "the node knows of the backup again", func() error {
		at, err := d.seconds(other, "last_success")
		if err == nil && at*1000 < float64(saved.UnixMilli()) {
			t.Fatalf("after a restart the last backup is at %v", at)
		}
		return err
	})
	d.destroy()

	ann, until := d.restore(1, 3)
	if until.Before(saved) { // rounds without news write nothing
		until = saved
	}
	d.wantAll(ann, until)
}

// TestLongDrill goes through a bucket that fails, with full backups and pruning beside the increments. Leaders die, a
// node is lost, the backup is killed and goes on, and the cluster ends under load. Two moments are restored.
func TestLongDrill(t *testing.T) {
	if os.Getenv("CHATNODE_SLOW") == "" {
		t.Skip("SKIPPED: TestDrill is the short form; set CHATNODE_SLOW=1")
	}
	server := s3test.Start(t)
	d := newDrill(t, clustertest.Config{Nodes: 3, Groups: 4}, server.Address("backups"), 10*time.Millisecond)
	witness, ann := d.c.Nodes[2], d.begin()
	stop := d.load(ann)
	kill := d.follow(d.c.Nodes[0], "--full-every", "5s", "--keep", "1h")
	d.awaitSaved(witness, 10) // no moment before the first full backup can be restored
	moment := d.awaitSaved(witness, 200)
	d.awaitSaved(witness, 50)
	d.mu.Lock()
	erased := d.acks[0]
	d.mu.Unlock()
	if _, err := ann.Erase(t.Context(), erased.conv, erased.seq); err != nil {
		t.Fatal(err)
	}
	for _, fault := range []s3test.Fault{s3test.InternalError, s3test.SlowDown, s3test.Hang} {
		failed := server.Failed()
		server.Fail(fault)
		clustertest.Until(t, "a request fails", func() error {
			if server.Failed() == failed {
				return fmt.Errorf("%d have", failed)
			}
			return nil
		})
		server.Fail(s3test.Healthy)
		d.awaitSaved(witness, 50)
	}
	for _, n := range d.c.Nodes[:2] {
		n.Kill(t)
		d.awaitSaved(witness, 100)
		n.Start(t)
		d.c.WaitHealthy(t)
	}
	clustertest.Until(t, "a full backup beside the increments", func() error {
		if at, err := d.seconds(witness, "last_full"); err != nil || at < float64(moment.Unix()+1) {
			return fmt.Errorf("the last one is of %.3f: %w", at, err)
		}
		return nil
	})
	kill()
	d.c.Nodes[0].Kill(t)
	kill = d.follow(d.c.Nodes[1])
	d.awaitSaved(witness, 200)
	d.destroy()
	kill()
	stop()

	d.run("backup", "list", d.dest)
	d.run("backup", "verify", d.dest, "--deep", "--identity", d.identity)
	again, until := d.restore(3, 7)
	d.wantAll(again, until, erased)

	earlier, until := d.restore(1, 2, "--at", backup.FormatTime(moment))
	if until.UnixMilli() != moment.UnixMilli() {
		t.Errorf("the restore has all before %s, want %s", until, moment)
	}
	for conv, list := range d.wantAll(earlier, until, erased) {
		for _, e := range list {
			if e.Type == chat.Message && e.TimeMS > moment.UnixMilli() {
				t.Fatalf("%s has message %d, which came after the moment", conv, e.Seq)
			}
		}
	}
}
