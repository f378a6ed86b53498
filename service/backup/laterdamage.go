package backup

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard"
)

// This file lets [Deletions] go on if the latest state of a Raft group is damaged.

func reappearsText(g shard.GroupID, after time.Time, why error) string {
	return fmt.Sprintf("in Raft group %d, data that was deleted and access that was revoked after %s will reappear, because %v", g, FormatTime(after), why)
}

// latestIntact returns a restore point with the latest undamaged state of Raft group g, whose latest state is damaged. It returns nil if no
// such state is later than the restored one: comparing with an earlier state would bring back replaced passwords and secrets.
func (r *repeating) latestIntact(ctx context.Context, g shard.GroupID) (*Point, error) {
	s, err := r.newest.Salvage(ctx, g, WholeChains)
	if err != nil {
		return nil, cannotCompare(err)
	}
	var best Piece
	if len(s.Pieces) > 0 {
		best = s.Pieces[0]
	}
	restoredUntil := r.restored.untilOf(g)
	warned := best.Last >= r.newest.groups[g-1].index // see [Deletions.Warnings]
	if !best.Complete && !warned {
		text := reappearsText(g, latest(best.Until, restoredUntil), errors.New(strings.Join(s.Causes, "; ")))
		if !r.AcceptLoss {
			return nil, chat.Plain(opRead, chat.Corrupt, text+": put back an intact copy and run the command again, or add --accept-loss", nil)
		}
		r.note(text)
	}
	if !best.Complete && !best.Until.After(restoredUntil) {
		return nil, nil
	}
	return r.newest.Through(ctx, g, best.Detour)
}
