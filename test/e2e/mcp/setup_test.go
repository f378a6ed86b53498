//go:build e2e

package mcp

import (
	"context"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/client/backend"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

type object = map[string]any

// workspace is a node, and the computer of ann, who uses an assistant.
type workspace struct {
	t    *testing.T
	node *clustertest.Node
	app  *backend.Client
	home string
}

// newWorkspace starts a node with the group conversations tea and payroll of ann and bob. Ann is signed in to the CLI.
func newWorkspace(t *testing.T) *workspace {
	t.Helper()
	c := clustertest.Start(t, clustertest.Config{Groups: 2, Args: []string{"--auth-registration", "open", "--private-allow", "yes"}})
	app, err := backend.New(backend.Config{Addresses: c.Addrs(), Secret: []byte(clustertest.Secret)})
	if err != nil {
		t.Fatal(err)
	}
	w := &workspace{t: t, node: c.Nodes[0], app: app, home: t.TempDir()}
	w.run("account", "register", "ann", "--name", "Ann Lee", "--addr", w.node.URL())
	w.as("bob", http.MethodPut, "/v1/profile", object{"name": "Bob Ray"}, nil)
	w.create("tea", "Tea time")
	w.create("payroll", "Payroll")
	return w
}

func (w *workspace) create(conv, title string) {
	w.t.Helper()
	members := []object{{"user": "ann", "role": "admin"}}
	w.as("bob", http.MethodPost, "/v1/conversations", object{"conv": conv, "kind": "group", "title": title, "members": members}, nil)
}

// as sends a request to the HTTP API as a user.
func (w *workspace) as(user chat.UserID, method, path string, body, result any) {
	w.t.Helper()
	if err := w.app.Do(w.t.Context(), backend.Request{User: user, Method: method, Path: path, Body: body, Idempotent: true}, result); err != nil {
		w.t.Fatalf("%s %s as %s: %v", method, path, user, err)
	}
}

func (w *workspace) bobSends(m client.Message) chat.Seq {
	w.t.Helper()
	ack, err := w.app.SendAs(w.t.Context(), "bob", m)
	if err != nil {
		w.t.Fatal(err)
	}
	return ack.Seq
}

// command returns a command on ann's computer, whose standard input is her password.
func (w *workspace) command(args ...string) *exec.Cmd {
	ctx, cancel := context.WithTimeout(context.Background(), 3*clustertest.Patience)
	w.t.Cleanup(cancel)
	cmd := exec.CommandContext(ctx, clustertest.Binary(w.t), args...)
	cmd.Env, cmd.Stdin = []string{"HOME=" + w.home, "TZ=Asia/Tokyo"}, strings.NewReader("a long password for tests\n")
	return cmd
}

func (w *workspace) run(args ...string) {
	w.t.Helper()
	if out, err := w.command(args...).CombinedOutput(); err != nil {
		w.t.Fatalf("chatnode %v: %v\n%s", args, err, out)
	}
}

// signInThroughProxy makes a proxy the CLI's default address. The requests that match the pattern go to handle, which can forward them.
func (w *workspace) signInThroughProxy(pattern string, handle func(rw http.ResponseWriter, r *http.Request, node http.Handler)) {
	w.t.Helper()
	node := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: w.node.Client})
	routes := http.NewServeMux()
	routes.Handle("/", node)
	routes.HandleFunc(pattern, func(rw http.ResponseWriter, r *http.Request) { handle(rw, r, node) })
	proxy := httptest.NewServer(routes)
	w.t.Cleanup(proxy.Close)
	w.run("login", "ann", "--addr", proxy.URL)
}

// assistant is an MCP client. It fails if the server writes anything but the protocol to standard output.
type assistant struct {
	t       *testing.T
	session *mcp.ClientSession
	log     string // the file with the server's standard error
}

func (w *workspace) assistant(flags ...string) *assistant {
	w.t.Helper()
	log, err := os.Create(filepath.Join(w.t.TempDir(), "stderr"))
	if err != nil {
		w.t.Fatal(err)
	}
	defer log.Close()
	cmd := w.command(append([]string{"mcp"}, flags...)...)
	cmd.Stdin, cmd.Stderr = nil, log
	a := &assistant{t: w.t, log: log.Name()}
	transport := &mcp.CommandTransport{Command: cmd, TerminateDuration: clustertest.Patience}
	if a.session, err = mcp.NewClient(&mcp.Implementation{Name: "test"}, nil).Connect(w.t.Context(), transport, nil); err != nil {
		w.t.Fatalf("cannot connect: %v\n%s", err, a.stderr())
	}
	w.t.Cleanup(func() {
		if err := a.session.Close(); err != nil {
			w.t.Errorf("the server must exit cleanly at the end of its input: %v\n%s", err, a.stderr())
		}
	})
	return a
}

func (a *assistant) stderr() string {
	text, _ := os.ReadFile(a.log)
	return string(text)
}

// result has the fields of all tools' results.
type result struct {
	Conversations []object
	Messages      []message
	Message       message
	Seq           chat.Seq
	Mentioned     []string
	NextCursor    string   `json:"next_cursor"`
	NextBefore    chat.Seq `json:"next_before"`
	NextAfter     chat.Seq `json:"next_after"`
	NextOffset    int      `json:"next_offset"`

	text string // what an assistant shows its model
}

type message struct {
	Seq, Thread                       chat.Seq
	Conversation, Time, Text, Excerpt string
	From                              struct{ ID, Name string }
	Edited, Deleted, Truncated        bool
	Replies                           int
	Attachments                       []struct{ Name string }
}

func (r result) texts() (texts []string) {
	for _, m := range r.Messages {
		texts = append(texts, m.Text+m.Excerpt)
	}
	return texts
}

func (a *assistant) try(tool string, args object) (*mcp.CallToolResult, string) {
	a.t.Helper()
	res, err := a.session.CallTool(a.t.Context(), &mcp.CallToolParams{Name: tool, Arguments: args})
	if err != nil {
		a.t.Fatalf("%s %v: %v\n%s", tool, args, err, a.stderr())
	}
	return res, res.Content[0].(*mcp.TextContent).Text
}

// call uses a tool that must succeed.
func (a *assistant) call(tool string, args object) (r result) {
	a.t.Helper()
	res, text := a.try(tool, args)
	if res.IsError {
		a.t.Fatalf("%s %v: %s", tool, args, text)
	}
	structured, err := json.Marshal(res.StructuredContent)
	if err == nil {
		err = json.Unmarshal(structured, &r)
	}
	if err != nil {
		a.t.Fatal(err)
	}
	r.text = text
	return r
}

// fails uses a tool that must fail with an explanation.
func (a *assistant) fails(tool string, args object, explanation string) {
	a.t.Helper()
	res, text := a.try(tool, args)
	a.t.Logf("%s: %.600s", tool, text)
	if !res.IsError || !strings.Contains(text, explanation) {
		a.t.Errorf("%s %v returned %s, want an error with %q", tool, args, text, explanation)
	}
}

func (a *assistant) tools() (names []string) {
	a.t.Helper()
	for tool, err := range a.session.Tools(a.t.Context(), nil) {
		if err != nil {
			a.t.Fatal(err)
		}
		if tool.OutputSchema == nil || tool.Annotations.ReadOnlyHint == (tool.Name == "send_message") {
			a.t.Errorf("%s lacks an output schema, or says wrongly whether it only reads", tool.Name)
		}
		names = append(names, tool.Name)
	}
	return names
}
