// Package sniff detects a file's media type, and the dimensions of an image, from the file's headers. It does not decode pixels,
// because a small image can need gigabytes of memory to decode.
//
// It recognizes only types that a browser can display or play without executing code. All other files are served as downloads.
package sniff

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"image"
	"image/gif"
	"image/jpeg"
	"io"
	"slices"
	"strings"
)

// Opaque is the media type of any file that this package does not recognize.
const Opaque = "application/octet-stream"

// Info is the detected type and size of a file.
type Info struct {
	Type          string
	Width, Height int // of an image as it is displayed, after any Exif rotation; 0 if unknown
}

const (
	headBytes    = 64
	jpegBytesMax = 4 << 20 // bytes to scan for the frame header; cameras put thumbnails and depth maps before it
	pixelsMax    = 1_000_000
	elementsMax  = 1000 // boxes, chunks or segments to examine in one file
)

// At detects the media type and dimensions of a file.
func At(r io.ReaderAt) Info {
	head := make([]byte, headBytes)
	n, _ := r.ReadAt(head, 0) // a short or unreadable file is simply not recognized
	info := Info{Type: typeOf(head[:n])}
	switch info.Type {
	case "image/jpeg":
		info.Width, info.Height = sizeOf(jpeg.DecodeConfig(bufio.NewReader(io.NewSectionReader(r, 0, jpegBytesMax))))
		if Orientation(r) >= 5 {
			info.Width, info.Height = info.Height, info.Width
		}
	case "image/gif":
		info.Width, info.Height = sizeOf(gif.DecodeConfig(io.NewSectionReader(r, 0, 1024)))
	case "image/png":
		if string(head[12:16]) == "IHDR" {
			info.Width, info.Height = int(binary.BigEndian.Uint32(head[16:])), int(binary.BigEndian.Uint32(head[20:]))
		}
	case "image/webp":
		info.Width, info.Height = webpSize(r)
	case "video/mp4", "video/webm":
		if t := TracksOf(r); t.Audio && !t.Video {
			info.Type = "audio" + strings.TrimPrefix(info.Type, "video")
		}
	}
	if min(info.Width, info.Height) <= 0 || max(info.Width, info.Height) > pixelsMax {
		info.Width, info.Height = 0, 0
	}
	return info
}

func sizeOf(c image.Config, _ error) (width, height int) { return c.Width, c.Height }

// readAt returns n bytes at an offset. Bytes that are beyond the end of the file or unreadable are zero.
func readAt(r io.ReaderAt, offset int64, n int) []byte {
	b := make([]byte, n)
	_, _ = r.ReadAt(b, offset) // zeros are not valid in any header
	return b
}

// webpSize reads the dimensions of any of the three WebP variants (RFC 9649). If the frame of an extended file is larger than its canvas,
// the result is the size of the frame, because a decoder allocates memory for it.
func webpSize(r io.ReaderAt) (width, height int) {
	for offset, n := int64(12), 0; n < elementsMax; n++ {
		chunk := readAt(r, offset, 20)
		u32 := func(at int) int { return int(binary.LittleEndian.Uint32(chunk[at:])) }
		switch string(chunk[:4]) {
		case "VP8 ":
			return max(width, u32(14)&0x3fff), max(height, u32(16)&0x3fff)
		case "VP8L":
			return max(width, u32(9)&0x3fff+1), max(height, u32(9)>>14&0x3fff+1)
		case "VP8X":
			width, height = max(width, u32(12)&0xffffff+1), max(height, u32(15)&0xffffff+1)
		case "ANIM", "\x00\x00\x00\x00":
			return width, height
		}
		offset += 8 + (int64(binary.LittleEndian.Uint32(chunk[4:]))+1)&^1
	}
	return 0, 0
}

// Orientation returns the Exif orientation of a JPEG image, from 1 to 8. The values from 5 exchange width and height. It returns 1
// (upright) for other files, and if the orientation is missing or invalid.
func Orientation(r io.ReaderAt) int {
	if string(readAt(r, 0, 2)) != "\xff\xd8" {
		return 1
	}
	for offset, n := int64(2), 0; n < elementsMax; n++ {
		segment := readAt(r, offset, 10)
		length := int(binary.BigEndian.Uint16(segment[2:]))
		switch {
		case segment[0] != 0xff, segment[1] == 0xda: // the image data starts
			return 1
		case segment[1] == 0xff: // padding
			offset++
		case segment[1] == 0xe1 && string(segment[4:]) == "Exif\x00\x00":
			return exifOrientation(io.NewSectionReader(r, offset+10, max(int64(length)-8, 0)))
		default:
			offset += 2 + int64(length)
		}
	}
	return 1
}

