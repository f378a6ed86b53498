package jobs

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/leaderjob"
)

// Retention deletes messages that are past their conversation's retention period, and the messages of deleted
// conversations, in the Raft groups that this node leads.
type Retention struct {
	Host        leaderjob.Host
	EraseWithin time.Duration // the setting storage.erase_within
}

const (
	retentionIntervalMax = 30 * time.Second
	retentionPageSize    = 1000 // conversations that are read from one view of a Raft group
)

// Run enforces retention until ctx is canceled.
func (t Retention) Run(ctx context.Context) {
	t.Host.Run(ctx, leaderjob.Job{Name: "retention", Interval: min(retentionIntervalMax, t.EraseWithin/4), MinLevel: fsm.Level2, Step: t.step})
}

// step proposes at most one command for each conversation that has messages to delete, so that a long history does not delay the
// other conversations. A conversation that fails does not affect the others either: step returns the first failure at the end.
func (t Retention) step(ctx context.Context, g shard.GroupID) (more bool, failed error) {
	record := func(id chat.ConvID, err error) {
		if err != nil {
			failed = cmp.Or(failed, fmt.Errorf("conversation %s: %w", id, err))
		}
	}
	// trim handles the conversations that list returns.
	trim := func(list func(fsm.Reader) ([]chat.ConvID, error)) (ids []chat.ConvID) {
		var due []conv.Trim
		err := t.Host.Read(g, func(r fsm.Reader) (err error) {
			ids, err = list(r)
			for _, id := range ids {
				c, ok, err := conv.DueBy(r, uint32(g), id, clustertime.Expiry().UnixMilli(), clustertime.Now().UnixMilli())
				record(id, err)
				if ok && err == nil {
					due = append(due, c)
				}
			}
			return err
		})
		failed = cmp.Or(failed, err)
		for i := 0; i < len(due) && ctx.Err() == nil; i++ {
			err := t.Host.ApplyUnlessMoved(ctx, g, due[i])
			record(due[i].Conv, err)
			more = more || err == nil
		}
		return ids
	}
	for after := chat.ConvID(""); ctx.Err() == nil; {
		page := trim(func(r fsm.Reader) ([]chat.ConvID, error) {
			return rows.Retained(r, uint32(g), after, retentionPageSize)
		})
		if len(page) < retentionPageSize {
			break
		}
		after = page[len(page)-1]
	}
	trim(func(r fsm.Reader) ([]chat.ConvID, error) { return rows.Deleted(r, uint32(g), retentionPageSize) })
	return more, failed
}
