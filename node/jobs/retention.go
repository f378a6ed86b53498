package jobs

import (
	"context"
	"log/slog"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
)

// Retention takes texts away that their conversations do not keep any longer, and those of
// conversations that were deleted, in the groups that this node leads.
type Retention struct {
	Every   time.Duration // how late it may be
	Level   func() fsm.Level
	Led     func() []shard.GroupID
	View    func(g shard.GroupID) (View, error)
	Propose func(g shard.GroupID, cmd []byte, done func(fsm.Result, error))
	Logger  *slog.Logger
}

// trimListMax is how many conversations are looked at in one view.
const trimListMax = 1000

// Run works until ctx ends.
func (t *Retention) Run(ctx context.Context) {
	look := time.NewTicker(t.Every)
	defer look.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-look.C:
		}
		if t.Level() >= fsm.Level2 {
			t.round(ctx)
		}
	}
}

// round trims the groups for as long as there is something to trim, up to the time of the next look.
// Each conversation gets one command at a time, so that none waits for another with a long history.
func (t *Retention) round(ctx context.Context) {
	groups := t.Led()
	for begun := mono.Now(); len(groups) > 0 && mono.Since(begun) < t.Every; {
		groups = slices.DeleteFunc(groups, func(g shard.GroupID) bool {
			if g == shard.Meta {
				return true
			}
			more, err := t.group(ctx, g)
			if err != nil && ctx.Err() == nil {
				t.Logger.Info("failed to delete messages past their retention period; will retry", "group", g, "err", err)
			}
			return !more
		})
		if !mono.Sleep(ctx, pause) { // other commands come first
			return
		}
	}
}

// group gives the conversations of a group the commands that they need now. more is false when they
// need none, or one has failed.
func (t *Retention) group(ctx context.Context, g shard.GroupID) (more bool, err error) {
	for after, last := chat.ConvID(""), false; !last; {
		var due []conv.Trim
		if due, after, last, err = t.due(g, after); err != nil {
			return false, err
		}
		for _, c := range due {
			if err := proposeUnlessMoved(ctx, t.Propose, g, c); err != nil {
				return false, err
			}
		}
		more = more || len(due) > 0
	}
	return more, nil
}

// due reads what the next conversations need, and goes on with those that were deleted at the end.
func (t *Retention) due(g shard.GroupID, after chat.ConvID) (due []conv.Trim, next chat.ConvID, last bool, err error) {
	v, err := t.View(g)
	if err != nil {
		return nil, "", false, err
	}
	defer v.Close() //nolint:errcheck // a view holds nothing that could be lost
	list, err := rows.Retained(v, uint32(g), after, trimListMax)
	if err != nil {
		return nil, "", false, err
	}
	if last = len(list) < trimListMax; !last {
		next = list[len(list)-1]
	} else {
		deleted, err := rows.Deleted(v, uint32(g), trimListMax)
		if err != nil {
			return nil, "", false, err
		}
		list = append(list, deleted...)
	}
	for _, id := range list {
		c, ok, err := conv.Due(v, uint32(g), id, time.Now().UnixMilli())
		if err != nil {
			return nil, "", false, err
		}
		if ok {
			due = append(due, c)
		}
	}
	return due, next, last, nil
}
