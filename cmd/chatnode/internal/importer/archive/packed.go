package archive

import (
	"archive/tar"
	"archive/zip"
	"bufio"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/chatnode/chatnode/internal/ops/humanize"
)

// Data that expands to more than expandedBytesFree, and to more than expansionMax times its compressed size, is rejected as a
// decompression bomb. Real exports expand by a factor of 5 to 30.
const (
	expandedBytesFree = 256 << 20
	expansionMax      = 200
)

func implausible(expanded, compressed uint64) bool {
	return expanded > expandedBytesFree && expanded/expansionMax > compressed
}

func errTooLarge(name string) error {
	return fmt.Errorf("%s is too large: it expands to more than %s and more than %d times its compressed size",
		name, humanize.Bytes(expandedBytesFree), expansionMax)
}

func errDamaged(err error) error {
	return fmt.Errorf("the archive is truncated or damaged, so download or copy it again: %w", err)
}

func errLink(name string) error {
	return fmt.Errorf("%s is a link, which could point outside the export: remove it", name)
}

func (a *Archive) readZip(f *os.File, size int64) error {
	z, err := zip.NewReader(f, size)
	if err != nil && !errors.Is(err, zip.ErrInsecurePath) { // add reports such a path by name
		return errDamaged(err)
	}
	const encrypted = 1
	var expanded uint64
	for _, entry := range z.File {
		var err error
		expanded += entry.UncompressedSize64
		switch {
		case entry.Name == "/": // written by Dropbox
		case entry.FileInfo().IsDir() || strings.HasSuffix(entry.Name, `\`):
			_, err = Clean(entry.Name)
		case entry.Mode()&fs.ModeSymlink != 0:
			err = errLink(entry.Name)
		case entry.Flags&encrypted != 0:
			err = fmt.Errorf("%s is encrypted: unpack the archive and import the folder", entry.Name)
		case entry.Method != zip.Store && entry.Method != zip.Deflate:
			err = fmt.Errorf("%s uses an unsupported compression method: unpack the archive and import the folder", entry.Name)
		case implausible(entry.UncompressedSize64, min(entry.CompressedSize64, uint64(size))), implausible(expanded, uint64(size)):
			err = errTooLarge(entry.Name)
		default: // package zip fails a read beyond the declared size
			err = a.add(entry.Name, &File{Size: int64(entry.UncompressedSize64), open: entry.Open})
		}
		if err != nil {
			return err
		}
	}
	return nil
}

const tarHeaderBytes = 512

func isTar(head []byte) bool { return len(head) == tarHeaderBytes && string(head[257:262]) == "ustar" }

type countingReader struct {
	r io.Reader
	n uint64
}

func (c *countingReader) Read(b []byte) (int, error) {
	n, err := c.r.Read(b)
	c.n += uint64(n)
	return n, err
}

// unpacker copies the files of a stream into one temporary file, so that they can be read in any order.
type unpacker struct {
	from    *countingReader // the compressed stream
	scratch Scratch
	size    int64
}

func (a *Archive) newUnpacker(from *countingReader) (*unpacker, error) {
	scratch, err := NewScratch()
	if err != nil {
		return nil, err
	}
	a.closers = append(a.closers, scratch)
	return &unpacker{from: from, scratch: scratch}, nil
}

func (u *unpacker) unpack(name string, r io.Reader) (*File, error) {
	const step = 1 << 20
	for start := u.size; ; {
		n, err := io.CopyN(u.scratch, r, step)
		u.size += n
		_, writing := errors.AsType[*fs.PathError](err)
		switch {
		case implausible(uint64(u.size), u.from.n):
			return nil, errTooLarge(name)
		case errors.Is(err, io.EOF):
			return section(u.scratch, start, u.size-start), nil
		case writing:
			return nil, err
		case err != nil:
			return nil, errDamaged(fmt.Errorf("%s: %w", name, err))
		}
	}
}

func (a *Archive) readGzip(f *os.File) error {
	compressed := &countingReader{r: f}
	z, err := gzip.NewReader(compressed)
	if err != nil {
		return errDamaged(err)
	}
	content := bufio.NewReader(z)
	u, err := a.newUnpacker(compressed)
	if err != nil {
		return err
	}
	if head, _ := content.Peek(tarHeaderBytes); isTar(head) { // a later read reports the error
		return a.readTar(content, u)
	}
	single, err := u.unpack(filepath.Base(f.Name()), content)
	if err == nil {
		a.addSingle(f.Name(), single)
	}
	return err
}

func (a *Archive) readTar(r io.Reader, u *unpacker) error {
	counted := &countingReader{r: r}
	t := tar.NewReader(counted)
	for {
		before := counted.n
		entry, err := t.Next()
		switch {
		case errors.Is(err, io.EOF) && counted.n-before < 2*tarHeaderBytes: // a complete archive ends with two empty blocks
			return errDamaged(io.ErrUnexpectedEOF)
		case errors.Is(err, io.EOF):
			_, err = u.unpack("the end of the archive", r) // verifies the checksum of gzip
			return err
		case err != nil && !errors.Is(err, tar.ErrInsecurePath): // add reports such a path by name
			return errDamaged(err)
		case entry.Typeflag == tar.TypeSymlink || entry.Typeflag == tar.TypeLink:
			return errLink(entry.Name)
		case entry.Typeflag != tar.TypeReg && entry.Typeflag != tar.TypeGNUSparse:
			continue
		}
		f, err := u.unpack(entry.Name, t)
		if err == nil {
			err = a.add(entry.Name, f)
		}
		if err != nil {
			return err
		}
	}
}
