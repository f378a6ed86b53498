package convlist_test

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/convlist"
	"github.com/chatnode/chatnode/service/fanout"
	"github.com/chatnode/chatnode/service/session"
	"github.com/chatnode/chatnode/service/session/sessiontest"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

func unreadOf(f wire.Feed) (list []string) {
	for _, r := range f.Rows {
		list = append(list, fmt.Sprintf("%s %d", r.Conv, r.Unread))
	}
	return list
}

func TestFeed(t *testing.T) {
	c := sessiontest.New(t)
	bob := sessiontest.Login(t, sessiontest.Config(), c.Deps(), "bob", "phone")
	for i, id := range []chat.ConvID{"a", "b", "c"} {
		c.Room(t, id, "bob")
		c.Say(t, id, uint64(10+i), "hello")
	}
	c.Say(t, "a", 20, "again")
	bob.Send(`{"type":"feed","ref":2,"limit":2,"first":1}`)
	first := bob.Answer(2).Feed
	if diff := cmp.Diff([]string{"a 2", "c 1"}, unreadOf(first)); diff != "" || first.TotalUnread != 4 || first.Before == "" {
		t.Errorf("the first page, %d unread, more behind %q (-want +got):\n%s", first.TotalUnread, first.Before, diff)
	}
	if len(first.Pages) != 1 || first.Pages[0].Conv != "a" || len(first.Pages[0].Entries) != 3 {
		t.Errorf("the first screen is %+v, want the three entries of a", first.Pages)
	}
	bob.Send(fmt.Sprintf(`{"type":"feed","ref":3,"before":%q}`, first.Before))
	second := bob.Answer(3).Feed
	if diff := cmp.Diff([]string{"b 1"}, unreadOf(second)); diff != "" || second.Token != "" || second.Before != "" {
		t.Errorf("the last page has the token %q, and more behind %q (-want +got):\n%s", second.Token, second.Before, diff)
	}
	bob.Send(`{"type":"mark","ref":4,"marks":[{"conv":"a","read":2},{"conv":"a","read":3},{"conv":"nowhere","read":3}]}`)
	if r := bob.Answer(4); r.Type != wire.Marked {
		t.Fatalf("mark was answered by %+v", r)
	}
	bob.Send(fmt.Sprintf(`{"type":"feed","ref":5,"token":%q}`, first.Token))
	if diff := cmp.Diff([]string{"a 0"}, unreadOf(bob.Answer(5).Feed)); diff != "" {
		t.Errorf("what has changed (-want +got):\n%s", diff)
	}
}

// TestFeedIsPushed: who has asked once learns of all that changes, on each device.
func TestFeedIsPushed(t *testing.T) {
	c := sessiontest.New(t)
	deps := c.Deps()
	phone, tablet := sessiontest.Login(t, sessiontest.Config(), deps, "bob", "phone"), sessiontest.Login(t, sessiontest.Config(), deps, "bob", "tablet")
	both := []*sessiontest.Device{phone, tablet}
	for _, d := range both {
		d.Send(`{"type":"feed","ref":1}`)
		if r := d.Answer(1); len(r.Feed.Rows) != 0 {
			t.Fatalf("a stranger has %+v", r.Feed.Rows)
		}
	}
	pushed := func(d *sessiontest.Device, what string, want func(*wire.FeedRow) bool) {
		t.Helper()
		d.Find(what, func(r *wire.Reply) bool {
			return r.Type == wire.FeedType && r.Ref == 0 && r.Feed.Token != "" && slices.ContainsFunc(r.Feed.Rows, func(row wire.FeedRow) bool { return want(&row) })
		})
	}
	c.Room(t, "a", "bob")
	c.Say(t, "a", 1, "hello")
	for _, d := range both {
		pushed(d, "a first message", func(r *wire.FeedRow) bool { return r.Conv == "a" && r.Unread == 1 })
	}
	phone.Send(`{"type":"mark","ref":2,"marks":[{"conv":"a","read":2}]}`)
	pushed(tablet, "what the phone has read", func(r *wire.FeedRow) bool { return r.Read == 2 && r.Unread == 0 })
	phone.Send(`{"type":"set","ref":3,"conv":"a","pinned":true,"muted_until":4100000000000}`)
	if r := phone.Answer(3); r.Type != wire.Marked {
		t.Errorf("set is answered by %+v", r)
	}
	pushed(tablet, "what the phone has set", func(r *wire.FeedRow) bool { return r.Pinned && !r.Hidden && r.MutedUntilMS == 4100000000000 })
	c.Members(t, "a", 3, chat.NoRole, "bob")
	pushed(tablet, "the removal", func(r *wire.FeedRow) bool { return r.Role == chat.NoRole })
}

