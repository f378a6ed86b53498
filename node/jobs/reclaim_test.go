package jobs

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/conv/verify"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/shard"
)

// TestReclaim deletes conversations at every feature level. Each needs one command, despite a restart and a conversation that fails.
func TestReclaim(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const now, perLevel, head = fsmtest.Epoch, 5, 34
		l := &fsmtest.Log{Machine: fsm.New(1, conv.New()), Store: fsmtest.NewStore()}
		for level := fsm.Level2; level <= fsm.Level5; level++ {
			l.Must(t, now, fsm.RaiseLevel{To: level})
			for i := range reclaimPageSize / 2 {
				id := chat.ConvID(fmt.Sprintf("g%d-%d", level, i))
				l.Must(t, now, fsmtest.Group(id, "ann", fsmtest.ID(now, 1)))
				if i >= perLevel {
					continue
				}
				for seq := uint64(2); seq < head; seq++ {
					l.Must(t, now, fsmtest.Send(id, "ann", fsmtest.ID(now, seq), "hello"))
				}
				l.Must(t, now, conv.Delete{Conv: id, Actor: "ann", Device: "phone", ClientID: fsmtest.ID(now, head)})
				l.Must(t, now, conv.Trim{Conv: id, UpTo: head})
			}
		}
		l.Must(t, now, fsm.RaiseLevel{To: fsm.LevelServed})
		proposed, applied := 0, 0
		host := hostOf(t, map[shard.GroupID]*fsmtest.Log{1: l}, func(_ shard.GroupID, c fsm.Command) error {
			if proposed++; proposed == 1 || c == (conv.Reclaim{Conv: "g5-0"}) {
				return chat.E("propose", chat.Unavailable, "", nil)
			}
			applied++
			return nil
		})
		for range 2 {
			ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
			Reclaim{Host: host, EraseWithin: time.Hour}.Run(ctx)
			cancel()
			if left, err := rows.Reclaiming(l.Store, 1, "", 2); err != nil || !slices.Equal(left, []chat.ConvID{"g5-0"}) || applied != 4*perLevel-1 {
				t.Errorf("after %d commands, the queue is %v, %v; want %d commands and only g5-0", applied, left, err, 4*perLevel-1)
			}
		}
		if _, err := verify.Group(l.Store, 1); err != nil {
			t.Error(err)
		}
	})
}
