package calls

import (
	"log/slog"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/contain"
	"github.com/chatnode/chatnode/service/calls/media"
	"github.com/chatnode/chatnode/service/subscription"
)

// connection is the media connection that one offer has created.
type connection struct {
	user   chat.UserID
	seatID chat.ClientID
	access *subscription.Access
	peer   *media.Peer
}

// run returns when the participant loses access or the peer ends, and closes both. It reports whether the peer was seen connected.
func (c *connection) run(log *slog.Logger) (wasConnected bool) {
	defer contain.Recover(log, contain.Call, func(error) {}) // the deferred close has run by then
	defer c.close()
	tick := time.NewTicker(checkEvery)
	defer tick.Stop()
	for c.access.Check(time.Now()) == nil {
		wasConnected = wasConnected || c.peer.Connected()
		select {
		case <-c.peer.Done():
			return wasConnected
		case <-c.access.Changed():
		case <-tick.C:
		}
	}
	return wasConnected
}

// close ends the media, and releases what a connection has opened so far.
func (c *connection) close() {
	if c.peer != nil {
		c.peer.Close()
	}
	if c.access != nil {
		c.access.Close()
	}
}
