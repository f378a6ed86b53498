//go:build e2e

package main

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// TestDirectoryKeepsItsNodeID: this host is not called as the node of the directory is,
// as a container that was made anew. Only an id that somebody has chosen has to agree,
// wherever it was chosen. The command dev never takes over an ID.
func TestDirectoryKeepsItsNodeID(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "data")
	file := filepath.Join(t.TempDir(), "chatnode.yaml")
	if err := os.WriteFile(file, []byte("node_id: other\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	plain := nodeLine(t, "start", dir)
	plain = slices.Delete(plain, 1, 3) // --node-id n1
	with := func(command string, more ...string) []string {
		return slices.Concat([]string{command}, plain[1:], more)
	}
	const ready, refused = "ready ", `belongs to node "first", but node_id is "other"`
	const notForDev = "chatnode dev would open to everyone"
	for _, tt := range []struct {
		name string
		line []string
		env  []string
		want string
	}{
		{"the first start", with("start", "--bootstrap", "--node-id", "first"), nil, ready},
		{"start", with("start"), nil, ready},
		{"join", with("join", "--peer", "127.0.0.1:1"), nil, ready},
		{"dev with a generated ID", with("dev"), []string{"CHATNODE_NODE_ID=auto"}, notForDev},
		{"dev beside the node's file", with("dev"), nil, notForDev},
		{"dev with the ID", with("dev", "--node-id", "first"), nil, ready},
		{"the right flag", with("start", "--node-id", "first"), []string{"CHATNODE_NODE_ID=other"}, ready},
		{"another flag", with("start", "--node-id", "other"), nil, refused},
		{"another variable", with("join", "--peer", "127.0.0.1:1"), []string{"CHATNODE_NODE_ID=other"}, refused},
		{"another line in a file", with("start", "--config", file), nil, refused},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if tt.name == "dev beside the node's file" {
				t.Chdir(t.TempDir())
				if err := os.WriteFile("chatnode.yaml", []byte("node_id: first\n"), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			ctx, stop := context.WithTimeout(t.Context(), clustertest.Patience)
			defer stop()
			out, errs := &watched{word: ready, seen: stop}, &bytes.Buffer{}
			a := &cli.App{Stdin: strings.NewReader(""), Stdout: out, Stderr: errs, Environ: append(tt.env, "HOME="+t.TempDir())}
			code := run(ctx, a, tt.line)
			if said := out.String() + errs.String(); !strings.Contains(said, tt.want) || (code == cli.ExitOK) != (tt.want == ready) {
				t.Errorf("it ended with %d and said %s\nwant %q", code, said, tt.want)
			}
		})
	}
	if out, _, _ := runApp(t, nil, "config", "--data-dir", dir); !slices.Contains(strings.Fields(out), "first") {
		t.Errorf("config shows another node id than first:\n%s", out)
	}
}
