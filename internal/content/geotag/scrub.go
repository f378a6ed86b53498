package geotag

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"iter"
	"regexp"
)

// scrubber overwrites GPS coordinates in place, so that all offsets in a file stay valid. Its rules look for each notation anywhere in
// the data, because files are nested: a JPEG file may contain a second JPEG image or a short video.
type scrubber struct {
	changed bool
	skipped bool // a location was left in place because its structure is corrupt
	visited int  // Exif directories and their entries; see [visitedMax]
}

func (s *scrubber) fill(data []byte, with byte) {
	for i := range data {
		s.changed, data[i] = s.changed || data[i] != with, with
	}
}

// photo scrubs data that includes pixels. Uncompressed pixels can resemble ISO 6709 coordinates, so that notation is erased only in an
// embedded video.
func (s *scrubber) photo(data []byte) {
	s.exif(data)
	s.xmp(data)
	if i := bytes.Index(data, []byte("moov")); i >= 0 {
		s.coordinates(data[i:])
	}
	s.locationBoxes(data)
}

// metadata scrubs data that has no pixels.
func (s *scrubber) metadata(data []byte) {
	s.photo(data)
	s.coordinates(data)
}

// encodedChunk matches the PNG chunks that can hold a location in a form that the other rules cannot read.
var encodedChunk = regexp.MustCompile(`^(?:(?:iTXt|tEXt|zTXt)(?:Raw profile type (?:exif|xmp|APP1)|exif:GPS)|` +
	`zTXtXML:com\.adobe\.xmp|iTXtXML:com\.adobe\.xmp\x00\x01|zxIf)`)

// png scrubs the metadata chunks of a PNG file and updates their checksums.
func (s *scrubber) png(data []byte) {
	for data = data[min(8, len(data)):]; len(data) >= 12; {
		size := int64(binary.BigEndian.Uint32(data))
		if size > int64(len(data))-12 { // the file is truncated, or other data follows it
			s.photo(data)
			return
		}
		chunk := data[4 : 8+size]
		var inChunk scrubber
		if encodedChunk.Match(chunk[:min(len(chunk), 32)]) {
			copy(chunk, "skIp") // a private type that decoders ignore
			inChunk.fill(chunk[4:], 0)
		} else if hasAt(chunk, 0, "eXIf", "iTXt", "tEXt") {
			inChunk.metadata(chunk[4:])
		}
		if inChunk.changed {
			binary.BigEndian.PutUint32(data[8+size:], crc32.ChecksumIEEE(chunk))
		}
		s.changed, s.skipped, data = s.changed || inChunk.changed, s.skipped || inChunk.skipped, data[12+size:]
	}
}

// occurrences yields the offset of each occurrence of each text.
func occurrences(data []byte, texts ...string) iter.Seq[int] {
	return func(yield func(int) bool) {
		for _, text := range texts {
			for from := 0; ; from++ {
				i := bytes.Index(data[from:], []byte(text))
				if i < 0 {
					break
				}
				from += i
				if !yield(from) {
					return
				}
			}
		}
	}
}

// boxesOfType yields the offset of each ISO base media box of less than 64 KiB that has one of the types.
func boxesOfType(data []byte, types ...string) iter.Seq[int] {
	return func(yield func(int) bool) {
		for i := range occurrences(data, types...) {
			if i >= 4 && hasAt(data, i-4, "\x00\x00") && !yield(i-4) {
				return
			}
		}
	}
}

// locationBoxes turns the location boxes of QuickTime and 3GPP into free space.
func (s *scrubber) locationBoxes(data []byte) {
	for i := range boxesOfType(data, "loci", "\xa9xyz") {
		copy(data[i+4:], "free")
		s.changed = true
		clear(slice(data, int64(i)+8, int64(binary.BigEndian.Uint32(data[i:]))-8))
	}
}

var iso6709 = regexp.MustCompile(`^[+-]\d\d(?:\.\d+)?[+-]\d{3}(?:\.\d+)?(?:[+-][\d.]+)?(?:CRS\w+)?/`)

// coordinates erases coordinates in ISO 6709 notation, such as +48.1234+011.5678/.
func (s *scrubber) coordinates(data []byte) {
	for i := range occurrences(data, "+", "-") {
		if text := slice(data, int64(i), 100); len(text) > 1 && '0' <= text[1] && text[1] <= '9' {
			s.fill(iso6709.Find(text), ' ')
		}
	}
}

const xmpName = `[\w-]{1,40}:(?i:GPS\w*|Latitude|Longt?itude)` // DJI writes "Longtitude"

