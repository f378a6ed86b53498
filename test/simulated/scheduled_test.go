package simulated

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/test/sim"
)

func (c *cluster) schedule(by *client.Client, conv chat.ConvID, text string, after time.Duration) chat.Scheduled {
	return must(by.Schedule(c.ctx, chat.Scheduled{Kind: chat.ScheduledMessage, Conv: conv, Text: text, DueMS: time.Now().Add(after).UnixMilli()}))
}

func (c *cluster) awaitState(by *client.Client, item chat.Scheduled, want chat.ScheduledState) (now chat.Scheduled) {
	c.t.Helper()
	c.until(fmt.Sprintf("the state %s of %q", want, item.Text), func() (err error) {
		if now, err = by.GetScheduled(c.ctx, item.ID); err == nil && now.State != want {
			err = fmt.Errorf("it is %+v", now)
		}
		return err
	})
	return now
}

func TestScheduledMessagesSurviveFaults(t *testing.T) {
	simulate(t, sim.Config{Nodes: 3, Groups: 2}, func(t *testing.T, c *cluster) {
		c.create("tea", "ann")
		ann, due := c.dial(token("ann"), c.Nodes...), time.Now().Add(30*time.Second)
		var last chat.Scheduled
		for _, text := range []string{"one", "two", "three"} {
			last = c.schedule(ann, "tea", text, time.Until(due))
		}
		far := c.schedule(ann, "tea", "next week", 7*24*time.Hour)
		check(t, ann.CancelScheduled(c.ctx, c.schedule(ann, "tea", "canceled", 20*time.Second).ID))

		group := 3 - shard.Spread(2)[shard.SlotOf("ann")]
		c.move("ann", group)
		c.leader(group).SetClock(twoYears)
		mono.Sleep(c.ctx, time.Until(due)-time.Second)
		c.wantTexts(c.Nodes[0], "tea")
		c.leader(group).Kill()
		c.awaitState(ann, last, chat.ScheduledSent)
		c.wantTexts(c.orAny(nil), "tea", "one", "two", "three")
		c.awaitState(ann, far, chat.ScheduledPending)
	})
}

func TestScheduledMessagesAfterAnOutage(t *testing.T) {
	simulate(t, sim.Config{Nodes: 1, Groups: 1}, func(t *testing.T, c *cluster) {
		c.ctx = t.Context() // the outages exceed the usual time limit
		c.create("tea", "ann")
		only := c.Nodes[0]
		ann := c.dial(token("ann"), only)
		c.schedule(ann, "tea", "overdue", 5*time.Minute)
		c.schedule(ann, "tea", "later", 25*time.Minute)
		restart := func(outage, wrong time.Duration) {
			only.Kill()
			mono.Sleep(c.ctx, outage)
			only.SetClock(wrong)
			c.start(only)
			mono.Sleep(c.ctx, 5*time.Second)
		}
		restart(10*time.Minute, 0)
		c.wantTexts(only, "tea", "overdue")
		restart(6*time.Minute, 15*time.Minute)
		c.wantTexts(only, "tea", "overdue")
	})
}

func TestScheduledItemsWhileAStepIsNotTrusted(t *testing.T) {
	simulate(t, sim.Config{Nodes: 1, Groups: 1}, func(t *testing.T, c *cluster) {
		const step = 10 * time.Minute
		c.ctx = t.Context() // the wait exceeds the usual time limit
		c.create("tea", "ann")
		only := c.Nodes[0]
		ann := c.dial(token("ann"), only)
		c.schedule(ann, "tea", "before the step", step-time.Minute)
		only.SetClock(step)
		mono.Sleep(c.ctx, 10*time.Second)
		c.schedule(ann, "tea", "soon", step+time.Minute)
		c.schedule(ann, "tea", "by either clock", step+6*time.Minute)
		remind := func(after time.Duration) {
			t.Helper()
			item := must(ann.Schedule(c.ctx, chat.Scheduled{Kind: chat.ScheduledReminder, Text: "tea", DueMS: time.Now().Add(step + after).UnixMilli()}))
			mono.Sleep(c.ctx, after-time.Second)
			before := must(ann.GetScheduled(c.ctx, item.ID)).State
			mono.Sleep(c.ctx, 4*time.Second)
			if now := must(ann.GetScheduled(c.ctx, item.ID)).State; before != chat.ScheduledPending || now != chat.ScheduledDue {
				t.Errorf("the reminder is %s before its time, and %s after it", before, now)
			}
		}
		remind(7 * time.Minute)
		c.wantTexts(only, "tea", "soon")
		remind(4 * time.Minute) // the step is trusted in the meantime
		c.wantTexts(only, "tea", "soon", "before the step", "by either clock")
	})
}

