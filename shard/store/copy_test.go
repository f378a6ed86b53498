package store_test

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/testkit/filescan"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

var errCut = errors.New("the connection broke")

// cutWriter fails after a number of bytes.
type cutWriter struct {
	to         io.Writer
	left, sent int
}

func (w *cutWriter) Write(p []byte) (int, error) {
	n, err := w.to.Write(p[:min(len(p), w.left)])
	w.left -= n
	w.sent += n
	if err == nil && n < len(p) {
		err = errCut
	}
	return n, err
}

// copyTables copies a group over a connection that breaks after a number of bytes, and returns how many it has carried.
func copyTables(t *testing.T, from, to *store.GroupState, limit int) (int, error) {
	t.Helper()
	snap, err := from.Tables()
	must(t, err)
	defer func() { must(t, snap.Close()) }()
	in, err := to.NewInstall()
	must(t, err)
	defer in.Abort()
	have, err := in.Inventory(t.Context())
	must(t, err)
	have, err = store.DecodeInventory(have.Append(nil))
	must(t, err)
	w := &cutWriter{to: in, left: limit}
	if err := snap.Send(t.Context(), w, store.SendOptions{Have: have}); err != nil {
		return w.sent, err
	}
	if done, _ := in.Progress(); done != snap.Header().Size {
		t.Errorf("the progress ends at %d of %d bytes", done, snap.Header().Size)
	}
	return w.sent, in.Commit()
}

// tableStream returns the complete stream of a group, with its listing and its files.
func tableStream(tb testing.TB, g *store.GroupState) (whole []byte, l *store.Listing, files map[store.TableSum][]byte) {
	tb.Helper()
	snap, err := g.Tables()
	if err != nil {
		tb.Fatal(err)
	}
	var all bytes.Buffer
	files = map[store.TableSum][]byte{}
	survey := store.NewSurvey().VisitTables(func(t store.Table, _ uint64) (io.WriteCloser, error) {
		files[t.Sum] = nil
		return collector{files, t.Sum}, nil
	})
	err = snap.Send(tb.Context(), io.MultiWriter(&all, survey), store.SendOptions{})
	got, incomplete := survey.Result()
	if err := errors.Join(err, incomplete, snap.Close()); err != nil {
		tb.Fatal(err)
	}
	return all.Bytes(), got.Listing, files
}

type collector struct {
	files map[store.TableSum][]byte
	sum   store.TableSum
}

func (c collector) Write(p []byte) (int, error) {
	c.files[c.sum] = append(c.files[c.sum], p...)
	return len(p), nil
}

func (c collector) Close() error {
	if sha256.Sum256(c.files[c.sum]) != c.sum {
		return errors.New("the table is not named by its content")
	}
	return nil
}

func compose(t *testing.T, l *store.Listing, files map[store.TableSum][]byte) []byte {
	t.Helper()
	var b bytes.Buffer
	must(t, l.Write(&b, func(t store.Table) (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(files[t.Sum])), nil }))
	return b.Bytes()
}

func quickOptions() store.StateOptions {
	return store.StateOptions{FS: unsyncedFS{vfs.Default}, TableBytes: 64 << 10, LevelBytes: 64 << 10}
}

// aged returns a store whose rows are spread over several levels.
func aged(t *testing.T, seed uint64) *purgeModel {
	t.Helper()
	const rows = 400
	h, rng := newPurgeModel(t, quickOptions()), rand.New(rand.NewPCG(seed, 2))
	h.write(0, rows, 1)
	for range 40 {
		row := rng.IntN(rows)
		switch rng.IntN(8) {
		case 0:
			h.erase(row, row+rng.IntN(5))
		case 1:
			h.redact(row, false)
		case 2:
			store.StartMerges(h.s)
			store.AwaitLayers(h.s, 2, time.Minute)
		default:
			h.write(row, rows, 10+rng.IntN(40))
			h.ok(h.g.Barrier())
		}
	}
	store.HoldMerges(h.s)
	return h
}

// replica returns an empty store that is checked against the model of h.
func (h *purgeModel) replica() *purgeModel {
	r := newPurgeModel(h.t, h.o)
	r.texts, r.gone = h.texts, h.gone
	return r
}

