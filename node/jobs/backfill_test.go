package jobs

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/leaderjob"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

type view struct{ fsm.Reader }

func (view) Close() error { return nil }

// hostOf returns the host of a node that leads the given Raft groups. It passes each command to before, which may reject it.
func hostOf(t *testing.T, logs map[shard.GroupID]*fsmtest.Log, before func(shard.GroupID, fsm.Command) error) leaderjob.Host {
	t.Helper()
	return leaderjob.Host{
		Level: func() fsm.Level { return fsm.LevelMax }, Logger: slog.New(slog.DiscardHandler),
		Led:  func() []shard.GroupID { return append(slices.Sorted(maps.Keys(logs)), shard.Meta) },
		View: func(g shard.GroupID) (fsm.View, error) { return view{logs[g].Store}, nil },
		Propose: func(g shard.GroupID, cmd []byte, done func(fsm.Result, error)) {
			c, err := conv.Decode(cmd)
			if err != nil {
				t.Error(err)
			}
			if err := before(g, c); err != nil {
				done(fsm.Result{}, err)
				return
			}
			res, err := logs[g].Apply(fsmtest.Epoch, c)
			done(res[0], err)
		},
	}
}

// TestBackfill checks that the job completes a Raft group of feature level 1, retries after a failure, and stops when it is done.
func TestBackfill(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const group, convs = 1, 400
		l := fsmtest.Log{Machine: fsm.New(group, conv.New()), Store: fsmtest.NewStore()}
		for i := range uint64(convs) {
			l.Must(t, fsmtest.Epoch, fsmtest.Group(chat.ConvID(fmt.Sprint("g", i)), "ann", fsmtest.ID(fsmtest.Epoch, i)))
		}
		l.Must(t, fsmtest.Epoch, fsmtest.Change("g0", "ann", fsmtest.ID(fsmtest.Epoch, convs), chat.Writer, "bob"))
		l.Must(t, fsmtest.Epoch, fsmtest.Change("g0", "ann", fsmtest.ID(fsmtest.Epoch, convs+1), chat.NoRole, "bob"))
		proposed, failures, reserved := 0, 0, map[chat.UserID]int{}
		b := Backfill{
			Host: hostOf(t, map[shard.GroupID]*fsmtest.Log{group: &l}, func(shard.GroupID, fsm.Command) error { proposed++; return nil }),
			ReserveName: func(u chat.UserID, done func(error)) {
				if reserved[u]++; reserved[u] == 1 {
					done(chat.E("reserve", chat.Busy, "the user's Raft group is overloaded", nil))
					return
				}
				done(nil)
			},
		}
		b.Host.Failed = func(string) { failures++ }
		run := func() {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			b.Run(ctx)
		}
		l.Must(t, fsmtest.Epoch, fsm.RaiseLevel{To: fsm.LevelMax})
		run()
		if has, err := rows.HasFeeds(l.Store, group); !has || err != nil {
			t.Errorf("the group has feeds after %d commands: %v, %v", proposed, has, err)
		}
		if reserved["ann"] < 2 || reserved["bob"] < 2 || failures == 0 {
			t.Errorf("reservations = %v with %d failures, want retries for ann and for the former member bob", reserved, failures)
		}
		before := proposed
		run()
		if proposed != before || before < 2 {
			t.Errorf("%d commands, and %d more after the backfill was complete", before, proposed-before)
		}
	})
}
