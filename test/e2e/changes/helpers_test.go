//go:build e2e

package changes

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/cloudevents/sdk-go/v2/event"
	cehttp "github.com/cloudevents/sdk-go/v2/protocol/http"
	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"
	"go.uber.org/goleak"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/client/backend"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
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

// request is a webhook request, parsed with the CloudEvents SDK.
type request struct {
	header http.Header
	body   []byte
	events []event.Event
	status int
}

// verify checks the signature with the Standard Webhooks library.
func (r request) verify(secret string) error {
	return must(standardwebhooks.NewWebhook(secret)).Verify(r.body, r.header)
}

// Statuses with which a receiver sends no response.
const closes, hangs = -1, -2

// receiver is a webhook endpoint that records its requests.
type receiver struct {
	*httptest.Server
	mu       sync.Mutex // guards the fields below
	status   int
	batchMax int // larger batches get the status 413
	requests []request
	fails    func(request) int // if set, a result other than 0 replaces the status
}

func newReceiver(t *testing.T) *receiver {
	t.Helper()
	r := &receiver{status: http.StatusNoContent, batchMax: 1000}
	r.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		body, err := io.ReadAll(req.Body)
		if err != nil {
			return // the sender was killed
		}
		got := request{header: req.Header, body: body}
		req.Body = io.NopCloser(bytes.NewReader(body))
		if got.events, err = parseEvents(req); err != nil {
			t.Errorf("the CloudEvents SDK rejects %s: %v", body, err)
		}
		r.mu.Lock()
		got.status = r.status
		if r.fails != nil {
			got.status = cmp.Or(r.fails(got), r.status)
		}
		if len(got.events) > r.batchMax {
			got.status = http.StatusRequestEntityTooLarge
		}
		r.requests = append(r.requests, got)
		r.mu.Unlock()
		switch got.status {
		case closes:
			panic(http.ErrAbortHandler)
		case hangs:
			<-req.Context().Done()
		default:
			w.WriteHeader(got.status)
		}
	}))
	t.Cleanup(r.Close)
	return r
}

func parseEvents(req *http.Request) (events []event.Event, err error) {
	if strings.HasPrefix(req.Header.Get("Content-Type"), event.ApplicationCloudEventsBatchJSON) {
		events, err = cehttp.NewEventsFromHTTPRequest(req)
	} else if e, failed := cehttp.NewEventFromHTTPRequest(req); failed != nil {
		err = failed
	} else {
		events = append(events, *e)
	}
	for i := 0; i < len(events) && err == nil; i++ {
		err = events[i].Validate()
	}
	return events, err
}

func (r *receiver) respond(status, batchMax int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.status, r.batchMax = status, batchMax
}

func (r *receiver) all() []request {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.requests)
}

// await returns the first request that got a status and contains a text.
func (r *receiver) await(t *testing.T, status int, text string) (found request) {
	t.Helper()
	clustertest.Until(t, "a webhook request with "+text, func() error {
		for _, found = range r.all() {
			if found.status == status && bytes.Contains(found.body, []byte(text)) {
				return nil
			}
		}
		return fmt.Errorf("there are %d other requests", len(r.all()))
	})
	return found
}

// accepted returns the sequence numbers of a conversation's accepted events, in the order in which each first arrived.
func (r *receiver) accepted(conv chat.ConvID) (seqs []chat.Seq) {
	for _, req := range r.all() {
		for _, e := range req.events {
			var data struct {
				Conv chat.ConvID
				Seq  chat.Seq
			}
			if json.Unmarshal(e.Data(), &data) == nil && req.status == http.StatusNoContent && data.Conv == conv && !slices.Contains(seqs, data.Seq) {
				seqs = append(seqs, data.Seq)
			}
		}
	}
	return seqs
}
