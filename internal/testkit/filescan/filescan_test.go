package filescan

import (
	"bytes"
	"fmt"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/cockroachdb/pebble/v2/objstorage"
	"github.com/cockroachdb/pebble/v2/sstable"
)

func TestFindsCompressedTextInPartialTables(t *testing.T) {
	var table objstorage.MemObj
	w := sstable.NewWriter(&table, sstable.WriterOptions{Compression: sstable.ZstdCompression, TableFormat: sstable.TableFormatPebblev6})
	for i := range 3000 {
		if err := w.Set(fmt.Appendf(nil, "%05d", i), fmt.Appendf(nil, "this is message %d of many", i)); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	whole, text := table.Data(), []byte("this is message 1000 of many")
	if bytes.Contains(whole, text) {
		t.Fatal("the text is not compressed")
	}
	found, err := FindFS(fstest.MapFS{
		"before.part": {Data: whole[:len(whole)/8]}, "half.part": {Data: whole[:len(whole)/2]}, "whole.part": {Data: whole}, "whole.sst": {Data: whole},
	}, func(b []byte) bool { return bytes.Contains(b, text) })
	if want := []string{"half.part", "whole.part", "whole.sst"}; err != nil || !slices.Equal(found, want) {
		t.Errorf("found the text in %q, want %q: %v", found, want, err)
	}
}
