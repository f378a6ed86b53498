package client

import (
	crand "crypto/rand"
	"encoding/binary"
	"math/rand/v2"
	"time"

	"github.com/chatnode/chatnode/chat"
)

// ids generates UUIDv7 values that are unique and increasing within one client. It uses the 12 bits after the
// timestamp as a counter (RFC 9562, section 6.2, method 1), and takes the timestamp from the server's clock. It
// is guarded by Client.mu.
type ids struct {
	clock clock
	rnd   *rand.ChaCha8
	last  int64  // timestamp of the last ID, in milliseconds
	count uint16 // counter of the last ID
}

const (
	idCounterMax = 1<<12 - 1
	// idAheadMS is how far the last ID may be ahead of the server's clock. A larger lead means that the
	// timestamp came from a node with a wrong clock, so next starts over to avoid IDs that would be rejected.
	idAheadMS = int64(chat.ClientIDFutureMax/time.Millisecond) / 2
)

func newIDs() ids {
	var seed [32]byte
	_, _ = crand.Read(seed[:]) // never fails: the runtime stops the process instead
	return ids{clock: deviceClock(), rnd: rand.NewChaCha8(seed)}
}

func (g *ids) next(now time.Time) chat.ClientID {
	ms := g.clock.now(now)
	switch {
	case ms > g.last || g.last-ms > idAheadMS:
		g.last = ms
		g.count = uint16(g.rnd.Uint64() & 0xff) // start low, to leave room for the counter to grow
	case g.count == idCounterMax:
		g.last++ // the counter is exhausted, so run one millisecond ahead of the clock
		g.count = 0
	default:
		g.count++
	}
	var id chat.ClientID
	binary.BigEndian.PutUint64(id[:8], uint64(g.last)<<16|7<<12|uint64(g.count))
	binary.BigEndian.PutUint64(id[8:], g.rnd.Uint64()&(1<<62-1)|1<<63)
	return id
}

// timeless generates a UUIDv4. It has no timestamp, so the server accepts it whatever the clocks say, and
// deduplicates it for the usual window.
func (g *ids) timeless() chat.ClientID {
	var id chat.ClientID
	binary.BigEndian.PutUint64(id[:8], g.rnd.Uint64()&^0xf000|4<<12)
	binary.BigEndian.PutUint64(id[8:], g.rnd.Uint64()&(1<<62-1)|1<<63)
	return id
}

// ofTime reports whether an error code may have been caused by the timestamp in an ID. That happens if a node's
// clock is wrong, or the device was suspended after it synchronized its clock.
func ofTime(code chat.Code) bool { return code == chat.Expired || code == chat.Invalid }

// rename gives a rejected message a new ID without a timestamp, and reports whether it did. It never changes an
// ID that the caller chose, or the ID of a message that may have been stored.
func (g *ids) rename(o *pending, code chat.Code) bool {
	if !ofTime(code) || !o.msg.drawn || o.inDoubt {
		return false
	}
	o.msg.ID, o.msg.drawn = g.timeless(), false
	return true
}

// NewID generates a UUIDv7 for [Message.ID]. Choose the ID yourself if you need to retry a message safely after
// a restart.
//
// The timestamp comes from the server's clock once any client in this process has connected, and from the local
// clock before that. The server rejects an ID whose timestamp is more than a day in the future, or older than
// [chat.ClientIDMemory].
func NewID() chat.ClientID {
	g := newIDs()
	if c := newestClock.Load(); c != nil {
		g.clock = *c
	}
	return g.next(time.Now())
}
