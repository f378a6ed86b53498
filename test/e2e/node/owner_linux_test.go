//go:build e2e

package nodetest

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

const serviceUser = 65534

// serviceDir returns an empty directory of the service's user, which that user can reach.
func serviceDir(t *testing.T) string {
	t.Helper()
	if os.Geteuid() != 0 {
		require.Missing(t, "root")
	}
	dir := t.TempDir()
	setAccess(t, filepath.Dir(dir), 0, 0o755)
	setAccess(t, dir, serviceUser, 0o700)
	return dir
}

func setAccess(t *testing.T, path string, user int, mode fs.FileMode) {
	t.Helper()
	if err := os.Chown(path, user, user); err != nil {
		t.Fatal(err)
	}
	if err := os.Chmod(path, mode); err != nil {
		t.Fatal(err)
	}
}

func expectServiceOwns(t *testing.T, dir, after string) {
	t.Helper()
	err := filepath.Walk(dir, func(path string, info fs.FileInfo, err error) error {
		if err != nil {
			return err
		}
		if owner, _ := disk.Owner(info); owner != serviceUser {
			t.Errorf("after %s as root, %s belongs to user %d", after, path, owner)
		}
		return nil
	})
	if err != nil {
		t.Error(err)
	}
}

// TestRootLeavesNoFilesOfItsOwn runs, as root, every command that writes into the directories of a service.
func TestRootLeavesNoFilesOfItsOwn(t *testing.T) {
	t.Parallel()
	for _, engine := range []string{"segment", "pebble", "bolt"} {
		t.Run(engine, func(t *testing.T) {
			dir := serviceDir(t)
			data, backups := filepath.Join(dir, "data"), filepath.Join(dir, "backups")
			c := clustertest.New(t, clustertest.Config{Groups: 1, Args: []string{"--data-dir", data, "--storage-log", engine}})
			n := c.Add(t)
			n.Start(t)
			r := newRoom(t, c)
			r.create("room", "ann")
			r.send(on(n), "room", "ann", "hello")
			run := func(args ...string) {
				t.Helper()
				if out, errs, code := clustertest.Run(t, args...); code != 0 {
					t.Fatalf("%v: status %d\n%s%s", args, code, out, errs)
				}
			}
			for _, dest := range []string{backups, backups + ".tar"} {
				run("backup", dest, "--addr", n.URL(), "--auth-secret-file", c.SecretFile())
			}
			n.Kill(t)
			expectServiceOwns(t, dir, "a backup and a crash")
			for _, args := range [][]string{
				{"check", data},
				{"restore", backups, "--data-dir", filepath.Join(dir, "restored"), "--storage-log", engine},
				{"recover", data, "--rolled-back", "--accept-loss", "--data-dir", filepath.Join(dir, "recovered"), "--storage-log", engine},
			} {
				run(args...)
				expectServiceOwns(t, dir, args[0])
			}
		})
	}
}

// TestFilesOfRootAreNamed gives each entry of a data directory to root in turn, as a run of an earlier release would. The node must then
// name the cause and the remedy.
func TestFilesOfRootAreNamed(t *testing.T) {
	t.Parallel()
	data := serviceDir(t)
	setpriv := require.Program(t, "setpriv")
	c := clustertest.New(t, clustertest.Config{Groups: 1, Args: []string{"--data-dir", data}})
	n := c.Add(t)
	n.Start(t)
	n.Stop(t)
	binary, secret := filepath.Join(serviceDir(t), "chatnode"), filepath.Join(serviceDir(t), "secret")
	program, err := os.ReadFile(clustertest.Binary(t))
	if err := errors.Join(err, os.WriteFile(binary, program, 0o755), os.WriteFile(secret, []byte(clustertest.Secret), 0o644)); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"LOCK", "identity", "promises", "map", "lineage", "state", "log-segments"} {
		file := filepath.Join(data, name)
		setAccess(t, file, 0, 0o700)
		_, errs, code := clustertest.RunBinary(t, setpriv, "--reuid=65534", "--regid=65534", "--clear-groups", "env", "HOME="+data,
			binary, "start", "--data-dir", data, "--auth-secret-file", secret, "--listen-client", n.Client, "--listen-peer", n.Peer)
		for _, want := range []string{"permission denied", file + " belongs to user root", "chown -R"} {
			if code != 1 || !strings.Contains(errs, want) {
				t.Errorf("with root's %s, the node ends with status %d, want 1 and %q:\n%s", name, code, want, errs)
			}
		}
		setAccess(t, file, serviceUser, 0o700)
	}
}
