//go:build e2e

package changes

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/client/backend"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
	"github.com/chatnode/chatnode/test/receiver"
)

const accepted = http.StatusNoContent

// TestChangeStream uses the stream and webhooks through a front-end. The subtests build on each other.
func TestChangeStream(t *testing.T) {
	t.Parallel()
	nodes := clustertest.Start(t, clustertest.Config{Nodes: 3, Groups: 2, Args: []string{"--push-allow", "127.0.0.1"}})
	front := nodes.AddFrontend(t)
	front.Start(t)
	c := connect(t, nodes, front)
	_, err := c.app.ReadChanges(t.Context(), backend.ChangesOptions{})
	wantError(t, err, chat.Conflict, "chatnode cluster changes enable")
	c.run(t, "cluster", "changes", "enable")
	t.Run("bad requests", c.testBadRequests)
	t.Run("long poll", c.testLongPoll)
	t.Run("cursor file", c.testCursorFile)
	t.Run("signatures and rotation", c.testSignatures)
	t.Run("updates", c.testUpdates)
	t.Run("retries", c.testRetries)
	t.Run("slot moves and failover", c.testFailover)
	t.Run("disabling", c.testDisabling)
}

func (c *cluster) testBadRequests(t *testing.T) {
	cursor := must(c.app.ReadChanges(t.Context(), backend.ChangesOptions{Slots: "0-99"})).Cursor
	for advice, o := range map[string]backend.ChangesOptions{
		"exactly as it was returned": {Cursor: cursor[:len(cursor)-8]},
		"covers the slots 0-99":      {Cursor: cursor, Slots: "0-100"},
		"between 0 and 4095":         {Slots: "0-4096"},
		"between 1 and 1000":         {Limit: 1001},
		"at most 1m0s":               {Wait: time.Hour},
		"the types are created":      {Types: []chat.EntryType{99}},
	} {
		_, err := c.app.ReadChanges(t.Context(), o)
		wantError(t, err, chat.Invalid, advice)
	}
	for _, token := range []string{c.Token(t, "ann"), c.AdminToken(t)} {
		other := must(backend.New(backend.Config{Addresses: []string{c.entry.Client}, Token: client.StaticToken(token)}))
		_, err := other.ReadChanges(t.Context(), backend.ChangesOptions{Cursor: cursor})
		wantError(t, err, chat.Forbidden, "--role app")
	}
	poll := backend.Request{Method: http.MethodPost, Path: "/v1/changes"}
	check(t, c.app.Do(t.Context(), poll, nil)) // without a body
	poll.Body = map[string]string{"types": "message"}
	wantError(t, c.app.Do(t.Context(), poll, nil), chat.Invalid, "types must be an array")
	_, err := c.app.PutWebhook(t.Context(), "bad", backend.WebhookSettings{URL: "receiver.test/events"})
	wantError(t, err, chat.Invalid, "https or http URL")
	wantError(t, c.app.ResumeWebhook(t.Context(), "bad", false), chat.NotFound, "no cluster webhook")
}

// testLongPoll checks that each message ends a poll. The context ends before a poll would end by itself.
func (c *cluster) testLongPoll(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Second)
	defer cancel()
	var got []string
	for page, err := range c.app.FollowChanges(ctx, backend.ChangesOptions{Types: []chat.EntryType{chat.Message}, Wait: time.Minute}) {
		check(t, err)
		for _, change := range page.Changes {
			got = append(got, string(change.Entries[0].Conv)+":"+change.Entries[0].Body.Text)
		}
		if len(got) == 4 {
			break
		}
		conv := chat.ConvID(fmt.Sprint("poll-", len(got)))
		c.create(t, conv)
		check(t, c.ann.SendAsync(ctx, client.Message{Conv: conv, Text: "hi"}, func(chat.Ack, error) {}))
	}
	if want := "poll-0:hi poll-1:hi poll-2:hi poll-3:hi"; strings.Join(got, " ") != want {
		t.Errorf("got %v, want %s", got, want)
	}
}

