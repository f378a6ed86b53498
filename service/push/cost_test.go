package push

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

// traffic counts the reads that go to all Raft groups.
type traffic struct{ requests, responseBytes int }

// trafficOf returns the traffic that an action causes within a minute.
func (w *testCluster) trafficOf(action func()) (got traffic) {
	w.set(func() { w.traffic = traffic{} })
	action()
	w.wait(time.Minute)
	w.set(func() { got = w.traffic })
	return got
}

func TestNotificationCostIsIndependentOfAccountsAndConversations(t *testing.T) {
	t.Parallel()
	cost := func(others int) (got traffic) {
		synctest.Test(t, func(t *testing.T) {
			w := newTestCluster(t)
			w.must("ann", user.SetProfile{User: "ann", Profile: []byte(`{"name":"Ann Smith"}`)})
			for i := range others {
				id, u := chat.ConvID(fmt.Sprint("c", i)), chat.UserID(fmt.Sprint("u", i))
				w.must(string(u), user.SetProfile{User: u, Profile: []byte(`{"name":"Ann Smithers"}`)})
				w.create(id, "cas", "bob")
				w.say(id, "cas")
			}
			w.create("tea", "ann", "bob")
			w.wait(time.Minute)
			w.subscribe("bob", "phone")
			w.wait(time.Minute)
			got = w.trafficOf(func() { w.say("tea", "ann") })
			w.heard(map[string][]chat.Seq{"bob tea": {2}})
			if want := uint64(others + 1); w.badges["bob"] != want {
				t.Errorf("the badge is %d, want %d", w.badges["bob"], want)
			}
		})
		return got
	}
	few, many := cost(50), cost(500)
	if many.requests != few.requests || many.responseBytes > few.responseBytes*5/4 { // larger numbers take more bytes
		t.Errorf("a notification costs %+v with 50 other accounts and unread conversations, and %+v with 500", few, many)
	}
}

// The notification of a short message takes one round of reads, besides that for the sender's name. A long message takes one more, and so
// do the blocks below feature level 10.
func TestRoundsOfANotification(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		text   string
		level  fsm.Level
		rounds int
	}{
		"short":   {"hello", fsm.Level10, 2},
		"long":    {strings.Repeat("hello ", 50), fsm.Level10, 3},
		"level 9": {"hello", fsm.Level9, 4},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newTestCluster(t)
				w.stop()
				w.m.Level = uint32(c.level)
				w.start()
				w.create("tea", "ann", "bob", "cy")
				w.subscribe("bob", "phone")
				w.wait(time.Minute)
				w.must("tea", conv.Append{Conv: "tea", Sender: "ann", Device: "phone", ClientID: w.id(), Text: c.text})
				w.wait(readTime - time.Millisecond)
				w.set(func() { w.rounds = 0 })
				w.wait(time.Second)
				w.heard(map[string][]chat.Seq{"bob tea": {2}})
				w.set(func() {
					if w.rounds != c.rounds || !slices.Equal(w.payloads, []string{c.text}) {
						t.Errorf("the notification %q took %d rounds of reads, want %d", w.payloads, w.rounds, c.rounds)
					}
				})
			})
		})
	}
}

func TestConversationsOfAllLedGroupsShareOneRecord(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestCluster(t)
		w.subscribe("bob", "phone")
		convs, want := map[shard.GroupID]chat.ConvID{}, map[string][]chat.Seq{}
		for i := 0; len(convs) < 2; i++ {
			id := chat.ConvID(fmt.Sprint("c", i))
			convs[w.m.GroupOfKey(string(id))] = id
		}
		for _, id := range convs {
			w.create(id, "ann", "bob")
		}
		w.wait(time.Minute)
		w.create("start", "ann")
		w.wait(scanPause / 2) // the scanner pauses after that change
		w.set(func() { w.records = 0 })
		for _, id := range convs {
			w.say(id, "ann")
			want["bob "+string(id)] = []chat.Seq{2}
		}
		w.wait(time.Minute)
		w.heard(want)
		w.set(func() {
			if w.records != 1 {
				t.Errorf("%d commands recorded the notifications, want 1", w.records)
			}
		})
	})
}

func TestSummaryTooLargeForOneResponse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const convs = 2200 // more than reads.FeedRowsMax in a Raft group
		w := newTestCluster(t)
		w.stop()
		for i := range convs {
			id := chat.ConvID(fmt.Sprint("c", i))
			w.create(id, "ann", "bob")
			w.say(id, "ann")
		}
		for recent, rows := range map[bool]int{false: 0, true: convs} {
			f, err := readSummary(t.Context(), w, summaryQuery{user: "bob", recent: recent})
			if err != nil || len(f.rows) != rows || f.omitted != uint64(convs-rows) {
				t.Errorf("recent=%v: %d rows and %d other unread messages, %v; want %d rows", recent, len(f.rows), f.omitted, err, rows)
			}
		}
	})
}

