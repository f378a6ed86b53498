//go:build e2e

package sdks

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os/exec"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/client/backend"
	"github.com/chatnode/chatnode/internal/testkit/attentioncheck"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

type object = map[string]any

// writing is a conversation in which ann has unread messages from bob.
type writing struct {
	*testing.T
	*attentioncheck.Backlog

	cluster *clustertest.Cluster
	app     *backend.Client
	conv    chat.ConvID
}

// TestWritingIsNotReading has ann write in every way through each interface, with default options. The conformance suite runs the same
// check for the Python, Kotlin and Dart SDKs, and TestAttention for the web client.
func TestWritingIsNotReading(t *testing.T) {
	t.Parallel()
	c := clustertest.Start(t, clustertest.Config{Nodes: 1, Replicas: 1, Groups: 1})
	app, err := backend.New(backend.Config{Addresses: c.Addrs(), Secret: []byte(clustertest.Secret)})
	if err != nil {
		t.Fatal(err)
	}
	for name, write := range map[string]func(*writing) error{
		"http":               (*writing).overHTTP,
		"cli":                (*writing).withCLI,
		"go":                 (*writing).withGo,
		"go-backend":         (*writing).withGoBackend,
		"typescript":         func(w *writing) error { return w.withTypeScript("client") },
		"typescript-backend": func(w *writing) error { return w.withTypeScript("backend") },
	} {
		t.Run(name, func(t *testing.T) {
			w := &writing{T: t, cluster: c, app: app, conv: chat.ConvID(name)}
			members := []object{{"user": "ann", "role": "writer"}}
			w.request("bob", http.MethodPost, "/v1/conversations", object{"conv": name, "kind": "group", "title": name, "members": members}, nil)
			w.Backlog = attentioncheck.NewBacklog(w.request, name, "ann", "bob")
			if err := write(w); err != nil {
				t.Fatal(err)
			}
			if err := w.Check(); err != nil {
				t.Error(err)
			}
		})
	}
}

func (w *writing) request(user, method, path string, body, result any) {
	w.Helper()
	request := backend.Request{User: chat.UserID(user), Method: method, Path: path, Body: body, Idempotent: true}
	if err := w.app.Do(w.Context(), request, result); err != nil {
		w.Fatalf("%s %s as %s: %v", method, path, user, err)
	}
}

// bodies returns a message, a quote, a reply, a forward and a button press, as the HTTP API and the TypeScript SDK take them.
func (w *writing) bodies() []object {
	return []object{
		{"text": "A message"},
		{"text": "A quote", "target": w.Root},
		{"text": "A reply", "target": w.Root, "only": "thread"},
		{"text": "", "forward": object{"conv": w.conv, "seq": w.Root}},
		{"text": "yes", "target": w.Offer, "click": "yes", "inline": true},
	}
}

// messages is like bodies for the Go SDK.
func (w *writing) messages() []client.Message {
	root := chat.Seq(w.Root)
	forward := client.Message{Conv: w.conv}
	forward.Forward.Conv, forward.Forward.Seq = w.conv, root
	return []client.Message{
		{Conv: w.conv, Text: "A message"},
		{Conv: w.conv, Text: "A quote", Target: root},
		{Conv: w.conv, Text: "A reply", Target: root, ThreadOnly: true},
		forward,
		{Conv: w.conv, Text: "yes", Target: chat.Seq(w.Offer), Click: "yes"},
	}
}

func (w *writing) overHTTP() error {
	for _, body := range append(w.bodies(), object{"text": "The old default", "keep_unread": false}) {
		w.request("ann", http.MethodPost, "/v1/conversations/"+string(w.conv)+"/messages", body, nil)
	}
	return nil
}

func (w *writing) withCLI() error {
	for _, command := range []string{"send", "chat"} {
		cmd := exec.CommandContext(w.Context(), clustertest.Binary(w.T), command, string(w.conv), "--addr", w.cluster.Nodes[0].URL())
		cmd.Env = []string{"HOME=" + w.TempDir(), "CHATNODE_TOKEN=" + w.cluster.Token(w.T, "ann")}
		cmd.Stdin = strings.NewReader(fmt.Sprintf("A message\n/reply #%d A quote\n/thread-reply #%[1]d A reply\n", w.Root))
		if out, err := cmd.CombinedOutput(); err != nil || strings.Contains(string(out), "\n! ") {
			return errors.Join(fmt.Errorf("chatnode %s: %s", command, out), err)
		}
	}
	return nil
}

func (w *writing) withGo() error {
	ann, err := client.Dial(w.Context(), []string{w.cluster.Nodes[0].URL()}, client.StaticToken(w.cluster.Token(w.T, "ann")), client.DefaultConfig())
	if err != nil {
		return err
	}
	for _, m := range w.messages() {
		_, failure := ann.Send(w.Context(), m)
		err = errors.Join(err, failure)
	}
	return errors.Join(err, ann.Close())
}

func (w *writing) withGoBackend() (err error) {
	for _, m := range w.messages() {
		_, failure := w.app.SendAs(w.Context(), "ann", m)
		err = errors.Join(err, failure)
	}
	return err
}

const typeScriptWriter = `
import { Backend } from "./client/ts/dist/backend/index.js";
import { connect } from "./client/ts/dist/index.js";

const { way, url, secret, token, conv, bodies } = JSON.parse(process.env.WRITING);
const chat = way === "client" ? connect([url], { token: () => token }) : undefined;
const backend = new Backend([url], { secret });
for (const body of bodies) await (chat ? chat.send({ conv, ...body }) : backend.messages.sendAs("ann", { conv, ...body }));
await chat?.close();
`

func (w *writing) withTypeScript(way string) error {
	node := require.Program(w.T, "node")
	settings, err := json.Marshal(object{
		"way": way, "url": w.cluster.Nodes[0].URL(), "secret": clustertest.Secret, "token": w.cluster.Token(w.T, "ann"), "conv": w.conv, "bodies": w.bodies(),
	})
	if err == nil {
		_, err = run(repoRoot, []string{"WRITING=" + string(settings)}, node, "--input-type=module", "--eval", typeScriptWriter)
	}
	return err
}
