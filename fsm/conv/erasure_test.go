package conv_test

import (
	"encoding/hex"
	"fmt"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/conv/verify"
	"github.com/chatnode/chatnode/fsm/fsmtest"
)

func (s *scene) eraseAll(actor, user chat.UserID) conv.EraseAll {
	return conv.EraseAll{Conv: s.in, Actor: actor, Device: "phone", ClientID: s.id(), User: user}
}

// runErasures does the work of the leader's job, and returns the number of batches. It proposes each batch twice, as a retry would.
func (s *scene) runErasures() (batches int) {
	s.Helper()
	for {
		jobs, err := rows.RunningErasures(s.log.Store, group, rows.ErasureID{}, 1)
		if err != nil || len(jobs) == 0 {
			s.equal("the error of listing the jobs", err, nil)
			return batches
		}
		batch, ok, err := conv.NextEraseBatch(s.log.Store, group, jobs[0])
		if err != nil || !ok {
			s.Fatalf("NextEraseBatch(%v) = %v, %v, want a batch", jobs[0], ok, err)
		}
		s.ok(batch)
		s.ok(batch)
		batches++
	}
}

// stores reports whether any row contains the text.
func (s *scene) stores(text string) (found bool) {
	s.Helper()
	err := s.log.Store.Scan(nil, []byte{0xff}, false, func(_, val []byte) (bool, error) {
		found = strings.Contains(string(val), text)
		return !found, nil
	})
	s.equal("the error of the scan", err, nil)
	return found
}

func TestEraseAll(t *testing.T) {
	s := newScene(t, fsm.Level4)
	const count = 2*conv.EraseBatchMax + 1
	kept := s.say("cy", 0)
	for range count {
		reply := fsmtest.Send(s.in, "bob", s.id(), "spam https://spam.example/")
		reply.Target, reply.Mentions, reply.Preview = kept, []chat.UserID{"cy"}, &chat.LinkPreview{URL: "https://spam.example/", Title: "spam preview"}
		s.ok(s.act("bob", chat.Edit, s.ok(reply), "edited spam"))
	}
	s.ok(s.act("bob", chat.React, kept, "👎"))
	s.ok(s.act("cy", chat.React, kept, "👍"))

	s.want(chat.Forbidden, s.eraseAll("cy", "bob"))
	s.want(chat.Forbidden, s.eraseAll("abe", "ann"))
	request := s.eraseAll("abe", "bob")
	seq := s.ok(request)
	s.role(chat.Writer, "abe") // the job outlasts the rank of the admin who started it
	later := s.say("bob", 0)
	s.equal("the batches", s.runErasures(), 3)
	s.equal("a retry", s.ok(request), seq)
	s.equal("the batches after the retry", s.runErasures(), 0)

	s.equal("spam in the rows", s.stores("spam"), false)
	s.equal("a message that was sent after the request", s.entry(later).Body.Text, "hello")
	note := s.note(kept)
	s.equal("the replies and reactions", fmt.Sprint(note.Replies, note.Reactions), "0 [{👍 1}]")
	s.equal("the unread messages", s.row("cy").Unread(), 1)

	salts := map[chat.Salt]bool{}
	for seq := later + 1; seq <= later+count; seq++ {
		e := s.entry(seq)
		s.equal("an entry of the job", fmt.Sprint(e.Type, " ", e.Sender, " ", e.Device), "redact abe !erase")
		salts[e.Salt] = true
	}
	s.equal("the number of different salts", len(salts), count)
}

func TestErasureFindsTheEditOfAnExpiredMessage(t *testing.T) {
	s := newScene(t, fsm.Level4)
	s.ok(s.alter(chat.AlterRetention, chat.Settings{RetentionMS: 1000}))
	message := s.say("bob", 0)
	s.n += 2000
	s.ok(s.act("bob", chat.Edit, message, "a late secret"))
	s.ok(conv.Trim{Conv: s.in, UpTo: message})
	s.equal("the edit before the erasure", s.stores("a late secret"), true)
	s.ok(conv.EraseUser{Conv: s.in, User: "bob"})
	s.runErasures()
	s.equal("the edit after the erasure", s.stores("a late secret"), false)
}

func TestErasureFindsAUserWhoLeftAtLevel1(t *testing.T) {
	s := &scene{T: t, log: &fsmtest.Log{Machine: fsm.New(group, conv.New()), Store: fsmtest.NewStore()}, in: "g"}
	s.ok(fsmtest.Group("g", "ann", s.id(), chat.Change{User: "bob", Role: chat.Writer}))
	s.ok(fsmtest.Send("g", "bob", s.id(), "an old secret"))
	s.role(chat.NoRole, "bob")
	s.ok(fsm.RaiseLevel{To: fsm.Level4})
	s.ok(conv.Backfill{})

	s.equal("the conversations by read state", askScene(s, reads.ErasureQuery{User: "bob"}), reads.Erasure{})
	s.equal("all conversations", askScene(s, reads.ErasureQuery{User: "bob", Exhaustive: true}).Unstarted, "[g]")
	s.ok(conv.EraseUser{Conv: "g", User: "bob"})
	s.equal("the state after the start", askScene(s, reads.ErasureQuery{User: "bob"}), reads.Erasure{Running: true})
	s.runErasures()
	s.equal("the state at the end", askScene(s, reads.ErasureQuery{User: "bob"}), reads.Erasure{})
	s.equal("the conversations of a later pass", askScene(s, reads.ErasureQuery{User: "bob", SinceMS: now + 1000}).Unstarted, "[g]")
	s.equal("the message in the rows", s.stores("an old secret"), false)
	_, err := verify.Group(s.log.Store, group)
	s.equal("the error of the verification", err, nil)
}

