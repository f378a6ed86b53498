//go:build e2e

package nodetest

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// explanation is the machine-readable part of an error.
type explanation struct {
	Code   chat.Code   `json:"code"`
	Reason chat.Reason `json:"reason"`
	Args   chat.Args   `json:"args"`
}

// wantError checks an error of the Go SDK.
func wantError(t *testing.T, what string, err error, want explanation) {
	t.Helper()
	reason, args := chat.ReasonOf(err)
	if got := (explanation{chat.CodeOf(err), reason, args}); got != want {
		t.Errorf("%s: got %+v (%v), want %+v", what, got, err, want)
	}
}

// wantProblem sends an HTTP request, and checks its problem document.
func (r *room) wantProblem(n *clustertest.Node, user, method, path, key string, body any, want explanation) {
	r.t.Helper()
	var got explanation
	_, out, err := r.try(method, n, path, user, key, body)
	if err != nil || json.Unmarshal(out, &got) != nil || got != want {
		r.t.Errorf("%s %s on %s: got %s (%v), want %+v", method, path, n.ID, out, err, want)
	}
}

func (r *room) dial(n *clustertest.Node, user string) *client.Client {
	r.t.Helper()
	cfg := client.DefaultConfig()
	cfg.SendTimeout = clustertest.Patience
	c, err := client.Dial(r.t.Context(), []string{n.URL()}, client.StaticToken(r.tokenOf(user)), cfg)
	if err != nil {
		r.t.Fatal(err)
	}
	r.t.Cleanup(func() { _ = c.Close() })
	return c
}

// TestErrorReasons checks that reasons reach WebSocket and HTTP clients of the leader, the followers and a front-end.
func TestErrorReasons(t *testing.T) {
	t.Parallel()
	c := clustertest.Start(t, clustertest.Config{Nodes: 3, Groups: 1})
	front := c.AddFrontend(t)
	front.Start(t)
	everywhere := append([]*clustertest.Node{front}, c.Nodes...)
	ann := newRoom(t, c).dial(front, "ann")
	must := func(t *testing.T, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	changeRole := func(t *testing.T, user chat.UserID, role chat.Role) {
		t.Helper()
		_, err := ann.ChangeMembers(t.Context(), "tea", chat.Change{User: user, Role: role})
		must(t, err)
	}
	_, err := ann.Create(t.Context(), client.Conversation{Conv: "tea", Members: []chat.Change{{User: "bob", Role: chat.Writer}, {User: "cy", Role: chat.Writer}}})
	must(t, err)
	must(t, ann.Ban(t.Context(), "tea", "cy", ""))

	t.Run("a rejected command and its retry", func(t *testing.T) {
		r, want := newRoom(t, c), explanation{Code: chat.Forbidden, Reason: chat.ReasonReadOnly}
		var rejected []client.Message
		changeRole(t, "bob", chat.Reader)
		for _, n := range everywhere {
			m := client.Message{Conv: "tea", Text: "hello", ID: client.NewID()}
			_, err := r.dial(n, "bob").Send(t.Context(), m)
			wantError(t, "a message on "+n.ID, err, want)
			rejected = append(rejected, m)
		}
		changeRole(t, "bob", chat.Writer) // bob may write again, so any further error must come from a stored rejection
		for i, n := range everywhere {
			m := rejected[(i+1)%len(rejected)]
			_, err := r.dial(n, "bob").Send(t.Context(), m)
			wantError(t, "a retry on "+n.ID, err, want)
			r.wantProblem(n, "bob", http.MethodPost, "/v1/conversations/tea/messages", m.ID.String(), map[string]string{"text": m.Text}, want)
		}
	})

	t.Run("arguments", func(t *testing.T) {
		r, want := newRoom(t, c), explanation{chat.Forbidden, chat.ReasonUserBanned, chat.Args{User: "cy"}}
		add := map[string]any{"changes": []map[string]string{{"user": "cy", "role": "writer"}}}
		for _, n := range everywhere {
			id := client.NewID()
			r.wantProblem(n, "ann", http.MethodPost, "/v1/conversations/tea/members", id.String(), add, want)
			_, err := r.dial(n, "ann").ChangeMembersWithID(t.Context(), "tea", id, chat.Change{User: "cy", Role: chat.Writer})
			wantError(t, "a retry on "+n.ID, err, want)
		}
	})

	t.Run("a rejected read", func(t *testing.T) {
		r, want := newRoom(t, c), explanation{Code: chat.NotFound, Reason: chat.ReasonBanned}
		for _, n := range everywhere {
			_, err := r.dial(n, "cy").History(t.Context(), client.Query{Conv: "tea"})
			wantError(t, "the history on "+n.ID, err, want)
			r.wantProblem(n, "cy", http.MethodGet, "/v1/conversations/tea/entries", "", nil, want)
			r.wantProblem(n, "stranger", http.MethodGet, "/v1/conversations/tea/entries", "", nil, explanation{Code: chat.NotFound})
		}
	})

	t.Run("the end of a restriction", func(t *testing.T) {
		start := time.Now()
		must(t, ann.Restrict(t.Context(), "tea", "bob", time.Hour, ""))
		_, err := newRoom(t, c).dial(front, "bob").Send(t.Context(), client.Message{Conv: "tea", Text: "hello"})
		reason, args := chat.ReasonOf(err)
		if began := time.UnixMilli(args.UntilMS).Add(-time.Hour); reason != chat.ReasonRestricted || began.Sub(start).Abs() > clustertest.Patience {
			t.Errorf("got the reason %q %+v (%v), want a restriction that ends in an hour", reason, args, err)
		}
	})

	t.Run("errors that do not come from the state machine", func(t *testing.T) {
		newRoom(t, c).wantProblem(front, "ann", http.MethodPost, "/v1/conversations/tea/messages", client.NewID().String(),
			map[string]string{"text": strings.Repeat("a", chat.TextRunesMax+1)}, explanation{Code: chat.TooLarge, Reason: chat.ReasonMessageTooLong})
		_, err := (&client.Account{Addresses: []string{front.URL()}, User: "ann", Password: "wrong password"}).Token(t.Context())
		wantError(t, "signing in", err, explanation{Code: chat.Unauthenticated, Reason: chat.ReasonWrongCredentials})
	})
}
