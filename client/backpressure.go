package client

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
)

// waiter is a caller that waits for room in the outbox. Callers get it in the order
// in which they came: otherwise small messages would go past a large one for ever.
type waiter struct {
	bytes int
	turn  chan struct{} // capacity 1: there may be room now
}

// roomLocked reports whether the outbox takes another n bytes; one message always
// has room.
func (c *Client) roomLocked(n int) bool {
	return c.box.count < c.cfg.InFlightMax && (c.box.count == 0 || c.box.bytes+n <= c.cfg.InFlightBytesMax)
}

// awaitRoom takes and gives back the lock. It returns with it when the outbox takes
// n bytes, and without it after an error.
func (c *Client) awaitRoom(ctx context.Context, n int, noWait bool) error {
	c.mu.Lock()
	if c.failed == nil && len(c.waiters) == 0 && c.roomLocked(n) {
		return nil
	}
	var err error
	switch {
	case c.failed != nil:
		err = c.failed
	case noWait:
		err = fault("send", chat.Busy,
			fmt.Sprintf("the outbox is full (limit: %d messages or %d bytes); retry after earlier messages are acknowledged",
				c.cfg.InFlightMax, c.cfg.InFlightBytesMax), nil)
	}
	if err != nil {
		c.mu.Unlock()
		return err
	}
	w := &waiter{bytes: n, turn: make(chan struct{}, 1)}
	c.waiters = append(c.waiters, w)
	late := time.NewTimer(c.cfg.SendTimeout) // what nobody answers may hold the room for long
	defer late.Stop()
	for {
		c.mu.Unlock()
		var err error
		select {
		case <-w.turn:
		case <-late.C:
			err = fault("send", chat.Busy, fmt.Sprintf("the outbox stayed full for %v, so the message was not sent; retry later", c.cfg.SendTimeout), nil)
		case <-ctx.Done():
			err = contextError(ctx, "send")
		}
		if err != nil {
			c.mu.Lock()
			c.stopWaiting(w)
			c.mu.Unlock()
			return err
		}
		c.mu.Lock()
		if c.failed != nil {
			err := c.failed
			c.mu.Unlock()
			return err
		}
		if c.waiters[0] == w && c.roomLocked(n) {
			c.waiters[0], c.waiters = nil, c.waiters[1:]
			return nil
		}
	}
}

// stopWaiting takes w out of the line.
func (c *Client) stopWaiting(w *waiter) {
	if i := slices.Index(c.waiters, w); i >= 0 {
		c.waiters = slices.Delete(c.waiters, i, i+1)
		c.wakeWaiter()
	}
}

// wakeWaiter lets the first in line go on when there is room for it, which wakes the
// next one in turn.
func (c *Client) wakeWaiter() {
	if len(c.waiters) > 0 && c.roomLocked(c.waiters[0].bytes) {
		wake(c.waiters[0].turn)
	}
}
