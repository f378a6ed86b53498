//go:build e2e

package changes

import (
	"bytes"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
	"github.com/chatnode/chatnode/test/receiver"
)

func TestSkipEvent(t *testing.T) {
	t.Parallel()
	for _, status := range []int{422, 500, receiver.Closes} {
		t.Run(fmt.Sprint(status), func(t *testing.T) {
			t.Parallel()
			nodes, r := clustertest.Start(t, clustertest.Config{Groups: 2, Args: []string{"--push-allow", "127.0.0.1"}}), newReceiver(t)
			c := connect(t, nodes, nodes.Nodes[0])
			check(t, c.app.EnableChanges(t.Context()))
			r.Respond(http.StatusGone, 1000) // stops the webhook, so that the messages form one batch
			c.run(t, "cluster", "webhook", "set", "archive", r.URL, "--lanes", "1", "--max-batch", "100", "--types", "message")
			c.create(t, "tea")
			c.create(t, "other")
			for _, text := range []string{"first", "odd", "odd", "last"} {
				c.send(t, "tea", text)
			}
			c.awaitWebhook(t, "archive", "stopped", "410")
			r.Fail(status, func(r receiver.Request) bool { return bytes.Contains(r.Body, []byte("odd")) })
			c.run(t, "cluster", "webhook", "resume", "archive")

			c.awaitWebhook(t, "archive", "failing", "event tea/3: ")
			c.send(t, "other", "unaffected")
			r.Await(t, accepted, "unaffected")
			wait.True(t, "the log names the event", func() bool { return strings.Contains(c.entry.Log(), "tea/3") })
			if out := c.run(t, "status") + c.run(t, "cluster", "webhook", "list"); strings.Count(out, "event tea/3") != 3 {
				t.Errorf("the status and the list are:\n%s", out)
			}
			c.entry.Stop(t) // the saved progress must not include the failing event
			c.entry.Start(t)
			c.awaitWebhook(t, "archive", "failing", "event tea/3: ")
			for event, code := range map[string]chat.Code{"": chat.Invalid, "tea": chat.Invalid, "tea/2": chat.Conflict, "tea/4": chat.Conflict} {
				wantError(t, c.app.SkipWebhookEvent(t.Context(), "archive", event), code, "cluster webhook list")
			}
			for _, event := range []string{"tea/3", "tea/4"} {
				c.awaitWebhook(t, "archive", "failing", event)
				r.WantAccepted(t, "tea", 2)
				c.run(t, "cluster", "webhook", "resume", "archive", "--skip-event", event)
				wantError(t, c.app.SkipWebhookEvent(t.Context(), "archive", event), chat.Conflict, "nothing was skipped")
			}
			r.Await(t, accepted, "last")
			r.WantAccepted(t, "tea", 2, 5)
			if audit := c.run(t, "cluster", "audit"); !strings.Contains(audit, "skip_event=tea/3") {
				t.Errorf("the audit log is:\n%s", audit)
			}
		})
	}
}
