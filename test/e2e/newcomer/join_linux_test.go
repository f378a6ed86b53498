//go:build e2e

package newcomer

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// joinCommand matches a command that chatnode nodes add has printed, with its continuation lines.
var joinCommand = regexp.MustCompile(`(?m)^\S*chatnode join (.*\\\n)*.*`)

// growCluster runs a block that prints two join commands, pastes each into a terminal of its own, and waits until the three nodes can lose one.
func growCluster(t *testing.T, m *machine, block string) (stop func()) {
	t.Helper()
	commands := joinCommand.FindAllString(m.run(block), -1)
	if len(commands) != 2 {
		t.Fatalf("%sprinted the join commands %q, want two", block, commands)
	}
	_, stopSecond := m.startServer(commands[0])
	_, stopThird := m.startServer(commands[1])
	m.awaitOutput("bin/chatnode status --data-dir data/dev", "survives the loss of: any 1 node")
	if out := m.run(commands[0] + " || true"); !strings.Contains(out, "another process uses this data directory") {
		t.Errorf("the same command again says:\n%s", out)
	}
	// The third node keeps its ports, although lower ones have become free.
	stopSecond()
	stopThird()
	printed, stopThird := m.startServer(commands[1])
	if !strings.Contains(printed, "ready client=127.0.0.1:7404") {
		t.Errorf("after a restart, the third node says:\n%s", printed)
	}
	_, stopSecond = m.startServer(commands[0])
	// A node reports a link only after it has been down for a while, so the cluster can look healthy just before the third node reports this one.
	for _, port := range []string{"7400", "7402", "7404"} {
		m.awaitOutput("curl -s http://127.0.0.1:"+port+"/metrics", "\nchatnode_members_reached 3\n")
	}
	m.awaitOutput("bin/chatnode status --data-dir data/dev", "is healthy")
	return func() { stopSecond(); stopThird() }
}

func (m *machine) awaitOutput(command, want string) {
	m.t.Helper()
	clustertest.Until(m.t, command, func() error {
		if out := m.run(command + " || true"); !strings.Contains(out, want) {
			return fmt.Errorf("want %q in:\n%s", want, out)
		}
		return nil
	})
}

// TestJoinFromAnotherMachine adds a node on a second machine, after the mistakes that are likely there.
func TestJoinFromAnotherMachine(t *testing.T) {
	m := newMachine(t)
	other := *m
	other.host, other.dir = m.otherHost, copyTree(t)
	other.env = append(slices.Clip(m.env), "PATH="+other.dir+":"+os.Getenv("PATH"))
	binary := filepath.Join(other.dir, "chatnode") // the ordinary user may not reach the original
	if err := clustertest.RunIn("", "install", clustertest.Binary(t), binary); err != nil {
		t.Fatal(err)
	}
	first, second := m.host.Addr.String(), other.host.Addr.String()
	_, stop := m.startServer(binary + " dev --data-dir data/dev --groups 1 --listen-peer " + first + ":7401")
	defer stop()
	join := joinCommand.FindString(m.run(binary + " nodes add n2 --data-dir data/dev --host " + second))

	fails := func(command string, want ...string) {
		t.Helper()
		out := other.run("! " + command)
		for _, w := range want {
			if !strings.Contains(out, w) {
				t.Errorf("%s\ndoes not say %q:\n%s", command, w, out)
			}
		}
	}
	fails("chatnode join --peer "+first+":7401", "--data-dir", "--auth-secret-file", "--join-token-file", "--listen-peer "+second+":7401")
	fails(join, "auth.secret: no such file", "n2.token: no such file")
	m.run("cp n2.token data/dev/auth.secret " + other.dir)
	inTerminal := fmt.Sprintf("%s -qec '%s --advertise-peer %s:7409' /dev/null", require.Program(t, "script"), join, second)
	fails(inTerminal, "cannot reach the joining node at "+second+":7409", "run the same command again")
	m.awaitOutput(binary+" status --data-dir data/dev", "1 of 1 nodes")

	_, stopOther := other.startServer(join)
	defer stopOther()
	m.awaitOutput(binary+" status --data-dir data/dev", "healthy: 2 of 2 nodes")
}
