package datadir

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// eachFlip calls check with one bit of each byte of a file flipped in turn, and then with the file emptied.
func eachFlip(t *testing.T, file string, check func(at int)) {
	t.Helper()
	sound, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for at := range len(sound) + 1 {
		var b []byte
		if at < len(sound) {
			b = slices.Clone(sound)
			b[at] ^= 1
		}
		if err := os.WriteFile(file, b, 0o600); err != nil {
			t.Fatal(err)
		}
		check(at)
	}
}

// begin opens a directory as a start does, and gives who it is.
func begin(t *testing.T, path string) (store.Identity, [16]byte) {
	t.Helper()
	dir, err := Open(store.LocalDisk(), path, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	id, _ := dir.Identity()
	incarnation, err := Incarnation(disk.OS, path)
	if err := errors.Join(err, CopyIdentity(dir), dir.Close()); err != nil {
		t.Fatal(err)
	}
	return id, incarnation
}

func TestIdentityIsRestored(t *testing.T) {
	t.Parallel()
	dir := open(t)
	if err := errors.Join(dir.Claim("c", "n1"), dir.Close()); err != nil {
		t.Fatal(err)
	}
	wantID, want := begin(t, dir.Path())
	for _, name := range []string{identityCopyFile, store.IdentityFile, incarnationFile} {
		eachFlip(t, dir.Join(name), func(at int) {
			if id, got := begin(t, dir.Path()); id != wantID || got != want {
				t.Fatalf("with byte %d of %s damaged the directory is %+v %x, want %+v %x", at, name, id, got, wantID, want)
			}
		})
	}

	// A directory that was emptied must not pass for the one that it was.
	if err := errors.Join(os.Remove(dir.Join(store.IdentityFile)), os.Remove(dir.Join(incarnationFile))); err != nil {
		t.Fatal(err)
	}
	emptied, err := Open(store.LocalDisk(), dir.Path(), slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	defer emptied.Close()
	_, known := emptied.Identity()
	if got, err := Incarnation(disk.OS, dir.Path()); known || got == want || err != nil {
		t.Errorf("the emptied directory has an identity (%v) or its old incarnation %x (%v)", known, got, err)
	}
}

// TestDamagedMapIsNotBelieved: by a map with another node id in it a node would wipe a replica that still votes.
func TestDamagedMapIsNotBelieved(t *testing.T) {
	t.Parallel()
	m := shard.Map{Cluster: "c", Epoch: 7, Level: 1}
	for g, id := range []shard.NodeID{"n2", "n3"} {
		m.Nodes = append(m.Nodes, shard.Node{ID: id, Client: "h:1", Peer: "h:2", State: shard.Active})
		m.Groups = append(m.Groups, shard.Group{ID: shard.GroupID(g), Epoch: 1, Replicas: []shard.NodeID{id}})
	}
	want, err := shard.New(m, shard.Spread(1))
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	file := filepath.Join(dir, mapFile)
	for _, write := range []func() error{
		func() error { return os.WriteFile(file, want.Append(nil), 0o600) }, // as released versions do
		func() error { return WriteMap(disk.OS, dir, want) },
	} {
		err := write()
		b, _ := os.ReadFile(file)
		theirs, _ := shard.Decode(b)
		if got, _ := ReadMap(disk.OS, dir); err != nil || !reflect.DeepEqual(got, want) || !reflect.DeepEqual(theirs, want) {
			t.Fatalf("read back %+v, and as released versions do %+v (%v)", got, theirs, err)
		}
	}
	eachFlip(t, file, func(at int) {
		if got, err := ReadMap(disk.OS, dir); err != nil || got != nil && !reflect.DeepEqual(got, want) {
			t.Errorf("with byte %d damaged the map is %+v (%v)", at, got, err)
		}
	})
}

func TestCorruptionDuringAStartSparesTheCopy(t *testing.T) {
	t.Parallel()
	for _, name := range []string{store.IdentityFile, incarnationFile} {
		dir := open(t)
		if err := errors.Join(dir.Claim("c", "n1"), CopyIdentity(dir)); err != nil {
			t.Fatal(err)
		}
		want, _ := dir.ReadFile(name)
		if err := errors.Join(dir.ReplaceFile(name, []byte(strings.Repeat("0", 32)+"\n")), CopyIdentity(dir), dir.Close()); err != nil {
			t.Fatal(err)
		}
		begin(t, dir.Path())
		if got, _ := dir.ReadFile(name); string(got) != string(want) {
			t.Errorf("%s is restored as %q, want %q", name, got, want)
		}
	}
}
