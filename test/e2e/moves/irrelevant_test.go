//go:build e2e

package moves

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
	"github.com/chatnode/chatnode/wire"
)

// TestSkippedGroupsChangeNoResult follows a user who starts without conversations, so that every Raft group skips the reads.
func TestSkippedGroupsChangeNoResult(t *testing.T) {
	c := start(t)
	ann, bob := c.dial("ann", c.front), c.dial("bob", c.Nodes[0])
	feed := func(by *client.Client, token string) wire.Feed {
		return whole(t, func() (wire.Feed, bool) {
			f := must(by.Feed(c.ctx, client.FeedQuery{Token: token}))
			return f, f.Partial
		})
	}
	var empty string
	clustertest.Until(t, "the sync token names no Raft group with conversations", func() error {
		const headAndOneGroup = 10
		empty = feed(bob, "").Token
		if len(empty) > headAndOneGroup {
			return fmt.Errorf("the token is %s", empty)
		}
		return nil
	})
	if _, err := bob.Search(c.ctx, client.SearchQuery{Text: strings.Repeat("tea ", 41)}); chat.CodeOf(err) != chat.Invalid {
		t.Errorf("a search with too many words: %v", err)
	}
	c.call(c.Token(t, "cy"), http.MethodGet, "/v1/feed?wait=10ms&token="+empty, nil, nil) // ends although no group ever notifies

	told := watchFeed(t, c, c.dial("bob", c.front))
	group(c, ann, "tea", "bob")
	group(c, ann, "cake", "bob")
	must(ann.Delete(c.ctx, "cake"))
	for i := range 3 {
		if i > 0 { // the conversation arrives in a group that has skipped bob so far
			c.move(i == 1, "tea")
		}
		root := must(ann.Send(c.ctx, client.Message{Conv: "tea", Text: "oolong for @bob", Mentions: []chat.UserID{"bob"}}))
		told(func(r wire.FeedRow) bool { return int(r.Unread) == i+1 })
		f := feed(bob, empty)
		if int(f.TotalUnread) != i+1 || !slices.ContainsFunc(f.Rows, func(r wire.FeedRow) bool { return r.Conv == "cake" && r.Deleted }) {
			t.Errorf("after %d moves, the changes are %+v", i, f)
		}
		must(ann.Send(c.ctx, client.Message{Conv: "tea", Text: "or sencha", Target: root.Seq, ThreadOnly: true}))
		threads := whole(t, func() ([]chat.FollowedThread, bool) {
			page := must(ann.Threads(c.ctx, "", 0))
			return page.Threads, page.Partial
		})
		if len(threads) != i+1 {
			t.Errorf("after %d moves, the followed threads are %+v", i, threads)
		}
		for name, find := range map[string]func() (wire.Found, error){
			"search":   func() (wire.Found, error) { return bob.Search(c.ctx, client.SearchQuery{Text: "oolong"}) },
			"mentions": func() (wire.Found, error) { return bob.Mentions(c.ctx, "", 0) },
		} {
			hits := whole(t, func() ([]chat.Hit, bool) {
				found := must(find())
				return found.Hits, found.Partial
			})
			if len(hits) != i+1 {
				t.Errorf("after %d moves, %s has %d hits", i, name, len(hits))
			}
		}
	}
	for _, role := range []chat.Role{chat.NoRole, chat.Writer} { // a former member's only conversation leaves the list and returns
		must(ann.ChangeMembers(c.ctx, "tea", chat.Change{User: "bob", Role: role}))
		told(func(r wire.FeedRow) bool { return r.Role == role })
	}
}