func (h *purgeModel) copyTo(r *purgeModel) int {
	h.t.Helper()
	sent, err := copyTables(h.t, h.g, r.g, math.MaxInt)
	h.ok(err)
	h.sameRows(r)
	return sent
}

func (h *purgeModel) sameRows(r *purgeModel) {
	h.t.Helper()
	if !bytes.Equal(rowsOf(h.t, h.g), rowsOf(h.t, r.g)) {
		h.t.Fatal("the replica's rows, position or configuration differ")
	}
}

// rowsOf returns a digest of a group's whole state.
func rowsOf(t *testing.T, g *store.GroupState) []byte {
	t.Helper()
	sum, b := sha256.New(), g.Begin()
	defer b.Close()
	index, term := g.Applied()
	members, at := g.Configuration()
	fmt.Fprintln(sum, index, term, string(members), at)
	must(t, b.Scan(fsm.AppendPrefix(nil, uint32(g.ID()), 1), fsm.AppendPrefix(nil, uint32(g.ID()), fsm.AreaEnd), false, func(k, v []byte) (bool, error) {
		fmt.Fprintf(sum, "%q %x\n", k, sha256.Sum256(v))
		return true, nil
	}))
	return sum.Sum(nil)
}

func (h *purgeModel) files(pattern string) []string {
	names, err := filepath.Glob(filepath.Join(h.dir, pattern))
	h.ok(err)
	return names
}

func (h *purgeModel) filesWith(text string) []string {
	names, err := filescan.FilesWith(h.dir, []byte(text))
	h.ok(err)
	return names
}

// This also fails if Pebble stops ingesting its own tables unchanged, or in the order of their age.
func TestCopyOfAgedTables(t *testing.T) {
	t.Parallel()
	levels := 0
	for seed := range seeds(4) {
		h := aged(t, seed)
		h.erase(7, 7)
		levels = max(levels, store.TableLevels(h.s))
		r := h.replica()
		other := group(t, r.s, 2)
		put(t, other, 1, map[int]string{1: "a neighbor"})
		put(t, r.g, 1, map[int]string{1: "replaced"})
		h.ok(errors.Join(other.Barrier(), r.g.Barrier()))
		h.copyTo(r)
		if got, want := r.g.Erasures(), h.g.Erasures(); got != want || got.Waiting == 0 {
			t.Errorf("the replica has the pending purges %+v, want %+v", got, want)
		}
		if r.g.Bytes() != h.g.Bytes() || len(viewRows(t, other)) != 1 {
			t.Errorf("the replica has %d bytes, want %d; its neighbor has the rows %q", r.g.Bytes(), h.g.Bytes(), viewRows(t, other))
		}
		h.ok(r.s.Close())
		r.open()
		r.purge()
		if left := slices.Concat(h.files("pinned-*"), r.files("pinned-*"), r.files("incoming-*"), r.files("install-*")); len(left) > 0 {
			t.Errorf("these files remain: %v", left)
		}
	}
	if levels < 3 {
		t.Errorf("the tables were in only %d levels", levels)
	}
}

func TestCopyResumes(t *testing.T) {
	t.Parallel()
	h := newPurgeModel(t, store.StateOptions{FS: unsyncedFS{vfs.Default}})
	h.write(0, 600, 1) // in tables that are larger than one attempt
	r, total := h.replica(), 0
	for attempt := 0; ; attempt++ {
		sent, err := copyTables(t, h.g, r.g, 300<<10)
		total += sent
		if err == nil {
			break
		}
		if index, _ := r.g.Applied(); !errors.Is(err, errCut) || index != 0 || attempt > 30 {
			t.Fatalf("attempt %d: %v, and the replica is at index %d", attempt, err, index)
		}
		if attempt%3 == 0 {
			h.ok(errors.Join(h.s.Close(), r.s.Close()))
			h.open()
			r.open()
		}
	}
	h.sameRows(r)
	if _, size := store.TableBytes(h.s); total > int(size)*3/2 {
		t.Errorf("%d bytes were sent for %d", total, size)
	}
	h.write(0, 2, 1)
	if sent := h.copyTo(r); sent > 50<<10 {
		t.Errorf("%d bytes were sent to a replica that lacked two rows", sent)
	}
}

