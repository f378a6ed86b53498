package client

import (
	"context"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/wire"
)

// Presence is an update from [Client.WatchPresence].
type Presence struct {
	Users  []wire.Presence // the new presence states; each replaces the user's previous state
	Typing []chat.UserID   // users who are typing; show each indicator for [TypingLife], or until that user's message arrives
}

// Timing of typing indicators.
const (
	TypingLife  = 6 * time.Second // how long an indicator lasts unless it is repeated
	TypingEvery = 3 * time.Second // how often the client repeats the indicator while the user types
)

// screen is the state of one WatchPresence call. It is guarded by Client.mu.
type screen struct {
	conv   chat.ConvID
	users  []chat.UserID
	states map[chat.UserID]wire.Presence // pushed states that have not been delivered yet
	typing map[chat.UserID]struct{}
	lost   bool // the connection was lost, so the watch must be registered again
	wake   wake.Signal
}

// WatchPresence yields the current presence of the given members of conv, and then the changes, until ctx is
// done or the caller stops iterating. If the client is subscribed to conv, it also yields typing indicators.
// Users whose presence the caller may not see are omitted.
//
// If conv is empty, each watched user must have a direct conversation with the caller, or have the caller as a
// contact. A new call for the same conversation replaces the list of watched users on the server.
func (c *Client) WatchPresence(ctx context.Context, conv chat.ConvID, users ...chat.UserID) iter.Seq2[Presence, error] {
	return func(yield func(Presence, error) bool) {
		s := &screen{
			conv: conv, users: slices.Clone(users), wake: wake.New(),
			states: make(map[chat.UserID]wire.Presence), typing: make(map[chat.UserID]struct{}),
		}
		c.mu.Lock()
		c.screens[s] = struct{}{}
		c.mu.Unlock()
		defer c.lookAway(s)
		for {
			c.mu.Lock()
			s.lost = false
			c.mu.Unlock()
			r, err := c.do(ctx, &wire.WatchRequest{Header: in(conv), Users: append([]chat.UserID{}, users...), DoNotDisturb: true})
			if ctx.Err() != nil || !yield(Presence{Users: r.Presence.Users}, err) || err != nil {
				return
			}
			var again <-chan time.Time
			if r.Presence.TTLMS > 0 {
				again = time.After(time.Duration(r.Presence.TTLMS) * time.Millisecond)
			}
			if !c.watchScreen(ctx, s, again, yield) {
				return
			}
		}
	}
}

// watchScreen yields the presence updates that the server pushes, until the users' presence states must be requested
// again. It returns false if the watch has ended.
func (c *Client) watchScreen(ctx context.Context, s *screen, again <-chan time.Time, yield func(Presence, error) bool) bool {
	for {
		select {
		case <-ctx.Done():
			return false
		case <-again:
			return true
		case <-s.wake:
		}
		c.mu.Lock()
		p := Presence{Users: slices.Collect(maps.Values(s.states)), Typing: slices.Collect(maps.Keys(s.typing))}
		clear(s.states)
		clear(s.typing)
		lost := s.lost
		c.mu.Unlock()
		if len(p.Users)+len(p.Typing) > 0 && !yield(p, nil) {
			return false
		}
		if lost {
			return true
		}
	}
}

// lookAway stops watching the presence of a conversation's members. It also cancels the presence watch on the node,
// unless this client has another watch for the same conversation.
func (c *Client) lookAway(s *screen) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.screens, s)
	for other := range c.screens {
		if other.conv == s.conv {
			return
		}
	}
	if c.failed == nil && c.conn != nil {
		c.startCall(&call{op: "watch", once: true, req: &wire.WatchRequest{Header: in(s.conv)}})
	}
}

// onPresence handles a presence or typing frame pushed by the node.
func (c *Client) onPresence(r *wire.Reply) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for s := range c.screens {
		switch {
		case r.Type == wire.Typing && (r.Conv == s.conv || s.conv == "" && slices.Contains(s.users, r.User)):
			s.typing[r.User] = struct{}{}
			s.wake.Notify()
		case r.Type == wire.PresenceType:
			for _, u := range r.Presence.Users {
				if slices.Contains(s.users, u.User) {
					s.states[u.User] = u
					s.wake.Notify()
				}
			}
		}
	}
}

// screensLost tells all running [Client.WatchPresence] calls that the connection was lost. The caller must hold c.mu.
func (c *Client) screensLost() {
	for s := range c.screens {
		s.lost = true
		s.wake.Notify()
	}
}

// SetPresence sets this device's presence to online, idle, offline or invisible. The state is kept across
// reconnects. While it is offline or invisible, other users receive no typing indicators or read receipts from
// this device.
func (c *Client) SetPresence(ctx context.Context, state wire.PresenceState) error {
	c.mu.Lock()
	c.state = state
	c.mu.Unlock()
	_, err := c.do(ctx, &wire.PresenceRequest{State: state})
	return err
}

// sayState resends this device's presence state on a new connection. The caller must hold c.mu.
func (c *Client) sayState() {
	if c.state != wire.StateUnknown {
		waiting := c.callWait // send the presence state first: a read receipt sent before the state "invisible" would reveal that the user is online
		c.callWait = nil
		c.startCall(&call{op: "presence", once: true, req: &wire.PresenceRequest{State: c.state}})
		c.callWait = append(c.callWait, waiting...)
	}
}

// Typing sends a typing indicator to the other members of conv. Call it on every keystroke; it sends at most one
// indicator per [TypingEvery]. It does nothing while the client is disconnected.
func (c *Client) Typing(conv chat.ConvID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if now := time.Now(); c.conn != nil && c.failed == nil && (c.typed.conv != conv || now.Sub(c.typed.at) >= TypingEvery) {
		c.typed.conv, c.typed.at = conv, now
		c.startCall(&call{op: "typing", once: true, req: &wire.TypingRequest{Header: in(conv)}})
	}
}
