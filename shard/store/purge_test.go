package store_test

import (
	"bytes"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/testkit/filescan"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/shard/store"
)

// purgeModel writes incompressible rows to one group, and remembers what the files may and may not contain.
type purgeModel struct {
	t     *testing.T
	dir   string
	o     store.StateOptions
	s     *store.State
	g     *store.GroupState
	noise *rand.ChaCha8
	texts map[int][]string // every version of each row
	gone  map[string]bool
}

const (
	textMark  = "secret:"
	textBytes = len(textMark) + 16
)

func newPurgeModel(t *testing.T, o store.StateOptions) *purgeModel {
	t.Helper()
	h := &purgeModel{t: t, o: o, dir: t.TempDir(), noise: rand.NewChaCha8([32]byte{}), texts: map[int][]string{}, gone: map[string]bool{}}
	h.open()
	return h
}

func (h *purgeModel) open() {
	h.s = openState(h.t, h.dir, h.o)
	h.g = group(h.t, h.s, 1)
}

func (h *purgeModel) ok(err error) {
	h.t.Helper()
	if err != nil {
		h.t.Fatal(err)
	}
}

func (*purgeModel) key(row int) []byte {
	return fmt.Appendf(fsm.AppendPrefix(nil, 1, fsm.AreaConv), "%06d", row)
}

func (h *purgeModel) commit(b *store.Batch) {
	index, _ := h.g.Applied()
	h.ok(b.Commit(index+1, 1))
}

// write sets every step-th row from `from` up to `to`.
func (h *purgeModel) write(from, to, step int) {
	b, val := h.g.Begin(), make([]byte, 4<<10)
	for row := from; row < to; row += step {
		text := fmt.Sprintf("%s%016x", textMark, h.noise.Uint64())
		_, _ = h.noise.Read(val[copy(val, text):])
		h.texts[row] = append(h.texts[row], text)
		h.ok(b.Set(h.key(row), val))
	}
	h.commit(b)
}

func (h *purgeModel) erase(first, last int) {
	b := h.g.Begin()
	for row := first; row <= last; row++ {
		for _, text := range h.texts[row] {
			h.gone[text] = true
		}
		delete(h.texts, row)
		h.ok(b.Delete(h.key(row)))
	}
	b.Erase(h.key(first), h.key(last), 1)
	h.commit(b)
}

// redact overwrites a row. It erases the latest version only, or all of them.
func (h *purgeModel) redact(row int, onlyLatest bool) {
	secrets := h.texts[row]
	var contains func(key, val []byte) bool
	if onlyLatest && len(secrets) > 0 {
		secrets = secrets[len(secrets)-1:]
		contains = func(_, val []byte) bool { return bytes.HasPrefix(val, []byte(secrets[0])) }
	}
	for _, text := range secrets {
		h.gone[text] = true
	}
	h.write(row, row+1, 1)
	b := h.g.Begin()
	b.EraseWhere(h.key(row), h.key(row), 1, contains)
	h.commit(b)
}

// purge returns the bytes of tables that the purge wrote, and checks the files and the remaining rows.
func (h *purgeModel) purge() int64 {
	before, _ := store.TableBytes(h.s)
	h.ok(h.g.Purge(h.t.Context(), h.g.Erasures().Index))
	store.HoldMerges(h.s) // they would finish what the purge has missed
	after, _ := store.TableBytes(h.s)
	h.check()
	return after - before
}

func (h *purgeModel) check() {
	wait.True(h.t, "no file has an erased text", func() bool {
		files, err := filescan.Find(h.dir, func(b []byte) bool {
			return slices.ContainsFunc(bytes.Split(b, []byte(textMark))[1:], func(rest []byte) bool {
				return h.gone[textMark+string(rest[:min(len(rest), textBytes-len(textMark))])]
			})
		})
		return err == nil && len(files) == 0
	})
	want := map[string]string{}
	for row, texts := range h.texts {
		want[string(h.key(row))] = texts[len(texts)-1]
	}
	b := h.g.Begin()
	defer b.Close()
	h.ok(b.Scan(h.key(0), h.key(999_999), false, func(key, val []byte) (bool, error) {
		if got := string(val[:textBytes]); got != want[string(key)] {
			return false, fmt.Errorf("row %q is %q, want %q", key, got, want[string(key)])
		}
		delete(want, string(key))
		return true, nil
	}))
	if len(want) > 0 {
		h.t.Fatalf("%d rows are lost", len(want))
	}
}