func (c *cluster) testCursorFile(t *testing.T) {
	file := filepath.Join(t.TempDir(), "cursor")
	c.run(t, "cluster", "changes", "--cursor-file", file)
	c.create(t, "cli")
	c.send(t, "cli", "two\nlines")
	lines := strings.Split(c.run(t, "cluster", "changes", "--cursor-file", file), "\n")
	if len(lines) != 2 || !strings.HasPrefix(lines[1], `{"conv":"cli","seq":2,`) || !strings.Contains(lines[1], `"text":"two\nlines"`) {
		t.Errorf("the command printed %q", lines)
	}
	check(t, os.WriteFile(file, append([]byte("\ufeff"), bytes.ReplaceAll(must(os.ReadFile(file)), []byte("\n"), []byte("\r\n"))...), 0o600))
	if again := c.run(t, "cluster", "changes", "--cursor-file", file); again != "" {
		t.Errorf("the next run printed %q", again)
	}
	check(t, os.Truncate(file, 100))
	if _, stderr, code := c.try(t, "cluster", "changes", "--cursor-file", file); code != 1 || !strings.Contains(stderr, "delete it to start") {
		t.Errorf("with a truncated file: exit status %d: %s", code, stderr)
	}
}

// testUpdates moves a filtered webhook to a new URL, and then removes its filter.
func (c *cluster) testUpdates(t *testing.T) {
	r := newReceiver(t)
	wantSettings := func(want string) {
		t.Helper()
		var got string
		for _, w := range must(c.app.Webhooks(t.Context())) {
			if w.Name == "moved" {
				got = fmt.Sprint(strings.TrimPrefix(w.URL, r.URL), w.Types, w.Lanes, w.MaxBatch)
			}
		}
		if got != want {
			t.Errorf("the settings are %q, want %q", got, want)
		}
	}
	c.run(t, "cluster", "webhook", "set", "moved", r.URL+"/a", "--types", "created", "--lanes", "2", "--max-batch", "50")
	c.run(t, "cluster", "webhook", "set", "moved", r.URL+"/b")
	wantSettings("/b[created] 2 50")
	must(c.app.PutWebhook(t.Context(), "moved", backend.WebhookSettings{URL: r.URL + "/c", MaxBatch: 9}))
	wantSettings("/c[created] 2 9")
	c.run(t, "cluster", "webhook", "set", "moved", r.URL+"/c", "--types", "", "--max-batch", "0")
	wantSettings("/c[] 2 0")
	check(t, c.app.DeleteWebhook(t.Context(), "moved"))
}

func (c *cluster) testSignatures(t *testing.T) {
	r := newReceiver(t)
	first := c.run(t, "cluster", "webhook", "set", "single", r.URL, "--types", "message")
	c.create(t, "order:17")
	c.send(t, "order:17", "one")
	req := r.Await(t, accepted, `"one"`)
	check(t, req.Verify(first))
	e := req.Events[0]
	if len(r.All()) != 1 || e.ID() != "2" || e.Type() != "chatnode.entry.message" || !strings.HasSuffix(e.Source(), "/conversations/order:17") {
		t.Errorf("got %d requests, and the event %s", len(r.All()), e)
	}
	parsed := must(http.NewRequestWithContext(t.Context(), http.MethodPost, r.URL, bytes.NewReader(req.Body)))
	parsed.Header = req.Header
	if events := must(backend.ReadEvents(parsed, first)); events[0].Entry.Conv != "order:17" || events[0].Entry.Body.Text != "one" {
		t.Errorf("ReadEvents returned %+v", events)
	}

	// signedWith sends messages until the node that delivers the webhook signs with a new secret.
	signedWith := func(secret string) (req receiver.Request) {
		clustertest.Until(t, "the new secret signs", func() error {
			req = r.Await(t, accepted, fmt.Sprintf(`"id":"%d"`, c.send(t, "order:17", "more").Seq))
			return req.Verify(secret)
		})
		return req
	}
	second := c.run(t, "cluster", "webhook", "rotate-secret", "single")
	check(t, signedWith(second).Verify(first))
	if req := signedWith(must(c.app.RotateWebhookSecret(t.Context(), "single", 0))); req.Verify(second) == nil {
		t.Error("the previous secret still signs after a rotation without overlap")
	}
	c.run(t, "cluster", "webhook", "delete", "single")
	if audit := c.run(t, "cluster", "audit"); !strings.Contains(audit, "webhooks/single/put") || !strings.Contains(audit, "webhooks/single/delete") {
		t.Errorf("the audit log is:\n%s", audit)
	}
}

