// Package receiver is an endpoint for cluster webhooks in tests. It validates requests with the CloudEvents and Standard Webhooks libraries.
package receiver

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/cloudevents/sdk-go/v2/event"
	cehttp "github.com/cloudevents/sdk-go/v2/protocol/http"
	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/testkit/wait"
)

// Request is a webhook request, parsed with the CloudEvents SDK.
type Request struct {
	Header http.Header
	Body   []byte
	Events []event.Event
	status int
}

// Verify checks the signature with the Standard Webhooks library.
func (r Request) Verify(secret string) error {
	hook, err := standardwebhooks.NewWebhook(secret)
	if err != nil {
		return err
	}
	return hook.Verify(r.Body, r.Header)
}

// Statuses with which a receiver sends no response.
const (
	Closes = -1
	Hangs  = -2
)

// Receiver is a webhook endpoint that records its requests.
type Receiver struct {
	*httptest.Server
	mu       sync.Mutex // guards the fields below
	status   int
	batchMax int // larger batches get the status 413
	requests []Request
	fails    func(Request) int // if set, a result other than 0 replaces the status
}

// Start serves on a listener until the test ends. The receiver accepts all requests at first.
func Start(t *testing.T, l net.Listener) *Receiver {
	t.Helper()
	r := &Receiver{status: http.StatusNoContent, batchMax: 1000}
	handler := http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		body, err := io.ReadAll(req.Body)
		if err != nil {
			return // the sender was killed
		}
		got := Request{Header: req.Header, Body: body}
		req.Body = io.NopCloser(bytes.NewReader(body))
		if got.Events, err = parseEvents(req); err != nil {
			t.Errorf("the CloudEvents SDK rejects %s: %v", body, err)
		}
		r.mu.Lock()
		got.status = r.status
		if r.fails != nil {
			got.status = cmp.Or(r.fails(got), r.status)
		}
		if len(got.Events) > r.batchMax {
			got.status = http.StatusRequestEntityTooLarge
		}
		r.requests = append(r.requests, got)
		r.mu.Unlock()
		switch got.status {
		case Closes:
			panic(http.ErrAbortHandler)
		case Hangs:
			<-req.Context().Done()
		default:
			w.WriteHeader(got.status)
		}
	})
	r.Server = &httptest.Server{Listener: l, Config: &http.Server{Handler: handler}}
	r.Start()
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

// Fail accepts all requests, except that it responds with a status to those that match.
func (r *Receiver) Fail(status int, match func(Request) bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.status, r.fails = http.StatusNoContent, func(req Request) int {
		if match(req) {
			return status
		}
		return 0
	}
}

// Respond sets the status of later responses. Batches of more than batchMax events get the status 413.
func (r *Receiver) Respond(status, batchMax int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.status, r.batchMax = status, batchMax
}

// All returns the requests so far.
func (r *Receiver) All() []Request {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.requests)
}

// Await returns the first request that got a status and contains a text.
func (r *Receiver) Await(t *testing.T, status int, text string) (found Request) {
	t.Helper()
	wait.Until(t, "a webhook request with "+text, func() error {
		for _, found = range r.All() {
			if found.status == status && bytes.Contains(found.Body, []byte(text)) {
				return nil
			}
		}
		return fmt.Errorf("there are %d other requests", len(r.All()))
	})
	return found
}

// Accepted returns the sequence numbers of a conversation's accepted events, in the order in which each first arrived.
func (r *Receiver) Accepted(conv chat.ConvID) (seqs []chat.Seq) {
	for _, req := range r.All() {
		for _, e := range req.Events {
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

// WantAccepted checks the result of [Receiver.Accepted].
func (r *Receiver) WantAccepted(t *testing.T, conv chat.ConvID, want ...chat.Seq) {
	t.Helper()
	if got := r.Accepted(conv); !slices.Equal(got, want) {
		t.Errorf("the receiver accepted %v of %s, want %v", got, conv, want)
	}
}
