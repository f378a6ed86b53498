package push

import (
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/tuning/cpubudget"
	"github.com/chatnode/chatnode/shard"
)

// withoutLeader returns a stopped cluster in which bob must be notified of a message.
func withoutLeader(t *testing.T) *testCluster {
	t.Helper()
	w := newTestCluster(t)
	w.create("tea", "ann", "bob")
	w.subscribe("bob", "phone")
	w.wait(time.Minute)
	w.stop()
	w.say("tea", "ann")
	return w
}

func TestElectionDuringAPassLosesNoNotification(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := withoutLeader(t)
		var elected atomic.Bool
		w.change = func(d *Deps) {
			d.Led = func() []shard.GroupID {
				if elected.Swap(true) {
					return []shard.GroupID{1, 2}
				}
				return nil // the first pass began just before the election
			}
		}
		w.start()
		w.wait(time.Minute)
		w.heard(map[string][]chat.Seq{"bob tea": {2}})
	})
}

func TestFailedReadLosesNoNotification(t *testing.T) {
	t.Parallel()
	for _, newLeader := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			w := withoutLeader(t)
			repaired := time.Now().Add(10 * time.Minute)
			w.change = func(d *Deps) {
				d.View = func(g shard.GroupID) (View, error) {
					if time.Now().Before(repaired) {
						return nil, errors.New("input/output error")
					}
					return w.view(g), nil
				}
			}
			w.start()
			w.wait(30 * time.Second)
			if newLeader {
				w.stop()
				w.start()
			}
			w.wait(time.Until(repaired) + clusterRetryMost + readTime)
			w.heard(map[string][]chat.Seq{"bob tea": {2}})
		})
	}
}

func TestOverloadPostponesNotifications(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := withoutLeader(t)
		w.change = func(d *Deps) { d.CPU = cpubudget.New(cpubudget.Virtual{Cores: 2, Used: 2, Queued: 1000}) }
		w.start()
		w.wait(20 * time.Second)
		w.say("tea", "ann")
		w.wait(20 * time.Second)
		w.heard(map[string][]chat.Seq{"bob tea": {3}})
	})
}
