package connlimit

import (
	"time"

	"github.com/chatnode/chatnode/internal/mono"
)

// beginning are the connections that have been accepted and have brought no request yet. With TLS each costs
// a handshake, so that thousands at once would hold up those who are served. The others wait in the kernel's
// queue. The listener's lock guards it.
type beginning struct {
	count int
	queue []*Conn // the oldest first, and some that have begun
}

// add counts a connection.
func (b *beginning) add(c *Conn) {
	c.begins = true
	b.count++
	b.queue = append(b.queue, c)
}

// end counts it no more.
func (b *beginning) end(c *Conn) {
	if c.begins {
		c.begins = false
		b.count--
	}
}

// wait is how long the next one waits at most when only so many may begin; 0 for any number. Each counts
// for a time at most: one that does not speak must not hold up others.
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
