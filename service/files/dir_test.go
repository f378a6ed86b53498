package files

import (
	"bytes"
	"crypto/sha256"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func wantCode(t *testing.T, what string, err error, want chat.Code) {
	t.Helper()
	if got := chat.CodeOf(err); got != want {
		t.Fatalf("%s: got %v, want %q", what, err, want)
	}
}

// sample is a file that ann uploads.
type sample struct {
	Upload
	data []byte
}

func newSample(id byte, size int) sample {
	s := sample{Upload{Key: Key{FileKey: rows.FileKeyOf("g", chat.ClientID{id})}, By: "ann", Length: int64(size)}, make([]byte, size)}
	_, _ = rand.NewChaCha8([32]byte{id}).Read(s.data)
	return s
}

func (s sample) mark(offset int) Checkpoint {
	h := sha256.New()
	h.Write(s.data[:offset])
	return CheckpointOf(h, int64(offset))
}

func (s sample) copy() Copy { return Copy{s.Key, s.Length, sha256.Sum256(s.data)} }

// write sends the bytes between two offsets in pieces.
func (s sample) write(t *testing.T, d *Dir, from, to int) (Writer, State) {
	t.Helper()
	w := must(d.Begin(t.Context(), s.Upload, s.mark(from)))
	t.Cleanup(w.Close)
	buf := new(Pieces).Get()
	for at := from; at < to; {
		n := copy(buf[:PieceBytes-at%PieceBytes], s.data[at:to])
		wantCode(t, "write", w.Write(buf[:n]), chat.OK)
		at += n
	}
	return w, must(w.Sync(s.mark(to)))
}

func (s sample) check(t *testing.T, d *Dir) {
	t.Helper()
	r := must(d.Open(t.Context(), s.copy(), 0, s.Length))
	defer r.Close()
	if got := must(io.ReadAll(r)); !bytes.Equal(got, s.data) {
		t.Fatalf("%d other bytes came back", len(got))
	}
}

func TestUploadGoesOnAfterARestart(t *testing.T) {
	for _, opts := range []Options{{}, {Buffered: true}} {
		root, s := filepath.Join(t.TempDir(), "files"), newSample(1, 5*PieceBytes+17)
		d := must(Open(root, opts))
		if _, err := os.Stat(root); err == nil {
			t.Fatal("the directory was made before it was needed")
		}
		w, _ := s.write(t, d, 0, PieceBytes+1001)
		wantCode(t, "bytes that are never synced", w.Write(make([]byte, PieceBytes)), chat.OK)

		d = must(Open(root, opts))
		if got := must(d.Stat(t.Context(), s.Key, "ann", false)); got.Checkpoint != s.mark(PieceBytes+1001) || got.Done {
			t.Fatalf("after a restart it is at %d, done %v", got.Checkpoint.Offset, got.Done)
		}
		if _, state := s.write(t, d, PieceBytes+1001, len(s.data)); !state.Done {
			t.Fatal("it is not finished")
		}
		d = must(Open(root, opts))
		s.check(t, d)
		if !must(d.Adopt(s.copy())) || len(must(d.list(filepath.Join(root, slotName(s.Slot()))))) != 1 {
			t.Fatal("the upload has not become one stored copy")
		}
		s.check(t, d)
	}
}

func TestOneWriterAndNoChanges(t *testing.T) {
	d, s := must(Open(t.TempDir(), Options{})), newSample(1, 100)
	old, _ := s.write(t, d, 0, 40)
	begin := func(u Upload, from Checkpoint) error {
		_, err := d.Begin(t.Context(), u, from)
		return err
	}
	wantCode(t, "another user", begin(Upload{Key: s.Key, By: "bob", Length: 100}, Checkpoint{}), chat.Exists)
	wantCode(t, "a mark of other bytes", begin(s.Upload, newSample(2, 100).mark(40)), chat.Conflict)
	s.write(t, d, 40, 60)
	wantCode(t, "the older writer", old.Write([]byte("x")), chat.Conflict)
	s.write(t, d, 60, 100)
	wantCode(t, "beginning a finished upload again", begin(s.Upload, Checkpoint{}), chat.Conflict)
	must(d.Stat(t.Context(), s.Key, "ann", true))
	wantCode(t, "giving up a claimed upload", d.Discard(t.Context(), s.Key, "ann"), chat.Conflict)
	if other := (Copy{s.Key, 100, chat.Hash{1}}); must(d.Adopt(other)) {
		t.Fatal("it was adopted for another hash")
	}
	s.check(t, d)
}

// A power cut leaves any mixture of what was not synced.
func TestDamagedUploadsAreForgotten(t *testing.T) {
	for name, damage := range map[string]func(part, state string) error{
		"no part":       func(part, _ string) error { return os.Remove(part) },
		"no state":      func(_, state string) error { return os.Remove(state) },
		"a short part":  func(part, _ string) error { return os.Truncate(part, 39) },
		"a blank state": func(_, state string) error { return os.WriteFile(state, make([]byte, stateBytes), 0o600) },
	} {
		d, s := must(Open(t.TempDir(), Options{})), newSample(1, 100)
		s.write(t, d, 0, 40)
		wantCode(t, name, damage(d.uploadPath(s.Key, partSuffix), d.uploadPath(s.Key, stateSuffix)), chat.OK)
		if d = must(Open(d.root, Options{})); len(d.Unsent()) > 0 || len(must(d.list(filepath.Join(d.root, slotName(s.Slot()))))) > 0 {
			t.Errorf("%s: something of the upload is left", name)
		}
	}
}

func TestLimits(t *testing.T) {
	room := int64(1000)
	d := must(Open(t.TempDir(), Options{UserBytes: 2 * directBytesMin, FreeBytes: func() (int64, error) { return room, nil }}))
	large := newSample(1, directBytesMin)
	_, err := d.Begin(t.Context(), large.Upload, Checkpoint{})
	wantCode(t, "a full disk", err, chat.DiskFull)
	room = directBytesMin
	w, _ := large.write(t, d, 0, 0)
	room = 0
	wantCode(t, "a disk that has filled meanwhile", w.Write([]byte("x")), chat.DiskFull)
	_, err = d.Begin(t.Context(), newSample(2, directBytesMin+1).Upload, Checkpoint{})
	wantCode(t, "too much unsent", err, chat.TooLarge)
}

func TestUnsentBytesAreLimitedPerUser(t *testing.T) {
	d := must(Open(t.TempDir(), Options{UnsentBytes: 150}))
	first, second := newSample(1, 100), newSample(2, 100)
	first.write(t, d, 0, 1)
	_, err := d.Begin(t.Context(), second.Upload, Checkpoint{})
	if chat.CodeOf(err) != chat.TooLarge || !strings.Contains(err.Error(), "150 bytes") {
		t.Fatalf("got %v, want an error that names the limit", err)
	}
	second.By = "bob"
	second.write(t, d, 0, 1)
}

func TestMetadataSurvivesARestart(t *testing.T) {
	d, s := must(Open(t.TempDir(), Options{})), newSample(1, 100)
	s.By, s.Metadata = chat.UserID(strings.Repeat("u", chat.UserIDBytesMax)), strings.Repeat("m", MetadataBytesMax)
	s.write(t, d, 0, 100)
	if got := must(must(Open(d.root, Options{})).Stat(t.Context(), s.Key, s.By, false)); got.Upload != s.Upload || !got.Done {
		t.Errorf("got %+v", got)
	}
}

func TestEveryFlippedByteIsFound(t *testing.T) {
	d, s := must(Open(t.TempDir(), Options{})), newSample(1, 64)
	verify := func() error { return d.Verify(s.copy(), func(r io.Reader) io.Reader { return r }) }
	wantCode(t, "other bytes", d.Put(s.copy(), bytes.NewReader(make([]byte, 64))), chat.Corrupt)
	wantCode(t, "what was refused", verify(), chat.NotFound)
	wantCode(t, "put", d.Put(s.copy(), bytes.NewReader(s.data)), chat.OK)
	wantCode(t, "a sound copy", verify(), chat.OK)
	for i := range s.data {
		flipped := bytes.Clone(s.data)
		flipped[i] ^= 1
		wantCode(t, "write", os.WriteFile(d.storedPath(s.copy().Name()), flipped, 0o600), chat.OK)
		wantCode(t, "a flipped byte", verify(), chat.Corrupt)
	}
}

func TestLongestStateFits(t *testing.T) {
	s := newSample(1, 100)
	s.By, s.Length = chat.UserID(bytes.Repeat([]byte("u"), chat.UserIDBytesMax)), 1<<40
	want := State{Upload: s.Upload, Checkpoint: s.mark(99)}
	if got, ok := decodeState(want.encode()); !ok || got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