func TestIdleNodeDoesNotCountSubscriptions(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestCluster(t)
		w.create("tea", "ann", "bob")
		w.wait(time.Minute)
		if got := w.trafficOf(func() {}); got.requests != 0 {
			t.Errorf("without subscriptions, an idle minute costs %+v", got)
		}
		w.subscribe("bob", "phone")
		w.wait(time.Hour)
		w.say("tea", "ann")
		w.wait(time.Minute)
		w.heard(map[string][]chat.Seq{"bob tea": {2}})
		if got := w.trafficOf(func() {}); got.requests != 0 {
			t.Errorf("with a subscription, an idle minute costs %+v", got)
		}
	})
}

func TestUnavailableGroupDelaysNoOtherNotifications(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestCluster(t)
		home, id := w.m.GroupOfKey("bob"), chat.ConvID("tea")
		for w.m.GroupOfKey(string(id)) != home {
			id += "a"
		}
		w.set(func() { w.silent = 3 - home })
		w.create(id, "ann", "bob")
		w.subscribe("bob", "phone")
		w.wait(time.Minute)
		w.say(id, "ann")
		w.wait(time.Minute)
		w.heard(map[string][]chat.Seq{"bob " + string(id): {2}})
	})
}

func TestBurstSharesItsRequests(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestCluster(t)
		w.stop()
		w.perSecond = DefaultConfig().PerSecond
		w.start()
		members, want := []chat.UserID{}, map[string][]chat.Seq{}
		for i := range 60 {
			u := chat.UserID(fmt.Sprint("u", i))
			w.subscribe(u, "phone")
			members, want[string(u)+" tea"] = append(members, u), []chat.Seq{2}
		}
		w.create("tea", "ann", members...)
		w.wait(time.Minute)
		w.set(func() { w.rounds = 0 })
		w.say("tea", "ann")
		w.wait(time.Minute)
		w.heard(want)
		w.set(func() {
			if w.rounds > len(members) {
				t.Errorf("%d notifications took %d calls of the router", len(members), w.rounds)
			}
		})
	})
}

func TestFailedReadAffectsNoOtherInItsBatch(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestCluster(t)
		w.create("tea", "ann", "bob")
		batched := &batchedReads{Router: w}
		var readers sync.WaitGroup
		for _, c := range []struct {
			user chat.UserID
			want chat.Code
		}{{"ann", chat.OK}, {"stranger", chat.NotFound}, {"bob", chat.OK}} {
			readers.Go(func() {
				q := reads.InfoQuery{Conv: "tea", User: c.user, Freshness: reads.Freshness{Level: wire.Leader}}
				if info, err := router.Ask(t.Context(), batched, q); chat.CodeOf(err) != c.want || err == nil && len(info.Members) != 2 {
					t.Errorf("%s reads %+v, %v; want the code %q", c.user, info, err, c.want)
				}
			})
			synctest.Wait()
		}
		readers.Wait()
	})
}

// waitingRouter waits for a Raft group that does not respond, as the real router does.
type waitingRouter struct{ Router }

func (r waitingRouter) ReadEach(ctx context.Context, each []router.GroupRead, wait time.Duration) error {
	err := r.Router.ReadEach(ctx, each, wait)
	if slices.ContainsFunc(each, func(q router.GroupRead) bool { return !q.Answered }) {
		mono.Sleep(ctx, wait)
	}
	return err
}

func TestSilentGroupDelaysItsBatchBriefly(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestCluster(t)
		w.create("tea", "ann", "bob")
		w.set(func() { w.closed = "cake" })
		batched := &batchedReads{Router: waitingRouter{w}}
		ask := func(id chat.ConvID) error {
			_, err := router.Ask(t.Context(), batched, reads.InfoQuery{Conv: id, User: "ann", Freshness: reads.Freshness{Level: wire.Leader}})
			return err
		}
		var other sync.WaitGroup
		defer other.Wait()
		other.Go(func() { _ = ask("cake") }) // it never gets a response
		synctest.Wait()
		began := time.Now()
		if err := ask("tea"); err != nil || time.Since(began) != batchGather+batchWait {
			t.Errorf("the read from a working Raft group took %v: %v", time.Since(began), err)
		}
	})
}
