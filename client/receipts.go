package client

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

// SubscribeReceiptsFunc is like [Client.SubscribeFunc], but also calls receipts with the other members' read and delivery positions: first
// all of them, and then the changes. It follows the same rules as handler. Conversations with more than 100 members have no receipts.
func (c *Client) SubscribeReceiptsFunc(conv chat.ConvID, from chat.Seq, handler func([]chat.Entry), receipts func([]wire.MemberMark)) (*Subscription, error) {
	return c.subscribe(&Subscription{conv: conv, next: from, handler: handler, receipts: receipts})
}

// onMarks delivers pushed receipts to their subscription.
func (c *Client) onMarks(r *wire.Reply) {
	c.mu.Lock()
	s := c.subs[r.Conv]
	wanted := s != nil && s.state == subOpen && s.receipts != nil
	c.mu.Unlock()
	if wanted {
		s.receipts(r.Marks)
	}
}
