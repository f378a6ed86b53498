package media

const (
	// peerBytes is what a peer of a full video call needs, with room for the garbage collector. Its retransmission history is most of that.
	peerBytes = 8 << 20
	// memoryShare leaves three quarters of the memory to the server.
	memoryShare = 4
)

// PeerLimit returns how many peers the child accepts, in all of its calls. The argument is the memory of the machine or container in bytes,
// or 0 if that is unknown. One full call always fits.
func PeerLimit(memory int64) int {
	if memory <= 0 {
		return PeersMax
	}
	return int(min(max(memory/memoryShare/peerBytes, Seats), PeersMax))
}

// MemoryBytes returns the part of that memory which the server must leave to the child.
func MemoryBytes(memory int64) int64 { return int64(PeerLimit(memory)) * peerBytes }
