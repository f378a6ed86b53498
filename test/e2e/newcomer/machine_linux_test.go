//go:build e2e

package newcomer

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/chatnode/chatnode/internal/testkit/fault"
	"github.com/chatnode/chatnode/internal/testkit/fault/netlab"
	"github.com/chatnode/chatnode/internal/testkit/require"
)

// machine is the reader's computer, with a copy of the source tree. otherHost is on the same local network.
type machine struct {
	t               *testing.T
	host, otherHost *netlab.Host
	dir             string
	env             []string
}

func newMachine(t *testing.T) *machine {
	t.Helper()
	if missing := fault.Need(fault.Network); missing != "" {
		require.Missing(t, missing)
	}
	require.Program(t, "make")
	require.Program(t, "curl")
	lab, err := netlab.New(fmt.Sprintf("d%d", os.Getpid()%100000), 2)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := lab.Close(); err != nil {
			t.Error(err)
		}
	})
	m := &machine{t: t, host: lab.Hosts()[0], otherHost: lab.Hosts()[1], dir: copyTree(t)}
	// The documented curl commands exit with status 0 after an HTTP error, unless a .curlrc changes that.
	if err := os.WriteFile(filepath.Join(m.dir, ".curlrc"), []byte("fail-with-body\nnoproxy = *\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	m.env = slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "CHATNODE_") })
	m.env = append(m.env, "CURL_HOME="+m.dir)
	return m
}

// copyTree returns a copy of the source tree that belongs to an ordinary user.
func copyTree(t *testing.T) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), root+"/scripts/unprivileged.sh", "copy")
	cmd.Stderr = t.Output()
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("copy the source tree: %v", err)
	}
	dir := strings.TrimSpace(string(out))
	t.Cleanup(func() {
		if err := os.RemoveAll(dir); err != nil {
			t.Error(err)
		}
	})
	return dir
}

// start runs a shell block as an ordinary user in its own process group, which is killed when the test ends.
func (m *machine) start(block string) (*exec.Cmd, io.Reader) {
	m.t.Helper()
	cmd := exec.Command("ip", "netns", "exec", m.host.Name, "scripts/unprivileged.sh", "run", "bash", "-euo", "pipefail", "-c", block)
	cmd.Dir, cmd.Env, cmd.SysProcAttr = m.dir, m.env, &syscall.SysProcAttr{Setpgid: true}
	output, err := cmd.StdoutPipe()
	if err != nil {
		m.t.Fatal(err)
	}
	cmd.Stderr = cmd.Stdout
	if err := cmd.Start(); err != nil {
		m.t.Fatal(err)
	}
	m.t.Cleanup(func() {
		if m.t.Failed() { // otherwise the documented commands have stopped everything that they started
			_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL)
		}
	})
	return cmd, output
}

// run runs a shell block to its end and returns its output.
func (m *machine) run(block string) string {
	m.t.Helper()
	cmd, output := m.start(block)
	out, _ := io.ReadAll(output)
	if err := cmd.Wait(); err != nil {
		m.t.Fatalf("%s%v\n%s", block, err, out)
	}
	return string(out)
}

var signInLink = regexp.MustCompile(`http\S+#ticket=\S+`)

// startNode runs a shell block that starts a development node, and waits until the node is ready. It returns the
// sign-in links of ann and bob, and a function that stops the node as Ctrl-C would.
func (m *machine) startNode(block string) (links []string, stop func()) {
	m.t.Helper()
	printed, stop := m.startServer(block)
	if links = signInLink.FindAllString(printed, -1); len(links) != 2 {
		m.t.Fatalf("%sprinted %d sign-in links, want 2:\n%s", block, len(links), printed)
	}
	return links, stop
}

// startServer is like [machine.startNode] for any node, and returns the output up to the ready line.
func (m *machine) startServer(block string) (printed string, stop func()) {
	m.t.Helper()
	cmd, output := m.start(block)
	for lines := bufio.NewScanner(output); !strings.Contains("\n"+printed, "\nready "); printed += lines.Text() + "\n" {
		if !lines.Scan() {
			m.t.Fatalf("%s\nended before the node was ready:\n%s", block, printed)
		}
	}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		_, _ = io.Copy(io.Discard, output)
	}()
	return printed, func() {
		if err := syscall.Kill(-cmd.Process.Pid, syscall.SIGINT); err != nil {
			m.t.Fatalf("the node exited before it was stopped: %v", err)
		}
		<-ended
		_ = cmd.Wait() // make reports Ctrl-C as a failure
	}
}
