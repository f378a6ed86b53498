package backup

import (
	"archive/tar"
	"bytes"
	"context"
	"io"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"
)

func liveHeap() int64 {
	var stats runtime.MemStats
	runtime.GC()
	runtime.GC() // the second collection empties the pools
	runtime.ReadMemStats(&stats)
	return int64(stats.HeapAlloc)
}

// heapProbe is a directory that measures the live heap whenever a command has listed objects, or handles certain ones.
type heapProbe struct {
	*directory
	mu   sync.Mutex
	peak int64
}

func (p *heapProbe) measure() { p.peak = max(p.peak, liveHeap()) }

// growth returns by how much the function `command` enlarges the heap at most.
func (p *heapProbe) growth(command func()) int64 {
	before := liveHeap()
	p.peak = before
	command()
	return p.peak - before
}

// measureAt measures at one attachment, and at the start of a list of names. Concurrent requests wait, so that they add no garbage.
func (p *heapProbe) measureAt(name string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if strings.HasSuffix(name, hexSum([]byte("file 500"))) || strings.HasSuffix(name, partName(namesSeries, 0)) || name == unreferencedFile {
		p.measure()
	}
}

var unreferencedFile = fileID{0x80}.name()

func (p *heapProbe) list(ctx context.Context, prefix string) ([]object, error) {
	all, err := p.directory.list(ctx, prefix)
	if prefix == filesDir {
		p.measure()
	}
	return all, err
}

func (p *heapProbe) open(ctx context.Context, name string, offset, length int64) (io.ReadCloser, error) {
	p.measureAt(name)
	return p.directory.open(ctx, name, offset, length)
}

func (p *heapProbe) remove(ctx context.Context, name string) error {
	p.measureAt(name)
	return p.directory.remove(ctx, name)
}

func (p *heapProbe) create(name string) (draft, error) {
	p.measureAt(name)
	if strings.HasPrefix(name, filesDir) {
		return &unsyncedDraft{path: p.locate(name)}, nil
	}
	return p.directory.create(name)
}

// unsyncedDraft stores an attachment without the syncs, which would take most of the test's time.
type unsyncedDraft struct {
	bytes.Buffer
	path string
}

func (d *unsyncedDraft) commit(context.Context) error {
	must(0, os.MkdirAll(filepath.Dir(d.path), 0o700))
	return os.WriteFile(d.path, d.Bytes(), 0o600)
}

func (d *unsyncedDraft) rewriteStart(p []byte) error {
	copy(d.Bytes(), p)
	return nil
}

func (d *unsyncedDraft) discard() {}

// heapGrowths runs every command that handles all attachments, and returns the memory that each has needed.
func heapGrowths(t *testing.T, attachments int) map[string]int64 {
	t.Helper()
	o := Options{batchFiles: 256, streams: 1}
	s := newScene(t, 1, t.TempDir(), o)
	probe := &heapProbe{directory: s.objects.(*directory)}
	s.objects = probe
	s.AddFiles(t, 1, 0, attachments)
	must(open(t, t.TempDir(), Options{WithoutFiles: true}).Take(t.Context(), s.Cluster)) // fills the cluster's caches
	snapshot := func() {
		s.talk("truncated from the log")
		s.CutLog(1)
		s.increment()
	}
	growths := map[string]int64{}
	growths["first backup"] = probe.growth(func() { s.full() })
	growths["repeated backup"] = probe.growth(func() { s.full() })
	growths["verify"] = probe.growth(func() { s.wantIntact() })
	snapshot() // allocates the buffers for its parts, which grow only up to a limit
	growths["snapshot"] = probe.growth(snapshot)
	must(0, s.put(t.Context(), unreferencedFile, nil))
	must(0, os.Chtimes(probe.locate(unreferencedFile), time.Time{}, time.Now().Add(-time.Hour)))
	growths["prune"] = probe.growth(func() {
		if removed := must(s.Prune(t.Context(), 0)).Files; removed != 1 {
			t.Errorf("pruning removed %d attachments, want 1", removed)
		}
	})

	archive := must(os.Create(filepath.Join(t.TempDir(), "b.tar")))
	defer archive.Close()
	w := tar.NewWriter(archive)
	must(0, s.objects.walk(t.Context(), filesDir, func(o object) error { return w.WriteHeader(&tar.Header{Name: o.name}) }))
	must(0, w.Close())
	growths["tar file"] = probe.growth(func() {
		open(t, archive.Name(), o) // stays open
		probe.measure()
	})
	return growths
}

// The same commands run with 1,000 attachments and with 5,000. Even the most compact list of them would take 33 bytes for each.
func TestMemoryDoesNotGrowWithAttachments(t *testing.T) {
	const few, many, bytesEachMax = 1000, 5000, 30
	withFew := heapGrowths(t, few)
	// The heap also has the buffers of other goroutines. They come and go, whereas memory for each attachment is in every measurement.
	suspects := maps.Clone(withFew)
	for attempt := 0; attempt < 3 && len(suspects) > 0; attempt++ {
		withMany := heapGrowths(t, many)
		for command := range suspects {
			if suspects[command] = (withMany[command] - withFew[command]) / (many - few); suspects[command] <= bytesEachMax {
				delete(suspects, command)
			}
		}
	}
	for command, each := range suspects {
		t.Errorf("%s needs %d bytes for each further attachment", command, each)
	}
}
