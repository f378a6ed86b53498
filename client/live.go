package client

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

// SubscribeLive is like [Client.Subscribe], but favors the latest entries over completeness. If entries arrive faster
// than the client can receive them, the server skips some. A jump in Seq shows where entries were skipped; use
// [Client.History] to fetch the skipped entries.
func (c *Client) SubscribeLive(conv chat.ConvID, from chat.Seq) (*Subscription, error) {
	return c.subscribe(&Subscription{conv: conv, next: from, live: true})
}

// SubscribeLiveFunc is like [Client.SubscribeLive], but delivers the entries to handler, as [Client.SubscribeFunc]
// does. If the function `skipped` is not nil, it is called with each inclusive range of skipped entries. The calls to
// both functions are made in sequence number order.
func (c *Client) SubscribeLiveFunc(conv chat.ConvID, from chat.Seq, handler func([]chat.Entry), skipped func(from, to chat.Seq)) (*Subscription, error) {
	return c.subscribe(&Subscription{conv: conv, next: from, live: true, handler: handler, skipped: skipped})
}

// onSkip handles a skip frame of a live subscription. Like an entry, the skipped range must directly follow what
// was already delivered.
func (c *Client) onSkip(r *wire.Reply) {
	c.mu.Lock()
	s := c.subs[r.Conv]
	if s == nil || s.state != subOpen || r.To < s.next {
		c.mu.Unlock()
		return
	}
	if r.From > s.next && s.started {
		c.stats.Gaps++
		c.stats.Resubs++
		s.openLocked()
		c.mu.Unlock()
		return
	}
	from := max(r.From, s.next)
	s.next, s.head, s.started = r.To+1, max(s.head, r.To), true
	s.reachUnseen()
	c.mu.Unlock()
	if s.skipped != nil {
		s.skipped(from, r.To)
	}
}