func TestSumsSurviveARestart(t *testing.T) {
	t.Parallel()
	var reads atomic.Int64
	o := store.StateOptions{FS: errorfs.Wrap(unsyncedFS{vfs.Default}, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if op.Kind == errorfs.OpOpen && strings.Contains(op.Path, "pinned-") {
			reads.Add(1)
		}
		return nil
	}))}
	h := newPurgeModel(t, o)
	h.write(0, 10, 1)
	r := h.replica()
	_, l, _ := tableStream(t, h.g)
	have := store.Inventory{}
	for _, table := range l.Tables {
		have[table.Sum] = store.Held{Size: table.Size, Bytes: table.Size}
	}
	h.ok(h.s.Close())
	h.open()
	reads.Store(0)
	snap, err := h.g.Tables()
	h.ok(err)
	var listed bytes.Buffer
	h.ok(errors.Join(snap.Send(t.Context(), &listed, store.SendOptions{Have: have}), snap.Close()))
	if reads.Load() > 0 {
		t.Errorf("unchanged tables were opened %d times", reads.Load())
	}
	if err := install(r.g, listed.Bytes(), 100); !errors.Is(err, store.ErrIncomplete) {
		t.Errorf("a replica without these tables: %v, want an incomplete stream", err)
	}
}

func TestCopySurvivesPowerFailures(t *testing.T) {
	t.Parallel()
	h := aged(t, 1)
	whole, _, _ := tableStream(t, h.g)
	mem, rng := vfs.NewCrashableMem(), rand.New(rand.NewPCG(1, 1))
	var crashes []*vfs.MemFS
	var recording atomic.Bool
	fs := errorfs.Wrap(mem, errorfs.InjectorFunc(func(op errorfs.Op) error {
		synced := op.Kind == errorfs.OpFileSync || op.Kind == errorfs.OpFileSyncData
		if recording.Load() && (synced && !strings.HasSuffix(op.Path, ".sst") || op.Kind == errorfs.OpRemoveAll) {
			crashes = append(crashes, mem.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: 50 * (len(crashes) % 3), RNG: rng}))
		}
		return nil
	}))
	s := openState(t, "state", store.StateOptions{FS: fs})
	store.HoldMerges(s)
	g := group(t, s, 1)
	put(t, g, 1, map[int]string{1: "old"})
	must(t, g.Barrier())
	old, want := rowsOf(t, g), rowsOf(t, h.g)
	recording.Store(true)
	must(t, install(g, whole, 1<<20))
	recording.Store(false)
	index, _ := g.Applied()
	put(t, g, index+1, map[int]string{1: "later"})
	must(t, g.Barrier())
	later := mem.CrashClone(vfs.CrashCloneCfg{})
	if got := rowsOf(t, group(t, openState(t, "state", store.StateOptions{FS: later}), 1)); !bytes.Equal(got, rowsOf(t, g)) {
		t.Error("a write after the installation is lost")
	}
	installed := 0
	for i, after := range crashes {
		g := group(t, openState(t, "state", store.StateOptions{FS: after}), 1)
		if got := rowsOf(t, g); bytes.Equal(got, want) {
			installed++
			continue
		} else if !bytes.Equal(got, old) {
			t.Fatalf("crash %d of %d leaves neither the old state nor the new one", i, len(crashes))
		}
		_, err := copyTables(t, h.g, g, math.MaxInt)
		if errors.Is(err, store.ErrCorrupt) { // the table that was arriving is torn
			_, err = copyTables(t, h.g, g, math.MaxInt)
		}
		if err != nil || !bytes.Equal(rowsOf(t, g), want) {
			t.Fatalf("the copy does not resume after crash %d: %v", i, err)
		}
	}
	if installed < 3 || installed == len(crashes) {
		t.Errorf("%d of %d crashes left the new state", installed, len(crashes))
	}
}

