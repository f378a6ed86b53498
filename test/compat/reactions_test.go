//go:build e2e

package compat

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// TestOldClientsWithSeveralReactions gives a user a released and a current client. The released one must show the same reactions live as
// after a reload, show its own choice, and verify the history.
func TestOldClientsWithSeveralReactions(t *testing.T) {
	t.Parallel()
	extendedReleases(t, func(t *testing.T, old release) {
		t.Helper()
		if old.level < fsm.Level4 {
			return // its SDKs have no timeline
		}
		require.Program(t, "node")
		reactBeside(t, old, program(t, old, "reactions"))
		reactBeside(t, old, "node", "testdata/reactions.mjs", filepath.Join(old.tree, "client/ts/dist/index.js"))
	})
}

func reactBeside(t *testing.T, old release, name string, args ...string) {
	t.Helper()
	var vectors struct {
		Steps []struct{ Action, Text string }
	}
	readJSON(t, "../../client/testdata/reactions.json", &vectors)
	verify := program(t, old, "verify")
	c, n := single(t, "segment", now)
	n.Start(t)
	c.WaitHealthy(t)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	ok := func(_ any, err error) { noError(t, err) }
	ann, bob, token := dial(t, c, owner, n.URL()), dial(t, c, "voter", n.URL()), c.Token(t, "voter")
	ok(ann.Create(ctx, client.Conversation{Conv: "votes", Members: []chat.Change{{User: "voter", Role: chat.Writer}}}))
	ok(ann.Send(ctx, client.Message{Conv: "votes", Text: "vote"}))
	ok(ann.React(ctx, "votes", 2, "👍"))

	cmd := exec.CommandContext(ctx, name, append(args, n.URL(), token)...)
	cmd.Stderr = os.Stderr
	in, _ := cmd.StdinPipe()
	out, _ := cmd.StdoutPipe()
	noError(t, cmd.Start())
	lines := bufio.NewScanner(out)
	tell := func(line string) {
		fmt.Fprintln(in, line)
		if !lines.Scan() || line != "-" && lines.Text() != "own="+line {
			t.Fatalf("after %q, %s prints %q", line, name, lines.Text())
		}
	}
	for _, step := range vectors.Steps {
		tell("-")
		switch step.Action {
		case "add":
			ok(bob.AddReaction(ctx, "votes", 2, step.Text))
		case "remove":
			ok(bob.RemoveReaction(ctx, "votes", 2, step.Text))
		default:
			tell(step.Text)
		}
	}
	for i := range chat.ReactionKindsMax - 1 {
		ok([]*client.Client{bob, ann}[i%2].AddReaction(ctx, "votes", 2, fmt.Sprint(i)))
	}
	tell("-")
	in.Close()
	noError(t, cmd.Wait())
	noError(t, clustertest.RunIn(".", verify, n.URL(), token, "votes"))
}
