package connlimit

import (
	"time"

	"github.com/chatnode/chatnode/internal/mono"
)

// beginning tracks the connections that have been accepted but have not sent a request yet. Each may need a TLS
// handshake, and thousands of concurrent handshakes would delay established clients, so excess connections wait in the
// kernel's accept queue. The struct is guarded by the listener's mutex.
type beginning struct {
	count int
	queue []*Conn // oldest first; may include connections that no longer count
}

// add starts counting a connection.
func (b *beginning) add(c *Conn) {
	c.begins = true
	b.count++
	b.queue = append(b.queue, c)
}

// end stops counting a connection.
func (b *beginning) end(c *Conn) {
	if c.begins {
		c.begins = false
		b.count--
	}
}

// wait returns how long the listener must wait before it accepts another connection. The argument `most` is the maximum
// number of connections that have not sent a request yet (0 = unlimited). A connection counts toward that limit only
// for the duration `each`, so that an idle client cannot block others.
func (b *beginning) wait(most int, each time.Duration) time.Duration {
	for len(b.queue) > 0 && (!b.queue[0].begins || mono.Since(b.queue[0].since) >= each) {
		b.end(b.queue[0])
		b.queue[0] = nil
		b.queue = b.queue[1:]
	}
	if most == 0 || b.count < most {
		return 0
	}
	return max(each-mono.Since(b.queue[0].since), time.Millisecond)
}