func TestViewsSeeOnlyWholeCopies(t *testing.T) {
	t.Parallel()
	h := aged(t, 2)
	r := h.replica()
	h.copyTo(r)
	want, done := stream(t, r.g), make(chan error)
	whole, _, _ := tableStream(t, h.g)
	go func() { done <- install(r.g, whole, 1<<20) }()
	for {
		select {
		case err := <-done:
			h.ok(err)
			return
		default:
			if !bytes.Equal(stream(t, r.g), want) {
				t.Error("a snapshot has seen some of the layers")
			}
		}
	}
}

func TestCorruptTablesAreNotAccepted(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	s := openState(t, t.TempDir(), store.StateOptions{})
	src := source(t, s)
	must(t, src.Barrier())
	b := src.Begin()
	must(t, errors.Join(b.Set(rowKey(7, 1), []byte("newer")), b.Commit(6, 3)))
	_, l, files := tableStream(t, src)
	dst := group(t, openState(t, dir, store.StateOptions{FS: unsyncedFS{vfs.Default}, OnFatal: mustNotEnd(t)}), 7)
	rejects := func(what string, l *store.Listing, files map[store.TableSum][]byte) {
		t.Helper()
		if err := install(dst, compose(t, l, files), 1000); !errors.Is(err, store.ErrCorrupt) || appliedOf(dst) != 0 {
			t.Errorf("%s: %v, and the replica is at index %d", what, err, appliedOf(dst))
		}
	}
	first := l.Tables[0]
	for at := 0; at < int(first.Size); at += 37 {
		bad := maps.Clone(files)
		bad[first.Sum] = slices.Clone(files[first.Sum])
		bad[first.Sum][at] ^= 1
		rejects(fmt.Sprint("a bit at ", at), l, bad)
	}
	flat := *l
	flat.Tables = slices.Clone(l.Tables)
	flat.Tables[1].Layer = first.Layer
	rejects("overlapping tables in one layer", &flat, files)
	flat.Tables = l.Tables[1:]
	rejects("a missing table", &flat, files)

	other := group(t, s, 8)
	put(t, other, 1, map[int]string{1: "another group's"})
	_, foreign, foreignFiles := tableStream(t, other)
	foreign.Group = 7
	rejects("the tables of another group", foreign, foreignFiles)

	must(t, install(dst, append(make([]byte, 5), compose(t, l, files)...), 3))
	if diff := cmp.Diff(viewRows(t, src), viewRows(t, dst)); diff != "" {
		t.Errorf("the rows differ (-want +got):\n%s", diff)
	}
}

func flipByte(t *testing.T, path string) {
	t.Helper()
	b, err := os.ReadFile(path)
	must(t, err)
	b[len(b)/2] ^= 1
	must(t, os.WriteFile(path, b, 0o600))
}

func TestDecayedIncomingTablesAreSentAgain(t *testing.T) {
	t.Parallel()
	for _, suffix := range []string{".part", ".sst"} {
		o := quickOptions()
		o.TableBytes = 0
		h := newPurgeModel(t, o)
		h.write(0, 500, 1)
		r := h.replica()
		if _, err := copyTables(t, h.g, r.g, 1600<<10); !errors.Is(err, errCut) {
			t.Fatal(err)
		}
		h.ok(r.s.Close())
		flipByte(t, r.files("incoming-1/*" + suffix)[0])
		r.open()
		if suffix == ".part" { // it can be verified only when it is complete
			if _, err := copyTables(t, h.g, r.g, math.MaxInt); !errors.Is(err, store.ErrCorrupt) {
				t.Fatalf("with a damaged file: %v", err)
			}
		}
		h.copyTo(r)
	}
}

func TestReceiverDoesNotReuseItsDamagedTables(t *testing.T) {
	t.Parallel()
	found := make(chan struct{}, 1)
	h := newPurgeModel(t, store.StateOptions{OnDamage: func() { found <- struct{}{} }})
	h.write(0, 50, 1)
	r := h.replica()
	store.HoldMerges(r.s)
	h.copyTo(r)
	tableStream(t, r.g) // remembers the sums
	flipByte(t, r.files("*.sst")[0])
	h.write(0, 1, 1)
	h.copyTo(r)
	within(t, found, "the report of the damage")
}

