//go:build e2e

package moves

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/export"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/internal/testkit/filescan"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// TestErasureDuringFailoverAndSlotMoves erases a user while the leader of the largest conversation is killed and slots move.
func TestErasureDuringFailoverAndSlotMoves(t *testing.T) {
	// The strings are random, so that no compression hides them.
	const text, edit, file, fileName = "qm9xj2vl7crz4wbt0kyp", "hs3nd8gu1oea6fim5tcw", "Zq7vKx0pWm3rTb9LcY5nHd2s", "fj4uge8aro1ivt6bwn0y"
	const spam, kept = "wd5kpz2cxn8rlq4vbj7h", "tx6bmr1yhe9ugo3sal8f"
	args := []string{"--storage-erase-within", "4s", "--storage-erasure-grace", "3s"}
	c := &cluster{t: t, ctx: t.Context(), moved: map[shard.Slot]shard.GroupID{}}
	c.Cluster = clustertest.Start(t, clustertest.Config{Nodes: 3, Groups: groups, Args: args})
	c.front = c.Nodes[0]
	dial := func(token string) *client.Client {
		sdk := must(client.Dial(c.ctx, c.Addrs(), client.StaticToken(token), client.DefaultConfig()))
		t.Cleanup(func() { sdk.Close() })
		return sdk
	}
	ann, eve, sam, app := dial(c.Token(t, "ann")), dial(c.Token(t, "Eve:7")), dial(c.Token(t, "sam")), dial(c.RoleToken(t, auth.RoleApp))
	convs := []chat.ConvID{"large", "left", chat.DirectID("ann", "Eve:7")}
	group(c, ann, "large", "Eve:7", "sam")
	group(c, ann, "left", "Eve:7")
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
	hits := func(word string) int {
		return len(whole(t, func() ([]chat.Hit, bool) {
			found := must(ann.Search(c.ctx, client.SearchQuery{Text: word}))
			return found.Hits, found.Partial
		}))
	}
	secrets := [][]byte{[]byte(text), []byte(edit), []byte(file), []byte(fileName), []byte(spam)}
	for _, secret := range secrets {
		clustertest.Until(t, "the search of the files works", func() error {
			if found, _ := filescan.FilesWith(c.Nodes[0].Dir, secret); len(found) == 0 {
				return fmt.Errorf("no file contains %s", secret)
			}
			return nil
		})
	}
	if hits(text) == 0 || hits(edit) != len(convs) {
		t.Fatal("the search does not find the messages before the erasure")
	}

	victim := c.Leader(t, c.groupOf("large"))
	before := must(ann.Info(c.ctx, "large")).Head
	must(app.EraseAll(c.ctx, "large", "sam"))
	c.run("user", "delete", "Eve:7", "--erase")
	clustertest.Until(t, "the erasure has begun", func() error {
		if must(ann.Info(c.ctx, "large")).Head < before+conv.EraseBatchMax {
			return errors.New("no batch has been deleted")
		}
		return nil
	})
	victim.Kill(t)
	victim.Start(t)
	for _, key := range []string{"large", "Eve:7"} {
		clustertest.Until(t, "the move of "+key, func() error {
			if said, code := c.try("groups", "move", "--slot", fmt.Sprint(shard.SlotOf(key)), fmt.Sprint(c.groupOf(key)%groups+1), "--wait"); code != 0 {
				return errors.New(said)
			}
			return nil
		})
	}
	clustertest.Until(t, "the erasure is complete", func() error {
		var list admin.UsersAnswer
		b, err := c.Get(c.front.URL()+"/v1/admin/users?user=Eve:7", c.RoleToken(t, auth.RoleApp))
		if err == nil && (json.Unmarshal(b, &list) != nil || len(list.Users) != 1 || list.Users[0].Erasure != "done") {
			err = fmt.Errorf("the user is %s", b)
		}
		return err
	})

	if hits(text)+hits(edit)+hits(fileName) != 0 || hits(kept) != len(convs)+1 {
		t.Errorf("the search finds %d erased and %d other messages, want 0 and %d", hits(text)+hits(edit)+hits(fileName), hits(kept), len(convs)+1)
	}
	for _, n := range c.Nodes {
		c.awaitGone(n, secrets...)
	}
	for _, id := range convs {
		b := must(c.Get(c.front.URL()+"/v1/admin/export?conv="+string(id), c.AdminToken(t)))
		if _, err := export.Verify(bytes.NewReader(b)); err != nil || !bytes.Contains(b, []byte(kept)) {
			t.Errorf("the export of %s does not verify, or lacks the other user's message: %v", id, err)
		}
		var page struct{ Notes []chat.Note }
		c.call(c.Token(t, "ann"), http.MethodGet, "/v1/conversations/"+string(id)+"/messages?after=0&limit=5", nil, &page)
		for _, note := range page.Notes {
			if len(note.Reactions) > 0 {
				t.Errorf("a reaction remains in %s: %+v", id, note)
			}
		}
	}
	for _, n := range c.Nodes {
		n.Stop(t)
		if out, errs, code := clustertest.Run(t, "check", n.Dir); code != 0 {
			t.Errorf("chatnode check fails on %s: %s%s", n.ID, out, errs)
		}
	}
}
