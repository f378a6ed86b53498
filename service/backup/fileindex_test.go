package backup

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// Objects are added and replaced in various orders, and the index must agree with a map throughout.
func TestFileIndexAgreesWithAMap(t *testing.T) {
	hashed := func(n int) fileID { return salt(nil).idOfSum(new(sha256.Sum256(fmt.Append(nil, n)))[:]) }
	for name, c := range map[string]struct {
		id     func(n int) fileID
		tmpdir string
	}{
		"hashes":                {id: hashed},
		"sorted lists":          {id: func(n int) fileID { return fileID{byte(n >> 3), byte(n)} }},
		"hashes with one start": {id: func(n int) fileID { return fileID{10: byte(n), 11: byte(n >> 8)} }},
		"no temporary files":    {id: hashed, tmpdir: "missing"},
	} {
		t.Run(name, func(t *testing.T) {
			dir, warnings := t.TempDir(), 0
			t.Setenv("TMPDIR", filepath.Join(dir, c.tmpdir))
			index := (&tempSpace{batchFiles: 16, note: func(string) { warnings++ }}).newIndex()
			defer index.close()
			want, random := map[fileID]fileInfo{}, rand.New(rand.NewPCG(1, 2))
			for step := range 6000 {
				id, info := c.id(step%2000), fileInfo{int64(step), -int64(step)}
				want[id] = info
				must(0, index.put(id, info))
				id = c.id(random.IntN(2048))
				got, found, err := index.get(id)
				if info, has := want[id]; err != nil || got != info || found != has {
					t.Fatalf("after step %d, got %v, %v, %v; want %v, %v", step, got, found, err, info, has)
				}
			}
			var names []string
			got := map[fileID]fileInfo{}
			must(0, index.each(func(id fileID, info fileInfo) error {
				names, got[id] = append(names, id.name()), info
				return nil
			}))
			if !maps.Equal(got, want) || len(names) != len(want) || !slices.IsSorted(names) {
				t.Errorf("visited %d objects, want each of the %d once, in order and with its latest information", len(names), len(want))
			}
			if left := tree(t, dir); len(left) > 0 || (warnings == 1) != (c.tmpdir != "") {
				t.Errorf("got %d warnings and the files %q", warnings, left)
			}
		})
	}
}

// A listing of files/ has names that chatnode did not give to an attachment.
func TestOnlyExactNamesAreAttachments(t *testing.T) {
	hash := strings.Repeat("ab", sha256.Size)
	for name, want := range map[string]bool{
		"files/ab/" + hash: true, "files/ab/" + hash + ".preview": true,
		"files/cd/" + hash: false, "files/ab/" + strings.ToUpper(hash): false, "files/ab/" + hash + ".123.new": false, "other/ab/" + hash: false, "": false,
	} {
		if id, ok := parseFileID(name); ok != want || ok && id.name() != name {
			t.Errorf("%q is parsed as %s, %v", name, id.name(), ok)
		}
	}
}

// The rows of a failed attempt are dropped, and those of the next one go through a temporary file.
func TestQueuedRowsAreEncrypted(t *testing.T) {
	queue := (&tempSpace{batchFiles: 4}).newQueue() // its buffer is smaller than a row
	defer queue.close()
	var want, got []rows.File
	for i := range 100 {
		if i == 50 {
			queue.clear()
			want = nil
		}
		want = append(want, rows.File{Where: rows.OnNodes, Size: int64(i), Conv: "secret-plans", By: chat.UserID(strings.Repeat("u", i+1))})
		queue.add(want[len(want)-1])
	}
	must(0, queue.eachBatch(func(batch []rows.File) error {
		got = append(got, batch...)
		return nil
	}))
	if !slices.Equal(got, want) {
		t.Errorf("got %d rows, want the last %d unchanged", len(got), len(want))
	}
	if stored := must(io.ReadAll(io.NewSectionReader(queue.file.file, 0, queue.file.flushed))); len(stored) == 0 || bytes.Contains(stored, []byte("secret")) {
		t.Errorf("the temporary file has %q", stored)
	}
}

// The disk of TMPDIR fails after a part of a file has been written.
func TestTemporaryFileContinuesInMemory(t *testing.T) {
	f := (&tempSpace{batchFiles: 1, note: func(string) {}}).newFile()
	defer f.close()
	f.append([]byte("on the disk, "))
	readOnly := filepath.Join(t.TempDir(), "f")
	must(0, os.WriteFile(readOnly, []byte("on the disk, "), 0o600))
	f.close()
	f.file = must(os.Open(readOnly))
	f.append([]byte("and in memory"))
	if got := string(must(io.ReadAll(f.reader()))); got != "on the disk, and in memory" || !f.inMemory {
		t.Errorf("read %q", got)
	}
}
