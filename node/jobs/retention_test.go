package jobs

import (
	"bytes"
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/shard"
)

// TestTrimInTurns deletes a long conversation and a short one, in two groups: the short one does
// not wait until the long one is done.
func TestTrimInTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		logs := map[shard.GroupID]*fsmtest.Log{}
		for g, messages := range map[shard.GroupID]uint64{1: 3*conv.TrimMax - 10, 2: 5} {
			l := &fsmtest.Log{Machine: fsm.New(uint32(g), conv.New()), Store: fsmtest.NewStore()}
			l.Must(t, fsmtest.Epoch, fsm.RaiseLevel{To: fsm.LevelMax})
			l.Must(t, fsmtest.Epoch, fsmtest.Group("g", "ann", fsmtest.ID(fsmtest.Epoch, 0)))
			for i := range messages {
				l.Must(t, fsmtest.Epoch, fsmtest.Send("g", "ann", fsmtest.ID(fsmtest.Epoch, i+1), "hello"))
			}
			l.Must(t, fsmtest.Epoch, conv.Delete{Conv: "g", Actor: "ann", Device: "phone", ClientID: fsmtest.ID(fsmtest.Epoch, messages+1)})
			logs[g] = l
		}
		var trimmed []shard.GroupID
		trim := Retention{EraseWithin: time.Hour, Host: hostOf(t, logs, func(g shard.GroupID, _ fsm.Command) error {
			trimmed = append(trimmed, g)
			return nil
		})}
		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
		defer cancel()
		trim.Run(ctx)
		if want := []shard.GroupID{1, 2, 1, 1}; !slices.Equal(trimmed, want) {
			t.Errorf("the groups got commands in the order %v, want %v", trimmed, want)
		}
		for g, l := range logs {
			if left, err := rows.Deleted(l.Store, uint32(g), 1); err != nil || len(left) > 0 {
				t.Errorf("group %d has texts of %v still: %v", g, left, err)
			}
		}
	})
}

// unreadable is a view in which all rows of one conversation are corrupt.
type unreadable struct {
	fsm.View
	conv chat.ConvID
}

func (v unreadable) Get(key []byte) ([]byte, bool, error) {
	if prefix := rows.PrefixOf(1, v.conv); bytes.HasPrefix(key, prefix[:]) {
		return nil, false, chat.E("read", chat.Corrupt, "", nil)
	}
	return v.View.Get(key)
}

func TestFailingConversationDoesNotBlockRetention(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := &fsmtest.Log{Machine: fsm.New(1, conv.New()), Store: fsmtest.NewStore()}
		l.Must(t, fsmtest.Epoch, fsm.RaiseLevel{To: fsm.LevelMax})
		for i, id := range []chat.ConvID{"1-unreadable", "2-rejected", "3-healthy"} { // in the order in which the job finds them
			l.Must(t, fsmtest.Epoch, fsmtest.Group(id, "ann", fsmtest.ID(fsmtest.Epoch, uint64(2*i))))
			l.Must(t, fsmtest.Epoch, conv.Delete{Conv: id, Actor: "ann", Device: "phone", ClientID: fsmtest.ID(fsmtest.Epoch, uint64(2*i+1))})
		}
		host := hostOf(t, map[shard.GroupID]*fsmtest.Log{1: l}, func(_ shard.GroupID, c fsm.Command) error {
			if bytes.Contains(fsm.Encode(nil, c), []byte("2-rejected")) {
				return chat.E("propose", chat.Internal, "", nil)
			}
			return nil
		})
		host.View = func(shard.GroupID) (fsm.View, error) { return unreadable{view{l.Store}, "1-unreadable"}, nil }
		var failed []string
		host.Failed = func(job string) { failed = append(failed, job) }
		ctx, cancel := context.WithTimeout(t.Context(), retentionIntervalMax+10*time.Second)
		defer cancel()
		Retention{Host: host, EraseWithin: time.Hour}.Run(ctx)
		if left, err := rows.Deleted(l.Store, 1, 10); err != nil || !slices.Equal(left, []chat.ConvID{"1-unreadable", "2-rejected"}) {
			t.Errorf("conversations that still have messages = %v, %v, want only the failing ones", left, err)
		}
		if want := []string{"retention", "retention"}; !slices.Equal(failed, want) { // the second step finds nothing else to do
			t.Errorf("counted failures = %v, want %v", failed, want)
		}
	})
}