func TestSenderReportsItsOwnDamage(t *testing.T) {
	t.Parallel()
	for _, remembered := range []bool{false, true} {
		h := newPurgeModel(t, store.StateOptions{OnDamage: func() {}})
		h.write(0, 50, 1)
		h.ok(h.g.Barrier())
		if remembered {
			tableStream(t, h.g)
		}
		file := h.files("*.sst")[0]
		flipByte(t, file)
		sent, err := copyTables(t, h.g, h.replica().g, math.MaxInt)
		if !errors.Is(err, store.ErrCorrupt) || sent > 1000 || h.s.Damaged()[1].File != file {
			t.Errorf("%d bytes were sent, with %v and the damage %v", sent, err, h.s.Damaged())
		}
	}
}

func TestPurgeReachesCopiesInProgress(t *testing.T) {
	t.Parallel()
	h := aged(t, 3)
	h.write(0, 1, 1)
	h.ok(h.g.Barrier())
	text, r := h.texts[0][len(h.texts[0])-1], h.replica()
	whole, _, _ := tableStream(t, h.g)
	if err := install(r.g, whole[:len(whole)-1], 1<<20); !errors.Is(err, store.ErrIncomplete) || len(r.filesWith(text)) == 0 {
		t.Fatalf("%v, and the text has not arrived", err)
	}
	snap, err := h.g.Tables()
	h.ok(err)
	other := group(t, h.s, 2)
	put(t, other, 1, map[int]string{1: "a neighbor"})
	spared, err := other.Tables()
	h.ok(err)
	h.erase(0, 0)
	h.purge() // checks the pinned files too
	if err := snap.Send(t.Context(), io.Discard, store.SendOptions{}); err == nil || errors.Is(err, store.ErrCorrupt) || len(h.s.Damaged()) > 0 {
		t.Errorf("a revoked snapshot: %v, and the damage %v", err, h.s.Damaged())
	}
	h.ok(errors.Join(spared.Send(t.Context(), io.Discard, store.SendOptions{}), snap.Close(), spared.Close()))

	// The next attempt removes the outdated tables before it stores others.
	fresh, _, _ := tableStream(t, h.g)
	for limit := 1000; len(r.filesWith(text)) > 0; limit *= 2 {
		if _, err := copyTables(t, h.g, r.g, limit); !errors.Is(err, errCut) || limit > len(fresh)/20 {
			t.Fatalf("the deleted text is still there after %d bytes: %v", limit, err)
		}
	}
}

func TestInterruptedCopiesAreRemoved(t *testing.T) {
	t.Parallel()
	h := aged(t, 0)
	mem := vfs.NewMem()
	reserve := reserveOf(t, mem, 1<<30)
	h.o.Reserve = reserve
	r := h.replica()
	for name, remove := range map[string]func(){
		"idle": func() {
			for _, file := range r.files("incoming-1/*") {
				h.ok(os.Chtimes(file, time.Time{}, time.Now().Add(-2*time.Hour)))
			}
			h.ok(r.s.DiscardIncoming(time.Hour))
		},
		"dropped":      func() { h.ok(r.g.Drop()) },
		"sent as rows": func() { h.ok(install(r.g, stream(t, h.g), 1<<20)) },
		"disk full": func() {
			mem.TestingSetDiskUsage(vfs.DiskUsage{AvailBytes: 1 << 29})
			h.ok(errors.Join(reserve.Poll(), r.s.MakeRoom()))
			mem.TestingSetDiskUsage(vfs.DiskUsage{AvailBytes: 1 << 40})
			h.ok(reserve.Poll())
		},
	} {
		h.ok(r.g.Drop())
		_, err := copyTables(t, h.g, r.g, 500<<10)
		h.ok(errors.Join(r.s.DiscardIncoming(time.Hour), r.s.MakeRoom()))
		if !errors.Is(err, errCut) || len(r.files("incoming-1/*")) == 0 {
			t.Fatalf("%s: %v, and nothing is kept", name, err)
		}
		remove()
		if left := r.files("incoming-*"); len(left) > 0 {
			t.Errorf("%s: %v remains", name, left)
		}
	}
	in, err := r.g.NewInstall()
	h.ok(err)
	defer in.Abort()
	_, err = in.Inventory(t.Context())
	h.ok(errors.Join(err, r.s.DiscardIncoming(0)))
	whole, _, _ := tableStream(t, h.g)
	if err := install(r.g, whole, 1<<20); err == nil || len(r.files("incoming-*")) == 0 {
		t.Errorf("a running install does not have the directory to itself: %v", err)
	}
}

