package transport

import (
	"context"
	"errors"
	"net"
	"time"

	"github.com/chatnode/chatnode/shard"
)

const (
	dialEvery      = time.Second
	dialTimeoutMax = dialEvery << dialDoublings
	dialDoublings  = 4
)

// dialBackoff returns the timeout of a dial. The first attempt has the number 1.
func dialBackoff(attempt int) time.Duration { return dialEvery << min(attempt-1, dialDoublings) }

// dial connects to a peer. Until the first attempt ends, it starts another one every second: an old attempt gets through a slow link, and
// a new one notices at once that a partition has healed or the address has changed.
func (h *Hub) dial(ctx context.Context, to shard.NodeID, timeout time.Duration) (net.Conn, error) {
	type result struct {
		conn net.Conn
		err  error
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	results := make(chan result)
	attempt := func() {
		r := result{err: errors.New("the peer's address is unknown")}
		if addr := h.cfg.Address(to); addr != "" {
			r.conn, r.err = h.cfg.Dial(ctx, addr)
		}
		results <- r
	}
	tick := time.NewTicker(dialEvery)
	defer tick.Stop()
	go attempt()
	for started := 1; ; {
		select {
		case <-tick.C:
			if time.Duration(started)*dialEvery < timeout {
				started++
				go attempt()
			}
		case first := <-results:
			cancel()
			for range started - 1 {
				if r := <-results; r.err == nil {
					_ = r.conn.Close() // never used
				}
			}
			return first.conn, first.err
		}
	}
}
