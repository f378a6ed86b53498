//go:build e2e

package compat

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// TestOldClientsWithButtonsAndPolls checks that a released SDK shows them as text and verifies them, in a cluster that was restored from a backup.
func TestOldClientsWithButtonsAndPolls(t *testing.T) {
	t.Parallel()
	extendedReleases(t, func(t *testing.T, old release) {
		t.Helper()
		see, verify := program(t, old, "see"), program(t, old, "verify")
		source, n := single(t, "segment", now)
		n.Start(t)
		source.WaitHealthy(t)
		ctx, yes := t.Context(), chat.Button{Label: "Ship it", Value: "y"}
		ok := func(_ any, err error) { noError(t, err) }
		ann := dial(t, source, owner, n.URL())
		ok(ann.Create(ctx, client.Conversation{Conv: "votes"}))
		ok(ann.Send(ctx, client.Message{Conv: "votes", Text: "Deploy?", Buttons: []chat.Button{yes}}))
		ok(ann.Send(ctx, client.Message{Conv: "votes", Text: "Lunch?", Poll: &chat.NewPoll{Options: []string{"Soup", "Rice"}}}))
		ok(ann.Click(ctx, "votes", 2, yes))
		ok(ann.EditMessage(ctx, "votes", 2, client.Revision{Text: "Deploy?", Buttons: []chat.Button{}}))
		ok(ann.Vote(ctx, "votes", 3, 0))
		ok(ann.Vote(ctx, "votes", 3, 1))
		ok(ann.ClosePoll(ctx, "votes", 3))
		dest := t.TempDir()
		command(t, n, "backup", dest, "--addr", n.URL(), "--token", source.AdminToken(t))

		c := clustertest.New(t, clustertest.Config{})
		c.AddWaiting(t, 1)
		n = c.Nodes[0]
		n.LaunchWaiting(t)
		command(t, n, "init", "--restore", dest, "--addr", n.URL(), "--token", c.AdminToken(t))
		c.WaitHealthy(t)
		ann = dial(t, c, owner, n.URL())
		_, clickErr := ann.Click(ctx, "votes", 2, yes)
		_, voteErr := ann.Vote(ctx, "votes", 3, 0)
		for want, err := range map[chat.Reason]error{chat.ReasonButtonGone: clickErr, chat.ReasonPollClosed: voteErr} {
			if got, _ := chat.ReasonOf(err); got != want {
				t.Errorf("got %v, want the reason %s", err, want)
			}
		}

		out, err := exec.CommandContext(ctx, see, n.URL(), c.Token(t, owner), "votes").CombinedOutput()
		for _, text := range []string{"Deploy?", "Ship it", "Lunch?", "Rice"} {
			if err != nil || !strings.Contains(string(out), text) {
				t.Fatalf("the released SDK does not show %q: %v\n%s", text, err, out)
			}
		}
		noError(t, clustertest.RunIn(".", verify, n.URL(), c.Token(t, owner), "votes"))
	})
}
