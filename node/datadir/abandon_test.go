package datadir

import (
	"encoding/json"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

func TestAbandon(t *testing.T) {
	t.Parallel()
	const history = "state/000001.sst"
	claim := func(t *testing.T, path, cluster string) {
		t.Helper()
		dir, err := store.OpenDir(store.LocalDisk(), path)
		if err != nil || errors.Join(dir.Claim(cluster, "n1"), dir.Close()) != nil {
			t.Fatal("cannot claim the directory", err)
		}
	}
	for _, tt := range []struct {
		name    string
		between func(t *testing.T, path string) // the two starts
		setting string                          // at the second start
		want    string                          // where the history is; "" if it is deleted
	}{
		{"restarted", nil, "c-old", "abandoned"},
		{"withdrawn", nil, "", "."},
		{"mistyped", nil, "c-odl", "."},
		{"withdrawn during the recovery", func(t *testing.T, path string) {
			t.Helper()
			os.WriteFile(filepath.Join(path, restoringFile), []byte("{}"), 0o600)
		}, "", "abandoned"},
		{"interrupted and withdrawn", func(t *testing.T, path string) {
			t.Helper()
			os.Rename(filepath.Join(path, AbandonedDir, store.IdentityFile), filepath.Join(path, store.IdentityFile))
		}, "", "."},
		{"interrupted", func(t *testing.T, path string) {
			t.Helper()
			os.Rename(filepath.Join(path, AbandonedDir, store.IdentityFile), filepath.Join(path, store.IdentityFile))
		}, "c-old", "abandoned"},
		{"recovered", func(t *testing.T, path string) { t.Helper(); claim(t, path, "c-new-r") }, "c-old", "abandoned"},
		{"recovered and withdrawn", func(t *testing.T, path string) { t.Helper(); claim(t, path, "c-new-r") }, "", ""},
		{"in an empty cluster", func(t *testing.T, path string) { t.Helper(); claim(t, path, "c-new") }, "", "abandoned"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			path, log := t.TempDir(), slog.New(slog.DiscardHandler)
			claim(t, path, "c-old")
			for _, name := range []string{history, "files/photo", "auth.secret"} {
				if err := errors.Join(os.MkdirAll(filepath.Dir(filepath.Join(path, name)), 0o700), os.WriteFile(filepath.Join(path, name), nil, 0o600)); err != nil {
					t.Fatal(err)
				}
			}
			if err := Abandon(store.Disk{}, path, "c-old", log); err != nil {
				t.Fatal(err)
			}
			if tt.between != nil {
				tt.between(t, path)
			}
			if err := Abandon(store.Disk{}, path, tt.setting, log); err != nil {
				t.Fatal(err)
			}
			for _, place := range []string{".", AbandonedDir} {
				id, _ := store.IdentityAt(disk.OS, filepath.Join(path, place))
				if want := place == tt.want; exists(disk.OS, path, place, history) != want || (id.Cluster == "c-old") != want {
					t.Errorf("%s has the identity %+v; want the old one and its history there: %v", place, id, want)
				}
			}
			if !exists(disk.OS, path, "files/photo") || !exists(disk.OS, path, "auth.secret") {
				t.Error("the attachments or the operator's files were moved")
			}
		})
	}
}

// TestPlanWithPlacement also reads the plan as the releases do, which must not start with another assignment of slots.
func TestPlanWithPlacement(t *testing.T) {
	t.Parallel()
	for _, placement := range [][]byte{nil, {1}} {
		path := t.TempDir()
		if err := (Plan{Groups: shard.GroupsMax, Placement: placement}).Write(disk.OS, path); err != nil {
			t.Fatal(err)
		}
		if p, _, err := ReadPlan(disk.OS, path); err != nil || p.Groups != shard.GroupsMax || len(p.Placement) != len(placement) {
			t.Errorf("ReadPlan = %+v, %v", p, err)
		}
		text, _ := os.ReadFile(filepath.Join(path, planFile))
		if err := json.Unmarshal(text, new(struct{ Groups int })); (err == nil) != (placement == nil) {
			t.Errorf("a release reads %s with the error %v", text, err)
		}
	}
}

func TestAbandonKeepsBothClusters(t *testing.T) {
	t.Parallel()
	path, log := t.TempDir(), slog.New(slog.DiscardHandler)
	create := func(cluster string) {
		dir, err := store.OpenDir(store.LocalDisk(), path)
		if err != nil || errors.Join(dir.Claim(cluster, "n1"), dir.ReplaceFile(mapFile, []byte(cluster)), dir.Close()) != nil {
			t.Fatal("cannot claim the directory", err)
		}
	}
	intact := func(after string) {
		current, _ := os.ReadFile(filepath.Join(path, mapFile))
		old, _ := os.ReadFile(filepath.Join(path, AbandonedDir, mapFile))
		if string(current) != "c-new-r" || string(old) != "c-old" {
			t.Errorf("after %s, the maps are %q and %q", after, current, old)
		}
	}
	create("c-old")
	if err := Abandon(store.Disk{}, path, "c-old", log); err != nil {
		t.Fatal(err)
	}
	photo := filepath.Join(path, "files", "0001", "photo")
	if err := errors.Join(os.MkdirAll(filepath.Dir(photo), 0o700), os.WriteFile(photo, nil, 0o600)); err != nil {
		t.Fatal(err)
	}
	for range 2 { // the second time, the new cluster has deleted the attachment
		dir, _ := store.OpenDir(store.LocalDisk(), path)
		kept, err := KeepAttachments(dir, dir.Join("files"))
		if err := errors.Join(err, dir.Close(), os.RemoveAll(photo)); err != nil || !kept || !exists(disk.OS, path, AbandonedDir, "files/0001/photo") {
			t.Fatalf("KeepAttachments = %v, %v", kept, err)
		}
	}
	create("c-new-r")
	if err := Abandon(store.Disk{}, path, "c-new-r", log); err == nil {
		t.Error("a second cluster was abandoned")
	}
	intact("abandoning the recovered cluster")
	if err := os.Remove(filepath.Join(path, AbandonedDir, store.IdentityFile)); err != nil {
		t.Fatal(err)
	}
	if err := Abandon(store.Disk{}, path, "", log); err != nil {
		t.Fatal(err)
	}
	intact("an operator's interrupted deletion")
}
