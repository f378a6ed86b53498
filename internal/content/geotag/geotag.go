// Package geotag erases the GPS location from photos and videos without decoding them. The size of a file, its pixels and its orientation
// do not change. Clients apply it to attachments, and the server to the small pictures that it shows to other users.
//
// client/ts/src/media/strip-location.ts implements the same rules, and client/testdata/location.json tests both.
package geotag

import (
	"bytes"
	"encoding/binary"
	"io"
	"slices"
)

// Outcome is the result of [Without]. The values are those of preview.Location in the Go SDK.
type Outcome int

// The outcomes.
const (
	NotFound  Outcome = iota // no location was found, or the format is not supported
	Removed                  // a location was removed, and there is no sign of another one
	MayRemain                // the file may still have a location
)

const (
	scanBytesMax     = 256 << 20 // bytes of a photo, or of one metadata box of a video, that are examined
	matroskaTagBytes = 1 << 20   // bytes that are examined at each end of a Matroska file
	boxesMax         = 100_000   // top-level boxes of a video
)

// Without returns a view of a file from which the location is erased.
func Without(file io.ReaderAt, size int64) (io.ReaderAt, Outcome, error) {
	f := &patchedFile{file: file, size: size}
	err := f.scrub()
	return f, f.outcome, err
}

// Remove is like [Without], but modifies data in place.
func Remove(data []byte) Outcome {
	f := &patchedFile{file: bytes.NewReader(data), size: int64(len(data))}
	_ = f.scrub() // reading from memory cannot fail
	for _, p := range f.patches {
		copy(data[p.offset:], p.data)
	}
	return f.outcome
}

// Stripped returns a copy of a picture without its location. The original may be shared, for example with a cache.
func Stripped(picture []byte) []byte {
	picture = bytes.Clone(picture)
	Remove(picture)
	return picture
}

// patchedFile is a file in which some ranges are replaced.
type patchedFile struct {
	file    io.ReaderAt
	size    int64
	patches []patch
	outcome Outcome
}

type patch struct {
	offset int64
	data   []byte
}

// ReadAt implements [io.ReaderAt].
func (f *patchedFile) ReadAt(b []byte, offset int64) (int, error) {
	n, err := f.file.ReadAt(b, offset)
	for _, p := range f.patches {
		if from, to := max(offset, p.offset), min(offset+int64(n), p.offset+int64(len(p.data))); from < to {
			copy(b[from-offset:to-offset], p.data[from-p.offset:])
		}
	}
	return n, err
}

// read returns up to n bytes of the original file.
func (f *patchedFile) read(offset, n int64) ([]byte, error) {
	b := make([]byte, min(n, f.size-offset))
	_, err := io.ReadFull(io.NewSectionReader(f.file, offset, int64(len(b))), b)
	return b, err
}

func (f *patchedFile) scrub() error {
	head, err := f.read(0, 16)
	switch {
	case err != nil:
		return err
	case hasAt(head, 1, "PNG"):
		return f.scrubRange(0, f.size, (*scrubber).png)
	case hasAt(head, 0, "\xff\xd8\xff", "GIF8", "FUJIFILM"), hasAt(head, 0, tiffHeaders()...), hasAt(head, 0, "RIFF") && hasAt(head, 8, "WEBP"),
		hasAt(head, 4, "ftyphei", "ftyphev", "ftypmif1", "ftypmsf1", "ftypavif", "ftypavis", "JXL "):
		return f.scrubRange(0, f.size, (*scrubber).photo)
	case hasAt(head, 4, "ftyp", "moov", "wide", "mdat"):
		return f.scrubBoxes()
	case hasAt(head, 0, "\x1a\x45\xdf\xa3"):
		if f.size <= 2*matroskaTagBytes {
			return f.scrubRange(0, f.size, (*scrubber).coordinates)
		}
		if err := f.scrubRange(0, matroskaTagBytes, (*scrubber).coordinates); err != nil {
			return err
		}
		return f.scrubRange(f.size-matroskaTagBytes, matroskaTagBytes, (*scrubber).coordinates)
	case hasAt(head, 0, "II+\x00", "MM\x00+"): // BigTIFF
		f.outcome = MayRemain
	}
	return nil
}

// scrubBoxes scrubs the top-level boxes of an MP4 or QuickTime file that can hold metadata. Editors leave old metadata in free boxes.
func (f *patchedFile) scrubBoxes() error {
	for offset, n := int64(0), 0; offset+8 <= f.size; n++ {
		head, err := f.read(offset, 16)
		if err != nil {
			return err
		}
		size := int64(binary.BigEndian.Uint32(head))
		if size == 1 && len(head) == 16 {
			size = int64(binary.BigEndian.Uint64(head[8:]))
		} else if size == 0 {
			size = f.size - offset
		}
		if size < 8 || n == boxesMax {
			f.outcome = MayRemain
			return nil
		}
		size = min(size, f.size-offset)
		if hasAt(head, 4, "moov", "meta", "udta", "uuid", "free", "skip") {
			if err := f.scrubRange(offset, size, (*scrubber).metadata); err != nil {
				return err
			}
		}
		offset += size
	}
	return nil
}

// scrubRange applies `rule` to a range of the file, and keeps the result as a patch if it differs.
func (f *patchedFile) scrubRange(offset, size int64, rule func(*scrubber, []byte)) error {
	data, err := f.read(offset, min(size, scanBytesMax))
	if err != nil {
		return err
	}
	var s scrubber
	rule(&s, data)
	if s.changed {
		f.patches, f.outcome = append(f.patches, patch{offset, data}), max(f.outcome, Removed)
	}
	if s.skipped || size > scanBytesMax || hasLocationTrace(data) {
		f.outcome = MayRemain
	}
	return nil
}

// hasLocationTrace reports whether scrubbed data shows signs of a location that no rule removes.
func hasLocationTrace(data []byte) bool {
	// Coordinates in malformed XMP or in Sony's XML, and compressed XMP in HEIC.
	for _, text := range []string{":GPSLatitude", ":GPSLongitude", `name="Latitude"`, "application/rdf+xml\x00deflate"} {
		if bytes.Contains(data, []byte(text)) {
			return true
		}
	}
	// The GPS tracks of action cameras, drones and dashcams, Canon's GPS box, and compressed metadata in JPEG XL.
	for range boxesOfType(data, "gpmd", "camm", "djmd", "rtmd", "gps ", "CMT4", "brob") {
		return true
	}
	return false
}

// hasAt reports whether one of the texts occurs at an offset.
func hasAt(data []byte, offset int, texts ...string) bool {
	return slices.ContainsFunc(texts, func(text string) bool {
		return offset+len(text) <= len(data) && string(data[offset:offset+len(text)]) == text
	})
}
