//go:build e2e

package moves

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/filescan"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
	"github.com/chatnode/chatnode/wire"
)

// TestFeaturesOverMoves: one cluster serves all parts, since making it takes longer than any of them.
func TestFeaturesOverMoves(t *testing.T) {
	c := start(t)
	setTargets(t, c) // first: a new one may have to wait for twenty seconds
	for _, part := range []struct {
		name string
		test func(*testing.T, *cluster)
	}{
		{"messages and feeds", messagesAndFeeds}, {"presence", presence}, {"files and deletions", filesAndDeletions},
		{"channel directory", channelDirectory},
		{"unfinished work", unfinishedWork}, {"accounts", accounts}, {"push", notices},
		{"second factors", secondFactors}, {"user groups", userGroups}, {"backup", backup},
		{"list index", listIndex},
	} {
		t.Run(part.name, func(t *testing.T) {
			c.t = t
			part.test(t, c)
		})
	}
}

func group(c *cluster, by *client.Client, conv chat.ConvID, members ...chat.UserID) {
	var list []chat.Change
	for _, u := range members {
		list = append(list, chat.Change{User: u, Role: chat.Writer})
	}
	must(by.Create(c.ctx, client.Conversation{Conv: conv, Title: "Tea", Policy: chat.AllHistory, Members: list}))
}

func messagesAndFeeds(t *testing.T, c *cluster) {
	t.Helper()
	ann, bob := c.dial("ann", c.front), c.dial("bob", c.front)
	group(c, ann, "tea", "bob")
	group(c, ann, "cake", "bob")
	sub := must(bob.Subscribe("tea", 2))
	told := watchFeed(t, c, bob)
	sent := 0
	say := func() {
		if ack, err := ann.Send(c.ctx, client.Message{Conv: "tea", Text: fmt.Sprint("cup", sent)}); err != nil || int(ack.Seq) != sent+2 {
			t.Errorf("message %d got %+v, %v", sent, ack, err)
		}
		sent++
	}
	for range 50 { // so that the target's log is the shorter one
		say()
	}
	feed := func(token string) wire.Feed {
		return whole(t, func() (wire.Feed, bool) {
			f := must(bob.Feed(c.ctx, client.FeedQuery{Token: token}))
			return f, f.Partial
		})
	}
	old := feed("")
	must(ann.Delete(c.ctx, "cake"))

	// While the slots move, each message is followed by a list, which has to have it.
	ctx, stop := context.WithCancel(c.ctx)
	var talking sync.WaitGroup
	talking.Go(func() {
		for version := uint64(0); ctx.Err() == nil && !t.Failed(); {
			say()
			f, err := bob.Feed(c.ctx, client.FeedQuery{Last: true})
			current := len(f.Rows) == 1 && f.Rows[0].Version > version && f.Rows[0].Last != nil && f.Rows[0].Last.Text == fmt.Sprint("cup", sent-1)
			if err != nil || !f.Partial && (!current || int(f.TotalUnread) != sent) {
				t.Errorf("after %d messages and version %d the feed is %+v, %v", sent, version, f, err)
			}
			if len(f.Rows) > 0 {
				version = f.Rows[0].Version
			}
		}
	})
	defer talking.Wait()
	defer stop()
	c.move(true, "tea", "cake")
	c.move(false, "tea")
	stop()
	talking.Wait()

	if f := feed(old.Token); len(f.Rows) != 2 || !f.Rows[0].Deleted && !f.Rows[1].Deleted {
		t.Errorf("a token from before the moves brings %+v, want tea, and cake as deleted", f.Rows)
	}
	c.move(true, "tea") // now without messages, which would make anybody look for the new group
	say()
	told(func(r wire.FeedRow) bool { return int(r.Unread) == sent })
	if err := bob.Mark(c.ctx, wire.Mark{Conv: "tea", Read: chat.Seq(sent)}); err != nil {
		t.Error(err)
	}
	told(func(r wire.FeedRow) bool { return r.Unread == 1 })
	for i := range sent {
		if e := must(sub.Next(c.ctx)); e.Body.Text != fmt.Sprint("cup", i) {
			t.Fatalf("the subscriber got %+v for message %d", e, i)
		}
	}
	for _, word := range []string{"cup0", fmt.Sprint("cup", sent-1)} {
		hits := whole(t, func() ([]chat.Hit, bool) {
			f := must(bob.Search(c.ctx, client.SearchQuery{Text: word}))
			return f.Hits, f.Partial
		})
		if len(hits) != 1 {
			t.Errorf("a search for %s finds %+v", word, hits)
		}
	}
}

