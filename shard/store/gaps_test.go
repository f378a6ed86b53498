package store

import (
	"fmt"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/objstorage"
	"github.com/cockroachdb/pebble/v2/sstable"
)

// FuzzEachReadableRow damages one byte of a table, and cuts off its end. No row may be invented, and a damaged block costs only its own rows.
func FuzzEachReadableRow(f *testing.F) {
	const rows, rowsPerBlockMax = 200, 50
	var file objstorage.MemObj
	w := sstable.NewWriter(&file, sstable.WriterOptions{TableFormat: sstable.TableFormatPebblev4, BlockSize: 256})
	for i := range rows {
		if err := w.Set(fmt.Appendf(nil, "key%03d", i), fmt.Appendf(nil, "value of key%03d", i)); err != nil {
			f.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		f.Fatal(err)
	}
	size := uint(len(file.Data()))
	for at := uint(0); at < size; at += 97 {
		f.Add(at, byte(1), uint(0))
	}
	for fromEnd := range uint(60) { // the footer has no checksum
		f.Add(size-1-fromEnd, byte(0xff), uint(0))
		f.Add(uint(0), byte(0), fromEnd)
	}
	f.Fuzz(func(t *testing.T, at uint, flip byte, cut uint) {
		content := slices.Clone(file.Data())
		content[at%size] ^= flip
		seen := map[string]bool{}
		EachReadableRow(content[:size-cut%size], func(key, value []byte) {
			seen[string(key)] = true
			if string(value) != "value of "+string(key) {
				t.Errorf("got the row %q = %q", key, value)
			}
		})
		if inData := at%size < size/3; inData && cut%size == 0 && len(seen) < rows-rowsPerBlockMax {
			t.Errorf("only %d of %d rows are readable", len(seen), rows)
		}
	})
}
