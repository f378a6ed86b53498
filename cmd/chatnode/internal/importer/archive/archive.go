// Package archive reads an export in the forms in which people have it: a zip or tar file, an unpacked folder, or a single file, which may
// be compressed with gzip. It never creates a file under a name from the archive.
package archive

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"
)

// File is a regular file in an [Archive].
type File struct {
	Name string // a clean relative path with forward slashes
	Size int64
	open func() (io.ReadCloser, error)
}

// Open returns a reader for the file's content. It is safe for concurrent use.
func (f *File) Open() (io.ReadCloser, error) { return f.open() }

// Archive is an opened export.
type Archive struct {
	Name   string // the name of the file or folder, without its extension
	Single bool   // the export is one file and not a collection of files

	files   map[string]*File // by the NFC form of the name, because macOS decomposes accents
	dir     *os.Root         // for a single file, its folder
	closers []io.Closer
}

// Open opens the export at a path, and detects its form from its content. It fails if the archive is truncated, if a path in it
// points outside it, or if an entry expands implausibly.
func Open(name string) (*Archive, error) {
	a := &Archive{Name: strings.TrimSuffix(filepath.Base(name), filepath.Ext(name)), files: map[string]*File{}}
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	a.closers = append(a.closers, f)
	if err := a.read(f); err != nil {
		a.Close()
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return a, nil
}

func (a *Archive) read(f *os.File) error {
	info, err := f.Stat()
	switch {
	case err != nil:
		return err
	case info.IsDir():
		return a.readFolder(f.Name())
	case !info.Mode().IsRegular():
		return errors.New("the export must be a file or a folder, because it is read twice: save it to a file first")
	}
	head := make([]byte, tarHeaderBytes)
	n, _ := f.ReadAt(head, 0) // a later read reports the error
	switch head = head[:n]; {
	case bytes.HasPrefix(head, []byte("PK")):
		return a.readZip(f, info.Size())
	case bytes.HasPrefix(head, []byte("\x1f\x8b")):
		return a.readGzip(f)
	case isTar(head):
		u, err := a.newUnpacker(&countingReader{r: f})
		if err != nil {
			return err
		}
		return a.readTar(u.from, u)
	case slices.ContainsFunc(otherFormats, func(magic string) bool { return bytes.HasPrefix(head, []byte(magic)) }):
		return errors.New("this archive format is not supported: unpack the archive and import the folder")
	}
	a.addSingle(f.Name(), section(f, 0, info.Size()))
	return nil
}

// otherFormats has the first bytes of 7-Zip, RAR, xz, Zstandard and bzip2 files.
var otherFormats = []string{"7z\xbc\xaf", "Rar!", "\xfd7zXZ", "\x28\xb5\x2f\xfd", "BZh"}

func (a *Archive) addSingle(name string, f *File) {
	if dir, err := os.OpenRoot(filepath.Dir(name)); err == nil { // without access to the folder, only the attachments are missing
		a.dir, a.closers = dir, append(a.closers, dir)
	}
	a.Single, f.Name = true, strings.TrimSuffix(filepath.Base(name), ".gz")
	a.files[norm.NFC.String(f.Name)] = f
}

func section(r io.ReaderAt, offset, size int64) *File {
	return &File{Size: size, open: func() (io.ReadCloser, error) { return io.NopCloser(io.NewSectionReader(r, offset, size)), nil }}
}

func (a *Archive) readFolder(name string) error {
	root, err := os.OpenRoot(name)
	if err != nil {
		return err
	}
	a.closers = append(a.closers, root)
	return fs.WalkDir(root.FS(), ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && ignored(name):
			return fs.SkipDir
		case d.IsDir():
			return nil
		}
		f, err := fileIn(root, name)
		if err != nil && d.Type()&fs.ModeSymlink != 0 {
			return fmt.Errorf("%s is a symbolic link that does not point to a file inside the export: remove it", name)
		}
		if f == nil {
			return err
		}
		return a.add(name, f)
	})
}

// fileIn returns a file below root, or nil if it is not a regular file.
func fileIn(root *os.Root, name string) (*File, error) {
	info, err := root.Stat(name)
	if err != nil || !info.Mode().IsRegular() {
		return nil, err
	}
	return &File{Name: name, Size: info.Size(), open: func() (io.ReadCloser, error) { return root.Open(name) }}, nil
}

// Clean normalizes a path from an export. It fails if the path points outside the export.
func Clean(name string) (string, error) {
	clean := path.Clean(strings.ReplaceAll(name, `\`, "/"))
	if drive := len(clean) > 2 && clean[1:3] == ":/"; drive || path.IsAbs(clean) || clean == ".." || strings.HasPrefix(clean, "../") {
		return "", fmt.Errorf("the path %.300q points outside the export", name)
	}
	return clean, nil
}

// ignored reports whether a path belongs to the metadata that macOS or git add to a folder.
func ignored(name string) bool {
	for part := range strings.SplitSeq(name, "/") {
		if part == "__MACOSX" || part == ".git" || part == ".DS_Store" || strings.HasPrefix(part, "._") {
			return true
		}
	}
	return false
}

func (a *Archive) add(name string, f *File) (err error) {
	if f.Name, err = Clean(name); err == nil && !ignored(f.Name) {
		a.files[norm.NFC.String(f.Name)] = f
	}
	return err
}

// Files returns all files, sorted by name.
func (a *Archive) Files() []*File {
	return slices.SortedFunc(maps.Values(a.files), func(f, g *File) int { return strings.Compare(f.Name, g.Name) })
}

// Find returns the file with the given clean path, or nil. For a single file, it also looks into the folder "data" next to it, but
// nowhere else: the file may be in a home directory, and must not be able to import what else is there.
func (a *Archive) Find(name string) *File {
	f := a.files[norm.NFC.String(name)]
	if f == nil && a.dir != nil && strings.HasPrefix(name, "data/") {
		f, _ = fileIn(a.dir, name) // the caller reports the file as missing
	}
	return f
}

// Close releases the archive and its temporary files.
func (a *Archive) Close() {
	for _, c := range a.closers {
		c.Close()
	}
}

// Scratch is a temporary file that only this process can read.
type Scratch struct{ f *os.File }

// NewScratch creates a temporary file. Where the system allows it, the file has no name, so that a killed process leaves no
// messages behind.
func NewScratch() (Scratch, error) {
	f, err := os.CreateTemp("", "chatnode-import-")
	if err != nil {
		return Scratch{}, fmt.Errorf("cannot create a temporary file (set TMPDIR to use another directory): %w", err)
	}
	_ = os.Remove(f.Name()) // fails on Windows, where Close removes it
	return Scratch{f}, nil
}

// Write implements [io.Writer].
func (s Scratch) Write(b []byte) (int, error) {
	n, err := s.f.Write(b)
	if err != nil {
		err = fmt.Errorf("cannot write a temporary file (set TMPDIR to use another directory): %w", err)
	}
	return n, err
}

// ReadAt implements [io.ReaderAt].
func (s Scratch) ReadAt(b []byte, offset int64) (int, error) { return s.f.ReadAt(b, offset) }

// Close closes and removes the file.
func (s Scratch) Close() error {
	err := s.f.Close()
	_ = os.Remove(s.f.Name()) // usually it is already gone
	return err
}
