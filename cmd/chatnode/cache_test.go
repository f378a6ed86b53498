//go:build e2e

package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/internal/tuning/memlimit"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// TestOnlyTheDefaultCacheGrows sets storage.cache_bytes to its default value from each source.
func TestOnlyTheDefaultCacheGrows(t *testing.T) {
	const size int64 = 64 << 20
	file := filepath.Join(t.TempDir(), "chatnode.yaml")
	if err := os.WriteFile(file, []byte("storage: {cache_bytes: 67108864}\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	defaultMax := max(size, memlimit.Bytes()/8)
	if memlimit.Small() {
		defaultMax = memlimit.Scale(size)
	}
	for _, tt := range []struct {
		name        string
		flags, env  []string
		least, most int64
	}{
		{"default", nil, nil, memlimit.Scale(size), defaultMax},
		{"flag", []string{"--storage-cache-bytes", "64MiB"}, nil, size, size},
		{"variable", nil, []string{"CHATNODE_STORAGE_CACHE_BYTES=67108864"}, size, size},
		{"file", []string{"--config", file}, nil, size, size},
	} {
		t.Run(tt.name, func(t *testing.T) {
			ctx, stop := context.WithTimeout(t.Context(), clustertest.Patience)
			defer stop()
			out := &watched{word: "ready client=", seen: stop}
			a := &cli.App{Stdin: strings.NewReader(""), Stdout: out, Stderr: out, Environ: append(tt.env, "HOME="+t.TempDir())}
			line := append(nodeLine(t, "start", filepath.Join(t.TempDir(), "data")), "--bootstrap", "--log-level", "info")
			code := run(ctx, a, append(line, tt.flags...))
			want := fmt.Sprintf(" bytes=%d max_bytes=%d\n", tt.least, tt.most)
			if code != cli.ExitOK || !strings.Contains(out.String(), want) {
				t.Errorf("the node exited with status %d, want 0 and %q in its log:\n%s", code, want, out)
			}
		})
	}
}
