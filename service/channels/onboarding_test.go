package channels

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/account/accounttest"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/leaderjob"
	"github.com/chatnode/chatnode/shard/router"
)

// testStore adds the channel directory to an in-memory cluster, and can reject commands as an overloaded leader does.
type testStore struct {
	*accounttest.Store
	index *Index
	busy  atomic.Int32 // the number of joins to reject in the channel "general"
}

func (s *testStore) ReadEach(_ context.Context, parts []router.GroupRead, _ time.Duration) (err error) {
	view, _ := s.View(1)
	parts[0].Answered = true
	parts[0].Answer, err = s.index.Answer(nil, view, 1, parts[0].Request)
	return err
}

func (s *testStore) Propose(key string, cmd []byte, deadline time.Time, done func(fsm.Result, error)) {
	if tag, _, _ := fsm.Split(cmd); tag == fsm.TagJoin && key == "general" && s.busy.Add(-1) >= 0 {
		done(fsm.Refuse(chat.Busy, "overloaded"), nil)
		return
	}
	s.Store.Propose(key, cmd, deadline, done)
}

func TestAccountsWaitForRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const accounts = 2*onboardAtOnce + 10
		var log strings.Builder
		s := &testStore{Store: accounttest.New(t), index: NewIndex()}
		o := Onboarding{Store: s, Logger: slog.New(slog.NewTextHandler(&log, nil))}
		must := func(err error) {
			t.Helper()
			if err != nil {
				t.Fatal(err)
			}
		}
		setLimit := func(id chat.ConvID, limit uint32) {
			must(apply(t.Context(), s, string(id), conv.AlterWithPermissions{
				Alter: conv.Alter{Conv: id, Actor: "zoe", Device: "phone", ClientID: randomID()}, Options: conv.Options{MembersMax: limit},
			}))
		}
		wantCount := func(id chat.ConvID, want int) {
			t.Helper()
			time.Sleep(time.Minute)
			if info, err := router.Ask(t.Context(), s, reads.InfoQuery{Conv: id, User: reads.App}); err != nil || info.MemberCount != want {
				t.Fatalf("%s has %d members, %v, want %d", id, info.MemberCount, err, want)
			}
		}
		for id, limit := range map[chat.ConvID]uint32{"general": 5, "tiny": 2, "roomy": 1000} {
			create := fsmtest.Group(id, "zoe", randomID())
			create.Kind, create.MembersMax = chat.Channel, limit
			must(apply(t.Context(), s, string(id), create))
			must(SetListed(t.Context(), s, "ops", id, true))
			must(SetDefault(t.Context(), s, id, true))
		}
		for i := range accounts {
			u := chat.UserID(fmt.Sprint("user", i))
			must(apply(t.Context(), s, string(u), user.Register{User: u, Request: randomID(), Password: "phc"}))
		}
		host := leaderjob.Host{Level: s.Level, Led: func() []shard.GroupID { return []shard.GroupID{1} }, View: s.View, Logger: o.Logger}
		first, stop := context.WithCancel(t.Context())
		defer stop()
		go o.Run(first, host)
		wantCount("roomy", accounts+1)
		before := s.Index()
		wantCount("general", 5)
		synctest.Wait()
		if s.Index() != before || strings.Count(log.String(), "general has reached its member limit of 5") != 1 {
			t.Errorf("%d commands while the channel stays full, and the log: %s", s.Index()-before, &log)
		}

		stop()
		go o.Run(t.Context(), host) // a new leader
		wantCount("general", 5)
		s.busy.Store(3)
		setLimit("general", 1000)
		wantCount("general", accounts+1)

		must(SetDefault(t.Context(), s, "tiny", false))
		wantCount("tiny", 2)
		view, _ := s.View(1)
		if queued, err := user.ReadOnboarding(view, 1, "", 1, func(chat.UserID) bool { return false }); err != nil || len(queued) > 0 {
			t.Errorf("still queued: %v, %v", queued, err)
		}
	})
}
