package textfile_test

import (
	"bytes"
	"encoding/binary"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/iotest"
	"unicode/utf16"
	"unicode/utf8"

	"go.uber.org/goleak"

	"github.com/chatnode/chatnode/internal/fs/textfile"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func asUTF16(order binary.AppendByteOrder, s string) (b []byte) {
	for _, u := range utf16.Encode([]rune(s)) {
		b = order.AppendUint16(b, u)
	}
	return b
}

// saved returns a text in every supported encoding.
func saved(s string) map[string][]byte {
	return map[string][]byte{
		"UTF-8": []byte(s), "UTF-8 with a mark": []byte("\ufeff" + s),
		"UTF-16LE": asUTF16(binary.LittleEndian, "\ufeff"+s), "UTF-16BE": asUTF16(binary.BigEndian, "\ufeff"+s),
	}
}

func readChecked(r io.Reader) ([]byte, error) {
	return io.ReadAll(textfile.Checked(textfile.NewReader(r)))
}

func TestDecode(t *testing.T) {
	for _, want := range []string{"log: {level: error}\r\n", "a", "x ünï 漢字 🙂\n\n", "", strings.Repeat("漢🙂", 5000)} {
		for name, b := range saved(want) {
			if got, err := textfile.Plain(b); err != nil || string(got) != want {
				t.Errorf("%s: Plain = %q, %v, want %q", name, got, err, want)
			}
			for how, r := range map[string]io.Reader{
				"at once": bytes.NewReader(b), "byte by byte": iotest.OneByteReader(bytes.NewReader(b)), "end with data": iotest.DataErrReader(bytes.NewReader(b)),
			} {
				if got, err := readChecked(r); err != nil || string(got) != want {
					t.Errorf("%s, %s: read %q, %v, want %q", name, how, got, err, want)
				}
			}
		}
	}
}

func TestOtherEncodingsAreNamed(t *testing.T) {
	for in, want := range map[string]string{
		"f\xfcr alle": "Windows-1252", "caf\xe9": "Windows-1252", "a\x00\xe9\x00": "UTF-16 without", "\x00a\x00b": "UTF-16 without",
		"\xff\xfe\x00\x00a\x00\x00\x00": "UTF-32", "\x00\x00\xfe\xff\x00\x00\x00a": "UTF-32",
	} {
		if got, err := textfile.Plain([]byte(in)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("Plain(%q) = %q, %v, want an error with %q", in, got, err, want)
		}
		if got, err := readChecked(strings.NewReader(in)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: read %q, %v, want an error with %q", in, got, err, want)
		}
	}
}

// TestReaderDoesNotWait: a line is there before the next one was written.
func TestReaderDoesNotWait(t *testing.T) {
	for name, line := range saved("y\n") {
		from, to := io.Pipe()
		go func() { _, _ = to.Write(line) }() // ends with the pipe
		r, got := textfile.NewReader(from), []byte(nil)
		for len(got) < 2 {
			p := make([]byte, 100)
			n, err := r.Read(p)
			if err != nil {
				t.Fatal(err)
			}
			got = append(got, p[:n]...)
		}
		if string(got) != "y\n" {
			t.Errorf("%s: read %q", name, got)
		}
		from.Close()
	}
}

func TestPlainNamesWhatIsNoText(t *testing.T) {
	for name, tt := range map[string]struct{ in, want string }{
		"Latin-1":    {"a: 1\n# f\xfcr alle\n", "line 2: the text is not valid UTF-8"},
		"NUL":        {"a: 1\nb: \x00\n", "line 2: the text contains a NUL"},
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
		whole := textfile.Decode(b)
		streamed, err := io.ReadAll(textfile.NewReader(iotest.HalfReader(bytes.NewReader(b))))
		if err != nil || !bytes.ContainsRune(streamed, '\r') && !bytes.Equal(whole, streamed) {
			t.Errorf("Decode = %q; read %q, %v", whole, streamed, err)
		}
		if plain, err := textfile.Plain(b); err == nil && (!utf8.Valid(plain) || bytes.IndexByte(plain, 0) >= 0) {
			t.Errorf("Plain = %q", plain)
		}
	})
}