// watchFeed follows the row of tea as a client does, and returns what waits for a state of it.
func watchFeed(t *testing.T, c *cluster, user *client.Client) (await func(is func(wire.FeedRow) bool)) {
	t.Helper()
	var mu sync.Mutex // guards row
	var row wire.FeedRow
	watch(t, c, func(ctx context.Context) {
		for f := range user.WatchFeed(ctx, client.FeedQuery{}) {
			mu.Lock()
			for _, r := range f.Rows {
				if r.Conv == "tea" && r.Version >= row.Version {
					row = r
				}
			}
			mu.Unlock()
		}
	})
	return func(is func(wire.FeedRow) bool) {
		t.Helper()
		clustertest.Until(t, "the feed is told", func() error {
			mu.Lock()
			defer mu.Unlock()
			if !is(row) {
				return fmt.Errorf("the row is %+v", row)
			}
			return nil
		})
	}
}

// watch runs fn until the test ends.
func watch(t *testing.T, c *cluster, fn func(ctx context.Context)) {
	t.Helper()
	ctx, stop := context.WithCancel(c.ctx)
	var watching sync.WaitGroup
	watching.Go(func() { fn(ctx) })
	t.Cleanup(func() { stop(); watching.Wait() })
}

func presence(t *testing.T, c *cluster) {
	t.Helper()
	eve, ida := c.dial("eve", c.front), c.dial("ida", c.Nodes[1])
	must(eve.Send(c.ctx, client.Message{To: "ida", Text: "are you there?"}))
	states := make(chan wire.PresenceState, 100)
	watch(t, c, func(ctx context.Context) {
		for p := range eve.WatchPresence(ctx, "", "ida") {
			for _, u := range p.Users {
				states <- u.State
			}
		}
	})
	await := func(want wire.PresenceState, there bool) {
		t.Helper()
		for {
			select {
			case s := <-states:
				if s == want {
					return
				}
				if there && s == wire.StateOffline {
					t.Error("ida is shown as offline")
				}
			case <-c.ctx.Done():
				t.Fatalf("ida is not shown as %s", want)
			}
		}
	}
	await(wire.StateOnline, false)
	c.move(true, "ida")
	if err := ida.SetPresence(c.ctx, wire.StateIdle); err != nil {
		t.Fatal(err)
	}
	await(wire.StateIdle, true)
}

func setTargets(t *testing.T, c *cluster) {
	t.Helper()
	ann := c.dial("ann", c.front)
	var known struct{ Key string }
	c.call(c.Token(t, "cat"), http.MethodGet, "/v1/devices/laptop/push", nil, &known)
	browser := c.push.Subscribe(t, "cat", known.Key)
	browser.Site = ""
	c.call(c.Token(t, "cat"), http.MethodPut, "/v1/devices/laptop/push", browser, nil)
	c.call(c.Token(t, "bot"), http.MethodPut, "/v1/devices/key/push", c.push.Hook("bot", "0123456789abcdef"), nil)
	group(c, ann, "news", "cat", "bot")
	must(ann.Send(c.ctx, client.Message{Conv: "news", Text: "first"}))
}

func notices(t *testing.T, c *cluster) {
	t.Helper()
	ann := c.dial("ann", c.front)
	c.await("/cat", "first")
	c.await("/bot", "first")

	// A notice waits for three seconds, so these moves meet it on its way.
	must(ann.Send(c.ctx, client.Message{Conv: "news", Text: "second"}))
	c.move(true, "news", "cat")
	c.move(false, "bot")
	c.await("/cat", "second")
	must(ann.Send(c.ctx, client.Message{Conv: "news", Text: "third"}))
	c.await("/cat", "third")
	c.await("/bot", "third")
}

