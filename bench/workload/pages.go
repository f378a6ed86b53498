package workload

import (
	"context"
	"fmt"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/wire"
)

func wholeList() client.FeedQuery { return client.FeedQuery{Limit: wire.FeedRowsMax} }

// CheckPages requires that pages of every size add up to the same conversation list. Nobody may write in the meantime.
func (l *Workload) CheckPages(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, l.cfg.Liveness)
	defer cancel()
	want, err := l.listPages(ctx, wholeList())
	for limit := 1; limit <= len(want) && err == nil; limit++ {
		var got []chat.ConvID
		if got, err = l.listPages(ctx, client.FeedQuery{Limit: limit}); err == nil && !slices.Equal(got, want) {
			err = fmt.Errorf("pages of %d rows list %v instead of %v", limit, got, want)
		}
	}
	return err
}

func (l *Workload) listPages(ctx context.Context, q client.FeedQuery) (all []chat.ConvID, _ error) {
	for {
		var page wire.Feed
		err := launch.Until(ctx, "a complete page of a list", func() (err error) {
			if page, err = l.owner.Feed(ctx, q); err == nil && page.Partial {
				return errPartial
			}
			return err
		})
		for i := range page.Rows {
			all = append(all, page.Rows[i].Conv)
		}
		if q.Before = page.Before; err != nil || q.Before == "" {
			return all, err
		}
	}
}
