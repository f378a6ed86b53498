package mover

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/fsm/move"
	"github.com/chatnode/chatnode/internal/tuning/cputime"
	"github.com/chatnode/chatnode/shard"
)

// BenchmarkPause moves a group's slots there and back, and reports what the machines add to the pause: the time from the freeze
// to the switch, without Raft. It also reports the rate of the whole move, with one replica of each group.
func BenchmarkPause(b *testing.B) {
	for _, tt := range []struct{ convs, members, messages int }{{1, 1, 100_000}, {1000, 50, 0}, {10_000, 1, 0}} {
		b.Run(fmt.Sprintf("conversations=%d,members=%d,messages=%d", tt.convs, tt.members+1, tt.messages), func(b *testing.B) {
			w := newWorld(b, 1)
			from, to := shard.GroupID(1), shard.GroupID(2)
			w.groups[from].stale, w.groups[to].stale = nil, nil
			var members []chat.Change
			for i := range tt.members {
				members = append(members, chat.Change{User: chat.UserID(fmt.Sprint("u", i)), Role: chat.Writer})
			}
			var id chat.ConvID
			for i, made := 0, 0; made < tt.convs; i++ {
				if id = chat.ConvID(fmt.Sprint("c", i)); w.current().GroupOfKey(string(id)) == from {
					w.check(w.apply(w.groups[from], fsmtest.Group(id, "ann", w.id(), members...))[0].Err("create"))
					made++
				}
			}
			for i := range tt.messages {
				w.apply(w.groups[from], fsmtest.Send(id, "ann", fsmtest.ID(w.gen.Now, uint64(i)), fmt.Sprintf("%0100d", i)))
			}
			var frozen time.Time
			var paused time.Duration
			w.onPropose = func(_ context.Context, g shard.GroupID, c fsm.Command) (fsm.Result, error) {
				if a, ok := c.(move.Advance); ok && a.To == fsm.Frozen {
					frozen = time.Now()
				} else if c.Tag() == fsm.TagSwitchMove {
					paused += time.Since(frozen)
				}
				return w.apply(w.groups[g], c)[0], nil
			}
			cfg, slots := DefaultConfig(), w.current().SlotsOf(from)
			cfg.BytesPerSecond = 0
			var moved int64
			began := cputime.Used()
			for b.Loop() {
				w.operate(meta.BeginMove{From: from, To: to, Slots: slots})
				j := w.mover(cfg).newJob(w.current().Moves[0], from)
				w.check(j.carry(b.Context()))
				moved += j.status.Bytes
				from, to = to, from
			}
			b.ReportMetric(paused.Seconds()*1000/float64(b.N), "pause-ms/op")
			b.ReportMetric(float64(moved)/1e6/(cputime.Used()-began).Seconds(), "MB/CPU-s")
		})
	}
}
