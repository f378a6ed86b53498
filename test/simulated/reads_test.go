package simulated

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"
	"uuid"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/test/sim"
	"github.com/chatnode/chatnode/wire"
)

// find returns the sequence numbers of all messages that a user finds.
func (c *cluster) find(text, user string) (seqs []chat.Seq) {
	c.t.Helper()
	type result struct {
		Before  string
		Partial bool
		Hits    []struct{ Seq chat.Seq }
	}
	for page := ""; ; {
		found := whole(c, func() (r result, partial bool) {
			c.call(nil, user, "GET", "/v1/search?"+url.Values{"q": {text}, "page": {page}}.Encode(), nil, &r)
			return r, r.Partial
		})
		for _, h := range found.Hits {
			seqs = append(seqs, h.Seq)
		}
		if page = found.Before; page == "" {
			return seqs
		}
	}
}

// TestSearch finds the same messages when the leader of a conversation is killed, and when a node has lost its index.
func TestSearch(t *testing.T) {
	simulate(t, sim.Config{Nodes: 3, Groups: 2}, func(t *testing.T, c *cluster) {
		c.create("tea", "ann", "bob")
		c.create("soup", "cas", "ann")
		first := c.send(nil, "tea", "ann", "The KETTLE is on, 喝茶吧")
		for i := range 140 { // more than a block of the index
			c.send(nil, "tea", "bob", fmt.Sprint("message ", i))
		}
		last := c.send(nil, "tea", "bob", "this kettle is old")
		want := func(when, text, user string, seqs ...chat.Seq) {
			t.Helper()
			if got := c.find(text, user); !slices.Equal(got, seqs) {
				t.Errorf("%s, %s finds %v for %s, want %v", when, user, got, text, seqs)
			}
		}
		wantAll := func(when string) {
			t.Helper()
			want(when, "kettle", "ann", last.Seq, first.Seq)
			want(when, `"kettle is on"`, "bob", first.Seq)
			want(when, "喝茶 from:ann", "bob", first.Seq)
			want(when, "kettle", "cas")
		}
		wantAll("at first")
		for _, m := range c.Nodes {
			m.Kill()
			wantAll("without " + m.ID())
			check(t, m.Disk().RemoveAll(sim.DataDir+"/search"))
			c.start(m)
			c.awaitHealthy()
		}
		wantAll("with new indexes")
		c.call(nil, "ann", "DELETE", fmt.Sprint("/v1/conversations/tea/messages/", first.Seq), object{}, nil)
		want("after a deletion", "kettle", "ann", last.Seq)
	})
}

// TestOldChangeInAnotherOrder repeats a change of members that is more than a page back.
func TestOldChangeInAnotherOrder(t *testing.T) {
	simulate(t, sim.Config{Nodes: 1, Groups: 1}, func(t *testing.T, c *cluster) {
		key, bob, cas := uuid.NewV4().String(), object{"user": "bob", "role": "writer"}, object{"user": "cas", "role": "reader"}
		change := func(changes ...object) {
			t.Helper()
			_, body, err := c.try(c.Nodes[0], token("ann"), "POST", "/v1/conversations/room/members", key, object{"changes": changes})
			check(t, err)
			check(t, contains(string(body), `"seq":2,`))
		}
		c.create("room", "ann")
		change(bob, cas)
		for range chat.PageEntriesMax + 1 {
			c.send(nil, "room", "ann", "x")
		}
		change(cas, bob)
	})
}

func oneReplica(_ *sim.Machine, cfg *node.Config) { cfg.Cluster.Replicas = 1 }

