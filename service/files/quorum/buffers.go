package quorum

import (
	"sync"
	"sync/atomic"

	"github.com/chatnode/chatnode/service/files"
)

// An upload holds a buffer while it waits for its client. Few uploads need large pieces to keep the disks busy; many do so
// together, and most of them are slow.
const (
	largeUsersMax = 32
	smallBytes    = 64 << 10
)

// buffers has the memory for pieces. The zero value is ready.
type buffers struct {
	users atomic.Int64 // uploads that are reading their clients
	large files.Pieces
	small sync.Pool
}

func (b *buffers) get() []byte {
	if b.users.Load() <= largeUsersMax {
		return b.large.Get()[:]
	}
	if buf, ok := b.small.Get().(*[smallBytes]byte); ok {
		return buf[:]
	}
	return make([]byte, smallBytes)
}

func (b *buffers) put(buf []byte) {
	if len(buf) == smallBytes {
		b.small.Put((*[smallBytes]byte)(buf))
	} else {
		b.large.Put((*[files.PieceBytes]byte)(buf))
	}
}
