package sfu

import (
	"encoding/binary"
	"slices"
)

// The bits of the VP8 payload descriptor (RFC 7741, section 4.2). pion can read it, but does not tell where its fields are.
const (
	vp8Extended      = 0x80
	vp8StartBits     = 0x17 // the start of a partition, and its index
	vp8StartsFrame   = 0x10
	vp8HasPictureID  = 0x80
	vp8HasBaseIndex  = 0x40
	vp8HasLayerByte  = 0x30
	vp8LongPictureID = 0x80
	vp8Interframe    = 0x01 // in the first byte after the descriptor
)

// vp8Descriptor has the counters of a packet that must stay continuous when a slot changes its source.
type vp8Descriptor struct {
	startsKeyFrame bool
	pictureID      uint16
	baseIndex      uint8 // TL0PICIDX, which counts the frames of the lowest temporal layer

	// The positions of the counters in the payload are 0 for a counter that is absent.
	pictureIDAt, pictureIDBytes, baseIndexAt int
}

// parseVP8 returns the zero value for a truncated payload, such as that of a padding packet.
func parseVP8(payload []byte) vp8Descriptor {
	var head [7]byte // the longest descriptor and the byte after it
	copy(head[:], payload)
	var d vp8Descriptor
	next := 1
	if head[0]&vp8Extended != 0 {
		flags := head[next]
		next++
		if flags&vp8HasPictureID != 0 {
			d.pictureIDAt, d.pictureIDBytes, d.pictureID = next, 1, uint16(head[next])
			if head[next]&vp8LongPictureID != 0 {
				d.pictureIDBytes, d.pictureID = 2, binary.BigEndian.Uint16(head[next:])&^(vp8LongPictureID<<8)
			}
			next += d.pictureIDBytes
		}
		if flags&vp8HasBaseIndex != 0 {
			d.baseIndexAt, d.baseIndex = next, head[next]
			next++
		}
		if flags&vp8HasLayerByte != 0 {
			next++
		}
	}
	if next >= len(payload) {
		return vp8Descriptor{}
	}
	d.startsKeyFrame = head[0]&vp8StartBits == vp8StartsFrame && head[next]&vp8Interframe == 0
	return d
}

// renumber returns a copy of the payload with other counters.
func (d vp8Descriptor) renumber(payload []byte, pictureID uint16, baseIndex uint8) []byte {
	payload = slices.Clone(payload)
	switch d.pictureIDBytes {
	case 1:
		payload[d.pictureIDAt] = byte(pictureID) &^ vp8LongPictureID
	case 2:
		binary.BigEndian.PutUint16(payload[d.pictureIDAt:], pictureID|vp8LongPictureID<<8)
	}
	if d.baseIndexAt != 0 {
		payload[d.baseIndexAt] = baseIndex
	}
	return payload
}
