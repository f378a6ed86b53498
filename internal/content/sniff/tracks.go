package sniff

import (
	"encoding/binary"
	"io"
	"math"
	"math/bits"
	"time"
)

// Tracks describes the content of an MP4, QuickTime or WebM file. Values that the file does not state are zero.
type Tracks struct {
	Video, Audio  bool // the file has a track of this kind
	Width, Height int  // of the video as it is displayed, after any rotation
	Duration      time.Duration
}

// TracksOf reads the headers of an MP4, QuickTime or WebM file. It returns the zero value for other files.
func TracksOf(r io.ReaderAt) Tracks {
	p := trackParser{r: r, budget: elementsMax, tick: float64(time.Millisecond)}
	switch head := readAt(r, 0, 8); {
	case string(head[4:]) == "ftyp":
		p.boxes(0, fileBytesMax)
	case string(head[:4]) == "\x1a\x45\xdf\xa3":
		p.elements(0, fileBytesMax)
	}
	if d := p.ticks * p.tick; d > 0 && d < float64(durationMax) {
		p.Duration = time.Duration(d)
	}
	if min(p.Width, p.Height) <= 0 || max(p.Width, p.Height) > pixelsMax {
		p.Width, p.Height = 0, 0
	}
	return p.Tracks
}

const (
	fileBytesMax = 1 << 60             // keeps offsets from overflowing
	durationMax  = 30 * 24 * time.Hour // muxers write a huge value if the duration is unknown
)

type trackParser struct {
	Tracks
	r      io.ReaderAt
	budget int     // the number of boxes or elements that may still be read
	ticks  float64 // the duration, in the file's own unit
	tick   float64 // that unit, in nanoseconds
}

// boxes parses the boxes of an ISO base media file (ISO/IEC 14496-12) between two offsets.
func (p *trackParser) boxes(offset, end int64) {
	be := binary.BigEndian
	for offset < end && p.budget > 0 {
		p.budget--
		box := readAt(p.r, offset, 112)
		size, header := uint64(be.Uint32(box)), int64(8)
		if size == 1 {
			size, header = be.Uint64(box[8:]), 16
		}
		if size < uint64(header) || size > uint64(end-offset) {
			return
		}
		body := box[header:]
		switch string(box[4:8]) {
		case "moov":
			p.boxes(offset+header, offset+int64(size))
			return
		case "trak", "mdia":
			p.boxes(offset+header, offset+int64(size))
		case "hdlr":
			p.Video = p.Video || string(body[8:12]) == "vide"
			p.Audio = p.Audio || string(body[8:12]) == "soun"
		case "mvhd":
			p.tick, p.ticks = float64(time.Second)/float64(be.Uint32(body[12:])), float64(be.Uint32(body[16:]))
			if body[0] == 1 { // version 1 has 64-bit times
				p.tick, p.ticks = float64(time.Second)/float64(be.Uint32(body[20:])), float64(be.Uint64(body[24:]))
			}
		case "tkhd":
			p.trackHeader(body)
		}
		offset += int64(size)
	}
}

// trackHeader takes the dimensions from the first track that has any.
func (p *trackParser) trackHeader(body []byte) {
	if p.Width != 0 {
		return
	}
	matrix := body[40:]
	if body[0] == 1 {
		matrix = body[52:]
	}
	p.Width, p.Height = int(binary.BigEndian.Uint16(matrix[36:])), int(binary.BigEndian.Uint16(matrix[40:]))
	if binary.BigEndian.Uint32(matrix) == 0 { // rotated by 90 or 270 degrees
		p.Width, p.Height = p.Height, p.Width
	}
}

// Matroska element IDs (RFC 9559).
const (
	idSegment        = 0x18538067
	idInfo           = 0x1549a966
	idTimestampScale = 0x2ad7b1
	idDuration       = 0x4489
	idTracks         = 0x1654ae6b
	idTrackEntry     = 0xae
	idTrackType      = 0x83
	idVideo          = 0xe0
	idPixelWidth     = 0xb0
	idPixelHeight    = 0xba
	idCluster        = 0x1f43b675
)

// elements parses the Matroska elements between two offsets. It stops at the first cluster, which follows the headers.
func (p *trackParser) elements(offset, end int64) {
	for offset < end && p.budget > 0 {
		p.budget--
		b := readAt(p.r, offset, 24)
		idBytes := bits.LeadingZeros8(b[0]) + 1
		sizeBytes := bits.LeadingZeros8(b[idBytes]) + 1
		if idBytes > 4 || sizeBytes > 8 {
			return
		}
		header := idBytes + sizeBytes
		size := int64(bigEndian(b[idBytes:header]) &^ (1 << (7 * sizeBytes)))
		if size == 1<<(7*sizeBytes)-1 { // a live recording does not know the size
			size = end - offset
		}
		value, next := bigEndian(b[header:][:min(size, 8)]), offset+int64(header)+size
		switch bigEndian(b[:idBytes]) {
		case idSegment, idInfo, idTracks, idTrackEntry, idVideo:
			p.elements(offset+int64(header), min(next, end))
		case idCluster:
			return
		case idTrackType:
			p.Video, p.Audio = p.Video || value == 1, p.Audio || value == 2
		case idPixelWidth:
			p.Width = int(value)
		case idPixelHeight:
			p.Height = int(value)
		case idTimestampScale:
			p.tick = float64(value)
		case idDuration:
			p.ticks = math.Float64frombits(value)
			if size == 4 {
				p.ticks = float64(math.Float32frombits(uint32(value)))
			}
		}
		offset = next
	}
}

func bigEndian(b []byte) (n uint64) {
	for _, c := range b {
		n = n<<8 | uint64(c)
	}
	return n
}
