package main

import (
	"bytes"
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/node"
)

func TestExportCommands(t *testing.T) {
	cfg := node.Default()
	cfg.NodeID, cfg.DataDir, cfg.Auth.Secret = "n1", filepath.Join(t.TempDir(), "n1"), strings.Repeat("s", 32)
	cfg.Listen = node.Listen{Client: "127.0.0.1:0", Peer: "127.0.0.1:0"}
	cfg.Storage.ReserveBytes, cfg.Cluster.Groups, cfg.Cluster.Replicas = 1<<20, 2, 1
	n, err := node.New(t.Context(), cfg, node.Options{Bootstrap: true}, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = n.Stop(context.WithoutCancel(t.Context())) })
	environ := []string{"CHATNODE_ADDR=" + n.Addresses().ClientURL(), "CHATNODE_AUTH_SECRET=" + cfg.Auth.Secret, "CHATNODE_USER=ann"}
	run := func(code int, says string, args ...string) {
		t.Helper()
		if stdout, stderr, got := runApp(t, environ, args...); got != code || !strings.Contains(stdout+stderr, says) {
			t.Fatalf("%v ends with %d, want %d and %q:\n%s%s", args, got, code, says, stdout, stderr)
		}
	}
	dir := t.TempDir()
	tea := filepath.Join(dir, "tea.jsonl")
	run(0, "2", "send", "tea", "hello", "--create", "--timeout", "2m")
	run(0, "entries: 2", "export", "conversation", "tea", tea)
	run(1, "already exists", "export", "user", "ann", tea)
	run(0, `"text":"hello"},"proof":["`, "export", "user", "ann", "-")
	run(1, "conversation does not exist", "export", "conversation", "coffee", filepath.Join(dir, "coffee.jsonl"))
	if left, _ := os.ReadDir(dir); len(left) != 1 {
		t.Errorf("the directory has %v, want one file", left)
	}
	environ = nil
	run(0, "verified: conversation tea", "export", "verify", tea)
	file, _ := os.ReadFile(tea)
	if err := os.WriteFile(tea, bytes.Replace(file, []byte("hello"), []byte("jello"), 1), 0o600); err != nil {
		t.Fatal(err)
	}
	run(1, "was modified", "export", "verify", tea)
}
