package node

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// TestRefusedDevLeavesNoSecret: dev makes a secret in a directory of its own only,
// where it stays. In the one of another node it would sign tokens that this one refuses.
func TestRefusedDevLeavesNoSecret(t *testing.T) {
	t.Parallel()
	owner := valid(t)
	owner.Cluster.Replicas, owner.Cluster.Groups = 1, 1
	startsReady(t, owner, Options{Bootstrap: true})
	stopped := valid(t)
	stopped.NodeID = "somebody-else"
	dir, err := store.OpenDir(store.LocalDisk(), stopped.DataDir)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(dir.Claim("c-1", shard.NodeID(stopped.NodeID)), dir.Close()); err != nil {
		t.Fatal(err)
	}
	busy, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer busy.Close()
	tests := []struct {
		name   string
		change func(*Config)
		code   chat.Code
	}{
		{"in use", func(c *Config) { c.DataDir = owner.DataDir }, chat.Conflict},
		{"of another node", func(c *Config) { c.DataDir = stopped.DataDir }, chat.WrongClust},
		{"no port", func(c *Config) { c.Listen.Client = busy.Addr().String() }, chat.Internal},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			c := valid(t)
			c.NodeID, c.Auth = "dev", Default().Auth
			tt.change(&c)
			ctx, cancel := context.WithTimeout(t.Context(), patience)
			defer cancel()
			n, err := New(ctx, c, Options{Bootstrap: true, Dev: true, AnyID: true}, slog.New(slog.DiscardHandler))
			if err == nil {
				_ = n.Stop(ctx)
				t.Fatal("it started")
			}
			if chat.CodeOf(err) != tt.code {
				t.Errorf("New = %v, want %s", err, tt.code)
			}
			if _, err := os.Stat(filepath.Join(c.DataDir, DevSecretFile)); err == nil {
				t.Error("it left a secret")
			}
		})
	}
}