func exifOrientation(tiff io.ReaderAt) int {
	const tagOrientation, entryBytes = 0x0112, 12
	head, order := readAt(tiff, 0, 8), binary.ByteOrder(binary.BigEndian)
	if head[0] == 'I' {
		order = binary.LittleEndian
	}
	directory := int64(order.Uint32(head[4:]))
	count := min(int(order.Uint16(readAt(tiff, directory, 2))), elementsMax)
	for entry := range slices.Chunk(readAt(tiff, directory+2, count*entryBytes), entryBytes) {
		if value := int(order.Uint16(entry[8:])); order.Uint16(entry) == tagOrientation && value >= 1 && value <= 8 {
			return value
		}
	}
	return 1
}

func typeOf(b []byte) string {
	at := func(offset int, magic string) bool {
		return len(b) >= offset && bytes.HasPrefix(b[offset:], []byte(magic))
	}
	switch {
	case at(0, "\xff\xd8\xff"):
		return "image/jpeg"
	case at(0, "\x89PNG\r\n\x1a\n"):
		return "image/png"
	case at(0, "GIF87a"), at(0, "GIF89a"):
		return "image/gif"
	case at(0, "RIFF") && at(8, "WEBP"):
		return "image/webp"
	case at(0, "RIFF") && at(8, "WAVE"):
		return "audio/wav"
	case at(4, "ftypmif1") && bytes.Contains(b, []byte("avif")):
		return "image/avif"
	case at(4, "ftyp") && len(b) >= 12:
		return typeOfBrand(string(b[8:12]))
	case at(0, "\x1a\x45\xdf\xa3") && bytes.Contains(b, []byte("webm")):
		return "video/webm"
	case at(0, "OggS\x00") && at(28, "\x80theora"):
		return "video/ogg"
	case at(0, "OggS\x00"):
		return "audio/ogg"
	case at(0, "fLaC") && len(b) > 4 && b[4]&0x7f == 0: // the first block is always STREAMINFO
		return "audio/flac"
	case len(b) > 2 && b[0] == 0xff && b[1]&0xf6 == 0xf0 && b[2]>>2&0xf < 13: // an ADTS frame with a valid sampling rate
		return "audio/aac"
	case at(0, "ID3") && len(b) > 3 && b[3] <= 4, len(b) > 2 && b[0] == 0xff && b[1]&0xe6 == 0xe2 && b[2] < 0xf0:
		return "audio/mpeg"
	}
	return Opaque
}

// typeOfBrand returns the media type for the brand of an ISO base media file. HEIC is omitted, because most browsers cannot display it.
func typeOfBrand(brand string) string {
	switch {
	case brand == "avif", brand == "avis":
		return "image/avif"
	case brand == "M4A ", brand == "M4B ":
		return "audio/mp4"
	case strings.HasPrefix(brand, "iso"), strings.HasPrefix(brand, "mp4"), strings.HasPrefix(brand, "M4V"), strings.HasPrefix(brand, "3gp"),
		slices.Contains([]string{"avc1", "dash", "f4v ", "mmp4", "MSNV", "qt  ", "XAVC"}, brand):
		return "video/mp4"
	}
	return Opaque
}

// Inline reports whether files of a media type are safe to display inline in a browser.
func Inline(mediaType string) bool {
	switch mediaType {
	case "image/jpeg", "image/png", "image/gif", "image/webp", "image/avif", "audio/mpeg", "audio/wav", "audio/flac", "audio/aac",
		"audio/mp4", "video/mp4", "audio/webm", "video/webm", "audio/ogg", "video/ogg":
		return true
	}
	return false
}

// ResolveType chooses an attachment's media type based on two types: the one that [At] detected and the one that the sender declared. The result
// is an [Inline] type only if the content has that format. The sender may declare a video container as audio, but not the
// reverse, because senders often derive the type from the file name.
func ResolveType(found, claimed string) string {
	claimed, _, _ = strings.Cut(strings.ToLower(claimed), ";")
	container, isVideo := strings.CutPrefix(found, "video/")
	if found == Opaque && claimed != "" && !Inline(claimed) || isVideo && claimed == "audio/"+container {
		return claimed
	}
	return found
}
