//go:build e2e

package webhooks

import (
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/net/webhooksig"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// endpoint is a before-send endpoint. It rejects phone numbers, and behaves randomly for texts that start with "random".
type endpoint struct {
	t        *testing.T
	verifier *standardwebhooks.Webhook
	calls    atomic.Uint64
}

func (e *endpoint) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return // the node was killed
	}
	var m struct{ Text string }
	if err := e.verifier.Verify(body, r.Header); err != nil || json.Unmarshal(body, &m) != nil {
		e.t.Errorf("the request %s is invalid: %v", body, err)
	}
	response := map[string]any{"allow": !strings.Contains(m.Text, "555"), "reason": "No phone numbers, please."}
	if strings.HasPrefix(m.Text, "random") {
		switch n := rand.New(rand.NewPCG(1, e.calls.Add(1))).IntN(100); {
		case n < 3:
			<-r.Context().Done() // hangs until the node gives up
			return
		case n < 6:
			panic(http.ErrAbortHandler) // closes the connection, as a crash does
		case n < 9:
			w.WriteHeader(http.StatusInternalServerError)
		case n < 40:
			response["allow"] = false
		case n < 60:
			response["text"] = fmt.Sprint("rewritten ", n)
		}
	}
	_ = json.NewEncoder(w).Encode(response)
}

func TestDevNodeStartsBeforeTheEndpoint(t *testing.T) {
	t.Parallel()
	secretFile := filepath.Join(t.TempDir(), "secret")
	check(t, os.WriteFile(secretFile, []byte(webhooksig.NewSecret()), 0o600))
	n := clustertest.New(t, clustertest.Config{}).AddWith(t, "dev")
	n.Start(t, "--before-send-url", "http://"+clustertest.Addr(t), "--before-send-secret-file", secretFile)
	if log := n.Log(); !strings.Contains(log, "#ticket=") || strings.Contains(log, "webhook failed") {
		t.Errorf("the node printed:\n%s", log)
	}
}

func TestBeforeSend(t *testing.T) {
	t.Parallel()
	secret, secretFile := webhooksig.NewSecret(), filepath.Join(t.TempDir(), "secret")
	verifier, err := standardwebhooks.NewWebhook(secret)
	check(t, err)
	check(t, os.WriteFile(secretFile, []byte(secret+"\n"), 0o600))
	app := httptest.NewServer(&endpoint{t: t, verifier: verifier})
	t.Cleanup(app.Close)
	flags := []string{"--before-send-url", app.URL, "--before-send-secret-file", secretFile, "--before-send-timeout", "500ms"}
	c := clustertest.Start(t, clustertest.Config{Nodes: 3, Groups: 1, Args: flags})
	front := c.AddFrontend(t)
	ann := dial(t, c, "ann", c.Nodes...)
	_, err = ann.Create(t.Context(), client.Conversation{Conv: "shop", Members: []chat.Change{{User: "bob", Role: chat.Writer}, {User: "cy", Role: chat.Writer}}})
	check(t, err)

	t.Run("status reports a front-end without the webhook", func(t *testing.T) {
		front.Start(t)
		wait.True(t, "the warning", func() bool {
			out, _, code := clustertest.Run(t, "status", "--addr", c.Nodes[0].URL(), "--token", c.AdminToken(t))
			return code == 1 && strings.Contains(out, "sent through f1 bypass")
		})
		front.Kill(t)
	})
	front.Start(t, flags...)

	t.Run("the sender sees the reason", func(t *testing.T) {
		const reason = "No phone numbers, please."
		if _, stderr, code := clustertest.Run(t, "send", "shop", "call 555", "--addr", front.URL(), "--token", c.Token(t, "bob")); code == 0 ||
			!strings.Contains(stderr, reason) {
			t.Errorf("chatnode send exited with %d: %s", code, stderr)
		}
		webhook, err := ann.CreateIncomingWebhook(t.Context(), "shop", "Bypass")
		check(t, err)
		if r := post(t, front.URL()+webhook.Path, nil, `{"text":"call 555"}`); r.body != "action_prohibited" || !strings.Contains(r.detail, reason) {
			t.Errorf("an incoming webhook got %+v", r)
		}
		_, err = ann.Send(t.Context(), client.Message{To: "dee", Text: "call 555"})
		if why, args := chat.ReasonOf(err); chat.CodeOf(err) != chat.Forbidden || why != chat.ReasonRejectedByApp || args.Text != reason {
			t.Errorf("a first direct message: %v, with the reason %q %+v", err, why, args)
		}
		feed, err := c.Get(front.URL()+"/v1/feed", c.Token(t, "dee"))
		if err != nil || !strings.Contains(string(feed), `"rows":[]`) {
			t.Errorf("the recipient's list is %s: %v", feed, err)
		}
	})

	t.Run("the application is not checked", func(t *testing.T) {
		header := http.Header{"Authorization": {"Bearer " + c.RoleToken(t, auth.RoleApp)}, "Idempotency-Key": {client.NewID().String()}}
		_, err := ann.Create(t.Context(), client.Conversation{Conv: "support"})
		check(t, err)
		if r := post(t, front.URL()+"/v1/conversations/support/messages", header, `{"text":"call 555"}`); r.status != http.StatusCreated {
			t.Errorf("got %+v", r)
		}
	})

	t.Run("one outcome per message, in order", func(t *testing.T) { randomEndpoint(t, c, front, ann) })
}

