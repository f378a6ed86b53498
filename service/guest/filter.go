package guest

import (
	"context"
	"slices"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

// Filter removes what a guest may not see from the response to a feed or keys request, each of which concerns many conversations.
func Filter(ctx context.Context, s Store, who *auth.Principal, rep *wire.Reply) error {
	if !who.Guest {
		return nil
	}
	rep.Feed.Pages = slices.DeleteFunc(rep.Feed.Pages, func(p wire.FeedPage) bool { // a former member can read a public channel
		return !slices.ContainsFunc(rep.Feed.Rows, func(row wire.FeedRow) bool { return row.Conv == p.Conv && row.Role != chat.NoRole })
	})
	var owners []chat.UserID
	for _, log := range rep.Logs {
		if owner := chat.KeyLogUser(log.Conv); owner != "" {
			owners = append(owners, owner)
		}
	}
	owners, err := Visible(ctx, s, who, owners)
	for i, log := range rep.Logs {
		if !chat.IsPrivate(log.Conv) && !slices.Contains(owners, chat.KeyLogUser(log.Conv)) {
			rep.Logs[i] = wire.KeyLog{Conv: log.Conv, Code: chat.NotFound}
		}
	}
	return err
}
