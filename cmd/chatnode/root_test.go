package main

import (
	"bytes"
	"encoding/json"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
)

// runApp runs one command line in this process, with an empty environment.
func runApp(t *testing.T, environ []string, args ...string) (stdout, stderr string, code int) {
	t.Helper()
	var out, errs bytes.Buffer
	a := &cli.App{Stdin: strings.NewReader(""), Stdout: &out, Stderr: &errs, Environ: append(environ, "HOME="+t.TempDir())}
	code = run(t.Context(), a, args)
	return out.String(), errs.String(), code
}

func TestExitCodes(t *testing.T) {
	tests := []struct {
		args []string
		code int
		want string // part of what it says
	}{
		{[]string{"version"}, cli.ExitOK, "chatnode "},
		{[]string{"--help"}, cli.ExitOK, "chatnode dev"},
		{[]string{"nonsense"}, cli.ExitUsage, "unknown command"},
		{[]string{"whoamy"}, cli.ExitUsage, "did you mean account whoami?"},
		{[]string{"status", "--nonsense"}, cli.ExitUsage, "unknown flag"},
		{[]string{"token"}, cli.ExitUsage, "arg"},
		{[]string{"dev", "now"}, cli.ExitUsage, "wrong number of arguments (now); usage: chatnode dev"},
		{[]string{"send", "tea", "-1"}, cli.ExitUsage, "after --"},
		{[]string{"join"}, cli.ExitUsage, "--peer"},
		{[]string{"token", "ann"}, cli.ExitFailure, "no credentials found"},
		{[]string{"status", "--addr", "ftp://x", "--token", "x"}, 2, "--addr"},
		{[]string{"status", "--data-dir", filepath.Join(t.TempDir(), "none"), "--token", "x"}, 2, "no node is running"},
		{[]string{"status"}, 2, "no credentials found"},
		{[]string{"status", "--auth-secret-file", filepath.Join(t.TempDir(), "none")}, 2, "secret"},
		{[]string{"status", "--addr", "127.0.0.1:1", "--token", "x"}, 2, "cannot reach the node"},
		{[]string{"groups", "transfer-leadership", "many", "n1", "--token", "x"}, cli.ExitUsage, "valid Raft group number"},
		{[]string{"account", "email", "http://127.0.0.1:1/#reset=x"}, cli.ExitUsage, "expected an email address"},
		{[]string{"user", "add", "b", "--bot", "--admin"}, cli.ExitUsage, "cannot be used with --bot"},
		{[]string{"groups", "add", "0"}, cli.ExitUsage, "from 1 to 1024"},
		{[]string{"groups", "isolate", "town", "--slot", "7"}, cli.ExitUsage, "usage: chatnode groups isolate CONV"},
		{[]string{"groups", "move", "--slot", "4096", "2"}, cli.ExitUsage, "0 to 4095"},
		{[]string{"nodes", "--data-dir", filepath.Join(t.TempDir(), "none"), "--token", "x"}, cli.ExitFailure, "no node is running"},
	}
	for _, tt := range tests {
		out, errs, code := runApp(t, nil, tt.args...)
		if code != tt.code || !strings.Contains(out+errs, tt.want) {
			t.Errorf("chatnode %s: code %d, %q; want %d and %q", strings.Join(tt.args, " "), code, out+errs, tt.code, tt.want)
		}
	}
}

// TestRefusedDevLeavesNothing: with its ports taken, by another dev, it had left an
// empty directory each time.
func TestRefusedDevLeavesNothing(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("TMPDIR", dir)
	busy, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer busy.Close()
	if _, errs, code := runApp(t, nil, "dev", "--listen-client", busy.Addr().String()); code != cli.ExitFailure || !strings.Contains(errs, "in use") {
		t.Errorf("dev: code %d, %s", code, errs)
	}
	if left, err := os.ReadDir(dir); err != nil || slices.ContainsFunc(left, func(e os.DirEntry) bool { return strings.HasPrefix(e.Name(), "chatnode-dev-") }) {
		t.Errorf("it left %v, %v", left, err)
	}
}

func TestVersionAsJSON(t *testing.T) {
	out, _, _ := runApp(t, nil, "version", "--json")
	var b cli.Build
	if err := json.Unmarshal([]byte(out), &b); err != nil || b.Go == "" || b.Version == "" {
		t.Errorf("version --json: %q, %v", out, err)
	}
}

func TestTokenTakesTheSecretOfTheEnvironment(t *testing.T) {
	out, errs, code := runApp(t, []string{"CHATNODE_AUTH_SECRET=" + strings.Repeat("s", 32)}, "token", "ann", "--admin")
	if code != cli.ExitOK || strings.Count(out, ".") != 2 {
		t.Errorf("token: %d %q %q", code, out, errs)
	}
}
