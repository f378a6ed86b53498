package textfile_test

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/iotest"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"
	"go.uber.org/goleak"

	"github.com/chatnode/chatnode/internal/textfile"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// saved gives a text in every form that editors and shells write.
func saved(s string) map[string][]byte {
	out := map[string][]byte{"UTF-8": []byte(s), "UTF-8 with a mark": []byte("\ufeff" + s)}
	for name, order := range map[string]binary.AppendByteOrder{"little": binary.LittleEndian, "big": binary.BigEndian} {
		for mark, text := range map[string]string{"": s, " with a mark": "\ufeff" + s} {
			var narrow, wide []byte
			for _, r := range text {
				wide = order.AppendUint32(wide, uint32(r))
				for _, u := range utf16.AppendRune(nil, r) {
					narrow = order.AppendUint16(narrow, u)
				}
			}
			out["UTF-16 "+name+mark], out["UTF-32 "+name+mark] = narrow, wide
		}
	}
	return out
}

func TestDecode(t *testing.T) {
	for _, want := range []string{"log: {level: error}\r\n", "a", "x ünï 漢字 🙂\n\n", ""} {
		for name, b := range saved(want) {
			got, err := textfile.Decode(b)
			if err != nil || string(got) != want {
				t.Errorf("%s: Decode = %q, %v, want %q", name, got, err, want)
			}
			for how, r := range map[string]io.Reader{
				"at once": bytes.NewReader(b), "byte by byte": iotest.OneByteReader(bytes.NewReader(b)), "end with data": iotest.DataErrReader(bytes.NewReader(b)),
			} {
				got, err := io.ReadAll(textfile.NewReader(r))
				if err != nil || string(got) != want {
					t.Errorf("%s, %s: read %q, %v, want %q", name, how, got, err, want)
				}
			}
		}
	}
}

func TestDamagedTextIsRefused(t *testing.T) {
	for name, b := range map[string]string{
		"half a character": "\xff\xfea\x00b", "half a pair": "\xff\xfea\x00\x3d\xd8", "no such character": "\xff\xfe\x00\x00a\x00\x00\x7f",
	} {
		if got, err := textfile.Decode([]byte(b)); !errors.Is(err, textfile.ErrDamaged) {
			t.Errorf("%s: Decode = %q, %v, want ErrDamaged", name, got, err)
		}
		if got, err := io.ReadAll(textfile.NewReader(strings.NewReader(b))); !errors.Is(err, textfile.ErrDamaged) {
			t.Errorf("%s: read %q, %v, want ErrDamaged", name, got, err)
		}
	}
}

// TestReaderDoesNotWait: a line is there before the next one was written.
func TestReaderDoesNotWait(t *testing.T) {
	for name, line := range saved("hi\n") {
		from, to := io.Pipe()
		go func() { _, _ = to.Write(line) }() // ends with the pipe
		r, got := textfile.NewReader(from), []byte(nil)
		for len(got) < 3 {
			p := make([]byte, 100)
			n, err := r.Read(p)
			if err != nil {
				t.Fatal(err)
			}
			got = append(got, p[:n]...)
		}
		if string(got) != "hi\n" {
			t.Errorf("%s: read %q", name, got)
		}
		from.Close()
	}
}

func TestPlainNamesWhatIsNoText(t *testing.T) {
	for name, tt := range map[string]struct{ in, want string }{
		"Latin-1":    {"a: 1\n# f\xfcr alle\n", "line 2 is not valid UTF-8"},
		"NUL":        {"a: 1\nb: \x00\n", "line 2 contains a NUL"},
		"RTF":        {`{\rtf1\ansi a: 1}`, "an RTF document"},
		"HTML":       {"\ufeff\r\n<!DOCTYPE HTML><p>a: 1", "an HTML page"},
		"a ZIP file": {"PK\x03\x04\x00", "a ZIP archive"},
	} {
		if got, err := textfile.Plain([]byte(tt.in)); err == nil || !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%s: Plain = %q, %v, want an error with %q", name, got, err, tt.want)
		}
	}
	if got, err := textfile.Plain([]byte("a: 1\rb: ü\r")); err != nil || string(got) != "a: 1\nb: ü\n" {
		t.Errorf("Plain = %q, %v", got, err)
	}
}

