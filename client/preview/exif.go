package preview

import (
	"bytes"
	"encoding/binary"
)

// JPEG markers.
const (
	markerStart = 0xd8
	markerEnd   = 0xd9
	markerScan  = 0xda
	markerApp1  = 0xe1 // Exif and XMP
	markerApp2  = 0xe2 // color profiles
)

// Exif tags, and the size of a directory entry.
const (
	tagOrientation = 0x0112
	tagGPS         = 0x8825
	entryBytes     = 12
)

// jpegMeta is the metadata of a JPEG file. exif and xmp point into the file's bytes.
type jpegMeta struct {
	exif   exif
	xmp    [][]byte
	colors []byte
	scans  int
}

// readJPEG extracts the metadata of a JPEG file, and is as lenient as image decoders are. It returns the zero
// value for other formats.
func readJPEG(data []byte) (m jpegMeta) {
	if !bytes.HasPrefix(data, []byte{0xff, markerStart}) {
		return m
	}
	for {
		at := bytes.IndexByte(data, 0xff)
		if at < 0 || len(data)-at < 4 || data[at+1] == markerEnd {
			return m
		}
		data = data[at:]
		marker := data[1]
		if marker == 0 || marker == 0xff || marker >= 0xd0 && marker <= markerStart { // a padding byte, or a marker that has no length field
			data = data[1:]
			continue
		}
		end := min(2+max(2, int(binary.BigEndian.Uint16(data[2:]))), len(data))
		switch body := data[4:end]; {
		case marker == markerScan:
			m.scans++
		case marker == markerApp1 && bytes.HasPrefix(body, []byte("Exif\x00\x00")) && m.exif == nil:
			m.exif = body[6:]
		case marker == markerApp1 && bytes.HasPrefix(body, []byte("http://ns.adobe.com/")):
			m.xmp = append(m.xmp, body)
		case marker == markerApp2 && bytes.HasPrefix(body, []byte("ICC_PROFILE\x00")):
			m.colors = append(m.colors, data[:end]...)
		}
		data = data[end:]
	}
}

// RemoveLocation erases the GPS location from the Exif and XMP metadata of a JPEG file, in place, and reports
// whether it found one. The pixels, the orientation and the file's length do not change. Other formats are left
// as they are.
func RemoveLocation(data []byte) (found bool) {
	m := readJPEG(data)
	for _, packet := range m.xmp {
		if bytes.Contains(packet, []byte("GPSLatitude")) || bytes.Contains(packet, []byte("GpsLatitude")) {
			clear(packet) // readers skip a segment whose name they do not know
			found = true
		}
	}
	pointer := m.exif.find(tagGPS)
	if pointer == nil {
		return found
	}
	order := m.exif.order()
	directory := uint64(order.Uint32(pointer[8:]))
	for _, entry := range m.exif.entries(directory) {
		if size := valueBytes(order.Uint16(entry[2:])) * uint64(order.Uint32(entry[4:])); size > 4 { // smaller values are stored inside the entry
			clear(m.exif.slice(uint64(order.Uint32(entry[8:])), size))
		}
		clear(entry)
		found = true
	}
	clear(m.exif.slice(directory, 2)) // the number of entries
	return found
}

// exif is a TIFF structure: directories of entries, each with a tag, a type, a count, and a value or its offset.
type exif []byte

func (e exif) order() binary.ByteOrder {
	if bytes.HasPrefix(e, []byte("II")) {
		return binary.LittleEndian
	}
	return binary.BigEndian
}

// slice returns size bytes at offset, or nil if they are out of bounds.
func (e exif) slice(offset, size uint64) []byte {
	if offset+size > uint64(len(e)) {
		return nil
	}
	return e[offset : offset+size]
}

func (e exif) entries(directory uint64) (all [][]byte) {
	count := e.slice(directory, 2)
	if count == nil {
		return nil
	}
	for i := range uint64(e.order().Uint16(count)) {
		if entry := e.slice(directory+2+i*entryBytes, entryBytes); entry != nil {
			all = append(all, entry)
		}
	}
	return all
}

// find returns the entry with the given tag from the first Exif directory, or nil if there is none.
func (e exif) find(tag uint16) []byte {
	if len(e) < 8 {
		return nil
	}
	for _, entry := range e.entries(uint64(e.order().Uint32(e[4:]))) {
		if e.order().Uint16(entry) == tag {
			return entry
		}
	}
	return nil
}

// orientation returns the Exif orientation, or 1 (upright) if it is missing or invalid.
func (e exif) orientation() int {
	if entry := e.find(tagOrientation); entry != nil {
		if o := int(e.order().Uint16(entry[8:])); o >= 1 && o <= 8 {
			return o
		}
	}
	return 1
}

// valueBytes is the size of one value of a TIFF type.
func valueBytes(kind uint16) uint64 {
	if sizes := [...]uint64{0, 1, 1, 2, 4, 8, 1, 1, 2, 4, 8, 4, 8}; int(kind) < len(sizes) {
		return sizes[kind]
	}
	return 0
}
