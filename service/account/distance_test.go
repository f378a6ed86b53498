package account_test

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/net/rtt"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/service/account/accounttest"
	"github.com/chatnode/chatnode/shard/router"
)

const ocean = 400 * time.Millisecond

// farStore delays every response by a round trip, and those of the leader by `toLeader`.
type farStore struct {
	account.Store
	toLeader *rtt.Estimate
}

func (s farStore) Read(ctx context.Context, req []byte) ([]byte, error) {
	b, err := s.Store.Read(ctx, req)
	if !mono.Sleep(ctx, s.toLeader.Get()) {
		return nil, ctx.Err()
	}
	return b, err
}

func (s farStore) ReadEach(ctx context.Context, reads []router.GroupRead, wait time.Duration) error {
	if !mono.Sleep(ctx, s.toLeader.Get()) {
		return ctx.Err()
	}
	return s.Store.ReadEach(ctx, reads, wait)
}

func (s farStore) ReadReplicas(ctx context.Context, req []byte) [][]byte {
	responses := s.Store.ReadReplicas(ctx, req)
	if !mono.Sleep(ctx, ocean) {
		return nil
	}
	return responses
}

// Each user connects a little later after their revocation, so that some do at the last moment at which the token is accepted.
func TestRevocationKeepsItsBoundAtDistance(t *testing.T) {
	for _, toLeader := range []time.Duration{ocean, time.Hour} {
		for phase := 10 * time.Millisecond; phase < watchRound; phase += 200 * time.Millisecond {
			synctest.Test(t, func(t *testing.T) {
				store := farStore{accounttest.New(t), rtt.Of(ocean)}
				far := account.New(account.Deps{Store: store, Now: time.Now, Log: slog.New(slog.DiscardHandler), RoundTrip: rtt.Of(ocean)})
				s := &sockets{live: map[user.SessionID]bool{}, out: make(chan user.SessionID, 1000)}
				var watcher, users sync.WaitGroup
				watcher.Go(func() { far.Watch(t.Context(), s) })
				t.Cleanup(watcher.Wait)
				time.Sleep(phase)
				begun := time.Now()
				for i := range 25 {
					who := auth.Principal{User: chat.UserID(fmt.Sprint("user", i)), Device: "phone", Epoch: 1}
					must(t, store, signUp(who.User)...)
					users.Go(func() {
						if err := far.Live(who); err != nil || time.Since(begun) != ocean {
							t.Errorf("the first check took %v: %v", time.Since(begun), err)
						}
						time.Sleep(time.Duration(i) * 99 * time.Millisecond)
						if far.MayConnect(who) == nil {
							s.connect(firstSession(who.User))
						}
						time.Sleep(5*time.Second - time.Since(begun))
						if s.connected(firstSession(who.User)) {
							t.Errorf("leader at %v, phase %v: %s is still connected", toLeader, phase, who.User)
						}
					})
					synctest.Wait()
					must(t, store, user.EndSession{User: who.User})
				}
				store.toLeader.Set(toLeader)
				users.Wait()
				if len(s.out) == 0 {
					t.Error("no connection was closed")
				}
			})
		}
	}
}
