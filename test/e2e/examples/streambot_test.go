//go:build e2e

package examples

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

const root = "../../.."

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// buildModule makes dir a module of its own that uses this repository through a replace directive, and runs go build there.
func buildModule(t *testing.T, dir string, args ...string) {
	t.Helper()
	clone, err := filepath.Abs(root)
	check(t, err)
	write(t, filepath.Join(dir, "go.sum"), read(t, root+"/go.sum")) // spares the build a request to the checksum database
	run(t, dir, "go", "mod", "init", "example.org/mybot")
	run(t, dir, "go", "mod", "edit", "-require=github.com/chatnode/chatnode@v0.0.0", "-replace=github.com/chatnode/chatnode="+clone)
	run(t, dir, "go", append([]string{"build", "-mod=mod"}, args...)...)
}

// buildOutside builds the bot outside the repository, and returns the binary.
func buildOutside(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	check(t, os.CopyFS(dir, os.DirFS(root+"/examples/streambot")))
	buildModule(t, dir, "-o", "mybot")
	return filepath.Join(dir, "mybot")
}

// replies returns the bot's messages.
func replies(timeline *client.Timeline) (found []client.TimelineMessage) {
	for _, m := range timeline.Snapshot().Messages {
		if m.Entry.Sender == "bot" {
			found = append(found, m)
		}
	}
	return found
}

func TestReadersConvergeAfterTheBotAndTheLeaderAreKilled(t *testing.T) {
	bot, cursor := buildOutside(t), filepath.Join(t.TempDir(), "cursor")
	c := clustertest.Start(t, clustertest.Config{Nodes: 3, Groups: 1})
	startBot := func() (kill func()) {
		cmd := exec.CommandContext(t.Context(), bot, "-nodes", strings.Join(c.Addrs(), ","), "-conv", "help", "-cursor", cursor)
		cmd.Env, cmd.Stderr = append(os.Environ(), "CHATNODE_TOKEN="+c.Token(t, "bot")), t.Output()
		check(t, cmd.Start())
		kill = func() { _, _ = cmd.Process.Kill(), cmd.Wait() }
		t.Cleanup(kill)
		return kill
	}
	var ann *client.Client
	var timelines []*client.Timeline
	for i, address := range c.Addrs() { // one reader on each node
		cfg := client.DefaultConfig()
		cfg.InOrder, cfg.BackoffMax = true, cfg.BackoffMin*10
		var err error
		ann, err = client.Dial(t.Context(), append([]string{address}, c.Addrs()...), client.StaticToken(c.Token(t, "ann")), cfg)
		check(t, err)
		defer func(c *client.Client) { _ = c.Close() }(ann)
		if i == 0 {
			_, err = ann.Create(t.Context(), client.Conversation{Conv: "help", Kind: chat.Group, Members: []chat.Change{{User: "bot", Role: chat.Writer}}})
			check(t, err)
		}
		timeline, err := ann.Timeline(t.Context(), "help")
		check(t, err)
		timelines = append(timelines, timeline)
	}
	var questions []string
	ask := func(text string) {
		_, err := ann.Send(t.Context(), client.Message{Conv: "help", Text: text})
		check(t, err)
		questions = append(questions, text)
	}
	growing := func(n int) {
		wait.True(t, "a reply has begun", func() bool {
			all := replies(timelines[0])
			return len(all) >= n && all[n-1].Note.Edit != 0
		})
	}
	converge := func() {
		for _, timeline := range timelines {
			wait.Until(t, "a reader has every final text", func() error { return answered(replies(timeline), questions) })
		}
	}

	leader, kill := c.Leader(t, 1), startBot()
	ask("first")
	growing(1)
	kill()
	leader.Kill(t)
	ask("while the bot is down")
	leader.Start(t)
	leader, kill = c.Leader(t, 1), startBot()
	growing(2)
	leader.Kill(t) // this time the bot keeps streaming
	converge()

	kill()
	check(t, os.Remove(cursor)) // the worst case of a bot that dies before it saves its cursor
	ask("last")
	startBot()
	converge()
}

// answered returns an error unless there is exactly one finished reply to each question.
func answered(replies []client.TimelineMessage, questions []string) error {
	if len(replies) != len(questions) {
		return fmt.Errorf("%d replies to %d questions", len(replies), len(questions))
	}
	for i, m := range replies {
		if m.More || m.Edited || !strings.HasPrefix(m.Text, fmt.Sprintf("You wrote %q. I am", questions[i])) || !strings.HasSuffix(m.Text, "answer grow.") {
			return fmt.Errorf("reply %d is %+v", i+1, m.Content)
		}
	}
	return nil
}
