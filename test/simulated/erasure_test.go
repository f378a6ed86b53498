package simulated

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/export"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/test/sim"
	"github.com/chatnode/chatnode/test/sim/simdisk"
)

func eraseWithin(d time.Duration) func(*sim.Machine, *node.Config) {
	return func(_ *sim.Machine, cfg *node.Config) {
		cfg.Storage.EraseWithin, cfg.Storage.ErasureGrace = d, 3*time.Second
	}
}

// TestRetention expires the messages of one conversation and deletes another. The texts must leave all files. Readers must find the later
// messages with their proofs, and no unread message that they cannot see.
func TestRetention(t *testing.T) {
	simulate(t, sim.Config{Nodes: 1, Groups: 2, Configure: eraseWithin(2 * time.Second)}, func(t *testing.T, c *cluster) {
		m, old, secret := c.Nodes[0], rand.Text(), rand.Text()
		c.create("tea", "ann", "bob")
		c.create("gone", "ann", "bob")
		for range 20 { // more than a checkpoint
			c.send(m, "tea", "ann", old)
		}
		c.send(m, "gone", "ann", secret)
		bob := c.dial(token("bob"), m)
		before := must(bob.Info(c.ctx, "tea"))
		c.call(m, "ann", "PATCH", "/v1/conversations/tea", object{"retention_ms": 1000}, nil)
		c.call(m, "ann", "DELETE", "/v1/conversations/gone", object{}, nil)
		c.awaitPurged(m, old, secret)
		c.call(m, "ann", "PATCH", "/v1/conversations/tea", object{"retention_ms": 0}, nil)
		fresh := c.send(m, "tea", "ann", "still here")

		if info := must(bob.Info(c.ctx, "tea")); info.Head != fresh.Seq || info.RetentionMS != 0 {
			t.Errorf("the conversation is %+v", info)
		}
		if _, err := bob.VerifyGrowth(c.ctx, "tea", client.Root{Size: before.Head, Hash: before.Root}); err != nil {
			t.Errorf("the history does not extend the earlier one: %v", err)
		}
		var seen []chat.Seq
		for e, err := range must(bob.Subscribe("tea", 1)).All(c.ctx) {
			check(t, err)
			seen = append(seen, e.Seq)
			if e.Seq == fresh.Seq {
				break
			}
		}
		if seen[0] < 22 || !slices.IsSorted(seen) { // after the expired messages
			t.Errorf("a subscriber from the beginning got %d", seen)
		}
		if feed := must(bob.Feed(c.ctx, client.FeedQuery{})); len(feed.Rows) != 1 || feed.TotalUnread != 1 {
			t.Errorf("the conversation list is %+v, want one unread message", feed)
		}
		c.stopAndCheck(m)
	})
}

// TestKillDuringPurge kills a node that has replaced its log files and is compacting its tables.
func TestKillDuringPurge(t *testing.T) {
	simulate(t, sim.Config{Nodes: 1, Groups: 1, Configure: eraseWithin(8 * time.Second)}, func(t *testing.T, c *cluster) {
		m, gone, kept := c.Nodes[0], rand.Text(), rand.Text()
		c.create("tea", "ann", "bob")
		sent := c.send(m, "tea", "ann", gone)
		for range 40 {
			c.send(m, "tea", "bob", kept+" "+noise(3000))
		}
		c.stop(m) // moves the text into a table
		c.start(m)
		c.awaitHealthy()
		c.call(m, "ann", "DELETE", fmt.Sprint("/v1/conversations/tea/messages/", sent.Seq), object{}, nil)
		p := m.Process()
		remove := m.Intercept(func(op simdisk.Op, file string) error {
			if op == simdisk.Sync && strings.HasSuffix(file, ".sst") && len(filesWith(dataDir(m, "log-segments"), gone)) == 0 {
				m.Kill()
			}
			return nil
		})
		select {
		case <-p.Exited():
		case <-c.ctx.Done():
			t.Fatal("the node has written no table after it purged its log")
		}
		remove()
		if len(filesWith(dataDir(m, ""), gone)) == 0 {
			t.Fatal("the purge was complete before the kill")
		}
		c.start(m)
		c.awaitPurged(m, gone)
		if len(filesWith(dataDir(m, ""), kept)) == 0 {
			t.Error("the other messages are in no file")
		}
	})
}

// TestDeletionSurvivesAKill kills the node that deletes a user when she has left only some of her conversations. The others must finish.
func TestDeletionSurvivesAKill(t *testing.T) {
	simulate(t, sim.Config{Nodes: 3, Groups: 4}, func(t *testing.T, c *cluster) {
		const rooms, password = 60, "correct horse"
		app, bob := c.app(), c.dial(token("bob"), c.Nodes[1])
		must(app.CreateUser(c.ctx, "ann", password))
		for i := range rooms {
			c.create(fmt.Sprint("room", i), "bob", "ann")
		}
		left := func() (n int) {
			for i := range rooms {
				if must(bob.Info(c.ctx, chat.ConvID(fmt.Sprint("room", i)))).MemberCount == 1 {
					n++
				}
			}
			return n
		}
		last := must(bob.Subscribe(chat.ConvID(fmt.Sprint("room", rooms-1)), 2))
		c.background(func() { c.try(c.Nodes[0], c.Token, "POST", "/v1/admin/users/delete", "", object{"user": "ann"}) })
		for _, err := range last.All(c.ctx) {
			check(t, err)
			break
		}
		c.Nodes[0].Kill()
		t.Logf("ann had left %d of %d conversations soon after the kill", left(), rooms)
		c.until("ann leaves all conversations", func() error {
			if n := left(); n < rooms {
				return fmt.Errorf("she has left %d", n)
			}
			return nil
		})
		if status, body, err := c.try(c.Nodes[1], "", "POST", "/v1/login", "", object{"user": "ann", "password": password}); status != http.StatusUnauthorized {
			t.Errorf("the login returned %d %s, %v", status, body, err)
		}
	})
}

