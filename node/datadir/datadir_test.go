package datadir

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

func open(t *testing.T) *store.Dir {
	t.Helper()
	dir, err := store.OpenDir(store.LocalDisk(), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

// TestLogKind: a directory starts with the kind of log that it has.
func TestLogKind(t *testing.T) {
	tests := []struct {
		dirs   []string
		starts []string
	}{
		{nil, LogKinds()},
		{[]string{segmentDir}, []string{"segment"}},
		{[]string{pebbleDir}, []string{"pebble"}},
		{[]string{segmentDir, boltDir}, []string{"bolt"}}, // as version 1 makes them
		{[]string{boltDir}, []string{"bolt"}},
	}
	for _, tt := range tests {
		t.Run(strings.Join(tt.dirs, " "), func(t *testing.T) {
			dir := open(t)
			for _, name := range tt.dirs {
				if err := os.Mkdir(dir.Join(name), 0o700); err != nil {
					t.Fatal(err)
				}
			}
			for _, kind := range LogKinds() {
				if err := CheckLogKind(dir, kind); (err == nil) != slices.Contains(tt.starts, kind) {
					t.Errorf("%s: %v", kind, err)
				}
			}
			if err := dir.Close(); err != nil {
				t.Error(err)
			}
		})
	}
}

func TestIncarnationStays(t *testing.T) {
	dir := t.TempDir()
	one, err := Incarnation(disk.OS, dir)
	if err != nil {
		t.Fatal(err)
	}
	two, err := Incarnation(disk.OS, dir)
	if err != nil || one != two {
		t.Errorf("second call: %x, %v, want %x", two, err, one)
	}
	other, err := Incarnation(disk.OS, t.TempDir())
	if err != nil || other == one {
		t.Errorf("another directory has the same incarnation (%v)", err)
	}
	if err := os.WriteFile(filepath.Join(dir, incarnationFile), []byte("zz"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := Incarnation(disk.OS, dir); chat.CodeOf(err) != chat.Corrupt {
		t.Errorf("a damaged file: %v, want corrupt", err)
	}
}

// TestCheckAsksTheMap: a group that the map gives to the node is looked at, also
// when nothing else here knows of it.
func TestCheckAsksTheMap(t *testing.T) {
	dir := open(t)
	m := shard.Map{Cluster: "c", Epoch: 7, Level: 1}
	for _, id := range []shard.NodeID{"n1", "n2"} {
		m.Nodes = append(m.Nodes, shard.Node{ID: id, Client: "h:1", Peer: "h:2", State: shard.Active})
	}
	for g, id := range []shard.NodeID{"n1", "n2", "n1"} {
		m.Groups = append(m.Groups, shard.Group{ID: shard.GroupID(g), Epoch: 1, Replicas: []shard.NodeID{id}})
	}
	whole, err := shard.New(m, shard.Spread(2))
	if err == nil {
		err = errors.Join(dir.Claim("c", "n1"), WriteMap(disk.OS, dir.Path(), whole), dir.Close())
	}
	if err != nil {
		t.Fatal(err)
	}
	report, err := Check(t.Context(), store.LocalDisk(), dir.Path(), "", "")
	if err != nil || !report.Sound {
		t.Errorf("check: %+v, %v", report, err)
	}
	var groups []shard.GroupID
	for _, g := range report.Groups {
		groups = append(groups, g.Group)
	}
	if want := []shard.GroupID{0, 2}; !slices.Equal(groups, want) {
		t.Errorf("groups %v were looked at, want %v", groups, want)
	}
}
