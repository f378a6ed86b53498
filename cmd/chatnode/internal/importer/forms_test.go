package importer

import (
	"archive/zip"
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/unicode/norm"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/mattermost"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/slack"
)

func TestEveryFormGivesTheSameResult(t *testing.T) {
	for system, tt := range map[string]struct {
		open   format
		export files
		want   string
	}{"slack": {slack.Open, slackExport, slackConverted}, "mattermost": {mattermost.Open, mattermostExport, mattermostConverted}} {
		renamed := func(rename func(string) string) files {
			return tt.export.changed(func(name, content string) (string, string) { return rename(name), content })
		}
		edited := func(edit func(string) string) files {
			return tt.export.changed(func(name, content string) (string, string) { return name, edit(content) })
		}
		nested := renamed(func(name string) string { return "My export/2020/" + name })
		withMacFiles := nested.with("__MACOSX/My export/2020/general/._2020-09-13.json", "\x00\x05").with("My export/2020/._import.jsonl", "\x00\x05")
		forms := map[string]string{
			"zip":              saved(t, "export.zip", tt.export.zip(t)),
			"tar":              saved(t, "export.tar", tt.export.tar(t)),
			"tar.gz":           saved(t, "export.tgz", gzipped(renamed(func(name string) string { return "./" + name }).tar(t))),
			"top-level folder": nested.folder(t),
			"zipped on macOS":  saved(t, "export.zip", withMacFiles.zip(t)),
			"backslashes":      saved(t, "export.zip", renamed(func(name string) string { return strings.ReplaceAll(name, "/", `\`) }).zip(t)),
			"decomposed names": renamed(norm.NFD.String).folder(t),
			"byte order mark":  edited(func(s string) string { return "\ufeff" + s }).folder(t),
			"CRLF":             edited(func(s string) string { return strings.ReplaceAll(s, "\n", "\r\n") }).folder(t),
			"CR":               edited(func(s string) string { return strings.ReplaceAll(s, "\n", "\r") }).folder(t),
			"legacy code page": renamed(func(name string) string {
				name, _ = charmap.CodePage437.NewDecoder().String(name)
				return name
			}).folder(t),
			"UTF-16": edited(func(s string) string {
				s, _ = unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(s)
				return s
			}).folder(t),
		}
		if system == "mattermost" {
			forms["the file itself"] = filepath.Join(tt.export.folder(t), "import.jsonl")
			forms["next to another JSON Lines file"] = tt.export.with("extras.jsonl", "{}").folder(t)
			ownName := renamed(func(name string) string { return strings.Replace(name, "import.jsonl", "bulk.json", 1) })
			forms["under another name"] = ownName.with("a.json", "{}").with("data/attached.jsonl", "{}").folder(t)
			compressed := tt.export.with("all.jsonl.gz", string(gzipped([]byte(tt.export["import.jsonl"]))))
			forms["the compressed file"] = filepath.Join(compressed.folder(t), "all.jsonl.gz")
		} else {
			forms["empty day"] = tt.export.with("flagged/2020-01-01.json", "[]").folder(t)
		}
		for form, path := range forms {
			got, err := convert(t, tt.open, path)
			if diff := cmp.Diff(tt.want, got.String()); err != nil || diff != "" {
				t.Errorf("%s, %s: %v (-want +got):\n%s", system, form, err, diff)
			}
		}
	}
}

// declaring returns a zip file with one entry that claims to have the given size.
func declaring(t *testing.T, name string, size uint64, padding int) []byte {
	t.Helper()
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	w, err := z.CreateRaw(&zip.FileHeader{Name: name, Method: zip.Deflate, UncompressedSize64: size, CompressedSize64: uint64(padding)})
	must(t, err)
	w.Write(make([]byte, padding))
	must(t, z.Close())
	return b.Bytes()
}

func TestBadExportsAreRejectedByName(t *testing.T) {
	const day = "general/2020-09-14.json"
	half := func(b []byte) []byte { return b[:len(b)/2] }
	lines := mattermostExport["import.jsonl"]
	linked := slackExport.folder(t)
	must(t, os.Symlink(saved(t, "outside.json", []byte("[]")), filepath.Join(linked, "general", "2020-01-01.json")))
	corrupt := slackExport.zip(t)
	corrupt[bytes.Index(corrupt, []byte(day))+len(day)+100] ^= 1
	escaping := `{"type":"post","post":{"channel":"a","attachments":[{"path":"../../secret"}]}}`
	for name, tt := range map[string]struct {
		open       format
		path, want string
	}{
		"truncated zip":       {slack.Open, saved(t, "cut.zip", half(slackExport.zip(t))), "cut.zip: the archive is truncated"},
		"truncated tar.gz":    {slack.Open, saved(t, "cut.tgz", half(gzipped(slackExport.tar(t)))), "cut.tgz: the archive is truncated"},
		"tar without its end": {slack.Open, saved(t, "cut.tar", slackExport.tar(t)[:1024]), "cut.tar: the archive is truncated"},
		"corrupt entry":       {slack.Open, saved(t, "a.zip", corrupt), day},
		"truncated day":       {slack.Open, slackExport.with(day, slackExport[day][:300]).folder(t), day + " is truncated"},
		"truncated lines":     {mattermost.Open, saved(t, "cut.jsonl", []byte(lines[:len(lines)-10])), "cut.jsonl is truncated in line"},
		"parent path":         {slack.Open, saved(t, "a.zip", slackExport.with("a/../../evil", "").zip(t)), `"a/../../evil" points outside`},
		"absolute path":       {slack.Open, saved(t, "a.tar", slackExport.with("/evil", "").tar(t)), `"/evil" points outside`},
		"Windows path":        {slack.Open, saved(t, "a.zip", slackExport.with(`C:\evil`, "").zip(t)), `evil" points outside`},
		"symbolic link":       {slack.Open, linked, "general/2020-01-01.json is a symbolic link"},
		"attachment path":     {mattermost.Open, saved(t, "a.jsonl", []byte(lines+escaping)), `"../../secret" points outside`},
		"bomb":                {mattermost.Open, saved(t, "a.zip", declaring(t, "import.jsonl", 1<<32, 100)), "import.jsonl is too large"},
		"oversized day":       {slack.Open, saved(t, "a.zip", declaring(t, day, 300<<20, 2<<20)), day + " is too large"},
		"wrong system":        {slack.Open, mattermostExport.folder(t), "not a Slack export"},
		"other wrong system":  {mattermost.Open, slackExport.folder(t), "not a Mattermost export"},
	} {
		if _, err := convert(t, tt.open, tt.path); err == nil || !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%s: got %v, want an error with %q", name, err, tt.want)
		}
	}
}

func TestSingleFileCannotAttachItsNeighbors(t *testing.T) {
	post := `{"type":"post","post":{"channel":"a","user":"ann","create_at":1600000000000,"attachments":[{"path":"private.txt"}]}}`
	got, err := convert(t, mattermost.Open, filepath.Join(files{"a.jsonl": post, "private.txt": "secret"}.folder(t), "a.jsonl"))
	if err != nil || !strings.Contains(got.String(), "[Attachment not imported: private.txt]") {
		t.Errorf("got %v, %v", got, err)
	}
}
