package rebuild

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"go.uber.org/goleak"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/service/backup/backuptest"
	"github.com/chatnode/chatnode/shard/store"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// taken gives a backup of three groups.
func taken(t *testing.T) *backup.Point {
	t.Helper()
	place, err := backup.Open(t.TempDir(), backup.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(place.Close)
	if _, err := place.Take(t.Context(), backuptest.New(t, "c-1", 3)); err != nil {
		t.Fatal(err)
	}
	b, err := place.Point(t.Context(), time.Time{})
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func options(dir string) Options { return Options{DataDir: dir, Node: "r1", Log: "segment"} }

// TestRestore: the directory is that of a node of a new cluster, with every kind of log.
func TestRestore(t *testing.T) {
	t.Parallel()
	b := taken(t)
	for _, kind := range []string{"segment", "pebble", "bolt"} {
		t.Run(kind, func(t *testing.T) {
			o := options(filepath.Join(t.TempDir(), "r1"))
			o.Log = kind
			r, err := Restore(t.Context(), b, nil, o)
			if err != nil {
				t.Fatal(err)
			}
			if r.Of != "c-1" || r.Cluster == r.Of || !strings.HasPrefix(r.Cluster, "c-") || r.Groups != 3 || r.Backup != b.Base.Name {
				t.Errorf("report %+v", r)
			}
			dir, err := store.OpenDir(store.LocalDisk(), o.DataDir)
			if err != nil {
				t.Fatal(err)
			}
			defer dir.Close()
			if id, _ := dir.Identity(); id.Node != "r1" || id.Cluster != r.Cluster || id.Level != 1 {
				t.Errorf("identity %+v", id)
			}
			state, err := store.OpenState(dir.Join("state"), store.StateOptions{})
			if err != nil {
				t.Fatal(err)
			}
			defer state.Close()
			for _, want := range b.Base.Groups {
				g, err := state.Group(want.Group)
				if err != nil {
					t.Fatal(err)
				}
				index, term := g.Applied()
				_, at := g.Configuration()
				if index != want.Index || term != want.Term || at != want.Index {
					t.Errorf("group %d is at %d of term %d with the members of %d, want %d of %d", want.Group, index, term, at, want.Index, want.Term)
				}
			}
		})
	}
}

// TestRefusals: each says what to do, and leaves the directory as it was.
func TestRefusals(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name  string
		setup func(t *testing.T, b *backup.Point, o *Options) context.Context
		code  chat.Code
		text  string
	}{
		{"not empty", func(t *testing.T, _ *backup.Point, o *Options) context.Context {
			t.Helper()
			write(t, filepath.Join(o.DataDir, "notes"))
			return t.Context()
		}, chat.Conflict, "is not empty: specify an empty or nonexistent directory"},
		{"in use", func(t *testing.T, _ *backup.Point, o *Options) context.Context {
			t.Helper()
			dir, err := store.OpenDir(store.LocalDisk(), o.DataDir)
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { dir.Close() })
			return t.Context()
		}, chat.Conflict, "is not empty"},
		{"no room", func(t *testing.T, _ *backup.Point, o *Options) context.Context {
			t.Helper()
			o.Free = func(string) (uint64, error) { return 1 << 20, nil }
			return t.Context()
		}, chat.DiskFull, "free some space"},
		{"damaged part", func(t *testing.T, b *backup.Point, _ *Options) context.Context {
			t.Helper()
			file := filepath.Join(b.Base.Path, b.Base.Groups[1].Parts[0].Name)
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			text[len(text)/2] ^= 1
			if err := os.WriteFile(file, text, 0o600); err != nil {
				t.Fatal(err)
			}
			return t.Context()
		}, chat.Corrupt, "g0002/000000.part is corrupt), and restoring it would lose"},
		{"newer level", func(t *testing.T, b *backup.Point, _ *Options) context.Context {
			t.Helper()
			b.Level = 1000
			return t.Context()
		}, chat.UnsupportedVer, "start the newer version"},
		{"interrupted", func(t *testing.T, _ *backup.Point, _ *Options) context.Context {
			t.Helper()
			ctx, cancel := context.WithCancel(t.Context())
			cancel()
			return ctx
		}, chat.Canceled, "run it again"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			for _, made := range []bool{true, false} {
				above := filepath.Join(t.TempDir(), "new")
				b, o := taken(t), options(filepath.Join(above, "r1"))
				if made { // else restore makes it
					if err := os.MkdirAll(filepath.Join(o.DataDir, "lost+found"), 0o700); err != nil {
						t.Fatal(err)
					}
				}
				ctx := tt.setup(t, b, &o)
				before, beside := names(t, o.DataDir), names(t, above)
				_, err := Restore(ctx, b, nil, o)
				if chat.CodeOf(err) != tt.code || !strings.Contains(err.Error(), tt.text) {
					t.Errorf("Restore = %v, want %s with %q", err, tt.code, tt.text)
				}
				if diff := cmp.Diff(before, names(t, o.DataDir)); diff != "" {
					t.Errorf("the directory (-before +after):\n%s", diff)
				}
				if diff := cmp.Diff(beside, names(t, above)); diff != "" {
					t.Errorf("the one above it (-before +after):\n%s", diff)
				}
			}
		})
	}
}

func write(t *testing.T, file string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, []byte("mine"), 0o600); err != nil {
		t.Fatal(err)
	}
}

// names lists a directory, nil when there is none.
func names(t *testing.T, dir string) (all []string) {
	t.Helper()
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		t.Fatal(err)
	}
	all = []string{}
	for _, e := range entries {
		all = append(all, e.Name())
	}
	return all
}

// TestCheck: chatnode check reads the directory before a node has started on it.
func TestCheck(t *testing.T) {
	t.Parallel()
	b, o := taken(t), options(t.TempDir())
	if _, err := Restore(t.Context(), b, nil, o); err != nil {
		t.Fatal(err)
	}
	r, err := datadir.Check(t.Context(), store.LocalDisk(), o.DataDir, "", "")
	if err != nil || r.Fault != "" || len(r.Groups) != 3 {
		t.Errorf("Check = %+v, %v", r, err)
	}
}