func TestWord(t *testing.T) {
	const want = "correct horse battery staple 1234"
	for _, around := range [][2]string{{"", ""}, {"", "\r\n"}, {" ", "\n\n\n"}, {"", "\u00a0"}, {"", "\u200b\n"}, {"", "\x00"}} {
		for name, b := range saved(around[0] + want + around[1]) {
			if got := textfile.Word(b); got != want {
				t.Errorf("%s with %q: Word = %q", name, around, got)
			}
			if d := textfile.Doubt(b); d != "" {
				t.Errorf("%s with %q: Doubt = %s", name, around, d)
			}
		}
	}
	for name, b := range saved("ein Schlüssel für den Würfel") {
		if got := textfile.Word(b); got != "ein Schlüssel für den Würfel" {
			t.Errorf("%s: Word = %q", name, got)
		}
	}
	for in, want := range map[string]string{
		"correct\u00a0horse\u200b battery": "correct horse battery", "two\r\nlines\r\n": "two\nlines", "u\u0308ber den Fluss": "über den Fluss",
	} {
		if got := textfile.Word([]byte(in)); got != want {
			t.Errorf("Word(%q) = %q, want %q", in, got, want)
		}
	}
	for name, in := range map[string]string{
		"RTF": `{\rtf1 secret}`, "Chinese in UTF-16": string(saved("漢字漢字漢字漢字")["UTF-16 little with a mark"]), "quotes": "“secret”",
	} {
		if textfile.Doubt([]byte(in)) == "" {
			t.Errorf("%s: no doubt about %q", name, in)
		}
	}
}

// TestRandomSecretsStay: those that begin as another form does, too. The seed is fixed because a few in a million draws
// behind a forced mark of UTF-8 are printable text, which rightly loses the mark.
func TestRandomSecretsStay(t *testing.T) {
	const seed = 1
	r := rand.New(rand.NewPCG(seed, 0))
	for _, head := range []string{"", "\xff\xfe", "\xfe\xff", "a\x00", "\x00a", "\xef\xbb\xbf", "\xff\xfe\x00\x00", "a\x00\x00\x00"} {
		for range 20_000 {
			b := []byte(head)
			for len(b) < 16+r.IntN(17) {
				b = append(b, byte(r.Uint32()))
			}
			if got, want := textfile.Word(b), strings.TrimSpace(string(b)); got != want {
				t.Fatalf("seed %d: Word(%q) = %q, want %q", seed, b, got, want)
			}
		}
	}
}

func TestUnseen(t *testing.T) {
	for s, want := range map[string]string{
		"": "", "n1": "", " /data ": "", "/my\u00a0data": "", "n1\u00a0": "U+00A0", "\u200b/data": "U+200B", "“/data”": "“", "/data\t": "U+0009",
	} {
		if got := textfile.Unseen(s); (got == "") != (want == "") || !strings.Contains(got, want) {
			t.Errorf("Unseen(%q) = %q, want %q", s, got, want)
		}
	}
}

func TestReadFileHasALimit(t *testing.T) {
	file := filepath.Join(t.TempDir(), "large")
	for size, ok := range map[int]bool{textfile.FileBytesMax: true, textfile.FileBytesMax + 1: false} {
		if err := os.WriteFile(file, make([]byte, size), 0o600); err != nil {
			t.Fatal(err)
		}
		if b, err := textfile.ReadFile(file); (err == nil) != ok || ok && len(b) != size {
			t.Errorf("%d bytes: read %d, %v", size, len(b), err)
		}
	}
}

func FuzzText(f *testing.F) {
	for _, b := range saved("log: error\r\n") {
		f.Add(b)
	}
	f.Add([]byte("\xff\xfe\x00"))
	f.Fuzz(func(t *testing.T, b []byte) {
		whole, err := textfile.Decode(b)
		streamed, streamErr := io.ReadAll(textfile.NewReader(iotest.HalfReader(bytes.NewReader(b))))
		if !errors.Is(streamErr, err) || err == nil && !bytes.Equal(whole, streamed) {
			t.Errorf("Decode = %q, %v; read %q, %v", whole, err, streamed, streamErr)
		}
		if plain, err := textfile.Plain(b); err == nil && (!utf8.Valid(plain) || bytes.IndexByte(plain, 0) >= 0) {
			t.Errorf("Plain = %q", plain)
		}
		if len(b) > 0 && b[0] > ' ' && b[0] < 0x7f && bytes.IndexByte(b, 0) < 0 && utf8.Valid(b) {
			if diff := cmp.Diff(string(b), string(whole)); diff != "" {
				t.Errorf("UTF-8 was changed:\n%s", diff)
			}
		}
		_, _ = textfile.Word(b), textfile.Doubt(b)
	})
}
