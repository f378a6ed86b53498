package backup

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"filippo.io/age"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/internal/testkit/filescan"
	"github.com/chatnode/chatnode/service/backup/backuptest"
	"github.com/chatnode/chatnode/service/backup/tail"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// noise returns text that does not compress.
func noise(n int) string {
	b := make([]byte, n/2)
	for i := range b {
		b[i] = byte(rand.Uint32())
	}
	return fmt.Sprintf("%x", b)
}

// newHistory returns a scene whose Raft group has two tables, too few for a compaction. Each is larger than a chunk of age.
func newHistory(t *testing.T, dest string, o Options) *scene {
	t.Helper()
	s := newScene(t, 1, dest, o)
	for range 2 {
		for range 30 {
			s.talk(noise(6000))
		}
		check(t, must(s.State.Group(1)).Barrier())
	}
	return s
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func eachKey(t *testing.T, test func(t *testing.T, writing, reading Options)) {
	t.Helper()
	t.Run("plain", func(t *testing.T) { test(t, Options{}, Options{}) })
	t.Run("encrypted", func(t *testing.T) {
		writing, reading := withKeys()
		test(t, writing, reading)
	})
}

// install restores the first Raft group of the latest state.
func (s *scene) install() error {
	pt, err := s.Point(s.t.Context(), newest)
	if err != nil {
		return err
	}
	state := must(store.OpenState(s.t.TempDir(), store.StateOptions{CacheBytes: 1 << 20, BufferBytes: 1 << 20}))
	defer state.Close()
	return pt.build(s.t.Context(), must(state.Group(1)), func(*fsm.SlotOwnership, int64) error { return nil })
}

// asking passes each request for tables to a function, which may fail it or wrap its writer.
type asking struct {
	Source
	on func(ask tail.TablesAsk, to io.Writer) (io.Writer, error)
}

func (a asking) CopyTables(ctx context.Context, g shard.GroupID, ask tail.TablesAsk, to io.Writer) error {
	to, err := a.on(ask, to)
	if err != nil {
		return err
	}
	return a.Source.CopyTables(ctx, g, ask, to)
}

func TestBackupsShareTables(t *testing.T) {
	t.Parallel()
	eachKey(t, func(t *testing.T, writing, reading Options) {
		s := newHistory(t, t.TempDir(), writing)
		first, before := s.full(), s.content(s.State)
		s.reopen(writing)
		idle := s.full()
		if first.Written() != first.Stored() || idle.Stored() < 100_000 || idle.Groups[0].Tables.Written != 0 || idle.Written() > first.Written()/50 {
			t.Errorf("the first backup wrote %d of %d bytes, and the second %d of %d", first.Written(), first.Stored(), idle.Written(), idle.Stored())
		}
		s.share("a file")
		if got := s.full(); got.Files.Files != 1 {
			t.Errorf("the backup has %+v, want one file", got.Files)
		}
		s.reopen(reading)
		s.wantRestored(first.Ended, before)
		s.wantRestored(newest, s.content(s.State))
		if v, stored := s.wantIntact(), len(s.storedTables()); v.Tables != stored {
			t.Errorf("Verify read %d tables, want each of %d once", v.Tables, stored)
		}
		if pt := must(s.Point(t.Context(), first.Ended)); pt.DiskBytes[0] != uint64(first.Groups[0].Tables.bytes()) {
			t.Errorf("a restore expects %d bytes, want the size of the tables", pt.DiskBytes)
		}
	})
}

func TestEncryptedNamesHideHashes(t *testing.T) {
	table, hidden := store.Table{Sum: store.TableSum{1, 31: 2}, Size: 7}, salt("salt")
	name := hidden.nameOfTable(table)
	if got, ok := hidden.tableOf(name); !ok || got != table || strings.Contains(name, "00000000") {
		t.Errorf("the name %s means %+v, want %+v", name, got, table)
	}
}

func TestDeletedTextIsInNoLaterBackup(t *testing.T) {
	t.Parallel()
	s, secret := newScene(t, 1, t.TempDir(), Options{}), strings.Repeat("a secret, ", 20)
	seq := s.accept(fsmtest.Send(s.convs[0], "bob", newID(), secret))
	s.full()
	found := func() []string {
		dir := t.TempDir()
		for i, o := range s.storedTables() {
			check(t, os.WriteFile(filepath.Join(dir, fmt.Sprintf("%06d.sst", i)), must(s.get(t.Context(), o.name, 0, o.size-trailerBytes)), 0o600))
		}
		return must(filescan.FilesWith(dir, []byte(secret)))
	}
	if len(found()) == 0 {
		t.Fatal("the search does not find the message before its deletion")
	}
	s.accept(redact(s.convs[0], "bob", seq))
	s.full()
	s.pass(time.Hour)
	must(s.Prune(t.Context(), time.Minute))
	if in := found(); len(in) > 0 {
		t.Errorf("the deleted message is in %q", in)
	}
	s.wantRestored(newest, s.content(s.State))
}

func TestDamagedTableIsFoundAndReplaced(t *testing.T) {
	t.Parallel()
	eachKey(t, func(t *testing.T, writing, reading Options) {
		s := newHistory(t, t.TempDir(), writing)
		tables := s.full().tables()
		name := tables[0].name
		file, other := filepath.Join(s.dest, name), must(os.ReadFile(filepath.Join(s.dest, tables[1].name)))
		withTrailer := func(name string, b []byte) []byte {
			b, trailer := b[:len(b)-trailerBytes], newTrailer(name)
			trailer.Write(b)
			return trailer.Sum(b)
		}
		flip := func(b []byte, at int) []byte {
			b[at] ^= 1
			return b
		}
		for kind, tt := range map[string]struct {
			damage           func(b []byte) []byte // nil removes the object
			listed, needsKey bool
		}{
			"missing":      {listed: true},
			"truncated":    {damage: func(b []byte) []byte { return b[:len(b)/2] }, listed: true},
			"swapped":      {damage: func([]byte) []byte { return other }, listed: tables[0].size != tables[1].size},
			"flipped":      {damage: func(b []byte) []byte { return flip(b, len(b)/2) }},
			"trailer":      {damage: func(b []byte) []byte { return flip(b, len(b)-1) }},
			"another name": {damage: func(b []byte) []byte { return withTrailer(tables[1].name, b) }},
			"new trailer":  {damage: func(b []byte) []byte { return withTrailer(name, flip(b, len(b)/2)) }, needsKey: true},
		} {
			if tt.damage == nil {
				check(t, os.Remove(file))
			} else {
				check(t, os.WriteFile(file, tt.damage(must(os.ReadFile(file))), 0o600))
			}
			s.reopen(reading)
			if err := s.install(); chat.CodeOf(err) != chat.Corrupt || !strings.Contains(err.Error(), "cannot restore the backup") {
				t.Errorf("%s: the restore returned %v", kind, err)
			}
			if complete := must(s.List(t.Context())).Fulls[0].Complete(); complete == tt.listed {
				t.Errorf("%s: the backup is listed as complete: %t", kind, complete)
			}
			if !tt.needsKey {
				s.reopen(Options{})
			}
			if v := must(s.Verify(t.Context())); len(v.Faults) == 0 || !strings.Contains(v.Faults[0], name) || len(v.Unmarked) > 0 {
				t.Errorf("%s: Verify returned %+v", kind, v)
			}
			s.reopen(writing)
			if got := s.full().Groups[0].Tables.Written; got != tables[0].size {
				t.Errorf("%s: the next backup wrote %d bytes of tables, want %d", kind, got, tables[0].size)
			}
			s.reopen(reading)
			s.wantIntact() // including the earlier backups
			if _, err := os.Stat(file + damagedSuffix); !errors.Is(err, fs.ErrNotExist) {
				t.Errorf("%s: the marker remains: %v", kind, err)
			}
		}
	})
}

// hooked calls a function before each operation on an object. An error fails the operation.
type hooked struct {
	objects
	before func(op, name string) error
}

func (h hooked) create(name string) (draft, error) {
	if err := h.before("create", name); err != nil {
		return nil, err
	}
	return h.objects.create(name)
}

func (h hooked) remove(ctx context.Context, name string) error {
	if err := h.before("remove", name); err != nil {
		return err
	}
	return h.objects.remove(ctx, name)
}

func (h hooked) stat(ctx context.Context, name string) (*object, error) {
	if err := h.before("stat", name); err != nil {
		return nil, err
	}
	return h.objects.stat(ctx, name)
}

func TestReadOnlyVerifyNamesTheTableToDelete(t *testing.T) {
	t.Parallel()
	s := newScene(t, 1, t.TempDir(), Options{})
	table := s.full().tables()[0]
	check(t, s.put(t.Context(), table.name, make([]byte, table.size)))
	s.objects = hooked{s.objects, func(string, string) error { return fs.ErrPermission }}
	if v := must(s.Verify(t.Context())); !slices.Equal(v.Unmarked, []string{s.objects.locate(table.name)}) {
		t.Errorf("Verify returned %+v", v)
	}
}

// forged sends a table that does not match its hash, in a stream whose own checksums are right.
type forged struct{ Source }

func (f forged) CopyTables(ctx context.Context, g shard.GroupID, ask tail.TablesAsk, to io.Writer) error {
	var response bytes.Buffer
	ask.Have = nil
	survey, err := store.NewSurvey(), f.Source.CopyTables(ctx, g, ask, &response)
	must(io.WriteString(to, must(response.ReadString('\n'))))
	must(response.WriteTo(survey))
	return errors.Join(err, must(survey.Result()).Listing.Write(to, func(t store.Table) (io.ReadCloser, error) {
		return io.NopCloser(bytes.NewReader(make([]byte, t.Size))), nil
	}))
}

func TestCorruptTableIsNotStored(t *testing.T) {
	t.Parallel()
	s := newScene(t, 1, t.TempDir(), Options{})
	var last tail.TablesAsk
	_, err := s.Take(t.Context(), asking{forged{s.Cluster}, func(ask tail.TablesAsk, to io.Writer) (io.Writer, error) {
		last = ask
		return to, nil
	}})
	wantError(t, err, chat.Unavailable, "does not match its hash")
	if left := s.storedTables(); len(left) > 0 || last.Avoid == "" {
		t.Errorf("the destination has %v, and the last request avoided %q", left, last.Avoid)
	}
}

// afterOneTable returns a writer that fails once the larger table of [newHistory] has passed.
func (s *scene) afterOneTable(to io.Writer) io.Writer {
	snap := must(must(s.State.Group(1)).Tables())
	defer snap.Close()
	return &breaking{to: to, left: int(snap.Header().Size * 3 / 4)}
}

func TestBackupResumes(t *testing.T) {
	t.Parallel()
	eachKey(t, func(t *testing.T, writing, reading Options) {
		s := newHistory(t, t.TempDir(), writing)
		var asks []tail.TablesAsk
		ctx, interrupt := context.WithCancel(t.Context())
		defer interrupt()
		src := asking{s.Cluster, func(ask tail.TablesAsk, to io.Writer) (io.Writer, error) {
			switch asks = append(asks, ask); len(asks) {
			case 1:
				return s.afterOneTable(to), nil
			case 2:
				interrupt()
				return nil, context.Canceled
			}
			return to, nil
		}}
		_, err := s.Take(ctx, src)
		wantError(t, err, chat.Canceled, "run it again")
		left := s.storedTables()
		must(s.Prune(t.Context(), time.Minute))
		s.reopen(writing)
		resumed := must(s.Take(t.Context(), src)).Groups[0].Tables
		for _, ask := range asks[1:] {
			if have := must(store.DecodeInventory(ask.Have)); len(have) != 1 || ask.Source != "n1" {
				t.Errorf("a later request has %d tables and the source %q", len(have), ask.Source)
			}
		}
		if len(left) != 1 || resumed.Written != resumed.bytes()-left[0].size {
			t.Errorf("the interrupted backup left %v, and the next one wrote %d of %d bytes", left, resumed.Written, resumed.bytes())
		}
		s.reopen(reading)
		s.wantRestored(newest, s.content(s.State))
	})
}

func TestBackupStaysWithItsSource(t *testing.T) {
	t.Parallel()
	s := newScene(t, 1, t.TempDir(), Options{})
	s.full()
	for _, tt := range []struct {
		failures int // of n1
		code     chat.Code
		want     string
	}{
		{sourceTriesLeast + 1, chat.Busy, "n1 n1 n1 n1 n1 n1 n1"},
		{sourceTriesLeast + 1, chat.NotLeader, "n1 n1 n1 n1 n1 n1 n1"},
		{100, chat.Unavailable, "n1 n1 n1 n1 n1 -n1"},
		{0, chat.OK, "n2"},
	} {
		s.talk("for a new table")
		var asked []string
		must(s.Take(t.Context(), asking{s.Cluster, func(ask tail.TablesAsk, to io.Writer) (io.Writer, error) {
			if asked = append(asked, strings.TrimSuffix(fmt.Sprint(ask.Source, "-", ask.Avoid), "-")); ask.Source == "n1" && len(asked) <= tt.failures {
				return nil, chat.E("copy", tt.code, "not now", nil)
			}
			return to, nil
		}}))
		if got := strings.Join(asked, " "); got != tt.want {
			t.Errorf("with %s, the requests were for %q, want %q", tt.code, got, tt.want)
		}
	}
}

func TestGroupWithoutTablesIsStoredAsRows(t *testing.T) {
	t.Parallel()
	s := newScene(t, 2, t.TempDir(), Options{})
	s.RowsOnly = 1
	s.share("a file")
	s.Wrap = func(_ shard.GroupID, to io.Writer) (io.Writer, error) {
		return writerFunc(func(p []byte) (int, error) { // the node ID and the header arrive in pieces
			for b := range slices.Chunk(p, 1) {
				must(to.Write(b))
			}
			return len(p), nil
		}), nil
	}
	if f := s.full(); f.Groups[0].Tables != nil || f.Groups[1].Tables == nil || f.Files.Files != 1 {
		t.Errorf("the manifest is %+v", f.Manifest)
	}
	s.wantIntact()
	s.wantRestored(newest, s.content(s.State))
}

func TestLayoutChangesOnlyOnRequest(t *testing.T) {
	t.Parallel()
	s := newScene(t, 1, t.TempDir(), Options{})
	contents := map[time.Time]string{}
	for _, tt := range []struct {
		flag, want Layout
		config     string
	}{
		{LayoutRows, LayoutRows, `{"format": 1, "cluster": "c-1"}`},
		{"", LayoutRows, `{"format": 1, "cluster": "c-1"}`},
		{LayoutTables, LayoutTables, `{"format": 3, "cluster": "c-1", "layout": "tables"}`},
		{"", LayoutTables, `{"format": 3, "cluster": "c-1", "layout": "tables"}`},
		{LayoutRows, LayoutRows, `{"format": 3, "cluster": "c-1", "layout": "rows"}`},
		{"", LayoutRows, `{"format": 3, "cluster": "c-1", "layout": "rows"}`},
	} {
		s.reopen(Options{Layout: tt.flag})
		s.talk("before the next full backup")
		contents[s.Now()] = s.content(s.State)
		s.increment() // switches the layout too
		s.reopen(Options{})
		f, config := s.full(), must(os.ReadFile(filepath.Join(s.dest, configFile)))
		if f.Layout() != tt.want || (f.Groups[0].Tables != nil) != (tt.want == LayoutTables) || string(config) != tt.config+"\n" {
			t.Errorf("with --layout %q, the backup has format %d, and the destination %s", tt.flag, f.Format, config)
		}
	}
	first := must(s.List(t.Context())).Fulls[0].Ended
	for at, want := range contents {
		if at.After(first) {
			s.wantRestored(at, want)
		}
	}
	s.wantIntact()
	s.pass(time.Hour)
	must(s.Prune(t.Context(), time.Minute))
	if len(s.storedTables()) > 0 {
		t.Errorf("pruning has left %v", s.storedTables())
	}

	_, err := open(t, t.TempDir(), Options{Layout: LayoutTables}).Take(t.Context(), backuptest.New(t, "c-1", 1))
	wantError(t, err, chat.UnsupportedVer, "requires feature level 8")
	_, err = open(t, filepath.Join(t.TempDir(), "b.tar"), Options{Layout: LayoutTables}).Take(t.Context(), s.Cluster)
	wantError(t, err, chat.Invalid, "only the layout rows")
}

func TestManifestRejectsPathsOutsideTheTables(t *testing.T) {
	t.Parallel()
	writing, _ := withKeys()
	f := newScene(t, 1, t.TempDir(), writing).full()
	text := must(f.Encode())
	for old, bad := range map[string]string{f.Key.ID: "../../../x", path.Base(f.tables()[0].name): "../x", `"format": 4`: `"format": 2`} {
		if _, err := DecodeManifest(withChecksum(bytes.Replace(text[sumLine:], []byte(old), []byte(bad), 1))); err == nil {
			t.Errorf("a manifest with %s was accepted", bad)
		}
	}
}

var record = flag.Bool("record", false, "write the missing backups in testdata")

// TestStoredTables restores backups with the layout tables, which every later version must read. Never change them after a release.
func TestStoredTables(t *testing.T) {
	t.Parallel()
	key := must(age.ParseX25519Identity("AGE-SECRET-KEY-1YYENATEJG7V66KZ7M2UC4ZALRYDTDL46SSS8PSJ62A7Q5RJMSKYQN0XGEX")) // protects nothing else
	for name, recipients := range map[string]Recipients{"format3": nil, "format4": {key.Recipient()}} {
		dir := filepath.Join("testdata", name)
		if *record && len(tree(t, dir)) == 0 {
			s := newScene(t, 1, dir, Options{Recipients: recipients})
			s.talk("in the older table")
			check(t, must(s.State.Group(1)).Barrier())
			s.share("a stored file")
			s.full()
			check(t, os.WriteFile(dir+".txt", []byte(s.content(s.State)+"\n"), 0o600))
		}
		s := &scene{t: t, convs: make([]chat.ConvID, 1), dest: t.TempDir()}
		check(t, os.CopyFS(s.dest, os.DirFS(dir)))
		s.Repository = open(t, s.dest, Options{Identities: Identities{key}})
		files := s.wantRestored(newest, strings.TrimSuffix(string(must(os.ReadFile(dir+".txt"))), "\n"))
		if v := s.wantIntact(); v.Tables != 2 || len(files) != 2 {
			t.Errorf("%s has %d tables and the files %q", name, v.Tables, files)
		}
	}
}
