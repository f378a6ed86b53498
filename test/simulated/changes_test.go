package simulated

import (
	"bytes"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client/backend"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/test/receiver"
	"github.com/chatnode/chatnode/test/sim"
)

const accepted = http.StatusNoContent

func allowReceiver(_ *sim.Machine, cfg *node.Config) {
	cfg.Push.Allow = []string{sim.ClientHost().String()}
}

// failingWebhook creates a webhook with one lane, and a backlog of the given texts in the conversation "tea". The receiver responds with
// the status to the requests that match.
func (c *cluster) failingWebhook(status int, match func(receiver.Request) bool, texts ...string) (r *receiver.Receiver, secret string) {
	c.t.Helper()
	app, host := c.app(), sim.ClientHost()
	r = receiver.Start(c.t, must(c.Net.Process(host).Listen(c.ctx, host.String()+":80")))
	check(c.t, app.EnableChanges(c.ctx))
	r.Respond(http.StatusGone, 1000) // stops the webhook, so that the messages form one batch
	secret = must(app.PutWebhook(c.ctx, "archive", backend.WebhookSettings{URL: r.URL, Lanes: 1, MaxBatch: 100, Types: []chat.EntryType{chat.Message}}))
	c.create("tea", "ann")
	c.create("other", "ann")
	for _, text := range texts {
		c.send(nil, "tea", "ann", text)
	}
	c.awaitWebhook("stopped", "410")
	r.Fail(status, match)
	check(c.t, app.ResumeWebhook(c.ctx, "archive", false))
	return r, secret
}

// awaitWebhook waits until the only webhook has a state, and one of its failures has a text.
func (c *cluster) awaitWebhook(state, failure string) {
	c.t.Helper()
	c.until("the webhook is "+state, func() error {
		all, err := c.app().Webhooks(c.ctx)
		if len(all) == 1 && all[0].State == state {
			return contains(fmt.Sprint(all[0].Failures), failure)
		}
		return fmt.Errorf("the webhooks are %+v (%w)", all, err)
	})
}

func TestOversizedEventBecomesReference(t *testing.T) {
	for _, status := range []int{413, 400, 500, receiver.Closes} {
		t.Run(fmt.Sprint(status), func(t *testing.T) {
			simulate(t, sim.Config{Nodes: 1, Groups: 2, Configure: allowReceiver}, func(t *testing.T, c *cluster) {
				fits, tooLarge := strings.Repeat("x", 90_000), func(r receiver.Request) bool { return len(r.Body) > 100<<10 }
				r, secret := c.failingWebhook(status, tooLarge, fits, fits, strings.Repeat("漢", 40_000), "last")
				if status/100 != 4 { // looks like an outage until the receiver accepts something else
					c.awaitWebhook("failing", "event tea/4: ")
					c.send(nil, "other", "ann", "unaffected")
				}
				r.Await(t, accepted, "last")
				r.WantAccepted(t, "tea", 2, 3, 4, 5)
				req := r.Await(t, accepted, "chatnode.entry.reference")
				parsed := must(http.NewRequestWithContext(c.ctx, http.MethodPost, r.URL, bytes.NewReader(req.Body)))
				parsed.Header = req.Header
				if e := must(backend.ReadEvents(parsed, secret))[0]; !e.Reference || e.Entry.Seq != 4 || e.Entry.Erased() || e.Entry.Type == chat.Message {
					t.Errorf("the reference is %+v", e)
				}
				c.awaitWebhook("active", "")
			})
		})
	}
}

func TestBatchThatTimesOutIsSplit(t *testing.T) {
	simulate(t, sim.Config{Nodes: 1, Groups: 2, Configure: allowReceiver}, func(t *testing.T, c *cluster) {
		r, _ := c.failingWebhook(receiver.Hangs, func(r receiver.Request) bool { return len(r.Events) > 3 }, "a", "b", "c", "d", "last")
		r.Await(t, accepted, "last")
		r.WantAccepted(t, "tea", 2, 3, 4, 5, 6)
	})
}

func TestOldChangesExpire(t *testing.T) {
	configure := func(_ *sim.Machine, cfg *node.Config) { cfg.Changes.Keep = time.Second }
	simulate(t, sim.Config{Nodes: 1, Groups: 1, Configure: configure}, func(t *testing.T, c *cluster) {
		app := c.app()
		check(t, app.EnableChanges(c.ctx))
		o := backend.ChangesOptions{Cursor: must(app.ReadChanges(c.ctx, backend.ChangesOptions{})).Cursor}
		c.create("tea", "ann")
		c.until("the cursor expires", func() error {
			if _, err := app.ReadChanges(c.ctx, o); chat.CodeOf(err) != chat.Expired {
				return fmt.Errorf("the read returned: %w", err)
			}
			return nil
		})
	})
}
