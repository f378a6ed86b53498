//go:build e2e

package typescript

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// startPeer runs client/ts/test/sealed/peer.js, and gives what calls one of its functions on one of its devices.
func startPeer(ctx context.Context, t *testing.T, dir string, c *clustertest.Cluster) func(call, device string, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(ctx, "node", "test/sealed/peer.js")
	cmd.Dir, cmd.Stderr, cmd.WaitDelay = dir, t.Output(), time.Second
	cmd.Env = append(os.Environ(), "CHATNODE_URLS="+c.Addrs()[0], "CHATNODE_CONTROL="+control(t, c))
	in, out := json.NewEncoder(got(cmd.StdinPipe())(t)), json.NewDecoder(got(cmd.StdoutPipe())(t))
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { cmd.Wait() }) // the context has ended it
	return func(call, device string, args ...string) (answer string) {
		t.Helper()
		err := in.Encode(append([]string{call, device}, args...))
		if err == nil {
			err = out.Decode(&answer)
		}
		if err != nil {
			t.Fatalf("%s on %s: %v", call, device, err)
		}
		return answer
	}
}

func got[T any](value T, err error) func(*testing.T) T {
	return func(t *testing.T) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return value
	}
}

func goDevice(ctx context.Context, t *testing.T, c *clustertest.Cluster, user string) *client.Client {
	t.Helper()
	cfg := client.DefaultConfig()
	cfg.Keys, cfg.DeviceName = client.KeysInMemory(), "Go of "+user
	device := got(client.Dial(ctx, c.Addrs(), client.StaticToken(c.Token(t, user)), cfg))(t)
	t.Cleanup(func() { device.Close() })
	got(device.Devices().Status(ctx))(t)
	return device
}

// readInGo is the function read of peer.js.
func readInGo(ctx context.Context, t *testing.T, device *client.Client, conv chat.ConvID) string {
	t.Helper()
	page := got(device.History(ctx, client.Query{Conv: conv, Messages: true}))(t)
	notes := make(map[chat.Seq]chat.Note)
	for _, n := range page.Notes {
		notes[n.Seq] = n
	}
	var lines []string
	for _, e := range page.Entries {
		if e.Type != chat.Message {
			continue
		}
		words := []string{e.Body.Text}
		if e.Opened.Err != nil {
			words[0] = "?"
		} else if notes[e.Seq].Edit != 0 {
			words[0] = notes[e.Seq].Text
		}
		for _, a := range e.Structure().Attachments {
			var file bytes.Buffer
			got(0, device.Download(ctx, client.Download{Conv: conv, Attachment: a, To: &file}))(t)
			words = append(words, file.String())
		}
		for _, r := range notes[e.Seq].Reactions {
			words = append(words, fmt.Sprint(r.Text, r.Count))
		}
		lines = append(lines, strings.Join(words, " "))
	}
	return strings.Join(lines, ", ")
}

// withGo has two people with three devices each, of both SDKs: each lets in devices of the other, and reads what the other wrote.
func withGo(t *testing.T, dir string) {
	t.Helper()
	c := clustertest.Start(t, clustertest.Config{Groups: 1, Args: []string{"--private-allow", "yes"}})
	ctx, cancel := context.WithTimeout(t.Context(), 2*clustertest.Patience)
	defer cancel()
	ts, ann := startPeer(ctx, t, dir, c), goDevice(ctx, t, c, "ann")
	ts("start", "bob", "bob")

	const conv = "d~~tea"
	members := []chat.Change{{User: "bob", Role: chat.Writer}}
	got(ann.Create(ctx, client.Conversation{Conv: conv, Kind: chat.Group, Title: "Tea", Members: members}))(t)
	file := got(ann.Upload(ctx, client.Upload{Conv: conv, Name: "note.txt", Data: strings.NewReader("green"), Size: 5}))(t)
	first := got(ann.Send(ctx, client.Message{Conv: conv, Text: "tea?", Attachments: []chat.Attachment{file}}))(t).Seq
	ts("read", "bob", conv)
	ts("edit", "bob", conv, ts("send", "bob", conv, "no", "black"), "yes 🫖")
	ts("react", "bob", conv, fmt.Sprint(first), "❤️")
	got(ann.Edit(ctx, conv, first, "some tea?"))(t)

	ts("start", "ann 2", "ann")
	guest := make(chan *client.Guest, 1)
	go func() {
		g, _ := ann.Devices().Await(ctx)
		guest <- g
	}()
	code := ts("ask", "ann 2")
	got((<-guest).LetIn(ctx, code))(t)
	ts("waitToBeLetIn", "ann 2")

	bob2, shown, asked := goDevice(ctx, t, c, "bob"), make(chan string, 1), make(chan error, 1)
	go func() {
		defer close(shown)
		asked <- bob2.Devices().AskToBeLetIn(ctx, func(code string) { shown <- code })
	}()
	name := ts("awaitDevice", "bob")
	bob2ID := ts("letIn", "bob", <-shown)
	got(0, <-asked)(t)

	ts("start", "ann 3", "ann")
	ts("recover", "ann 3", got(ann.Devices().NewRecoveryCode(ctx))(t))
	bob3 := goDevice(ctx, t, c, "bob")
	got(0, bob3.Devices().Recover(ctx, ts("makeRecoveryCode", "bob")))(t)

	ts("remove", "bob", bob2ID)
	got(ann.React(ctx, conv, first, "❤️"))(t) // under another key than bob's
	got(bob3.Send(ctx, client.Message{Conv: conv, Text: "later"}))(t)

	const all = "some tea? green ❤️2, yes 🫖 black, later"
	for what, pair := range map[string][2]string{
		"ann reads": {readInGo(ctx, t, ann, conv), all}, "ann 2 reads": {ts("read", "ann 2", conv), all}, "ann 3 reads": {ts("read", "ann 3", conv), all},
		"bob reads": {ts("read", "bob", conv), all}, "bob 3 reads": {readInGo(ctx, t, bob3, conv), all},
		"the removed device reads": {readInGo(ctx, t, bob2, conv), "some tea? green ❤️1, yes 🫖 black, ?"},
		"its name was":             {name, "Go of bob"},
		"bob's code is":            {ts("codeOf", "ann 2", "bob"), got(ann.Devices().CodeOf(ctx, "bob"))(t)},
	} {
		if pair[0] != pair[1] {
			t.Errorf("%s %q, want %q", what, pair[0], pair[1])
		}
	}
}