func TestPurgeCost(t *testing.T) {
	require.Long(t)
	t.Parallel()
	const rows, layers = 9000, 3
	h := newPurgeModel(t, store.StateOptions{})
	store.HoldMerges(h.s)
	for layer := range layers {
		h.write(layer, rows, layers)
		h.ok(h.g.Barrier())
	}
	_, size := store.TableBytes(h.s)
	atMost := func(what string, got, limit int64) {
		t.Helper()
		if got > limit {
			t.Errorf("%s: %d bytes, want at most %d in a store of %d", what, got, limit, size)
		}
	}
	h.erase(4000, 4000)
	atMost("written for one row in overlapping tables", h.purge(), size/4)
	for row := 0; row < rows; row += 9 {
		h.erase(row, row)
	}
	atMost("written for 1,000 scattered rows", h.purge(), size)
	h.erase(7000, 7000)
	atMost("written for one row in the last level", h.purge(), size/4)
	h.erase(0, 6000)
	b := h.g.Begin()
	for row := 6001; row < rows-100; row++ { // deleted without being erased, as index rows are
		delete(h.texts, row)
		h.ok(b.Delete(h.key(row)))
	}
	h.commit(b)
	h.purge()
	_, left := store.TableBytes(h.s)
	atMost("left after most rows were erased", left, size/50)
}

// Scattered deletions of recent rows leave the old history alone, also if the rows have older versions there.
func TestPurgeSparesOldHistory(t *testing.T) {
	t.Parallel()
	const rows, recent = 4000, 100
	h := newPurgeModel(t, store.StateOptions{Compactions: 2})
	h.write(0, rows, 2)
	h.ok(h.g.Barrier())
	h.ok(store.Merge(h.s))
	store.HoldMerges(h.s)
	old := store.LastLevel(h.s)
	for step := range 2 {
		h.write(step, rows, 2*rows/recent) // the even rows overwrite old ones
	}
	h.ok(h.g.Barrier())
	for row := 0; row < rows; row += 2 * rows / recent {
		h.redact(row, true)
		h.redact(row+1, false)
	}
	if written := h.purge(); written > 4*recent<<12 {
		t.Errorf("purging %d recent rows of 4 KiB wrote %d bytes", recent, written)
	}
	if now := store.LastLevel(h.s); len(old) < 2 || !slices.Equal(now, old) {
		t.Errorf("the last level had the tables %v, and has %v", old, now)
	}
	h.redact(0, false)
	h.purge()
	if now := store.LastLevel(h.s); now[0] == old[0] || now[len(now)-1] != old[len(old)-1] {
		t.Errorf("purging an old row must replace only its own table, but %v became %v", old, now)
	}
}

// The fallback removes old and recent rows while automatic compactions are due, and changes none of Pebble's options.
func TestFullDepthPurgeUsesOnlyExportedAPI(t *testing.T) {
	t.Parallel()
	const rows = 600
	h := newPurgeModel(t, store.StateOptions{FullDepthPurges: true, LevelBytes: 64 << 10, TableBytes: 64 << 10})
	h.write(0, rows, 2)
	h.ok(h.g.Barrier())
	h.ok(store.Merge(h.s))
	old := store.LastLevel(h.s)
	for layer := range 4 {
		h.write(1+2*layer, rows, 8)
		h.ok(h.g.Barrier())
	}
	h.redact(301, false)
	h.purge()
	if slices.Equal(store.LastLevel(h.s), old) {
		t.Error("the purge stopped above the last level")
	}
	h.erase(10, 20)
	h.redact(500, true)
	h.purge()

	store.Deepen(h.s)
	store.HoldMerges(h.s)
	h.write(0, 1, 1)
	h.ok(h.g.Barrier()) // would apply the overrides
	if store.Overridden(h.s) {
		t.Error("Pebble's options were changed")
	}
}

// Purges are mixed with flushes, compactions over several levels, interruptions and restarts.
func TestPurgeRandomized(t *testing.T) {
	t.Parallel()
	for seed := range seeds(3) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			const rows = 1500
			options := store.StateOptions{Compactions: 1 + 3*int(seed%2), FullDepthPurges: seed%3 == 2}
			if options.FullDepthPurges { // Deepen has no effect
				options.LevelBytes = 4 << 10
			}
			h, rng := newPurgeModel(t, options), rand.New(rand.NewPCG(seed, 1))
			store.Deepen(h.s)
			h.write(0, rows, 1)
			for range 80 {
				row := rng.IntN(rows)
				switch rng.IntN(12) {
				case 0, 1, 2, 3:
					h.write(row, row+rng.IntN(rows-row), 5+rng.IntN(50))
					h.ok(h.g.Barrier())
				case 4:
					h.erase(row, row+rng.IntN(2)*rng.IntN(40))
				case 5, 6:
					for range 1 + rng.IntN(5) {
						h.redact(rng.IntN(rows), rng.IntN(2) == 0)
					}
				case 7:
					h.write(row, row+3, 1)
				case 8:
					store.StartMerges(h.s)
				case 9:
					ctx, cancel := context.WithCancel(t.Context())
					cancel()
					_ = h.g.Purge(ctx, h.g.Erasures().Index) // fails unless there is nothing to compact
				default:
					h.purge()
				}
			}
			h.erase(700, 700)
			h.ok(h.s.Close())
			h.open()
			h.purge()
		})
	}
}