func (c *cluster) testRetries(t *testing.T) {
	r := newReceiver(t)
	c.create(t, "retries")
	secret := must(c.app.PutWebhook(t.Context(), "retries", backend.WebhookSettings{URL: r.URL, MaxBatch: 100}))
	r.Respond(http.StatusInternalServerError, 2)
	regret := c.send(t, "retries", "regret")
	failed := r.Await(t, http.StatusInternalServerError, "regret")
	must(c.ann.Erase(t.Context(), "retries", regret.Seq))
	for range 8 {
		c.send(t, "retries", "backlog")
	}
	retry := r.Await(t, http.StatusInternalServerError, `"type":"erased"`)
	check(t, retry.Verify(secret))
	if id := retry.Header.Get("Webhook-Id"); id != failed.Header.Get("Webhook-Id") || len(retry.Events) != 1 {
		t.Errorf("the retry has another ID, or other events: %s %s", id, retry.Body)
	}
	c.awaitWebhook(t, "retries", "failing", "500 Internal Server Error")
	if w := must(c.app.Webhooks(t.Context()))[0]; w.Backlog.Entries != 10 || w.Backlog.LagMS == 0 {
		t.Errorf("the backlog is %+v", w.Backlog)
	}

	r.Respond(http.StatusGone, 1000)
	c.awaitWebhook(t, "retries", "stopped", "410 Gone")
	if status, _, _ := c.try(t, "status"); !strings.Contains(status, "cluster webhook retries has stopped") || !strings.Contains(status, "STOPPED") {
		t.Errorf("the status is:\n%s", status)
	}
	r.Respond(accepted, 2)
	c.run(t, "cluster", "webhook", "resume", "retries")
	r.Await(t, accepted, `"id":"11"`)
	if got := r.Accepted("retries"); !slices.Equal(got, []chat.Seq{2, 3, 4, 5, 6, 7, 8, 9, 10, 11}) {
		t.Errorf("the receiver accepted %v", got)
	}
	check(t, c.app.DeleteWebhook(t.Context(), "retries"))
}

func (c *cluster) groupOf(key string) shard.GroupID { return shard.Spread(2)[shard.SlotOf(key)] }