func TestPinsGiveWay(t *testing.T) {
	t.Parallel()
	mem := vfs.NewMem()
	o := quickOptions()
	o.Reserve = reserveOf(t, mem, 1<<30)
	h := newPurgeModel(t, o)
	pin := func() *store.TableSnapshot {
		for range 2 {
			h.write(0, 10, 1)
			h.ok(h.g.Barrier())
		}
		snap, err := h.g.Tables()
		h.ok(err)
		t.Cleanup(func() { h.ok(snap.Close()) })
		return snap
	}
	snap := pin()
	h.ok(errors.Join(store.Merge(h.s), h.s.MakeRoom(), snap.Send(t.Context(), io.Discard, store.SendOptions{})))
	mem.TestingSetDiskUsage(vfs.DiskUsage{AvailBytes: 1 << 29})
	h.ok(errors.Join(o.Reserve.Poll(), h.s.MakeRoom()))
	if left := h.files("pinned-*"); len(left) > 0 {
		t.Errorf("replaced tables stay on a full disk: %v", left)
	}
	pin()
	h.ok(h.g.Drop())
	if left := h.files("pinned-*"); len(left) > 0 {
		t.Errorf("the tables of a dropped group stay: %v", left)
	}
	pin()
	killed := copyOf(t, h.dir)
	openState(t, killed, store.StateOptions{})
	if left, _ := filepath.Glob(filepath.Join(killed, "pinned-*")); len(left) > 0 {
		t.Errorf("pinned tables stay after a restart: %v", left)
	}
}

func TestCopyThatCannotFitWritesNothing(t *testing.T) {
	t.Parallel()
	h := newPurgeModel(t, store.StateOptions{FS: unsyncedFS{vfs.Default}})
	h.write(0, 2500, 1)
	mem := vfs.NewMem()
	mem.TestingSetDiskUsage(vfs.DiskUsage{AvailBytes: 1<<30 + 8<<20})
	h.o.Reserve = reserveOf(t, mem, 1<<30)
	r := h.replica()
	if _, err := copyTables(t, h.g, r.g, math.MaxInt); !store.IsNoSpace(err) || len(r.files("incoming-1/*")) > 0 {
		t.Errorf("%v, with the files %v", err, r.files("incoming-1/*"))
	}
}

func TestCompactErased(t *testing.T) {
	t.Parallel()
	h := aged(t, 1)
	h.erase(3, 4)
	h.redact(300, false)
	pending := h.g.Erasures()
	h.ok(h.g.CompactErased(t.Context(), 0))
	store.HoldMerges(h.s)
	before, _ := store.TableBytes(h.s)
	h.ok(h.g.CompactErased(t.Context(), 0))
	if after, _ := store.TableBytes(h.s); after != before || h.g.Erasures() != pending {
		t.Errorf("a second call wrote %d bytes, and the pending purges are %+v, want %+v", after-before, h.g.Erasures(), pending)
	}
	r := h.replica()
	h.copyTo(r)
	r.check()
	h.ok(r.s.Close())
	r.open()
	if got := r.g.Erasures(); got.Waiting > 0 {
		t.Errorf("the replica has pending purges: %+v", got)
	}

	h.erase(200, 200)
	h.copyTo(r)
	h.ok(r.g.CompactErased(t.Context(), 0))
	h.copyTo(r) // brings the text back
	r.purge()
	h.purge()
}

