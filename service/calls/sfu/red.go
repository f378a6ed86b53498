package sfu

import "encoding/binary"

// Redundant audio (RED, RFC 2198) repeats earlier Opus frames in each packet. The unit unpacks what a sender provides, and packs it again for each
// receiver. Senders and receivers therefore need not both have RED, and loss on one link does not use up the redundancy of the other.

const (
	redundancyMax = 2 // earlier frames in a packet

	redFollows        = 0x80 // the bit of a block header that announces another header
	redHeaderBytes    = 4
	redOffsetMax      = 1<<14 - 1
	redLengthMax      = 1<<10 - 1
	redBlocksMax      = 8
	redPacketBytesMax = 1100 // leaves room for the headers in the smallest common MTU
)

// audioFrame is one Opus packet.
type audioFrame struct {
	seq       uint16
	timestamp uint32
	data      []byte
}

// unpackRED returns the frames in a RED packet, oldest first, or nil if it is malformed. Browsers repeat the directly preceding packets, which
// gives each block its sequence number.
func unpackRED(packet audioFrame) []audioFrame {
	headers := 0
	for headers < len(packet.data) && packet.data[headers]&redFollows != 0 {
		headers += redHeaderBytes
	}
	earlier := headers / redHeaderBytes
	if headers >= len(packet.data) || earlier > redBlocksMax {
		return nil
	}
	frames := make([]audioFrame, 0, earlier+1)
	rest := packet.data[headers+1:]
	for i := range earlier {
		header := binary.BigEndian.Uint32(packet.data[i*redHeaderBytes:])
		offset, length := header>>10&redOffsetMax, int(header&redLengthMax)
		if length > len(rest) {
			return nil
		}
		frames = append(frames, audioFrame{seq: packet.seq - uint16(earlier-i), timestamp: packet.timestamp - offset, data: rest[:length]})
		rest = rest[length:]
	}
	return append(frames, audioFrame{seq: packet.seq, timestamp: packet.timestamp, data: rest})
}

// packRED returns the payload for a frame, with as many of the earlier frames as fit. These are consecutive, oldest first.
func packRED(opusType uint8, earlier []audioFrame, frame audioFrame) []byte {
	size, first := 1+len(frame.data), len(earlier)
	for ; first > 0; first-- {
		f := earlier[first-1]
		encodable := frame.timestamp-f.timestamp <= redOffsetMax && len(f.data) <= redLengthMax
		if !encodable || size+redHeaderBytes+len(f.data) > redPacketBytesMax {
			break
		}
		size += redHeaderBytes + len(f.data)
	}
	payload := make([]byte, 0, size)
	for _, f := range earlier[first:] {
		payload = binary.BigEndian.AppendUint32(payload, uint32(redFollows|opusType)<<24|(frame.timestamp-f.timestamp)<<10|uint32(len(f.data)))
	}
	payload = append(payload, opusType)
	for _, f := range earlier[first:] {
		payload = append(payload, f.data...)
	}
	return append(payload, frame.data...)
}