// testFailover moves the slots of a conversation and of a webhook, and then kills the node that delivers the webhook.
func (c *cluster) testFailover(t *testing.T) {
	r := newReceiver(t)
	must(c.app.PutWebhook(t.Context(), "failover", backend.WebhookSettings{URL: r.URL, MaxBatch: 100}))
	start := must(c.app.ReadChanges(t.Context(), backend.ChangesOptions{})).Cursor
	c.create(t, "moving")
	for _, key := range []string{"moving", "failover"} {
		c.send(t, "moving", "before the move of "+key)
		clustertest.Until(t, "the move of "+key, func() error {
			_, stderr, code := clustertest.Run(t, "groups", "move", "--slot", fmt.Sprint(shard.SlotOf(key)), fmt.Sprint(3-c.groupOf(key)), "--wait",
				"--addr", c.Nodes[0].URL(), "--auth-secret-file", c.SecretFile())
			if code != 0 {
				return fmt.Errorf("exit status %d: %s", code, stderr)
			}
			return nil
		})
	}
	c.send(t, "moving", "after the moves")
	r.Await(t, accepted, "after the moves")
	c.Leader(t, 3-c.groupOf("failover")).Kill(t)
	last := c.send(t, "moving", "after the failover")
	r.Await(t, accepted, "after the failover")
	if got := r.Accepted("moving"); !slices.Equal(got, []chat.Seq{1, 2, 3, 4, 5}) {
		t.Errorf("the receiver accepted %v", got)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	tree := client.NewTree("moving")
	for page, err := range c.app.FollowChanges(ctx, backend.ChangesOptions{Cursor: start, Limit: 2}) {
		check(t, err)
		for _, change := range page.Changes {
			for i := range change.Entries {
				check(t, tree.Add(&change.Entries[i]))
			}
		}
		if tree.Root().Size == last.Seq {
			break
		}
	}
	check(t, tree.Check(client.RootOf(last)))

	r.Respond(http.StatusGone, 1000) // leaves a stopped lane for the next subtest
	c.send(t, "moving", "gone")
	c.awaitWebhook(t, "failover", "stopped", "410")
}

func (c *cluster) testDisabling(t *testing.T) {
	r := newReceiver(t)
	cursor := must(c.app.ReadChanges(t.Context(), backend.ChangesOptions{})).Cursor
	check(t, c.app.DisableChanges(t.Context()))
	c.send(t, "moving", "missed")
	check(t, c.app.EnableChanges(t.Context()))
	_, err := c.app.ReadChanges(t.Context(), backend.ChangesOptions{Cursor: cursor})
	wantError(t, err, chat.Expired, "request a new cursor")

	if secret := must(c.app.PutWebhook(t.Context(), "failover", backend.WebhookSettings{URL: r.URL})); secret != "" {
		t.Error("changing a webhook returned a secret")
	}
	c.awaitWebhook(t, "failover", "stopped", "skip its backlog")
	c.run(t, "cluster", "webhook", "resume", "failover", "--skip-backlog")
	c.send(t, "moving", "resumed")
	r.Await(t, accepted, "resumed")
}

// TestWebhookAfterRestore restores a backup, with a backlog, into a different number of Raft groups.
func TestWebhookAfterRestore(t *testing.T) {
	t.Parallel()
	nodes := clustertest.Start(t, clustertest.Config{Groups: 2, Args: []string{"--push-allow", "127.0.0.1"}})
	n, r := nodes.Nodes[0], newReceiver(t)
	c := connect(t, nodes, n)
	check(t, c.app.EnableChanges(t.Context()))
	cursor := must(c.app.ReadChanges(t.Context(), backend.ChangesOptions{})).Cursor
	secret := must(c.app.PutWebhook(t.Context(), "archive", backend.WebhookSettings{URL: r.URL, MaxBatch: 10}))
	r.Respond(http.StatusServiceUnavailable, 10)
	c.create(t, "tea")
	c.send(t, "tea", "undelivered")
	n.Restore(t, c.Backup(t), func() { r.Respond(accepted, 10) })

	_, err := c.app.ReadChanges(t.Context(), backend.ChangesOptions{Cursor: cursor})
	wantError(t, err, chat.WrongClust, "request a new cursor")
	c.awaitWebhook(t, "archive", "failing", "set push.resume")
	clustertest.Until(t, "the metrics show the backlog", func() error {
		metrics := must(c.Get(n.URL()+"/metrics", ""))
		for _, want := range []string{`backlog_entries{webhook="archive"} 2`, `lag_seconds{webhook="archive"}`, `stopped_lanes{webhook="archive"} 0`} {
			if !bytes.Contains(metrics, []byte("chatnode_webhook_"+want)) {
				return fmt.Errorf("the metrics do not contain chatnode_webhook_%s", want)
			}
		}
		return nil
	})
	if got := r.Accepted("tea"); len(got) > 0 {
		t.Errorf("the restored cluster sent %v without push.resume", got)
	}
	id := must(c.Report(t, n)).Cluster
	n.Stop(t)
	n.Start(t, "--push-resume", id)
	req := r.Await(t, accepted, "undelivered")
	check(t, req.Verify(secret))
	if source := req.Events[0].Source(); source != "chatnode://"+id+"/conversations/tea" {
		t.Errorf("the source is %s", source)
	}
	c.awaitWebhook(t, "archive", "active", "")
}
