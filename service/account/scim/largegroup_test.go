package scim_test

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/service/account/accounttest"
	"github.com/chatnode/chatnode/shard/router"
)

func (c *company) wantCount(id chat.ConvID, want int) {
	c.t.Helper()
	if info, err := router.Ask(c.t.Context(), c.store, reads.InfoQuery{Conv: id, User: reads.App}); err != nil || info.MemberCount != want {
		c.t.Fatalf("%s has %d members, %v, want %d", id, info.MemberCount, err, want)
	}
}

func (c *company) steps(roster *account.Roster) func() {
	job := roster.SyncJob()
	return func() {
		if _, err := job.Step(c.t.Context(), 1); err != nil {
			c.t.Fatal(err)
		}
	}
}

func TestRaisedLimitIsNoticed(t *testing.T) {
	c := withRoom(t, 3)
	step := c.steps(c.accounts.Roster("corp:"))
	c.setMembers("eng", "ann bob cy dee")
	step()
	before := c.store.Index()
	step()
	step()
	if c.store.Index() != before {
		t.Error("the job proposes commands while the conversation stays full")
	}
	c.propose(chat.OK, conv.AlterWithPermissions{
		Alter: conv.Alter{Conv: "room", Actor: "zoe", Device: "phone", ClientID: c.id()}, Options: conv.Options{MembersMax: 10},
	})
	step()
	step()
	c.wantCount("room", 5)
}

func TestArchivedChannelOnlyLosesMembers(t *testing.T) {
	c := withRoom(t, 0)
	roster := c.accounts.Roster("corp:")
	step := c.steps(roster)
	create := fsmtest.Group("old", "zoe", c.id())
	create.Kind = chat.Channel
	c.propose(chat.OK, create)
	eng, _ := chat.ParseClientID(c.ids["eng"])
	if err := roster.MapGroup(t.Context(), eng, "old"); err != nil {
		t.Fatal(err)
	}
	set := func(to conv.Archiving) {
		alter := conv.Alter{Conv: "old", Actor: "zoe", Device: "phone", ClientID: c.id()}
		c.propose(chat.OK, conv.AlterWithPermissions{Alter: alter, Options: conv.Options{Archiving: to}})
	}
	c.setMembers("eng", "ann")
	step()
	set(conv.Archive)
	c.setMembers("eng", "bob cy")
	step()
	c.wantCount("old", 1)
	before := c.store.Index()
	step()
	if c.store.Index() != before {
		t.Error("the job proposes commands while the channel stays archived")
	}
	set(conv.Unarchive)
	c.steps(roster)() // a new job begins with the periodic synchronization
	c.wantCount("old", 3)
}

func TestLargeChangesTakeTurns(t *testing.T) {
	c := withRoom(t, 0)
	roster := c.accounts.Roster("corp:")
	step := c.steps(roster)
	step()
	var leavers []chat.UserID
	for i := range 5100 {
		leavers = append(leavers, chat.UserID(fmt.Sprintf("corp:u%04d", i)))
	}
	eng, _ := chat.ParseClientID(c.ids["eng"])
	for _, id := range []chat.ConvID{"a", "b"} {
		create := fsmtest.Group(id, "zoe", c.id())
		create.Kind = chat.Channel
		c.propose(chat.OK, create)
		for users := range slices.Chunk(leavers, chat.MembersPerCommand) {
			c.propose(chat.OK, conv.SyncMembers{Conv: id, Source: "roster corp:", Users: users})
		}
		if err := roster.MapGroup(t.Context(), eng, id); err != nil {
			t.Fatal(err)
		}
	}
	step()
	step()
	c.wantCount("a", 101)
	c.wantCount("b", 101)
	c.setMembers("eng", "ann")
	step()
	for _, id := range []chat.ConvID{"room", "a", "b"} {
		c.wantCount(id, 2)
	}
}

// changingStore calls `change` in the middle of each synchronization.
type changingStore struct {
	*accounttest.Store
	change func()
}

func (s changingStore) Read(ctx context.Context, req []byte) ([]byte, error) {
	if h, _, _ := fsm.CutReadHeader(req); h.Kind == fsm.QueryGrants {
		s.change()
	}
	return s.Store.Read(ctx, req)
}

func TestRemovalWhileGroupsChange(t *testing.T) {
	c := withRoom(t, 0)
	syncDuring := func(change func()) {
		accounts := account.New(account.Deps{Store: changingStore{c.store, change}, Now: time.Now, Log: slog.New(slog.DiscardHandler)})
		c.steps(accounts.Roster("corp:"))()
	}
	c.group("sales", "")
	c.setMapping("sales", true)
	c.setMembers("eng", "ann")
	syncDuring(func() { c.setMembers("sales", "ann"); c.setMembers("eng", "") })
	c.wantCount("room", 3) // a user may have been missed
	syncDuring(func() { c.setMembers("eng", "cy") })
	c.wantCount("room", 2)
}
