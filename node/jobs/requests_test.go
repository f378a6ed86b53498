package jobs

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/testkit/clockstep"
	"github.com/chatnode/chatnode/shard"
)

func TestForgetRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := fsmtest.NewStore()
		l := &fsmtest.Log{Machine: fsm.New(1, user.New()), Store: store}
		l.Must(t, 1, fsm.RaiseLevel{To: fsm.LevelMax})
		before, nowMS := store.Len(), time.Now().UnixMilli()
		for i := range 2500 { // each command changes nothing itself, and the job needs several steps
			cmd := fsm.Encode(nil, user.EndSession{User: chat.UserID(fmt.Sprint("user", i)), Device: "phone"})
			l.Must(t, nowMS, fsm.Attempt{Command: cmd, ID: fsm.Digest{byte(i >> 8), byte(i), 1}, ArrivedMS: nowMS})
		}
		remembered, failed := store.Len(), false
		host := hostOf(t, map[shard.GroupID]*fsmtest.Log{1: l}, nil)
		host.Clock = clockstep.New()
		host.Level = func() fsm.Level { return fsm.LevelMax }
		host.Propose = func(_ shard.GroupID, cmd []byte, done func(fsm.Result, error)) {
			if !failed {
				failed = true
				done(fsm.Result{}, errors.New("no quorum"))
				return
			}
			_, body, _ := fsm.Split(cmd)
			c, _ := fsm.Read[fsm.ForgetRequests](body)
			res, err := l.Apply(host.Clock.Now().UnixMilli(), c)
			done(res[0], err)
		}
		for _, step := range []struct {
			runFor, ahead time.Duration
			want          int
		}{{30 * time.Minute, 48 * time.Hour, remembered}, {29 * time.Minute, 0, remembered}, {25 * time.Minute, 0, before}} {
			clockstep.Ahead(host.Clock, step.ahead)
			ctx, cancel := context.WithTimeout(t.Context(), step.runFor)
			ForgetRequests{Host: host}.Run(ctx)
			cancel()
			if store.Len() != step.want || remembered == before {
				t.Errorf("%d rows remain of %d, want %d", store.Len(), remembered, step.want)
			}
		}
	})
}
