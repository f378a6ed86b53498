package backup

import (
	"bytes"
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/backup/backuptest"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// TestNames: backups are found by the names of their files in every later version.
func TestNames(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "new", "backups")
	b := take(t, backuptest.New(t, "c-0123456789abcdef", 2), dir)
	want := []string{
		"chatnode-backup.json",
		"full/" + b.Name + "/g0001/000000.part",
		"full/" + b.Name + "/g0002/000000.part",
		"full/" + b.Name + "/manifest.copy.json",
		"full/" + b.Name + "/manifest.json",
	}
	if diff := cmp.Diff(want, tree(t, dir)); diff != "" {
		t.Errorf("files (-want +got):\n%s", diff)
	}
	text, err := os.ReadFile(filepath.Join(dir, configFile))
	if want := `{"format": 1, "cluster": "c-0123456789abcdef"}` + "\n"; err != nil || string(text) != want {
		t.Errorf("%s has %q, want %q: %v", configFile, text, want, err)
	}
	at := time.Date(2026, 12, 20, 8, 30, 0, 5, time.FixedZone("", 3600))
	for _, tt := range []struct{ last, want string }{
		{"", "20261220T073000Z"},
		{"20261220T072959Z", "20261220T073000Z"},
		{"20261220T073000Z", "20261220T073001Z"},
		{"20270101T000000Z", "20270101T000001Z"}, // the clock was set back
	} {
		if got := nextStamp(at, tt.last); got != tt.want {
			t.Errorf("after %q comes %s, want %s", tt.last, got, tt.want)
		}
	}
}

// TestSecondStandsBeside: the newest whole backup is found, and gives the streams again.
func TestSecondStandsBeside(t *testing.T) {
	dir, c := t.TempDir(), backuptest.New(t, "c-1", 2)
	first := take(t, c, dir)
	c.Put(t, 2, 7, 3)
	second := take(t, c, dir)
	if len(tree(t, first.Path)) != 4 || first.Name >= second.Name {
		t.Errorf("%s with %v, then %s", first.Name, tree(t, first.Path), second.Name)
	}
	if err := open(t, dir, Options{}).put(t.Context(), fullDir+"20990101T000000Z/g0001/000000.part", []byte("cut short")); err != nil {
		t.Fatal(err)
	}
	b, err := open(t, dir, Options{}).Point(t.Context(), newest)
	if err != nil {
		t.Fatal(err)
	}
	if b.Base.Name != second.Name || !cmp.Equal(b.Interrupted, []string{"20990101T000000Z"}) {
		t.Errorf("the newest is %s beside %v, want %s", b.Base.Name, b.Interrupted, second.Name)
	}
	if diff := cmp.Diff(second.Manifest, b.Base.Manifest); diff != "" {
		t.Errorf("manifest (-written +read):\n%s", diff)
	}
	for _, g := range b.Base.Groups {
		survey := store.NewSurvey()
		if err := b.Snapshot(t.Context(), g.Group, survey); err != nil {
			t.Fatal(err)
		}
		if got, err := survey.Result(); err != nil || got.Group != g.Group || got.Index != g.Index || got.Term != 3 || got.Rows != g.Rows {
			t.Errorf("group %d has %+v, and the manifest says %+v: %v", g.Group, got, g, err)
		}
	}
	if g := b.Base.Groups[1]; g.Index != 7 || g.Rows != 23 {
		t.Errorf("the second backup has %d rows at index %d, want 23 at 7", g.Rows, g.Index)
	}
}

// TestPartsOfOthers: what is missing, or comes from another backup, is noticed.
func TestPartsOfOthers(t *testing.T) {
	dir := t.TempDir()
	b := take(t, backuptest.New(t, "c-1", 2), dir)
	one, two := filepath.Join(b.Path, partName("g0001", 0)), filepath.Join(b.Path, partName("g0002", 0))
	text, err := os.ReadFile(two)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(one, text, 0o600); err != nil {
		t.Fatal(err)
	}
	found, err := open(t, dir, Options{}).Point(t.Context(), newest)
	if err == nil {
		err = found.Snapshot(t.Context(), 1, io.Discard)
	}
	if chat.CodeOf(err) != chat.Corrupt {
		t.Errorf("with the part of another group: %v", err)
	}
	if err := os.Remove(one); err != nil {
		t.Fatal(err)
	}
	err = must(open(t, dir, Options{}).Point(t.Context(), newest)).Snapshot(t.Context(), 1, io.Discard)
	wantError(t, err, chat.Corrupt, partName("g0001", 0)+" is missing")
}

// breaking lets some bytes through.
type breaking struct {
	to   io.Writer
	left int
}

func (b *breaking) Write(p []byte) (int, error) {
	n := min(len(p), b.left)
	b.left -= n
	if n, err := b.to.Write(p[:n]); err != nil {
		return n, err
	}
	if n < len(p) {
		return n, chat.E("copy", chat.Unavailable, "the node ended", nil)
	}
	return n, nil
}

// TestNodeEnds: a group whose stream breaks off is taken anew.
func TestNodeEnds(t *testing.T) {
	dir, c := t.TempDir(), backuptest.New(t, "c-1", 2)
	var asked []shard.GroupID
	c.Wrap = func(g shard.GroupID, to io.Writer) (io.Writer, error) {
		if asked = append(asked, g); len(asked) == 2 {
			return &breaking{to: to, left: 300}, nil
		}
		return to, nil
	}
	take(t, c, dir)
	if diff := cmp.Diff([]shard.GroupID{1, 2, 2}, asked); diff != "" {
		t.Errorf("groups asked for (-want +got):\n%s", diff)
	}
	if _, err := open(t, dir, Options{}).Point(t.Context(), newest); err != nil {
		t.Error(err)
	}
}