func TestScheduledMessagesAreJudgedWhenTheyAreSent(t *testing.T) {
	simulate(t, sim.Config{Nodes: 1, Groups: 2}, func(t *testing.T, c *cluster) {
		c.create("tea", "ann", "bob")
		c.create("slow", "ann", "bob")
		c.call(nil, "ann", "PATCH", "/v1/conversations/slow", object{"slow_ms": 20_000}, nil)
		bob := c.dial(token("bob"), c.Nodes...)
		limited := c.dial(mint(auth.Principal{User: "bob", Restricted: true, Scopes: auth.Read | auth.Send}, time.Now(), time.Hour), c.Nodes...)
		removed, stranger := c.schedule(bob, "tea", "removed", 5*time.Second), c.schedule(limited, chat.DirectID("bob", "cas"), "stranger", 0)
		direct := c.schedule(bob, chat.DirectID("ann", "bob"), "the first direct message", 0)
		reminder := must(bob.Schedule(c.ctx, chat.Scheduled{Kind: chat.ScheduledReminder, Text: "tea", DueMS: time.Now().Add(9 * time.Second).UnixMilli()}))
		c.call(nil, "ann", "POST", "/v1/conversations/tea/members", object{"changes": []object{{"user": "bob", "role": "reader"}}}, nil)
		c.send(nil, "slow", "ann", "unread")
		c.schedule(bob, "slow", "one", 0)
		slowed := c.schedule(bob, "slow", "two", 0)

		for items, err := range bob.WatchScheduled(c.ctx) {
			check(t, err)
			if slices.ContainsFunc(items, func(s chat.Scheduled) bool { return s.ID == reminder.ID && s.State == chat.ScheduledDue }) {
				break
			}
		}
		if got := c.awaitState(bob, removed, chat.ScheduledFailed); got.Failure.Reason != chat.ReasonReadOnly || got.Text != "removed" {
			t.Errorf("the reader's message is %+v", got)
		}
		c.awaitState(bob, stranger, chat.ScheduledFailed)
		c.awaitState(bob, direct, chat.ScheduledSent)
		c.awaitState(bob, slowed, chat.ScheduledSent)
		c.wantTexts(c.Nodes[0], "slow", "unread", "one", "two")
		var list struct {
			Rows []struct {
				Conv       chat.ConvID
				Head, Read chat.Seq
			}
		}
		c.call(nil, "bob", "GET", "/v1/feed", nil, &list)
		for _, row := range list.Rows {
			if read := row.Read == row.Head; row.Conv != "tea" && read != (row.Conv == direct.Conv) {
				t.Errorf("a scheduled message must mark only itself as read, but the conversation list has %+v", row)
			}
		}
		if len(list.Rows) != 3 {
			t.Errorf("the conversation list is %+v", list)
		}
	})
}

func TestScheduledMessageOfANewGuest(t *testing.T) {
	simulate(t, sim.Config{Nodes: 1, Groups: 1}, func(t *testing.T, c *cluster) {
		c.create("tea", "ann", "gil")
		gil := c.dial(token("gil"), c.Nodes...)
		member, stranger := c.schedule(gil, chat.DirectID("ann", "gil"), "to ann", time.Minute), c.schedule(gil, chat.DirectID("eve", "gil"), "to eve", time.Minute)
		check(t, c.Call(c.ctx, "POST", "http://"+c.Nodes[0].Client()+"/v1/admin/users/guest", object{"user": "gil", "guest": true}, nil))
		c.awaitState(gil, member, chat.ScheduledSent)
		c.awaitState(gil, stranger, chat.ScheduledFailed)
	})
}

func TestPendingScheduledMessagesCostNothing(t *testing.T) {
	simulate(t, sim.Config{Nodes: 1, Groups: 1}, func(t *testing.T, c *cluster) {
		idle := func() float64 {
			mono.Sleep(c.ctx, 10*time.Second)
			_, before := c.work()
			mono.Sleep(c.ctx, time.Minute)
			_, after := c.work()
			return after - before
		}
		c.create("tea", "ann")
		ann := c.dial(token("ann"), c.Nodes...)
		without := idle()
		for range chat.ScheduledMax {
			c.schedule(ann, "tea", "later", time.Hour)
		}
		if with := idle(); with > without+10 { // other jobs read a few rows at intervals that do not divide a minute
			t.Errorf("an idle node reads %v rows per minute with %d pending messages, and %v without", with, chat.ScheduledMax, without)
		}
	})
}
