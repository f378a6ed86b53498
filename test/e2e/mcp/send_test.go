//go:build e2e

package mcp

import (
	"bytes"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
)

// The assistant writes where ann has allowed it, and nowhere else. That marks nothing as read, and notifies only the people it names.
func TestSending(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t)
	if _, err := w.app.CreateUserGroup(t.Context(), chat.UserGroupChange{Handle: "staff", Add: []chat.UserID{"bob"}}); err != nil {
		t.Fatal(err)
	}
	if _, err := w.app.CreateBot(t.Context(), "deploybot"); err != nil {
		t.Fatal(err)
	}
	if _, err := w.app.ChangeMembers(t.Context(), "tea", chat.Change{User: "deploybot", Role: chat.Writer}); err != nil {
		t.Fatal(err)
	}
	root := w.bobSends(client.Message{Conv: "tea", Text: "@ann tea?", Mentions: []chat.UserID{"ann"}})
	w.bobSends(client.Message{Conv: "tea", Text: "green?", Target: root, ThreadOnly: true})
	w.bobSends(client.Message{To: "ann", Text: "hello"})
	a := w.assistant("--send-to", "tea", "--send-to", "d~ann~bob")
	equal(t, "the number of tools", len(a.tools()), 7)

	before := w.traces()
	for _, conv := range []string{"payroll", "TEA", "Tea time", "tea/../payroll", "d~ann~ann", "bob"} {
		a.fails("send_message", object{"conversation": conv, "text": "leak"}, "only to tea, d~ann~bob")
	}
	for field, value := range (object{"to": "bob", "forward": object{"conv": "payroll", "seq": 2}, "preview": w.node.URL(), "everyone": "all"}) {
		a.fails("send_message", object{"conversation": "tea", "text": "leak", field: value}, field)
	}
	a.fails("send_message", object{"conversation": "tea", "text": " "}, "empty")
	a.fails("send_message", object{"conversation": "tea", "text": "lost", "thread": 999}, "message")
	equal(t, "traces of rejected messages", w.traces(), before)

	quiet := a.call("send_message", object{"conversation": "tea", "text": "@deploybot /deploy @all @here @staff @nobody " + w.node.URL()})
	stored, err := w.app.History(t.Context(), client.Query{Conv: "tea", Limit: 1})
	if err != nil {
		t.Fatal(err)
	}
	entry := stored.Entries[0]
	equal(t, "the sender, and metadata such as mentions", []any{entry.Seq, entry.Sender, entry.Body.Title}, []any{quiet.Seq, chat.UserID("ann"), ""})
	for range 2 { // the same text is a new message, once the first is confirmed
		equal(t, "mentions", a.call("send_message", object{"conversation": "tea", "text": "@Bob Ray yes", "thread": root}).Mentioned, []string{"bob"})
	}
	equal(t, "the thread", a.call("read_thread", object{"conversation": "tea", "seq": root}).texts()[2:], []string{"@Bob Ray yes", "@Bob Ray yes"})
	a.call("send_message", object{"conversation": "d~ann~bob", "text": "hi"})

	equal(t, "unread messages", w.traces()["unread"], before["unread"])
	tea := a.call("list_conversations", object{"name": "tea"}).Conversations[0]
	equal(t, "unread messages, mentions and threads", []any{tea["unread"], tea["unread_mentions"], tea["unread_threads"]}, []any{1.0, 1.0, 1.0})
}

func TestWrongSendToIsReportedAtTheStart(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t)
	w.bobSends(client.Message{To: "ann", Text: "hello"})
	w.as("bob", http.MethodPost, "/v1/conversations/payroll/members", object{"changes": []object{{"user": "ann", "role": "reader"}}}, nil)
	for name, advice := range map[string]string{
		"teaa":     "did you mean tea?",
		"#tea":     "did you mean tea?",
		"Tea time": "did you mean tea?",
		"@bob":     "did you mean d~ann~bob?",
		"coffee":   "use the ID that follows /c/",
		"payroll":  "ann cannot write",
		"d~~plans": "end-to-end encrypted",
	} {
		var stdout, stderr bytes.Buffer
		cmd := w.command("mcp", "--send-to", "tea", "--send-to", name)
		cmd.Stdin, cmd.Stdout, cmd.Stderr = nil, &stdout, &stderr
		if err := cmd.Run(); err == nil || stdout.Len() > 0 || !strings.Contains(stderr.String(), advice) {
			t.Errorf("--send-to %s ended with %v, want the advice %q:\n%s%s", name, err, advice, &stdout, &stderr)
		}
	}
}

const sendRoute = "POST /v1/conversations/{conv}/messages"

// A proxy loses the responses to stored messages. Neither the server's retry nor the assistant's stores a message twice.
func TestRetriesCreateNoDuplicate(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t)
	var toLose, retryAfterMS atomic.Int64
	w.signInThroughProxy(sendRoute, func(rw http.ResponseWriter, r *http.Request, node http.Handler) {
		if toLose.Add(-1) < 0 {
			node.ServeHTTP(rw, r)
			return
		}
		node.ServeHTTP(httptest.NewRecorder(), r)
		http.Error(rw, fmt.Sprintf(`{"code":"unavailable","detail":"lost","retry_after_ms":%d}`, retryAfterMS.Load()), http.StatusServiceUnavailable)
	})
	a := w.assistant("--send-to", "tea")
	w.run("login", "ann", "--addr", w.node.URL()) // a new default address does not move a running server

	toLose.Store(2)
	a.call("send_message", object{"conversation": "tea", "text": "one"})
	toLose.Store(1)
	retryAfterMS.Store(600_000) // longer than the server waits
	a.fails("send_message", object{"conversation": "tea", "text": "two"}, "creates no duplicate")
	a.call("send_message", object{"conversation": "tea", "text": "two"})
	equal(t, "messages", a.call("read_conversation", object{"conversation": "tea"}).texts(), []string{"one", "two"})
}
