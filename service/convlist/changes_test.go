package convlist_test

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/fanout"
	"github.com/chatnode/chatnode/service/session"
	"github.com/chatnode/chatnode/service/session/sessiontest"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

// countedReads is a backend that counts the reads of conversation lists.
type countedReads struct {
	session.Backend
	reads atomic.Int64
}

func (b *countedReads) ReadEach(ctx context.Context, parts []router.GroupRead, wait time.Duration) error {
	b.reads.Add(1)
	return b.Backend.ReadEach(ctx, parts, wait)
}

// A user follows the list while messages arrive in two conversations. One notification is lost on its way to the session.
func TestUpdatesNeedNoReadUnlessOneIsLost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := sessiontest.New(t)
		c.Room(t, "a", "bob")
		c.Room(t, "b", "bob")
		deps, backend := c.Deps(), &countedReads{Backend: c}
		var lose atomic.Bool
		deps.Backend = backend
		deps.Follow = func(user chat.UserID, s fanout.ListSubscription) func() {
			moved := s.Moved
			s.Moved = func(g shard.GroupID, u *fanout.Update) {
				if !lose.Swap(false) {
					moved(g, u)
				}
			}
			return c.Follows.OpenList(user, s)
		}
		bob := sessiontest.Login(t, sessiontest.Config(), deps, "bob", "phone")
		bob.Send(`{"type":"feed","ref":1}`)
		bob.Answer(1)
		time.Sleep(time.Second)
		backend.reads.Store(0)
		expect := func(unread uint64, rows int, reads int64) {
			t.Helper()
			began := time.Now()
			bob.Find("the update", func(r *wire.Reply) bool {
				return r.Ref == 0 && r.Feed.TotalUnread == unread && len(r.Feed.Rows) == rows
			})
			if got := backend.reads.Load(); got != reads || time.Since(began) > 0 {
				t.Errorf("with %d unread messages, the list was read %d times, want %d; the update took %v", unread, got, reads, time.Since(began))
			}
			synctest.Wait()
		}

		c.Say(t, "a", 1, "one")
		expect(1, 1, 0)
		c.Say(t, "b", 1, "two")
		expect(2, 1, 0)

		time.Sleep(time.Second)
		lose.Store(true)
		c.Say(t, "a", 2, "three")
		synctest.Wait()
		c.Say(t, "b", 2, "four")
		expect(4, 2, 1)
		c.Say(t, "a", 3, "five")
		expect(5, 1, 1)
	})
}

// A delivery changes a row without a notification. Bob's second device reads that row, so the next update must not repeat it.
func TestUpdatesOmitWhatTheClientHasRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := sessiontest.New(t)
		c.Room(t, "a", "bob")
		c.Room(t, "b", "bob")
		c.Say(t, "a", 1, "one")
		deps := c.Deps()
		phone := sessiontest.Login(t, sessiontest.Config(), deps, "bob", "phone")
		phone.Send(`{"type":"feed","ref":1}`)
		phone.Answer(1)
		phone.Send(`{"type":"mark","ref":2,"marks":[{"conv":"a","delivered":2}]}`)
		phone.Answer(2)
		tablet := sessiontest.Login(t, sessiontest.Config(), deps, "bob", "tablet")
		tablet.Send(`{"type":"feed","ref":1}`)
		tablet.Answer(1)
		time.Sleep(time.Second)

		c.Say(t, "b", 1, "two")
		tablet.Find("one row", func(r *wire.Reply) bool { return r.Ref == 0 && len(r.Feed.Rows) == 1 && r.Feed.Rows[0].Conv == "b" })
	})
}

// The leaders must always read what the user's remaining list needs, or its session discards every update.
func TestUpdatesFollowTheOptionsOfTheList(t *testing.T) {
	for name, change := range map[string]func(*sessiontest.Cluster, *sessiontest.Device){
		"a later request asks for last messages": func(_ *sessiontest.Cluster, bob *sessiontest.Device) {
			bob.Send(`{"type":"feed","ref":2,"last":true}`)
			bob.Answer(2)
		},
		"a list with other options is closed": func(c *sessiontest.Cluster, _ *sessiontest.Device) {
			c.Follows.OpenList("bob", fanout.ListSubscription{Interest: fanout.InterestMax, Moved: func(shard.GroupID, *fanout.Update) {}})()
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := sessiontest.New(t)
				c.Room(t, "a", "bob")
				deps, backend := c.Deps(), &countedReads{Backend: c}
				deps.Backend = backend
				bob := sessiontest.Login(t, sessiontest.Config(), deps, "bob", "phone")
				bob.Send(`{"type":"feed","ref":1}`)
				bob.Answer(1)
				time.Sleep(time.Second)
				change(c, bob)
				time.Sleep(time.Second)
				backend.reads.Store(0)

				c.Say(t, "a", 1, "one")
				bob.Find("the update", func(r *wire.Reply) bool { return r.Ref == 0 && r.Feed.TotalUnread == 1 })
				if got := backend.reads.Load(); got != 0 {
					t.Errorf("the list was read %d times, want 0", got)
				}
			})
		})
	}
}
