//go:build e2e

package changes

import (
	"bytes"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client/backend"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// failingWebhook starts a node whose webhook has one lane, and a backlog of the given texts in the conversation tea. The receiver responds
// with the status to the requests that it dislikes.
func failingWebhook(t *testing.T, status int, dislikes func(request) bool, texts ...string) (c *cluster, r *receiver, secret string) {
	t.Helper()
	r = newReceiver(t)
	nodes := clustertest.Start(t, clustertest.Config{Groups: 2, Args: []string{"--push-allow", "127.0.0.1"}})
	c = connect(t, nodes, nodes.Nodes[0])
	check(t, c.app.EnableChanges(t.Context()))
	r.respond(http.StatusGone, 1000)
	secret = c.run(t, "cluster-webhook", "set", "archive", r.URL, "--lanes", "1", "--max-batch", "100", "--types", "message")
	c.create(t, "tea")
	c.create(t, "other")
	for _, text := range texts {
		c.send(t, "tea", text)
	}
	c.awaitWebhook(t, "archive", "stopped", "410")
	r.mu.Lock()
	r.status, r.fails = accepted, func(req request) int {
		if dislikes(req) {
			return status
		}
		return 0
	}
	r.mu.Unlock()
	c.run(t, "cluster-webhook", "resume", "archive")
	return c, r, secret
}

func (r *receiver) wantTea(t *testing.T, want ...chat.Seq) {
	t.Helper()
	if got := r.accepted("tea"); !slices.Equal(got, want) {
		t.Errorf("the receiver accepted %v, want %v", got, want)
	}
}

func TestSkipEvent(t *testing.T) {
	t.Parallel()
	for _, status := range []int{422, 500, closes} {
		t.Run(fmt.Sprint(status), func(t *testing.T) {
			t.Parallel()
			c, r, _ := failingWebhook(t, status, func(r request) bool { return bytes.Contains(r.body, []byte("odd")) }, "first", "odd", "odd", "last")
			c.awaitWebhook(t, "archive", "failing", "event tea/3: ")
			c.send(t, "other", "unaffected")
			r.await(t, accepted, "unaffected")
			wait.True(t, "the log names the event", func() bool { return strings.Contains(c.entry.Log(), "tea/3") })
			if out := c.run(t, "status") + c.run(t, "cluster-webhook", "list"); strings.Count(out, "event tea/3") != 3 {
				t.Errorf("the status and the list are:\n%s", out)
			}
			c.entry.Stop(t) // the saved progress must not include the failing event
			c.entry.Start(t)
			c.awaitWebhook(t, "archive", "failing", "event tea/3: ")
			for event, code := range map[string]chat.Code{"": chat.Invalid, "tea": chat.Invalid, "tea/2": chat.Conflict, "tea/4": chat.Conflict} {
				wantError(t, c.app.SkipWebhookEvent(t.Context(), "archive", event), code, "cluster-webhook list")
			}
			for _, event := range []string{"tea/3", "tea/4"} {
				c.awaitWebhook(t, "archive", "failing", event)
				r.wantTea(t, 2)
				c.run(t, "cluster-webhook", "resume", "archive", "--skip-event", event)
				wantError(t, c.app.SkipWebhookEvent(t.Context(), "archive", event), chat.Conflict, "nothing was skipped")
			}
			r.await(t, accepted, "last")
			r.wantTea(t, 2, 5)
			if audit := c.run(t, "audit"); !strings.Contains(audit, "skip_event=tea/3") {
				t.Errorf("the audit log is:\n%s", audit)
			}
		})
	}
}

func TestOversizedEventBecomesReference(t *testing.T) {
	t.Parallel()
	for _, status := range []int{413, 400, 500, closes} {
		t.Run(fmt.Sprint(status), func(t *testing.T) {
			t.Parallel()
			fits := strings.Repeat("x", 90_000)
			c, r, secret := failingWebhook(t, status, func(r request) bool { return len(r.body) > 100<<10 }, fits, fits, strings.Repeat("漢", 40_000), "last")
			if status/100 != 4 { // looks like an outage until the receiver accepts something else
				c.awaitWebhook(t, "archive", "failing", "event tea/4: ")
				c.send(t, "other", "unaffected")
			}
			r.await(t, accepted, "last")
			r.wantTea(t, 2, 3, 4, 5)
			req := r.await(t, accepted, "chatnode.entry.reference")
			parsed := must(http.NewRequestWithContext(t.Context(), http.MethodPost, r.URL, bytes.NewReader(req.body)))
			parsed.Header = req.header
			if e := must(backend.ReadEvents(parsed, secret))[0]; !e.Reference || e.Entry.Seq != 4 || e.Entry.Erased() || e.Entry.Type == chat.Message {
				t.Errorf("the reference is %+v", e)
			}
			c.awaitWebhook(t, "archive", "active", "")
		})
	}
}

func TestBatchThatTimesOutIsSplit(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("waits for the request timeout of 30 seconds")
	}
	_, r, _ := failingWebhook(t, hangs, func(r request) bool { return len(r.events) > 3 }, "a", "b", "c", "d", "last")
	r.await(t, accepted, "last")
	r.wantTea(t, 2, 3, 4, 5, 6)
}