var (
	xmpAttribute = regexp.MustCompile(`^[ \t\r\n]` + xmpName + `=(?:"[^"<]*"|'[^'<]*')`)
	xmpElement   = regexp.MustCompile(`^<(` + xmpName + `)(?: [^<>]*)?>[ -;=-~]*`)
)

// xmp erases the XMP properties that hold coordinates, which may be attributes or elements.
func (s *scrubber) xmp(data []byte) {
	const propertyBytesMax = 1000
	for i := range occurrences(data, ":G", ":g", ":L", ":l") {
		start := bytes.LastIndexAny(data[max(0, i-41):i], "< \t\r\n")
		if start < 0 {
			continue
		}
		text := slice(data, int64(max(0, i-41)+start), propertyBytesMax)
		s.fill(xmpAttribute.Find(text), ' ')
		if m := xmpElement.FindSubmatch(text); m != nil {
			end, closing := len(m[0]), []byte("</"+string(m[1])+">")
			if at := bytes.Index(text, closing); at >= 0 {
				end = at + len(closing)
			}
			s.fill(text[:end], ' ')
		}
	}
}

// tiffHeaders returns the signatures of TIFF, which Exif uses, and of its variants in Olympus and Panasonic raw files.
func tiffHeaders() []string { return []string{"II*\x00", "MM\x00*", "IIRO", "IIU\x00"} }

const (
	tagGPS        = 0x8825
	gpsTagMax     = 64
	entryBytes    = 12
	entriesMax    = 500
	valueBytesMax = 1024

	// visitedMax bounds the work for a crafted file, in which thousands of TIFF headers share long chains of directories.
	visitedMax = 100_000
)

// exif empties the GPS directory of each image of each TIFF structure.
func (s *scrubber) exif(data []byte) {
	for i := range occurrences(data, tiffHeaders()...) {
		t := tiff{data[i:], binary.BigEndian}
		if data[i] == 'I' {
			t.order = binary.LittleEndian
		}
		seen := map[int64]bool{}
		for directory := t.u32(4); directory >= 8 && !seen[directory]; {
			seen[directory] = true
			entries := s.entries(t, directory)
			for _, entry := range entries {
				if t.u16(entry) == tagGPS {
					s.gpsDirectory(t, t.u32(entry+8))
				}
			}
			if s.visited > visitedMax {
				s.skipped = true
				return
			}
			directory = t.u32(directory + 2 + int64(len(entries))*entryBytes)
		}
	}
}

// entries is like [tiff.entries], but returns none once the work exceeds [visitedMax].
func (s *scrubber) entries(t tiff, directory int64) (offsets []int64) {
	if s.visited <= visitedMax {
		offsets = t.entries(directory)
	}
	s.visited += 1 + len(offsets)
	return offsets
}

func (s *scrubber) gpsDirectory(t tiff, directory int64) {
	entries := s.entries(t, directory)
	if directory < 8 || len(entries) == 0 {
		return
	}
	if t.u16(entries[0]) > gpsTagMax { // a corrupt pointer must not cause the image to be overwritten
		s.skipped = true
		return
	}
	typeBytes := [...]int64{0, 1, 1, 2, 4, 8, 1, 1, 2, 4, 8, 4, 8, 0}
	for _, entry := range entries {
		size := t.u32(entry+4) * typeBytes[min(t.u16(entry+2), int64(len(typeBytes)-1))]
		if size > 4 && size < valueBytesMax { // a smaller value is stored inside the entry
			s.fill(slice(t.data, t.u32(entry+8), size), 0)
		}
	}
	s.fill(slice(t.data, directory, 2+int64(len(entries))*entryBytes), 0)
}

// tiff is a TIFF structure: directories of entries, each with a tag, a type, a count, and a value or its offset. Numbers beyond the end
// of the data are read as 0.
type tiff struct {
	data  []byte
	order binary.ByteOrder
}

func (t tiff) u16(offset int64) int64 {
	if b := slice(t.data, offset, 2); len(b) == 2 {
		return int64(t.order.Uint16(b))
	}
	return 0
}

func (t tiff) u32(offset int64) int64 {
	if b := slice(t.data, offset, 4); len(b) == 4 {
		return int64(t.order.Uint32(b))
	}
	return 0
}

// entries returns the offsets of a directory's entries.
func (t tiff) entries(directory int64) (offsets []int64) {
	for i := range min(t.u16(directory), entriesMax) {
		if offset := directory + 2 + i*entryBytes; offset+entryBytes <= int64(len(t.data)) {
			offsets = append(offsets, offset)
		}
	}
	return offsets
}

// slice returns `size` bytes at an offset, or as many of them as exist.
func slice(data []byte, offset, size int64) []byte {
	data = data[min(offset, int64(len(data))):]
	return data[:min(max(size, 0), int64(len(data)))]
}
