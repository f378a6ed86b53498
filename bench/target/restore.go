package target

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
)

func (t *Target) backupDir() string { return filepath.Join(t.Dir, "backups") }

// Backup takes a backup of a spawned cluster through one of its running nodes.
func (t *Target) Backup(ctx context.Context) error {
	running := slices.IndexFunc(t.Nodes, func(n *Node) bool { return n.PID() != 0 })
	if running < 0 {
		return errors.New("backup: no node is running")
	}
	return t.command(ctx, "backup", t.backupDir(), "--addr", t.Nodes[running].URL, "--auth-secret-file", t.keys.SecretFile)
}

// Restore kills all nodes, and replaces them with one that starts from the latest [Target.Backup].
func (t *Target) Restore(ctx context.Context) error {
	for _, n := range t.Nodes {
		n.process.Kill()
	}
	n, err := t.newNode(0, "start")
	if err != nil {
		return fmt.Errorf("restore: %w", err)
	}
	t.Nodes = []*Node{n}
	if err := t.command(ctx, "restore", t.backupDir(), "--data-dir", n.Data, "--node-id", n.ID); err != nil {
		return err
	}
	return n.Start(ctx)
}

func (t *Target) command(ctx context.Context, args ...string) error {
	cmd := exec.CommandContext(ctx, t.binary, args...)
	cmd.Env = environ()
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("chatnode %s: %w: %s", args[0], err, out)
	}
	return nil
}
