package erasure

import (
	"cmp"
	"context"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
)

// EachPage calls fn for each page of a Raft group's response to q. A failure of fn does not keep it from the other pages.
func EachPage(ctx context.Context, from router.GroupReader, g shard.GroupID, q reads.ErasureQuery, fn func(*reads.Erasure) error) (failed error) {
	for {
		page, err := router.AskGroup(ctx, from, g, q, requestWait)
		if err != nil {
			return err
		}
		failed = cmp.Or(failed, fn(&page))
		q.After, q.Indexed = page.Next, page.Indexed
		if q.After == "" {
			return failed
		}
	}
}

// EachReport calls fn for each report in a conversation that has not been deleted, until fn fails.
func EachReport(ctx context.Context, from router.Reader, id chat.ConvID, fn func(*chat.Entry, *chat.Report) error) error {
	for q := (reads.Query{Conv: id, All: true, Mode: reads.After, Limit: chat.PageEntriesMax}); ; {
		page, err := router.Ask(ctx, from, q)
		if err != nil || len(page.Entries) == 0 {
			return err
		}
		for i := range page.Entries {
			e := &page.Entries[i]
			if report, ok := e.Report(); ok {
				if err := fn(e, &report); err != nil {
					return err
				}
			}
			q.Seq = e.Seq
		}
	}
}
