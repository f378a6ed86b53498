//go:build e2e

package changes

import (
	"fmt"
	"net"
	"net/http"
	"strings"
	"testing"

	"go.uber.org/goleak"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/client/backend"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
	"github.com/chatnode/chatnode/test/receiver"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// wantError checks the code of an error, and that its text has some advice.
func wantError(t *testing.T, err error, code chat.Code, advice string) {
	t.Helper()
	if chat.CodeOf(err) != code || !strings.Contains(err.Error(), advice) {
		t.Errorf("got %v, want the code %s and the text %q", err, code, advice)
	}
}

// cluster is a cluster with an application and the user ann, who both use one node or front-end.
type cluster struct {
	*clustertest.Cluster
	entry *clustertest.Node
	app   *backend.Client
	ann   *client.Client
}

func connect(t *testing.T, c *clustertest.Cluster, entry *clustertest.Node) *cluster {
	t.Helper()
	t.Cleanup(http.DefaultClient.CloseIdleConnections)
	ann := must(client.Dial(t.Context(), []string{entry.Client}, client.StaticToken(c.Token(t, "ann")), client.DefaultConfig()))
	t.Cleanup(func() { ann.Close() })
	return &cluster{c, entry, must(backend.New(backend.Config{Addresses: []string{entry.Client}, Secret: []byte(clustertest.Secret)})), ann}
}

func (c *cluster) create(t *testing.T, conv chat.ConvID) {
	t.Helper()
	must(c.ann.Create(t.Context(), client.Conversation{Conv: conv}))
}

func (c *cluster) send(t *testing.T, conv chat.ConvID, text string) chat.Ack {
	t.Helper()
	return must(c.ann.Send(t.Context(), client.Message{Conv: conv, Text: text}))
}

func (c *cluster) try(t *testing.T, args ...string) (stdout, stderr string, code int) {
	t.Helper()
	return clustertest.Run(t, append(args, "--addr", c.entry.URL(), "--auth-secret-file", c.SecretFile())...)
}

func (c *cluster) run(t *testing.T, args ...string) string {
	t.Helper()
	stdout, stderr, code := c.try(t, args...)
	if code != 0 {
		t.Fatalf("chatnode %v: exit status %d: %s%s", args, code, stdout, stderr)
	}
	return strings.TrimSpace(stdout)
}

// awaitWebhook waits until a webhook has a state, and one of its failures has a text.
func (c *cluster) awaitWebhook(t *testing.T, name, state, failure string) {
	t.Helper()
	clustertest.Until(t, name+" is "+state, func() error {
		all, err := c.app.Webhooks(t.Context())
		for _, w := range all {
			if w.Name == name && w.State == state && strings.Contains(fmt.Sprint(w.Failures), failure) {
				return nil
			}
		}
		return fmt.Errorf("the webhooks are %+v (%w)", all, err)
	})
}

func newReceiver(t *testing.T) *receiver.Receiver {
	t.Helper()
	return receiver.Start(t, must(net.Listen("tcp", "127.0.0.1:0")))
}