func TestAnotherReadTakesNothingFromPushes(t *testing.T) {
	c := sessiontest.New(t)
	deps, follows := c.Deps(), make(chan func(shard.GroupID), 1)
	deps.Follow = func(_ chat.UserID, s fanout.ListSubscription) func() {
		follows <- func(g shard.GroupID) { s.Moved(g, nil) }
		return func() {}
	}
	bob := sessiontest.Login(t, sessiontest.Config(), deps, "bob", "phone")
	bob.Send(`{"type":"feed","ref":1}`)
	moved := <-follows
	c.Room(t, "a", "bob")
	c.Room(t, "b", "bob")
	bob.Send(`{"type":"feed","ref":2,"limit":1}`)
	bob.Answer(2)
	moved(shard.Meta)
	bob.Find("both rooms", func(r *wire.Reply) bool { return r.Type == wire.FeedType && r.Ref == 0 && len(r.Feed.Rows) == 2 })
}

// deaf has a backend that once gives no answer of any group.
type deaf struct {
	session.Backend
	once  atomic.Bool
	asked chan struct{}
}

func (d *deaf) ReadEach(ctx context.Context, reads []router.GroupRead, wait time.Duration) error {
	if d.once.CompareAndSwap(true, false) {
		close(d.asked)
		return nil
	}
	return d.Backend.ReadEach(ctx, reads, wait)
}

// TestFeedOfSilentGroup: what a group has not told is not lost when another one moves before it is asked
// again.
func TestFeedOfSilentGroup(t *testing.T) {
	c := sessiontest.New(t)
	deps, follows := c.Deps(), make(chan func(shard.GroupID), 1)
	backend := &deaf{Backend: c, asked: make(chan struct{})}
	deps.Backend = backend
	deps.Follow = func(_ chat.UserID, s fanout.ListSubscription) func() {
		follows <- func(g shard.GroupID) { s.Moved(g, nil) }
		return func() {}
	}
	bob := sessiontest.Login(t, sessiontest.Config(), deps, "bob", "phone")
	bob.Send(`{"type":"feed","ref":1}`)
	bob.Answer(1)
	moved := <-follows
	c.Room(t, "a", "bob")
	backend.once.Store(true)
	moved(1)
	<-backend.asked
	moved(2)
	bob.Find("the conversation", func(r *wire.Reply) bool { return r.Ref == 0 && len(r.Feed.Rows) == 1 })
}

// FuzzFeed gives the merge what a client may hold for a token or a place.
func FuzzFeed(f *testing.F) {
	c := sessiontest.New(f)
	c.Room(f, "a", "bob")
	good, err := readFeed(f.Context(), c, "bob", &wire.FeedRequest{})
	if err != nil || len(good.Rows) != 1 {
		f.Fatalf("%+v, %v", good, err)
	}
	f.Add(good.Token, "")
	f.Add("", "gJ6BxrwzdGVhbS03")
	f.Add("AQ", "AQ")
	f.Fuzz(func(t *testing.T, token, before string) {
		got, err := readFeed(t.Context(), c, "bob", &wire.FeedRequest{Token: token, Place: before})
		if code := chat.CodeOf(err); code != chat.OK && code != chat.Invalid {
			t.Errorf("%q, %q: %v", token, before, err)
		}
		if token != good.Token && err == nil && before == "" && !got.Partial && len(got.Rows) == 0 {
			again, err := readFeed(t.Context(), c, "bob", &wire.FeedRequest{Token: got.Token})
			if err != nil || len(again.Rows) != 0 {
				t.Errorf("%q led to %q, which gives %+v, %v", token, got.Token, again, err)
			}
		}
	})
}

func readFeed(ctx context.Context, b convlist.Backend, user chat.UserID, req *wire.FeedRequest) (wire.Feed, error) {
	rep, err := convlist.Fetch(ctx, b, &auth.Principal{User: user}, req)
	if err != nil {
		return wire.Feed{}, err
	}
	return rep.Feed, nil
}
