package client

import (
	"context"
	"net/url"
	"strconv"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

// ChannelQuery holds the parameters of [Client.Channels].
type ChannelQuery struct {
	Text  string // words that the title or topic must contain, ignoring case and accents; empty matches all channels
	Page  string // the field Next of the previous page; empty for the first page
	Limit int    // maximum results, up to 100; 0 means 30

	Archived bool // list the archived channels instead of the active ones
}

// Channels returns a page of the channel directory, which lists the public channels that any user can join. To preview a
// channel, read it like any other conversation.
func (c *Client) Channels(ctx context.Context, q ChannelQuery) (page chat.ChannelPage, err error) {
	query := url.Values{"q": {q.Text}, "page": {q.Page}}
	if q.Archived {
		query.Set("archived", "true")
	}
	if q.Limit != 0 {
		query.Set("limit", strconv.Itoa(q.Limit))
	}
	err = c.getPeople(ctx, "channels", "/v1/channels?"+query.Encode(), &page)
	return page, err
}

// Join joins a channel of the channel directory. It fails with [chat.AlreadyMember] if the caller is a member.
func (c *Client) Join(ctx context.Context, conv chat.ConvID) (chat.Ack, error) {
	return c.act(ctx, &wire.AcceptRequest{Header: in(conv), Listed: true})
}