func TestCompactErasedCoversRangesThatAreMergedMeanwhile(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		h := newPurgeModel(t, quickOptions())
		eraseOften := func(key []byte) {
			b := h.g.Begin()
			for range store.ErasedMax / 2 {
				b.Erase(key, key, 1)
			}
			h.commit(b)
		}
		h.write(0, 1, 1)
		h.ok(h.g.Barrier())
		store.HoldMerges(h.s)
		eraseOften(fsm.AppendPrefix(nil, 1, fsm.AreaFile)) // the older half is never merged
		h.erase(0, 0)
		unlock, done := store.LockPurges(h.s), make(chan error)
		go func() { done <- h.g.CompactErased(t.Context(), 0) }()
		synctest.Wait()
		eraseOften(h.key(0))
		unlock()
		h.ok(<-done)
		_, _, files := tableStream(t, h.g)
		for _, content := range files {
			if bytes.Contains(content, []byte(textMark)) {
				t.Error("a table has the deleted text")
			}
		}
	})
}

// A purge that began on the old tables must not remove the pending purges that have come with the new ones.
func TestCopyDuringPurge(t *testing.T) {
	t.Parallel()
	h := aged(t, 2)
	h.erase(5, 5)
	r := h.replica()
	h.copyTo(r)
	v, err := r.g.View()
	h.ok(err)
	purged := make(chan error)
	go func() { purged <- r.g.Purge(t.Context(), r.g.Erasures().Index) }()
	store.AwaitPurgeWaiting(r.s)
	h.copyTo(r)
	h.ok(errors.Join(v.Close(), <-purged))
	r.purge()
}

func TestTablesOfEarlyReleases(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	s := openState(t, dir, store.StateOptions{})
	store.UseOldLayout(s)
	for index := range uint64(2) {
		for id := range shard.GroupID(4) {
			put(t, group(t, s, id), index+1, map[int]string{1: fmt.Sprintf("the text of group %d", id)})
			must(t, group(t, s, id).Barrier())
		}
	}
	must(t, errors.Join(store.MergeTogether(s), s.Close(), os.Remove(filepath.Join(dir, "flush-purge-cursor"))))
	s = openState(t, dir, store.StateOptions{})
	rowsOnly := func(id shard.GroupID, why string) {
		t.Helper()
		if _, err := group(t, s, id).Tables(); !errors.Is(err, store.ErrRowsOnly) || !strings.Contains(err.Error(), why) {
			t.Fatalf("group %d: %v, want rows because of %q", id, err, why)
		}
	}
	rowsOnly(1, "purged")
	must(t, store.SkipForgotten(s))
	rowsOnly(1, "split")
	must(t, errors.Join(group(t, s, 0).Drop(), group(t, s, 2).Drop()))
	if store.VirtualTables(s) == 0 {
		t.Fatal("dropping the neighbors has left no virtual table")
	}
	rowsOnly(1, "split")
	for _, id := range []shard.GroupID{1, 3} {
		must(t, group(t, s, id).Repack(t.Context()))
		r := newPurgeModel(t, store.StateOptions{})
		to := group(t, r.s, id)
		_, err := copyTables(t, group(t, s, id), to, math.MaxInt)
		if err != nil || !bytes.Equal(rowsOf(t, to), rowsOf(t, group(t, s, id))) || len(r.filesWith("the text of group 2")) > 0 {
			t.Errorf("the copy of group %d differs: %v", id, err)
		}
	}
	if _, err := group(t, openState(t, t.TempDir(), store.StateOptions{CopyRows: true}), 1).Tables(); !errors.Is(err, store.ErrRowsOnly) {
		t.Errorf("with CopyRows: %v", err)
	}
}

func FuzzTableStream(f *testing.F) {
	whole, _, _ := tableStream(f, source(f, openState(f, "state", store.StateOptions{FS: vfs.NewMem()})))
	f.Add(whole)
	f.Add(store.Inventory{{1}: {Size: 2, Bytes: 1}}.Append(nil))
	f.Fuzz(func(t *testing.T, b []byte) {
		if have, err := store.DecodeInventory(b); err == nil && len(have.Append(nil)) > len(b) {
			t.Error("the inventory has grown")
		}
		survey := store.NewSurvey()
		_, _ = survey.Write(b) // the result repeats the error
		if got, err := survey.Result(); err == nil && got.Listing != nil {
			again := store.NewSurvey()
			if err := got.Listing.Write(again, nil); err != nil {
				t.Errorf("the listing cannot be read again: %v", err)
			}
		}
	})
}
