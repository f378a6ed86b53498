package adminclient

import (
	"context"
	"net/url"

	"github.com/chatnode/chatnode/api"
)

// EmojiNames returns the names of all custom emoji, in order.
func (c *Client) EmojiNames(ctx context.Context) (names []string, _ error) {
	for cursor := ""; ; {
		var page api.EmojiPage
		err := c.Get(ctx, api.EmojiPath+"?page="+url.QueryEscape(cursor), &page)
		for _, e := range page.Emoji {
			names = append(names, e.Name)
		}
		if cursor = page.Next; err != nil || cursor == "" {
			return names, err
		}
	}
}