// outcomes records every definite result that a client received.
type outcomes struct {
	mu       sync.Mutex
	acked    map[chat.ClientID]chat.Seq
	rejected map[chat.ClientID]bool
}

func (o *outcomes) record(t *testing.T, id chat.ClientID, seq chat.Seq, code chat.Code) (definite bool) {
	t.Helper()
	o.mu.Lock()
	defer o.mu.Unlock()
	switch code {
	case chat.OK:
		if earlier, ok := o.acked[id]; ok && earlier != seq {
			t.Errorf("%v was acknowledged as both %d and %d", id, earlier, seq)
		}
		o.acked[id] = seq
	case chat.Forbidden:
		o.rejected[id] = true
	case chat.Conflict, chat.Invalid:
		t.Errorf("%v failed with %s", id, code)
	default:
		return false
	}
	return true
}

// randomEndpoint sends messages while the endpoint misbehaves and the leader is killed. Bob pipelines his messages over WebSocket. Cy sends
// each message over HTTP to all processes at once, so that attempts with different verdicts race.
func randomEndpoint(t *testing.T, c *clustertest.Cluster, front *clustertest.Node, reader *client.Client) { //nolint:thelper // a subtest
	const messages = 60
	leader, processes := c.Leader(t, 1), append(slices.Clone(c.Nodes), front)
	seen := outcomes{acked: map[chat.ClientID]chat.Seq{}, rejected: map[chat.ClientID]bool{}}
	order := make(map[chat.ClientID]int)
	ids := map[string][]chat.ClientID{}
	for i := range messages {
		for _, user := range []string{"bob", "cy"} {
			id := client.NewID()
			order[id], ids[user] = i, append(ids[user], id)
		}
	}
	tokens := map[string]string{"bob": c.Token(t, "bob"), "cy": c.Token(t, "cy")}
	sendEverywhere := func(user string, id chat.ClientID) {
		for settled := new(atomic.Bool); !settled.Load() && t.Context().Err() == nil; {
			var attempts sync.WaitGroup
			for _, p := range processes {
				attempts.Go(func() {
					header := http.Header{"Authorization": {"Bearer " + tokens[user]}, "Idempotency-Key": {id.String()}}
					var result struct {
						Seq  chat.Seq
						Code chat.Code
					}
					r := post(t, p.URL()+"/v1/conversations/shop/messages", header, `{"text":"random"}`)
					if json.Unmarshal([]byte(r.body), &result) == nil && seen.record(t, id, result.Seq, result.Code) {
						settled.Store(true)
					}
				})
			}
			attempts.Wait()
		}
	}
	var senders sync.WaitGroup
	senders.Go(func() {
		for _, id := range ids["cy"] {
			sendEverywhere("cy", id)
		}
	})
	bob := dial(t, c, "bob", leader, front)
	for window := range slices.Chunk(ids["bob"], 10) {
		var pending sync.WaitGroup
		for _, id := range window {
			pending.Add(1)
			check(t, bob.SendAsync(t.Context(), client.Message{Conv: "shop", ID: id, Text: "random"}, func(ack chat.Ack, err error) {
				seen.record(t, id, ack.Seq, chat.CodeOf(err))
				pending.Done()
			}))
		}
		if order[window[0]] == messages/2 {
			leader.Kill(t)
		}
		pending.Wait()
	}
	for _, id := range ids["bob"][messages-10:] { // late retries get new verdicts
		sendEverywhere("bob", id)
	}
	senders.Wait()

	stored, last := make(map[chat.ClientID]chat.Seq), map[chat.UserID]int{"bob": -1, "cy": -1}
	check(t, reader.ReadAll(t.Context(), "shop", 1, func(e chat.Entry) bool {
		if seen.rejected[e.ClientID] || order[e.ClientID] <= last[e.Sender] {
			t.Errorf("entry %d, message %d of %s, is out of order or was rejected (%v)", e.Seq, order[e.ClientID], e.Sender, seen.rejected[e.ClientID])
		}
		stored[e.ClientID], last[e.Sender] = e.Seq, order[e.ClientID]
		return true
	}))
	for id, seq := range seen.acked {
		if stored[id] != seq {
			t.Errorf("%v was acknowledged as %d, but is stored as %d", id, seq, stored[id])
		}
	}
	t.Logf("%d stored, %d rejected", len(stored), len(seen.rejected))
	if len(stored) < messages/2 || len(seen.rejected) < messages/4 {
		t.Error("too few messages were stored or rejected")
	}
}
