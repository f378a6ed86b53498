package client

import (
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

func TestSlowWatcherGetsTheNewTitle(t *testing.T) {
	w := &feedWatch{rows: make(map[chat.ConvID]wire.FeedRow)}
	c := &Client{feeds: map[*feedWatch]struct{}{w: {}}}
	c.onFeed(&wire.Feed{Rows: []wire.FeedRow{{Conv: "tea", Version: 1, Kind: chat.Group, Title: "Green", Data: `{"a":1}`}}})
	c.onFeed(&wire.Feed{Rows: []wire.FeedRow{{Conv: "tea", Version: 2, Unread: 1}}})
	if got := w.rows["tea"]; got.Title != "Green" || got.Data == "" || got.Unread != 1 {
		t.Errorf("row = %+v, want the title, the data and the count", got)
	}
}