func filesAndDeletions(t *testing.T, c *cluster) {
	t.Helper()
	const sentFile, unsentFile = "Zq7vKx0pWm3rTb9LcY5nHd2s", "Fj4uGe8aRo1iVt6BwN0yXk7m"
	const before, after = "Qm9xJ2vL7cRz4WbT0kYp", "Hs3nD8gU1oEa6FiM5tCw" // random, so that no compression hides them
	ann := c.dial("ann", c.front)
	group(c, ann, "album")
	files := [][]chat.Attachment{c.upload(ann, "album", sentFile), c.upload(ann, "album", unsentFile)}
	first := must(ann.Send(c.ctx, client.Message{Conv: "album", Text: after, Attachments: files[0]}))
	must(ann.Erase(c.ctx, "album", must(ann.Send(c.ctx, client.Message{Conv: "album", Text: before})).Seq))
	old := c.Leader(t, c.groupOf("album"))
	for _, text := range []string{sentFile, unsentFile} {
		clustertest.Until(t, "a file with "+text+" before the move", func() error { // one look misses a file that is being renamed
			if found, _ := filescan.FilesWith(old.Dir, []byte(text)); len(found) == 0 {
				return errors.New("there is none, so the search for it proves nothing")
			}
			return nil
		})
	}

	c.move(true, "album")
	must(ann.Send(c.ctx, client.Message{Conv: "album", Text: "one more", Attachments: files[1]}))
	c.awaitGone(old, []byte(sentFile), []byte(unsentFile))
	for i, want := range []string{sentFile, unsentFile} {
		var got bytes.Buffer
		if err := ann.Download(c.ctx, client.Download{Conv: "album", Attachment: files[i][0], To: &got}); err != nil || got.String() != want {
			t.Errorf("file %d is %q, %v", i, &got, err)
		}
	}
	must(ann.Erase(c.ctx, "album", first.Seq))
	for _, n := range c.Nodes {
		c.awaitGone(n, []byte(before), []byte(after), []byte(sentFile))
	}
}

func accounts(t *testing.T, c *cluster) {
	t.Helper()
	var grant struct {
		Token   string `json:"token"`
		Refresh string `json:"refresh_token"`
	}
	dora := map[string]string{"user": "dora", "password": "correct horse"}
	c.call("", http.MethodPost, "/v1/register", dora, &grant)
	sdk := must(client.Dial(c.ctx, []string{c.front.Client}, client.StaticToken(grant.Token), client.DefaultConfig()))
	defer sdk.Close()
	ann := c.dial("ann", c.front)
	group(c, ann, "club", "dora")
	find := func() {
		t.Helper()
		found := whole(t, func() (int, bool) {
			f := must(ann.FindPeople(c.ctx, client.PeopleQuery{Text: "dora"}))
			return len(f.People), f.Partial
		})
		if found != 1 {
			t.Errorf("a search for dora finds %d people", found)
		}
	}
	find()
	c.move(true, "dora")
	find()
	c.call("", http.MethodPost, "/v1/refresh", map[string]string{"refresh_token": grant.Refresh}, &grant)
	c.call("", http.MethodPost, "/v1/login", dora, nil)
	must(sdk.Send(c.ctx, client.Message{Conv: "club", Text: "still signed in"}))
	if history := c.run("user", "sign-ins", "dora"); strings.Count(history, "signed_in") != 2 {
		t.Errorf("want a sign-in from before the move and one from after it, but the history is:\n%s", history)
	}
}

func backup(t *testing.T, c *cluster) {
	t.Helper()
	dir := t.TempDir()
	c.run("backup", dir)
	if out, errs, code := clustertest.Run(t, "backup", "verify", dir, "--deep"); code != 0 {
		t.Errorf("%s%s", out, errs)
	}
}

// listIndex builds the index over existing conversations, and then moves a user's index to the other node.
func listIndex(t *testing.T, c *cluster) {
	t.Helper()
	ann, lea := c.dial("ann", c.front), c.dial("lea", c.front)
	group(c, ann, "indexed", "lea")
	c.EnableListIndex()
	for _, n := range c.Nodes {
		n.Stop(t)
		n.Start(t)
	}
	c.WaitHealthy(t)
	for i, moved := range [][]string{nil, {"lea"}} {
		c.move(true, moved...)
		c.WaitListIndex(t, c.front)
		must(ann.Send(c.ctx, client.Message{Conv: "indexed", Text: "hello"}))
		f := whole(t, func() (wire.Feed, bool) {
			f := must(lea.Feed(c.ctx, client.FeedQuery{}))
			return f, f.Partial
		})
		if len(f.Rows) != 1 || int(f.TotalUnread) != i+1 {
			t.Errorf("after %d messages, the list is %+v", i+1, f)
		}
	}
}
