//go:build e2e

package main

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// nodeLine is a command line of a node with one group on free ports.
func nodeLine(t *testing.T, command, dir string) []string {
	t.Helper()
	secret := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(secret, []byte(clustertest.Secret), 0o600); err != nil {
		t.Fatal(err)
	}
	return []string{
		command, "--node-id", "n1", "--data-dir", dir, "--auth-secret-file", secret, "--storage-reserve-bytes", "0",
		"--listen-client", "127.0.0.1:0", "--listen-peer", "127.0.0.1:0", "--groups", "1", "--replicas", "1",
	}
}

// startReady starts a node's process, which ends with the test's patience at the latest,
// and returns when it says that it is ready.
func startReady(t *testing.T, cmd *exec.Cmd) {
	t.Helper()
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	late := time.AfterFunc(clustertest.Patience, func() { _ = cmd.Process.Kill() })
	t.Cleanup(func() { late.Stop() })
	for lines := bufio.NewScanner(out); lines.Scan() && !strings.HasPrefix(lines.Text(), "ready "); {
	}
}

// watched is an output that ends a run when a word is in it.
type watched struct {
	mu   sync.Mutex
	b    bytes.Buffer
	word string
	seen func()
}

func (w *watched) Write(p []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.b.Write(p)
	if strings.Contains(w.b.String(), w.word) {
		w.seen()
	}
	return len(p), nil
}

func (w *watched) String() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.b.String()
}

type broken struct{}

func (broken) Write([]byte) (int, error) { return 0, errors.New("no space left on device") }

// TestJoinTokenIsShownUntilItIsTaken: the cluster keeps its hash only. A start that
// could not print it fails, and the next one prints it; then nothing does.
func TestJoinTokenIsShownUntilItIsTaken(t *testing.T) {
	line := append(nodeLine(t, "start", filepath.Join(t.TempDir(), "n1")), "--bootstrap")
	run := func(stdout io.Writer) (string, int) {
		ctx, stop := context.WithTimeout(t.Context(), clustertest.Patience)
		defer stop()
		if w, ok := stdout.(*watched); ok {
			w.word, w.seen = "ready ", stop
		}
		var errs bytes.Buffer
		a := &cli.App{Stdin: strings.NewReader(""), Stdout: stdout, Stderr: &errs, Environ: []string{"HOME=" + t.TempDir()}}
		code := run(ctx, a, line)
		return errs.String(), code
	}
	if errs, code := run(broken{}); code != cli.ExitTemporary || !strings.Contains(errs, "join token") {
		t.Fatalf("with a broken output: code %d, %s", code, errs)
	}
	for i, shown := range []bool{true, false} {
		var out watched
		if errs, code := run(&out); code != cli.ExitOK {
			t.Fatalf("start %d: code %d, %s", i, code, errs)
		}
		if strings.Contains(out.String(), "join token") != shown {
			t.Errorf("start %d printed %q; the token in it: want %v", i, out.String(), shown)
		}
	}
}

// TestDevPrintsLinesThatWork: by the path that it was started by, also when the secret came
// by the environment. Its temporary directory is gone afterwards.
func TestDevPrintsLinesThatWork(t *testing.T) {
	for name, environ := range map[string][]string{"its own secret": nil, "a given one": {"CHATNODE_AUTH_SECRET=" + clustertest.Secret}} {
		t.Run(name, func(t *testing.T) {
			tmp := t.TempDir()
			t.Setenv("TMPDIR", tmp)
			environ := append(environ, "HOME="+t.TempDir())
			ctx, stop := context.WithTimeout(t.Context(), clustertest.Patience)
			defer stop()
			const program = "./some where/chatnode"
			out := &watched{word: "ready "}
			out.seen = func() { // while it runs
				for _, command := range []string{"token", "chat"} {
					_, line, _ := strings.Cut(out.b.String(), command+strings.Repeat(" ", 9-len(command))+"'"+program+"' ")
					line, _, _ = strings.Cut(line, "\n")
					if got, errs, code := runApp(t, environ, strings.Fields(line)...); line == "" || code != cli.ExitOK {
						t.Errorf("chatnode %s: code %d, %s%s", line, code, got, errs)
					}
				}
				stop()
			}
			a := &cli.App{Name: program, Stdin: strings.NewReader(""), Stdout: out, Stderr: io.Discard, Environ: environ}
			if ended := run(ctx, a, []string{"dev", "--listen-client", "127.0.0.1:0", "--listen-peer", "127.0.0.1:0"}); ended != cli.ExitOK {
				t.Fatalf("dev ended with %d", ended)
			}
			if left, err := os.ReadDir(tmp); err != nil || len(left) > 0 {
				t.Errorf("it left %v, %v", left, err)
			}
		})
	}
}

// TestStopWhileJoining: a node that is stopped before anybody has let it in was not
// refused, and has not failed.
func TestStopWhileJoining(t *testing.T) {
	line := append(nodeLine(t, "join", filepath.Join(t.TempDir(), "n1")), "--peer", "127.0.0.1:1")
	ctx, stop := context.WithTimeout(t.Context(), clustertest.Patience)
	defer stop()
	errs := &watched{word: "attempt to join the cluster failed", seen: stop}
	a := &cli.App{
		Stdin: strings.NewReader(""), Stdout: io.Discard, Stderr: errs,
		Environ: []string{"HOME=" + t.TempDir(), "CHATNODE_CLUSTER_JOIN_TOKEN=" + clustertest.JoinToken},
	}
	code := run(ctx, a, line)
	if code != cli.ExitOK || strings.Contains(errs.String(), "gave up") || !strings.Contains(errs.String(), "stopped") {
		t.Errorf("code %d:\n%s", code, errs)
	}
}

// TestNodeOutlivesTheReaderOfItsLog: what collects its output may end or be started anew.
func TestNodeOutlivesTheReaderOfItsLog(t *testing.T) {
	line := append(nodeLine(t, "start", filepath.Join(t.TempDir(), "n1")), "--bootstrap", "--log-level", "debug")
	cmd := exec.Command(clustertest.Binary(t), line...)
	log, err := cmd.StderrPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := log.Close(); err != nil {
		t.Fatal(err)
	}
	startReady(t, cmd)
	_ = cmd.Process.Signal(syscall.SIGTERM)
	if err := cmd.Wait(); err != nil {
		t.Errorf("the node ended with %v", err)
	}
}

func TestNodeStartsAndStopsWhileNobodyReadsItsLog(t *testing.T) {
	ctx, stop := context.WithTimeout(t.Context(), clustertest.Patience)
	defer stop()
	unread, log := io.Pipe()
	defer unread.Close()
	late := time.AfterFunc(clustertest.Patience, func() { unread.Close() })
	a := &cli.App{Stdout: &watched{word: "ready ", seen: stop}, Stderr: log, Environ: []string{"HOME=" + t.TempDir()}}
	code := run(ctx, a, append(nodeLine(t, "start", filepath.Join(t.TempDir(), "n1")), "--bootstrap"))
	if inTime := late.Stop(); !inTime || code != cli.ExitOK {
		t.Errorf("code %d, stopped in time: %v", code, inTime)
	}
}