// TestFailedLeavesNothing: whatever a backup ends with, the directory is as before.
func TestFailedLeavesNothing(t *testing.T) {
	c := backuptest.New(t, "c-1", 2)
	for _, tt := range []struct {
		name string
		err  error
		want chat.Code
		text string
	}{
		{"disk full", destinationError{&fs.PathError{Op: "write", Path: "x", Err: syscall.ENOSPC}}, chat.DiskFull, "free some space"},
		{"refused", chat.E("backup", chat.Forbidden, "no admin", nil), chat.Forbidden, "no admin"},
		{"interrupted", context.Canceled, chat.Canceled, "run it again"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			above := filepath.Join(t.TempDir(), "new")
			dir := filepath.Join(above, "backups")
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			c.Wrap = func(g shard.GroupID, to io.Writer) (io.Writer, error) {
				if g == 1 {
					return to, nil
				}
				if errors.Is(tt.err, context.Canceled) {
					cancel()
				}
				return nil, tt.err
			}
			_, err := open(t, dir, Options{}).Take(ctx, c)
			if chat.CodeOf(err) != tt.want || !strings.Contains(err.Error(), tt.text) {
				t.Errorf("Take = %v, want %s with %q", err, tt.want, tt.text)
			}
			if _, err := os.Stat(above); !errors.Is(err, fs.ErrNotExist) {
				t.Errorf("a directory with %v is left", tree(t, above))
			}
			c.Wrap = nil
			take(t, c, dir)
			before := tree(t, dir)
			c.Wrap = func(shard.GroupID, io.Writer) (io.Writer, error) { return nil, destinationError{tt.err} }
			if _, err := open(t, dir, Options{}).Take(t.Context(), c); err == nil {
				t.Error("the second one did not fail")
			}
			if diff := cmp.Diff(before, tree(t, dir)); diff != "" {
				t.Errorf("the first backup (-before +after a failed one):\n%s", diff)
			}
		})
	}
}

// TestWrongDirectories: each is refused with what to do, and stays as it is.
func TestWrongDirectories(t *testing.T) {
	c := backuptest.New(t, "c-1", 1)
	mine, other := t.TempDir(), t.TempDir()
	take(t, backuptest.New(t, "c-2", 1), other)
	if err := os.WriteFile(filepath.Join(mine, "letters.txt"), []byte("dear"), 0o600); err != nil {
		t.Fatal(err)
	}
	for dir, want := range map[string]chat.Code{mine: chat.Invalid, other: chat.WrongClust, filepath.Join(mine, "letters.txt"): chat.Invalid} {
		before := tree(t, dir)
		if _, err := open(t, dir, Options{}).Take(t.Context(), c); chat.CodeOf(err) != want {
			t.Errorf("Take in %v: %v, want %s", before, err, want)
		}
		if diff := cmp.Diff(before, tree(t, dir)); diff != "" {
			t.Errorf("files (-before +after):\n%s", diff)
		}
	}
	cut := t.TempDir()
	take(t, c, cut)
	b, err := open(t, cut, Options{}).Point(t.Context(), newest)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(os.Remove(filepath.Join(b.Base.Path, manifestFile)), os.Remove(filepath.Join(b.Base.Path, manifestCopyFile))); err != nil {
		t.Fatal(err)
	}
	for dir, want := range map[string]string{
		mine: "not backups", t.TempDir(): "there is no backup", filepath.Join(mine, "none"): "there is no backup", cut: "was interrupted",
	} {
		if _, err := open(t, dir, Options{}).Point(t.Context(), newest); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("Point = %v, want %q", err, want)
		}
	}
}

// TestManifestFile: a manifest of the first format is read for ever.
func TestManifestFile(t *testing.T) {
	text, err := os.ReadFile(filepath.Join("testdata", "format1.json"))
	if err != nil {
		t.Fatal(err)
	}
	m, err := DecodeManifest(text)
	if err != nil {
		t.Fatal(err)
	}
	again, err := m.Encode()
	if err != nil || !bytes.Equal(again, text) {
		t.Errorf("encoded again it is %s, want %s: %v", again, text, err)
	}
}

func FuzzManifest(f *testing.F) {
	text, err := os.ReadFile(filepath.Join("testdata", "format1.json"))
	if err != nil {
		f.Fatal(err)
	}
	f.Add(text[sumLine:])
	f.Add([]byte(`"format": 2}`))
	f.Add([]byte(`"format": 1, "groups": [{"group": 1, "index": 1, "term": 1, "parts": [{"name": "../../x"}]}]}`))
	f.Fuzz(func(t *testing.T, rest []byte) {
		m, err := DecodeManifest(withChecksum(rest))
		if err != nil {
			return
		}
		for _, g := range m.Groups {
			for _, p := range g.Parts {
				if !filepath.IsLocal(p.Name) {
					t.Fatalf("a part is named %q", p.Name)
				}
			}
		}
		text, err := m.Encode()
		if err != nil {
			t.Skip(err) // a time that JSON does not have
		}
		if again, err := DecodeManifest(text); err != nil || !cmp.Equal(m, again) {
			t.Errorf("read again it is %+v, was %+v: %v", again, m, err)
		}
	})
}
