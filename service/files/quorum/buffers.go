package quorum

import (
	"sync"
	"sync/atomic"

	"github.com/chatnode/chatnode/service/files"
)

// An upload holds a buffer while it waits for its client. With few uploads, large buffers are needed to keep the disks busy. When there are
// many uploads, they keep the disks busy together and most of them are slow, so each upload gets a small buffer.
const (
	largeUsersMax = 32
	smallBytes    = 64 << 10
)

// buffers pools the memory for upload pieces. The zero value is ready to use.
type buffers struct {
	users atomic.Int64 // number of uploads that are reading from their clients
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