// TestErasureDuringFailoverAndSlotMoves erases a user while the leader of the largest conversation is killed and slots move.
func TestErasureDuringFailoverAndSlotMoves(t *testing.T) {
	const groups = 4
	simulate(t, sim.Config{Nodes: 3, Groups: groups, Configure: eraseWithin(4 * time.Second)}, func(t *testing.T, c *cluster) {
		// The strings are random, so that no compression hides them.
		const text, edit, file, fileName = "qm9xj2vl7crz4wbt0kyp", "hs3nd8gu1oea6fim5tcw", "Zq7vKx0pWm3rTb9LcY5nHd2s", "fj4uge8aro1ivt6bwn0y"
		const spam, kept = "wd5kpz2cxn8rlq4vbj7h", "tx6bmr1yhe9ugo3sal8f"
		ann, eve, sam := c.dial(token("ann"), c.Nodes...), c.dial(token("Eve:7"), c.Nodes...), c.dial(token("sam"), c.Nodes...)
		app := c.dial(mint(auth.Principal{User: "on:call", Roles: auth.RoleApp}, time.Now(), time.Hour), c.Nodes...)
		convs := []chat.ConvID{"large", "left", chat.DirectID("ann", "Eve:7")}
		c.create("large", "ann", "Eve:7", "sam")
		c.create("left", "ann", "Eve:7")
		must(ann.Send(c.ctx, client.Message{To: "Eve:7", Text: kept}))
		for _, id := range convs {
			must(eve.React(c.ctx, id, must(ann.Send(c.ctx, client.Message{Conv: id, Text: kept})).Seq, "👍"))
			files := []chat.Attachment{must(eve.Upload(c.ctx, client.Upload{Conv: id, Name: fileName, Data: strings.NewReader(file), Size: int64(len(file))}))}
			must(eve.Edit(c.ctx, id, must(eve.Send(c.ctx, client.Message{Conv: id, Text: text, Attachments: files})).Seq, edit))
		}
		for range 8 * conv.EraseBatchMax {
			must(eve.Send(c.ctx, client.Message{Conv: "large", Text: text}))
		}
		must(sam.Send(c.ctx, client.Message{Conv: "large", Text: spam}))
		must(ann.ChangeMembers(c.ctx, "left", chat.Change{User: "Eve:7"}))
		hits := func(word string) int { return len(c.search(ann, word)) }
		secrets := []string{text, edit, file, fileName, spam}
		for _, secret := range secrets {
			c.until("the search of the files works", func() error {
				if len(filesWith(dataDir(c.Nodes[0], ""), secret)) == 0 {
					return fmt.Errorf("no file contains %s", secret)
				}
				return nil
			})
		}
		if hits(text) == 0 || hits(edit) != len(convs) {
			t.Fatal("the search does not find the messages before the erasure")
		}

		groupOf := func(key string) shard.GroupID { return shard.Spread(groups)[shard.SlotOf(key)] }
		victim, before := c.leader(groupOf("large")), must(ann.Info(c.ctx, "large")).Head
		must(app.EraseAll(c.ctx, "large", "sam"))
		check(t, c.app().EraseUser(c.ctx, "Eve:7"))
		c.until("the erasure has begun", func() error {
			if must(ann.Info(c.ctx, "large")).Head < before+conv.EraseBatchMax {
				return errors.New("no batch has been deleted")
			}
			return nil
		})
		victim.Kill()
		c.start(victim)
		for _, key := range []string{"large", "Eve:7"} {
			c.move(key, groupOf(key)%groups+1)
		}
		c.until("the erasure is complete", func() error {
			var list admin.UsersAnswer
			err := c.Call(c.ctx, "GET", "http://"+c.Nodes[0].Client()+"/v1/admin/users?user=Eve:7", nil, &list)
			if err == nil && (len(list.Users) != 1 || list.Users[0].Erasure != "done") {
				err = fmt.Errorf("the user is %+v", list)
			}
			return err
		})

		if erased := hits(text) + hits(edit) + hits(fileName); erased != 0 || hits(kept) != len(convs)+1 {
			t.Errorf("the search finds %d erased and %d other messages, want 0 and %d", erased, hits(kept), len(convs)+1)
		}
		for _, m := range c.Nodes {
			c.awaitPurged(m, secrets...)
		}
		for _, id := range convs {
			c.wantOnlyOthers(id, kept)
		}
		c.stopAndCheck(c.Nodes...)
	})
}

// wantOnlyOthers checks that a conversation verifies after an erasure, and has the other user's text but no reaction.
func (c *cluster) wantOnlyOthers(id chat.ConvID, kept string) {
	c.t.Helper()
	_, exported, err := c.try(c.Nodes[0], c.Token, "GET", "/v1/admin/export?conv="+string(id), "", nil)
	check(c.t, err)
	if _, err := export.Verify(bytes.NewReader(exported)); err != nil || !bytes.Contains(exported, []byte(kept)) {
		c.t.Errorf("the export of %s does not verify, or lacks the other user's message: %v", id, err)
	}
	var page struct{ Notes []chat.Note }
	c.call(nil, "ann", "GET", "/v1/conversations/"+string(id)+"/messages?after=0&limit=5", nil, &page)
	for _, note := range page.Notes {
		if len(note.Reactions) > 0 {
			c.t.Errorf("a reaction remains in %s: %+v", id, note)
		}
	}
}