// TestSkippedGroupsChangeNoResult follows a user who starts without conversations, so that every Raft group skips the reads.
func TestSkippedGroupsChangeNoResult(t *testing.T) {
	const groups = 4
	simulate(t, sim.Config{Nodes: 2, Frontends: 1, Groups: groups, Configure: oneReplica}, func(t *testing.T, c *cluster) {
		front := c.Frontends[0]
		ann, bob := c.dial(token("ann"), front), c.dial(token("bob"), c.Nodes[0])
		feed := func(token string) wire.Feed {
			return whole(c, func() (wire.Feed, bool) {
				f := must(bob.Feed(c.ctx, client.FeedQuery{Token: token}))
				return f, f.Partial
			})
		}
		var empty string
		c.until("the sync token names no Raft group with conversations", func() error {
			const headAndOneGroup = 10
			if empty = feed("").Token; len(empty) > headAndOneGroup {
				return fmt.Errorf("the token is %s", empty)
			}
			return nil
		})
		if _, err := bob.Search(c.ctx, client.SearchQuery{Text: strings.Repeat("tea ", 41)}); chat.CodeOf(err) != chat.Invalid {
			t.Errorf("a search with too many words: %v", err)
		}
		c.call(front, "cy", "GET", "/v1/feed?wait=10ms&token="+empty, nil, nil) // returns although no group ever notifies

		awaitRow := c.watchRow(c.dial(token("bob"), front), "tea")
		c.create("tea", "ann", "bob")
		c.create("cake", "ann", "bob")
		must(ann.Delete(c.ctx, "cake"))
		at := shard.Spread(groups)[shard.SlotOf("tea")]
		for i := range 3 {
			if i > 0 { // the conversation arrives in a group that has skipped bob so far: first on the other node, and then on the same
				from := at
				c.until("a suitable Raft group", func() error {
					if at = at%groups + 1; at == from || (c.leader(at) != c.leader(from)) != (i == 1) {
						return fmt.Errorf("group %d is not", at)
					}
					return nil
				})
				c.move("tea", at)
			}
			root := must(ann.Send(c.ctx, client.Message{Conv: "tea", Text: "oolong for @bob", Mentions: []chat.UserID{"bob"}}))
			awaitRow(func(r wire.FeedRow) bool { return int(r.Unread) == i+1 })
			if f := feed(empty); int(f.TotalUnread) != i+1 || !slices.ContainsFunc(f.Rows, func(r wire.FeedRow) bool { return r.Conv == "cake" && r.Deleted }) {
				t.Errorf("after %d moves, the changes are %+v", i, f)
			}
			must(ann.Send(c.ctx, client.Message{Conv: "tea", Text: "or sencha", Target: root.Seq, ThreadOnly: true}))
			threads := whole(c, func() ([]chat.FollowedThread, bool) {
				page := must(ann.Threads(c.ctx, "", 0))
				return page.Threads, page.Partial
			})
			mentions := whole(c, func() ([]chat.Hit, bool) {
				found := must(bob.Mentions(c.ctx, "", 0))
				return found.Hits, found.Partial
			})
			if hits := c.search(bob, "oolong"); len(threads) != i+1 || len(mentions) != i+1 || len(hits) != i+1 {
				t.Errorf("after %d moves, there are %d followed threads, %d mentions and %d search results", i, len(threads), len(mentions), len(hits))
			}
		}
		for _, role := range []chat.Role{chat.NoRole, chat.Writer} { // a former member's only conversation leaves the list and returns
			must(ann.ChangeMembers(c.ctx, "tea", chat.Change{User: "bob", Role: role}))
			awaitRow(func(r wire.FeedRow) bool { return r.Role == role })
		}
	})
}

// watchRow watches a user's conversation list. The returned function waits for an update of one conversation's row.
func (c *cluster) watchRow(user *client.Client, conv chat.ConvID) (await func(is func(wire.FeedRow) bool)) {
	rows := make(chan wire.FeedRow, 100)
	c.background(func() {
		defer close(rows)
		for f := range user.WatchFeed(c.ctx, client.FeedQuery{}) {
			for _, r := range f.Rows {
				if r.Conv == conv {
					rows <- r
				}
			}
		}
	})
	return func(is func(wire.FeedRow) bool) {
		c.t.Helper()
		for r := range rows {
			if is(r) {
				return
			}
		}
		c.t.Fatal("the conversation list was not updated")
	}
}
