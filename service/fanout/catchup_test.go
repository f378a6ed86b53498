package fanout_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/service/fanout"
	"github.com/chatnode/chatnode/shard"
)

// sick is a log of which the conversations that begin with "dead" are of a group that
// has lost its quorum: reads of them wait until they are given up.
type sick struct{ *world }

func (s sick) ReadAfter(ctx context.Context, conv chat.ConvID, after chat.Seq, limit int) ([]chat.Entry, chat.Seq, error) {
	if strings.HasPrefix(string(conv), "dead") {
		<-ctx.Done()
		return nil, 0, chat.E("read", chat.Timeout, "no answer in time", ctx.Err())
	}
	return s.world.ReadAfter(ctx, conv, after, limit)
}

// However many conversations wait for a quorum, those of other groups learn what they
// have missed.
func TestRepairsThatWaitHoldNobodyUp(t *testing.T) {
	w := &world{node: "n1", buses: make(map[shard.NodeID]*fanout.Bus)}
	w.buses["n1"] = fanout.NewBus(func(chat.ConvID) bool { return true })
	t.Cleanup(w.buses["n1"].Close)
	cfg := fanout.DefaultConfig()
	cfg.ReadsMax, cfg.RetryWait, cfg.ReadWait = 2, time.Millisecond, time.Hour
	h := fanout.NewHub(context.WithoutCancel(t.Context()), cfg, fanout.Deps{
		Leaders: w, Feeds: func(n shard.NodeID) fanout.Feed { return w.buses[n] }, Log: sick{w},
	})
	t.Cleanup(h.Close)
	for i := range 8 {
		h.Open(chat.ConvID(fmt.Sprint("dead", i)), false, func() {})
	}
	w.say(false)
	watch := h.Open("r", false, func() {})
	wait.True(t, "what was appended before it was opened", func() bool { return watch.Head() == 1 })
	w.say(false) // missed
	w.say(true)  // shows the gap
	wait.True(t, "what was missed", func() bool { return watch.Head() == 3 })
}

// gated is a log whose reads wait for a signal.
type gated struct {
	*world
	gate chan struct{}
}

func (g gated) ReadAfter(ctx context.Context, conv chat.ConvID, after chat.Seq, limit int) ([]chat.Entry, chat.Seq, error) {
	<-g.gate
	return g.world.ReadAfter(ctx, conv, after, limit)
}

func TestClosedConversationLeavesTheQueueOfReads(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		log := gated{&world{node: "n1"}, make(chan struct{})}
		bus := fanout.NewBus(func(chat.ConvID) bool { return true })
		defer bus.Close()
		cfg := fanout.DefaultConfig()
		cfg.ReadsMax = 1
		h := fanout.NewHub(t.Context(), cfg, fanout.Deps{Leaders: log, Feeds: func(shard.NodeID) fanout.Feed { return bus }, Log: log})
		defer h.Close()
		h.Open("first", false, func() {})
		synctest.Wait()
		second := h.Open("second", false, func() {})
		synctest.Wait()
		second.Close()
		close(log.gate)
		synctest.Wait()
		if log.reads != 1 {
			t.Errorf("%d reads, want only that of the open conversation", log.reads)
		}
	})
}

// An entry of an attachment that has ended may come while the first read of the next one is on its way.
func TestLateEntryHidesNoHead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log := gated{&world{node: "n1"}, make(chan struct{})}
		for range 5 {
			log.say(false)
		}
		bus := fanout.NewBus(func(chat.ConvID) bool { return true })
		defer bus.Close()
		h := fanout.NewHub(t.Context(), fanout.DefaultConfig(), fanout.Deps{Leaders: log, Feeds: func(shard.NodeID) fanout.Feed { return bus }, Log: log})
		defer h.Close()
		watch := h.Open("r", false, func() {})
		synctest.Wait()
		h.Deliver(entry("r", 3))
		close(log.gate)
		synctest.Wait()
		if got := watch.Head(); got != 5 {
			t.Errorf("the head is %d, want 5", got)
		}
	})
}

// slowFeed starts its stream when the test calls start.
type slowFeed struct {
	fanout.Feed
	start func()
}

func (f *slowFeed) Attach(conv chat.ConvID, r fanout.Receiver, attached func()) {
	f.start = func() { f.Feed.Attach(conv, r, attached) }
}

// A subscriber's read replaces the hub's only if it began after the stream. An entry could otherwise fall between the two.
func TestSubscriberReadsForTheHub(t *testing.T) {
	for streamAfter, hubReads := range map[time.Duration]int{time.Second: 0, 3 * time.Second: 1} {
		synctest.Test(t, func(t *testing.T) {
			log := &world{node: "n1"}
			log.say(false)
			bus := fanout.NewBus(func(chat.ConvID) bool { return true })
			defer bus.Close()
			feed := &slowFeed{Feed: bus}
			h := fanout.NewHub(t.Context(), fanout.DefaultConfig(), fanout.Deps{Leaders: log, Feeds: func(shard.NodeID) fanout.Feed { return feed }, Log: log})
			defer h.Close()
			watch := h.OpenAndRead("r", false, func() {})
			go func() {
				ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
				defer cancel()
				watch.AwaitStream(ctx)
				log.mu.Lock()
				read := chat.Seq(len(log.entries))
				log.mu.Unlock()
				watch.SetHead(read)
			}()
			time.Sleep(streamAfter)
			head := log.say(false)
			feed.start()
			synctest.Wait()
			if watch.Head() != head || log.reads != hubReads {
				t.Errorf("with the stream after %v, the hub knows the head %d after %d reads, want %d after %d", streamAfter, watch.Head(), log.reads, head, hubReads)
			}
		})
	}
}
