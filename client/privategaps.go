package client

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

const (
	clockSlack        = 10 * time.Minute // tolerated difference between the nodes' clocks and the client's estimate
	retentionPagesMax = 10               // history pages searched for a change of the retention period
)

// gapless verifies that the server omitted no entries of a private conversation. A gap is allowed only if the user
// was not a member at the time, or the entries have expired. The parameter `before` is the preceding entry, or nil.
func (c *Client) gapless(ctx context.Context, conv chat.ConvID, before *chat.Entry, entries []chat.Entry) error {
	for i := range entries {
		e := &entries[i]
		if before != nil && e.Seq != before.Seq+1 && !c.endsStay(before) {
			switch expired, err := c.expiredBetween(ctx, conv, before, e.Seq); {
			case err != nil:
				return err
			case !expired:
				return fault(opOpen, chat.Corrupt, fmt.Sprintf("history verification failed: the server omitted entries between seq %d and %d", before.Seq, e.Seq), nil)
			}
		}
		before = e
	}
	return nil
}

// endsStay reports whether e removed the user from the conversation. Retention never hides such an entry from
// that user.
func (c *Client) endsStay(e *chat.Entry) bool {
	return e.Type == chat.MemberRemoved && slices.Contains(usersOf(e.Body.Changes), c.Welcome().User)
}

// expiredBetween reports whether message retention explains a gap. Two conditions must hold. First, all earlier
// entries are gone too. Second, the missing entries are older than the retention period, or the period was changed
// after they were written. The retention setting is not signed, but it is visible to the members.
func (c *Client) expiredBetween(ctx context.Context, conv chat.ConvID, before *chat.Entry, next chat.Seq) (bool, error) {
	if next <= before.Seq {
		return false, nil
	}
	older, err := c.history(ctx, Query{Conv: conv, Page: wire.Before, At: next, Limit: 1})
	if err != nil || len(older.Entries) > 0 && !c.endsStay(&older.Entries[0]) {
		return false, err
	}
	r, err := c.do(ctx, &wire.InfoRequest{Header: in(conv)})
	switch {
	case chat.CodeOf(err) == chat.NotFound: // a former member cannot read the settings
		return true, nil
	case err != nil:
		return false, err
	case r.Info.RetentionMS > 0 && before.TimeMS+r.Info.RetentionMS <= c.nowMS()+clockSlack.Milliseconds():
		return true, nil
	}
	return c.retentionChanged(ctx, conv, next)
}

// retentionChanged reports whether an entry at or after the sequence number `from` changed the retention period. It
// also returns true if there are too many entries to search.
func (c *Client) retentionChanged(ctx context.Context, conv chat.ConvID, from chat.Seq) (bool, error) {
	q := Query{Conv: conv, Page: wire.After, At: from - 1}
	for range retentionPagesMax {
		page, err := c.history(ctx, q)
		if err != nil {
			return false, err
		}
		for i := range page.Entries {
			if ch, ok := ChangesOf(&page.Entries[i]); ok && ch.RetentionMS != nil {
				return true, nil
			}
			q.At = page.Entries[i].Seq
		}
		if !page.More || len(page.Entries) == 0 {
			return false, nil
		}
	}
	return true, nil
}
