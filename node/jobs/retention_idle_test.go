package jobs

import (
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/internal/testkit/clockstep"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/leaderjob"
	"github.com/chatnode/chatnode/shard/store/storetest"
)

const oneRound = retentionIntervalMax + time.Second

// retaining is a replica on which [Retention] runs in virtual time.
type retaining struct {
	*storetest.Replica
	t                *testing.T
	clock            *clustertime.Clock
	ids              uint64
	follows, rejects atomic.Bool
}

func newRetaining(t *testing.T) *retaining {
	t.Helper()
	r := &retaining{Replica: storetest.NewReplica(t, 1, conv.New()), t: t, clock: clockstep.New()}
	r.do(fsm.RaiseLevel{To: fsm.LevelMax})
	host := leaderjob.Host{
		Level: func() fsm.Level { return fsm.LevelMax }, Logger: slog.New(slog.DiscardHandler), Clock: r.clock,
		View: func(shard.GroupID) (fsm.View, error) { return r.View(), nil },
		Led: func() []shard.GroupID {
			if r.follows.Load() {
				return nil
			}
			return []shard.GroupID{1}
		},
		Propose: func(_ shard.GroupID, cmd []byte, done func(fsm.Result, error)) {
			if c, err := conv.Decode(cmd); err == nil && !r.rejects.Load() {
				done(r.Apply(r.clock.Now().UnixMilli(), c))
				return
			}
			done(fsm.Result{}, errors.New("rejected"))
		},
	}
	var running sync.WaitGroup
	running.Go(func() { Retention{Host: host, EraseWithin: time.Hour}.Run(t.Context()) })
	t.Cleanup(running.Wait)
	return r
}

func (r *retaining) do(c fsm.Command) { r.Must(r.clock.Now().UnixMilli(), c) }

func (r *retaining) id() chat.ClientID {
	r.ids++
	return fsmtest.IDv4(r.ids)
}

func (r *retaining) keep(id chat.ConvID, d time.Duration) {
	settings := chat.Settings{RetentionMS: d.Milliseconds()}
	r.do(conv.Alter{Conv: id, Actor: "ann", Device: "phone", ClientID: r.id(), Fields: chat.AlterRetention, Settings: settings})
}

// create adds a conversation with two entries.
func (r *retaining) create(id chat.ConvID, keep time.Duration) {
	r.do(fsmtest.Group(id, "ann", r.id()))
	r.keep(id, keep)
}

// wantAfter waits, and then checks how many entries of the conversation "g" have expired.
func (r *retaining) wantAfter(d time.Duration, want chat.Seq) {
	r.t.Helper()
	time.Sleep(d)
	v := r.View()
	defer v.Close()
	if row, err := rows.ConvAt(v, new(rows.PrefixOf(1, "g"))); err != nil || row.Trimmed.Seq != want {
		r.t.Errorf("%d entries have expired, want %d (error: %v)", row.Trimmed.Seq, want, err)
	}
}

func TestRetentionSkipsInactiveConversations(t *testing.T) {
	reads := func(inactive int) (n int64) {
		synctest.Test(t, func(t *testing.T) {
			r := newRetaining(t)
			r.create("g", time.Minute)
			for i := range inactive { // these have expired already, expire today, and expire much later
				r.create(chat.ConvID(fmt.Sprint("c", i)), []time.Duration{time.Second, 5 * time.Hour, 1000 * time.Hour}[i%3])
			}
			time.Sleep(2*time.Hour + 10*time.Second)
			r.Reads.Store(0)
			r.do(fsmtest.Send("g", "ann", r.id(), "hello"))
			r.wantAfter(time.Minute+oneRound, 3)
			n = r.Reads.Load()
		})
		return n
	}
	if few, many := reads(10), reads(100); few != many {
		t.Errorf("%d rows were read with 10 inactive conversations, and %d with 100", few, many)
	}
}

func TestRetentionIsPunctual(t *testing.T) {
	for name, run := range map[string]func(r *retaining){
		"beyond the agenda": func(r *retaining) {
			r.create("g", 25*time.Hour)
			r.wantAfter(25*time.Hour-time.Second, 0)
			r.wantAfter(oneRound, 2)
		},
		"lengthened and shortened": func(r *retaining) {
			r.create("g", time.Minute)
			r.wantAfter(oneRound, 0)
			r.keep("g", 1000*time.Hour)
			r.wantAfter(time.Hour, 0)
			r.keep("g", time.Minute)
			r.wantAfter(oneRound, 3)
			r.wantAfter(time.Minute, 4)
		},
		"changed under another leader": func(r *retaining) {
			r.follows.Store(true)
			r.create("g", time.Minute)
			r.wantAfter(time.Hour, 0)
			r.follows.Store(false)
			r.wantAfter(oneRound, 2)
		},
		"after a failure": func(r *retaining) {
			r.rejects.Store(true)
			r.create("g", time.Minute)
			r.wantAfter(time.Hour, 0)
			r.rejects.Store(false)
			r.wantAfter(oneRound, 2)
		},
		"after a clock correction": func(r *retaining) {
			correct := clockstep.Ahead(r.clock, 1000*time.Hour)
			r.create("g", time.Hour)
			r.wantAfter(oneRound, 0)
			correct()
			r.wantAfter(time.Hour-time.Second, 0)
			r.wantAfter(2*oneRound, 2)
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := newRetaining(t)
				time.Sleep(oneRound) // the first round is a full scan
				run(r)
			})
		})
	}
}
