package backup

import (
	"bufio"
	"cmp"
	"errors"
	"io"
	"os"
	"sync"

	"github.com/chatnode/chatnode/internal/ops/humanize"
)

// defaultBatchFiles is the number of attachments that a list of them holds in memory. The rest is in temporary files, so that no command
// needs memory in proportion to the number of attachments. All buffers for such lists are sized in proportion to this number.
const defaultBatchFiles = 16 << 10

// tempSpace creates the temporary files of a repository.
type tempSpace struct {
	batchFiles int // see [defaultBatchFiles]
	note       func(string)
	warned     sync.Once
}

func (s *tempSpace) newFile() *tempFile { return &tempFile{space: s} }

func (s *tempSpace) bufferBytes() int { return 8 * s.batchFiles }

// createUnlinked creates a file without a name, which a crash cannot leave behind. The directory "" means the system default.
func createUnlinked(dir string) (*os.File, error) {
	f, err := os.CreateTemp(dir, "chatnode-backup-")
	if err != nil {
		return nil, err
	}
	if err := os.Remove(f.Name()); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}

// tempFile is an append-only temporary file. It reaches the disk only once it exceeds its buffer. If the disk is full or read-only, the
// rest stays in memory, because a backup that needs more memory is better than none. It is not safe for concurrent use.
type tempFile struct {
	space    *tempSpace
	file     *os.File // nil until the first flush
	flushed  int64
	buffer   []byte // the bytes after the flushed ones
	inMemory bool   // a flush has failed
}

func (t *tempFile) size() int64 { return t.flushed + int64(len(t.buffer)) }

func (t *tempFile) append(p []byte) {
	t.buffer = append(t.buffer, p...)
	if t.inMemory || len(t.buffer) < t.space.bufferBytes() {
		return
	}
	if err := t.flush(); err != nil {
		t.inMemory = true
		t.space.warned.Do(func() {
			t.space.note("warning: keeping the list of attachments in memory, because a temporary file cannot be written " +
				"(set TMPDIR to a directory with more free space): " + humanize.Reason(err))
		})
	}
}

func (t *tempFile) flush() (err error) {
	if t.file == nil {
		if t.file, err = createUnlinked(cmp.Or(os.Getenv("TMPDIR"), "/var/tmp")); err != nil { // /tmp is often in memory
			t.file, err = createUnlinked("")
		}
		if err != nil {
			return err
		}
	}
	if _, err := t.file.WriteAt(t.buffer, t.flushed); err != nil {
		return err
	}
	t.flushed, t.buffer = t.size(), t.buffer[:0]
	return nil
}

// ReadAt implements [io.ReaderAt].
func (t *tempFile) ReadAt(p []byte, offset int64) (n int, err error) {
	if offset < t.flushed {
		if n, err = t.file.ReadAt(p[:min(int64(len(p)), t.flushed-offset)], offset); err != nil {
			return n, err
		}
	}
	if next := offset + int64(n); next >= t.flushed && next < t.size() {
		n += copy(p[n:], t.buffer[next-t.flushed:])
	}
	if n < len(p) {
		return n, io.EOF
	}
	return n, nil
}

// reader reads what has been appended so far.
func (t *tempFile) reader() *bufio.Reader {
	return bufio.NewReaderSize(io.NewSectionReader(t, 0, t.size()), t.space.bufferBytes())
}

func (t *tempFile) close() {
	if t.file != nil {
		_ = t.file.Close() // closing the unlinked file frees its disk space
	}
}
