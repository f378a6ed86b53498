package presence

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestNudgeReachesOtherTrackers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, end := context.WithCancel(t.Context())
		c := newCluster(ctx, t)
		defer c.wg.Wait()
		defer end()
		c.leaders[1] = "s0"
		c.addStore("s0")
		c.addStore("s1")
		c.addTracker()
		c.addTracker()
		var calls atomic.Int64
		stop := c.trackers[0].Listen("u1", Drafts, func() { calls.Add(1) })
		for _, step := range []struct {
			name string
			do   func()
			want bool
		}{
			{"the owner begins to pass nudges on", func() {}, true},
			{"the user comes online", func() { c.trackers[1].Join("u1", "phone") }, false},
			{"a nudge, long after the listening began", func() { c.trackers[1].Nudge("u1", Drafts) }, true},
			{"a nudge of another user", func() { c.trackers[1].Nudge("u9", Drafts) }, false},
			{"a nudge about another topic", func() { c.trackers[1].Nudge("u1", Scheduled) }, false},
			{"the owner dies, and may have lost one", func() { c.killStore("s0") }, true},
			{"a nudge through the new owner", func() { c.trackers[1].Nudge("u1", Drafts) }, true},
			{"a nudge after the end", func() { stop(); c.trackers[1].Nudge("u1", Drafts) }, false},
		} {
			step.do()
			time.Sleep(3 * keepWatched)
			if got := calls.Swap(0) > 0; got != step.want {
				t.Errorf("%s: the listener is called: %v, want %v", step.name, got, step.want)
			}
		}
	})
}
