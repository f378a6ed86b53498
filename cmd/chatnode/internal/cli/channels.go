package cli

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/ops/humanize"
)

// AllChannels reads every page of a search of the channel directory. It fails instead of returning an incomplete list.
func AllChannels(read func(page string) (chat.ChannelPage, error)) ([]chat.ListedChannel, error) {
	all := []chat.ListedChannel{}
	for cursor := ""; ; {
		page, err := read(cursor)
		if err != nil {
			return nil, err
		}
		if page.Partial {
			return nil, humanize.New("channels", chat.Unavailable, "part of the cluster is unavailable, so the list would be incomplete: try again later", nil)
		}
		all = append(all, page.Channels...)
		if cursor = page.Next; cursor == "" {
			return all, nil
		}
	}
}

// YesNo formats a boolean for a table.
func YesNo(b bool) string {
	if b {
		return "yes"
	}
	return "no"
}
