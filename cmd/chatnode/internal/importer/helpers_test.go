package importer

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/archive"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/verify"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/wire/imports"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// files maps the paths of an export to their contents.
type files map[string]string

type format func(context.Context, *archive.Archive, *source.Tally) (*source.Export, error)

func must(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}

// changed returns a copy with changed paths and contents.
func (f files) changed(change func(name, content string) (string, string)) files {
	out := files{}
	for name, content := range f {
		name, content = change(name, content)
		out[name] = content
	}
	return out
}

func (f files) with(name, content string) files {
	out := maps.Clone(f)
	out[name] = content
	return out
}

func (f files) folder(tb testing.TB) string {
	tb.Helper()
	dir := tb.TempDir()
	for name, content := range f {
		must(tb, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o700))
		must(tb, os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600))
	}
	return dir
}

func (f files) zip(tb testing.TB) []byte {
	tb.Helper()
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for _, name := range slices.Sorted(maps.Keys(f)) {
		w, err := z.CreateHeader(&zip.FileHeader{Name: name, Method: zip.Deflate, NonUTF8: true}) // Slack does not set the UTF-8 flag
		must(tb, err)
		io.WriteString(w, f[name])
	}
	must(tb, z.Close())
	return b.Bytes()
}

func (f files) tar(tb testing.TB) []byte {
	tb.Helper()
	var b bytes.Buffer
	w := tar.NewWriter(&b)
	for _, name := range slices.Sorted(maps.Keys(f)) {
		must(tb, w.WriteHeader(&tar.Header{Name: name, Size: int64(len(f[name])), Mode: 0o600}))
		io.WriteString(w, f[name])
	}
	must(tb, w.Close())
	return b.Bytes()
}

func gzipped(content []byte) []byte {
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	z.Write(content)
	z.Close()
	return b.Bytes()
}

func saved(tb testing.TB, name string, content []byte) string {
	tb.Helper()
	return filepath.Join(files{name: string(content)}.folder(tb), name)
}

// converted is an export after its conversion.
type converted struct {
	convs  map[chat.ConvID][]string // one line for each entry
	losses []string
}

func (c converted) String() string {
	var out strings.Builder
	for _, id := range slices.Sorted(maps.Keys(c.convs)) {
		fmt.Fprintf(&out, "%s\n  %s\n", id, strings.Join(c.convs[id], "\n  "))
	}
	return out.String() + strings.Join(c.losses, "\n")
}

// convert converts an export as a dry run does. It applies all entries to a real state machine, and fails the test if one is rejected.
func convert(tb testing.TB, open format, path string) (out converted, err error) {
	tb.Helper()
	a, err := archive.Open(path)
	if err != nil {
		return out, err
	}
	defer a.Close()
	r := &run{Options: Options{DryRun: true, Progress: new(Progress)}, tally: new(source.Tally), now: time.UnixMilli(fsmtest.Epoch)}
	if r.export, err = open(tb.Context(), a, r.tally); err != nil {
		return out, err
	}
	defer r.export.Close()
	_, err = r.chooseAccounts(tb.Context())
	must(tb, err)
	const group = 1
	log := fsmtest.Log{Machine: fsm.New(group, conv.New()), Store: fsmtest.NewStore()}
	log.Must(tb, fsmtest.Epoch, fsm.RaiseLevel{To: fsm.Level9})
	out.convs = map[chat.ConvID][]string{}
	for _, c := range r.export.Conversations {
		describe(c, r.tally)
		messages, err := c.Read(r.tally)
		must(tb, err)
		s := &sender{run: r, history: newHistory(c, messages, r.now, r.tally), attempt: r.tally}
		for attempt := 0; attempt == 0 || out.convs[s.id] != nil; attempt++ {
			s.id, s.kind = conversationID(c, "", attempt)
		}
		entries := slices.Collect(s.newWriter(r.tally).entries)
		must(tb, s.attachFiles(tb.Context(), entries))
		for some := range slices.Chunk(entries, 3) {
			batch := imports.Batch{Source: "test", After: some[0].seq - 1}
			for _, e := range some {
				out.convs[s.id], batch.Entries = append(out.convs[s.id], e.String()), append(batch.Entries, e.Entry)
				for i := range e.Attachments {
					e.Attachments[i].SHA256 = strings.Repeat("0", 64)
				}
			}
			var sent imports.Batch
			encoded, _ := json.Marshal(batch)
			must(tb, json.Unmarshal(encoded, &sent))
			cmd, err := admin.ImportCommand(s.id, &sent)
			must(tb, err)
			log.Must(tb, fsmtest.Epoch, cmd)
		}
	}
	_, err = verify.Group(log.Store, group)
	must(tb, err)
	omitted, changed := r.tally.Counts()
	for _, c := range append(omitted, changed...) {
		out.losses = append(out.losses, fmt.Sprintf("%d %s: %s", c.Count, c.What, c.Why))
	}
	return out, nil
}

// String shows the fields that are set. The time is in seconds after the first message of the test exports.
func (e entry) String() string {
	line := fmt.Sprintf("%d %+ds %s %s", e.seq, e.TimeMS/1000-1_600_000_000, e.Sender, e.Type)
	add := func(set bool, format string, args ...any) {
		if set {
			line += " " + fmt.Sprintf(format, args...)
		}
	}
	add(e.Kind != "", "%s %q", e.Kind, e.Title)
	add(e.Members != nil, "%v", e.Members)
	add(e.Target != 0, "->%d", e.Target)
	add(e.ThreadOnly, "thread-only")
	add(e.Text+e.Topic != "", "%.80q", e.Text+e.Topic)
	add(e.Mentions != nil, "@%v", e.Mentions)
	add(e.Public, "public")
	add(e.Archived, "archived")
	for _, a := range e.Attachments {
		add(true, "+%s", a.Name)
	}
	return line
}