func TestDeletingAConversationEndsItsErasures(t *testing.T) {
	s := newScene(t, fsm.Level4)
	s.ok(s.eraseAll("ann", "bob"))
	s.ok(conv.Trim{Conv: s.in, UpTo: s.ok(conv.Delete{Conv: s.in, Actor: "ann", Device: "phone", ClientID: s.id()})})
	s.equal("the batches", s.runErasures(), 0)
}

func TestConversationPages(t *testing.T) {
	s := newScene(t, fsm.Level4)
	other := &scene{T: t, log: newFeeds(t)}
	want := map[chat.ConvID]int{"g": 1}
	for i := range 20 {
		id, in := chat.ConvID(fmt.Sprint("c", i)), []*scene{s, other, other}[i%3]
		in.ok(fsmtest.Group(id, "ann", in.id()))
		want[id] = 1
		if i%5 == 0 {
			in.ok(conv.Delete{Conv: id, Actor: "ann", Device: "phone", ClientID: in.id()})
			delete(want, id)
		}
	}
	got := map[chat.ConvID]int{}
	for q, more := (reads.ConversationsQuery{Limit: 3}), true; more; more = q.After != "" {
		page := q.Merge([]reads.Conversations{askScene(s, q), askScene(other, q)})
		s.equal("a page is within the limit", len(page.List) <= q.Limit, true)
		for _, c := range page.List {
			got[c.Conv]++
		}
		q.After = page.Next
	}
	s.equal("how often each conversation is listed", got, want)
}

func TestMalformedRights(t *testing.T) {
	send := fsm.Encode(nil, fsmtest.Send("g", "ann", id(1), "text"))
	app := conv.Rights{App: true}
	wrapped := fsm.Encode(nil, conv.WithRights{Conv: "g", Rights: app, Command: send})
	for name, c := range map[string]fsm.Command{
		"no rights":            conv.WithRights{Conv: "g", Command: send},
		"another conversation": conv.WithRights{Conv: "h", Rights: app, Command: send},
		"nested":               conv.WithRights{Conv: "g", Rights: app, Command: wrapped},
		"not outermost":        conv.Capitalized{Conv: "g", Capitals: 1, Command: wrapped},
		"vacate":               conv.AsApp("g", conv.Vacate{Conv: "g", User: "ann"}),
		"a whole Raft group":   conv.AsApp("g", conv.Backfill{}),
		"no command":           conv.WithRights{Conv: "g", Rights: app},
	} {
		if _, err := conv.Decode(fsm.Encode(nil, c)); chat.CodeOf(err) != chat.Invalid {
			t.Errorf("%s: Decode = %v, want the code invalid", name, err)
		}
	}
}

func TestGoldenErasureRows(t *testing.T) {
	for want, got := range map[string][]byte{
		"0161030405":         rows.Append(nil, &rows.Erasure{By: "a", StartedMS: 3, Scanned: 4, UpTo: 5}),
		"000000010141630075": rows.ErasureID{Conv: "c", User: "u"}.RunningKey(1),
	} {
		if hex.EncodeToString(got) != want {
			t.Errorf("encoding = %x, want %s", got, want)
		}
	}
}

func TestErasureFindsAuthorsWhoAreNotMembers(t *testing.T) {
	for level, wantPages := range map[fsm.Level]int{fsm.Level4: 3, fsm.Level5: 1} { // level 5 needs no scan
		t.Run(fmt.Sprint("level ", level), func(t *testing.T) {
			s := newScene(t, level)
			for range 900 {
				s.ok(fsmtest.Send("g", "bob", s.id(), strings.Repeat("x", 10_000)))
			}
			s.ok(conv.AsApp("g", fsmtest.Send("g", "lee", s.id(), "a secret")))
			s.ok(fsm.RaiseLevel{To: fsm.Level5})
			for user, want := range map[chat.UserID]string{"lee": "[g]", "nobody": "[]"} {
				var found []chat.ConvID
				pages := 0
				for q := (reads.ErasureQuery{User: user, Authors: true}); pages == 0 || q.After != ""; pages++ {
					page := askScene(s, q)
					found, q.After = append(found, page.Outside...), page.Next
				}
				s.equal("the conversations", found, want)
				s.equal("the pages", pages, wantPages)
			}
			s.ok(conv.EraseUser{Conv: "g", User: "lee"})
			s.runErasures()
			s.equal("the message in the rows", s.stores("a secret"), false)
		})
	}
}
