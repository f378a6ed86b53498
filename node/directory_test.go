package node

import (
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/node/datadir"
)

func names(t *testing.T, dir string) []string {
	t.Helper()
	files, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	var all []string
	for _, f := range files {
		all = append(all, f.Name())
	}
	return all
}

// TestAnotherStorageIsRefused starts directories with another kind of log than they
// were begun with: it is refused by its name, and nothing is made.
func TestAnotherStorageIsRefused(t *testing.T) {
	t.Parallel()
	kinds := []string{"segment", "pebble", "bolt"}
	for _, kind := range kinds {
		t.Run(kind, func(t *testing.T) {
			c := valid(t)
			c.Cluster.Groups, c.Cluster.Replicas, c.Storage.Log = 1, 1, kind
			if err := start(t, c).Stop(t.Context()); err != nil {
				t.Fatal(err)
			}
			before := names(t, c.DataDir)
			for _, other := range kinds {
				if other == kind {
					continue
				}
				c.Storage.Log = other
				ctx, cancel := context.WithTimeout(t.Context(), patience)
				n, err := New(ctx, c, Options{}, slog.New(slog.DiscardHandler))
				cancel()
				if err == nil {
					t.Errorf("%s starts on %s", other, kind)
					_ = n.Stop(t.Context())
					continue
				}
				want := `was created with the Raft log storage engine "` + kind + `": start the node with storage.log: ` + kind
				if chat.CodeOf(err) != chat.Invalid || !strings.Contains(err.Error(), want) {
					t.Errorf("%s on %s: %v, want %s", other, kind, err, want)
				}
			}
			if after := names(t, c.DataDir); !slices.Equal(before, after) {
				t.Errorf("the directory had %v and has %v", before, after)
			}
		})
	}
}

// TestDirectoriesAreClosedToOthers: also below a data directory that the operator
// has made for everybody to read, whose mode stays.
func TestDirectoriesAreClosedToOthers(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"segment", "pebble", "bolt"} {
		t.Run(kind, func(t *testing.T) {
			c := valid(t)
			c.Cluster.Groups, c.Cluster.Replicas, c.Storage.Log = 1, 1, kind
			if err := os.Mkdir(c.DataDir, 0o755); err != nil {
				t.Fatal(err)
			}
			if err := os.Chmod(c.DataDir, 0o755); err != nil { // whatever the umask
				t.Fatal(err)
			}
			if err := start(t, c).Stop(t.Context()); err != nil {
				t.Fatal(err)
			}
			err := filepath.WalkDir(c.DataDir, func(path string, d fs.DirEntry, err error) error {
				if err != nil {
					return err
				}
				info, err := d.Info()
				if err != nil {
					return err
				}
				mode, top := info.Mode().Perm(), filepath.Dir(path) == c.DataDir
				switch {
				case path == c.DataDir && mode != 0o755:
					t.Errorf("the operator's directory has mode %o now", mode)
				case path != c.DataDir && d.IsDir() && mode != 0o700, top && !d.IsDir() && mode != 0o600:
					t.Errorf("%s has mode %o", path, mode)
				}
				return nil
			})
			if err != nil {
				t.Error(err)
			}
		})
	}
}

// TestFullDiskIsRefused: before the stores are opened, which would hang.
func TestFullDiskIsRefused(t *testing.T) {
	require.Long(t)
	t.Parallel()
	broken := errors.New("broken")
	tests := []struct {
		name string
		free uint64
		err  error
		want string // "" for a start
	}{
		{"nothing free", 0, nil, "disk full: 0 bytes free in "},
		{"too little", datadir.BytesMin - 1, nil, "disk full: 16777215 bytes free in "},
		{"enough", datadir.BytesMin, nil, ""},
		{"unknown", 0, broken, "broken"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			c := valid(t)
			c.Cluster.Groups, c.Cluster.Replicas = 1, 1
			n := bare(t, c)
			if err := n.stopParts(t.Context()); err != nil { // start takes the directory itself
				t.Fatal(err)
			}
			n.how.Bootstrap = true
			n.free = func(string) (uint64, error) { return tt.free, tt.err }
			err := n.start(t.Context())
			if tt.want == "" {
				if err != nil {
					t.Error(err)
				}
				return
			}
			if err == nil || !strings.Contains(err.Error(), tt.want) {
				t.Errorf("start = %v, want %q", err, tt.want)
			}
			if left := names(t, c.DataDir); !slices.Equal(left, []string{"LOCK"}) {
				t.Errorf("left behind: %v", left)
			}
		})
	}
}

// TestLostIdentityIsRefused: another cluster would begin on the logs of the one before.
func TestLostIdentityIsRefused(t *testing.T) {
	t.Parallel()
	for _, kind := range datadir.LogKinds() {
		t.Run(kind, func(t *testing.T) {
			c := valid(t)
			c.Cluster.Groups, c.Cluster.Replicas, c.Storage.Log = 1, 1, kind
			if err := start(t, c).Stop(t.Context()); err != nil {
				t.Fatal(err)
			}
			if err := os.Remove(filepath.Join(c.DataDir, "identity")); err != nil {
				t.Fatal(err)
			}
			for _, how := range []Options{{}, {Bootstrap: true}, {JoinPeers: []string{"127.0.0.1:1"}}} {
				_, err := New(t.Context(), c, how, slog.New(slog.DiscardHandler))
				if chat.CodeOf(err) != chat.Corrupt || !strings.Contains(err.Error(), "no identity file") {
					t.Fatalf("New with %+v = %v, want an error about the identity", how, err)
				}
			}
		})
	}
}
