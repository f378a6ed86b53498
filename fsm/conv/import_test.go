package conv_test

import (
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/fsmtest"
)

// oldHistory is a channel of ann and bob, in which the former member eve wrote one message.
func oldHistory() []conv.ImportEntry {
	members := func(changes ...chat.Change) conv.ImportEntry {
		return conv.ImportEntry{Op: conv.ImportMembers, Sender: "ann", Changes: changes}
	}
	entries := []conv.ImportEntry{
		{Op: conv.ImportCreate, Sender: "ann", Kind: chat.Channel, Text: "Old"},
		members(chat.Change{User: "eve", Role: chat.Writer}),
		members(chat.Change{User: "eve"}),
		members(chat.Change{User: "ann", Role: chat.Owner}, chat.Change{User: "bob", Role: chat.Writer}),
		{Op: conv.ImportMessage, Sender: "ann", Text: "question", Mentions: []chat.UserID{"bob"}},
		{Op: conv.ImportReact, Sender: "eve", Target: 5, Text: "👍"},
		{Op: conv.ImportMessage, Sender: "eve", Text: "answer", Target: 5, ThreadOnly: true, Mentions: []chat.UserID{"bob"}},
		{Op: conv.ImportPin, Sender: "ann", Target: 5},
		{Op: conv.ImportMessage, Sender: "eve", Text: "mistake"},
		{Op: conv.ImportErase, Sender: "eve", Target: 9},
		{Op: conv.ImportMessage, Sender: "eve", Text: "goodbye"},
	}
	for i := range entries {
		entries[i].TimeMS = 1000 + int64(i)
	}
	return entries
}

func newImportScene(t *testing.T) *scene {
	t.Helper()
	s := newScene(t, fsm.Level4)
	s.in = "old"
	return s
}

func (s *scene) importBatch(source string, after chat.Seq, last bool, entries ...conv.ImportEntry) conv.ImportState {
	s.Helper()
	state, err := fsm.Read[conv.ImportState](s.want(chat.OK, conv.Import{Conv: s.in, Source: source, After: after, Entries: entries, Last: last}).Data)
	if err != nil {
		s.Fatal(err)
	}
	return state
}

func TestImportKeepsAuthorsAndNotifiesNobody(t *testing.T) {
	for name, size := range map[string]int{"one batch": 11, "one entry per batch": 1} {
		t.Run(name, func(t *testing.T) {
			s, history := newImportScene(t), oldHistory()
			for at := 0; at < len(history); at += size {
				s.importBatch("a", chat.Seq(at), at+size == len(history), history[at:at+size]...)
				s.equal("the users to notify", s.everyoneToNotify(), []reads.Unread{})
			}
			salts := map[chat.Salt]bool{}
			for i, want := range history {
				e := s.entry(chat.Seq(i + 1))
				s.equal("an entry", []any{e.Sender, e.TimeMS, e.Device, e.ClientID}, []any{want.Sender, want.TimeMS, chat.ImportDevice, chat.ClientID{}})
				salts[e.Salt] = true
			}
			s.equal("the number of different salts", len(salts), len(history))
			s.equal("the deleted message is erased", s.entry(9).Erased(), true)
			s.equal("the pins", s.infoFor("bob").Pinned, []chat.Seq{5})
			for _, user := range []chat.UserID{"ann", "bob"} {
				for _, row := range askScene(s, reads.FeedQuery{User: user}).Rows {
					s.equal("unread in "+string(row.Conv), []any{row.Unread(), row.Mentions, row.Threads, row.Answer}, []any{0, 0, 0, 0})
				}
			}
			s.equal("what the former member can read", s.visibleTo("eve")[len(s.visibleTo("eve"))-1].To, 3)
			s.equal("reading as a stranger", s.readCode(reads.Query{Conv: s.in, User: "cy"}), chat.NotFound)
			s.say("bob", 5)
			s.unread("after a new reply", "ann", 1, 0, 0, 12)
		})
	}
}

func TestImportResumes(t *testing.T) {
	s, history := newImportScene(t), oldHistory()
	s.equal("a batch before the first", s.importBatch("a", 5, false, history[5:]...), conv.ImportState{Source: "a"})
	s.equal("the first batch", s.importBatch("a", 0, false, history[:5]...), conv.ImportState{Applied: true, Source: "a", Head: 5})
	waiting := conv.ImportState{Source: "a", Head: 5}
	s.equal("a retry", s.importBatch("a", 0, false, history[:5]...), waiting)
	s.equal("a gap", s.importBatch("a", 6, false, history[6:]...), waiting)
	s.equal("another source", s.importBatch("b", 5, true, history[5:]...), waiting)

	live := fsmtest.Send(s.in, "bob", s.id(), "too early")
	s.want(chat.Busy, live)
	s.want(chat.Busy, s.act("bob", chat.React, 5, "👍"))
	s.want(chat.Busy, conv.AsApp(s.in, fsmtest.Change(s.in, "backend", s.id(), chat.Writer, "cy")))

	s.equal("the last batch", s.importBatch("a", 5, true, history[5:]...), conv.ImportState{Applied: true, Source: "a", Head: 11, Done: true})
	s.equal("the message that had to wait", s.ok(live), 12)
	s.equal("a batch after the last", s.importBatch("a", 11, true, history[10]), conv.ImportState{Source: "a", Head: 11, Done: true})
}

func TestImportRejectsInvalidEntries(t *testing.T) {
	s, history := newImportScene(t), oldHistory()
	s.want(chat.Exists, conv.Import{Conv: "g", Source: "a", Entries: history})
	s.want(chat.Invalid, conv.Import{Conv: s.in, Entries: history})
	s.want(chat.Invalid, conv.Import{Conv: s.in, Source: "a", Entries: history[1:]})
	s.importBatch("a", 0, false, history[:5]...)
	for _, e := range []conv.ImportEntry{
		{Op: conv.ImportMessage, Sender: "ann", Text: "future", TimeMS: now + 1e6},
		{Op: conv.ImportMessage, Sender: "ann", Text: "out of order", TimeMS: 1},
		{Op: conv.ImportMessage, Sender: "a n", Text: "bad sender", TimeMS: 2000},
		{Op: conv.ImportMessage, Sender: "ann", Text: "bad target", Target: 99, TimeMS: 2000},
		{Op: conv.ImportCreate, Sender: "ann", Kind: chat.Channel, TimeMS: 2000},
		{Sender: "ann", TimeMS: 2000},
	} {
		s.want(chat.Invalid, conv.Import{Conv: s.in, Source: "a", After: 5, Entries: []conv.ImportEntry{e}, Last: true})
	}
	s.want(chat.Invalid, conv.Import{Conv: s.in, Source: "a", After: 5, Entries: []conv.ImportEntry{history[5], {}}, Last: true})
	s.equal("the entries before a rejected one remain", s.importBatch("a", 0, false), conv.ImportState{Source: "a", Head: 6})

	s.ok(conv.AsApp(s.in, conv.Delete{Conv: s.in, Actor: "backend", Device: "server", ClientID: s.id()}))
	s.want(chat.Exists, conv.Import{Conv: s.in, Source: "a", Entries: history})
}

func TestImportedPublicChannelCanBeJoined(t *testing.T) {
	s := newImportScene(t)
	s.importBatch("a", 0, true, append(oldHistory(), conv.ImportEntry{Op: conv.ImportSettings, Sender: "ann", TimeMS: 2000, Text: "Topic", Public: true})...)
	s.ok(s.joinAs("dee"))
	in := s.infoFor("dee")
	s.equal("the settings", []any{in.Listed, in.Topic}, []any{true, "Topic"})
}

func TestImportEqualsModel(t *testing.T) {
	t.Parallel()
	history := append(oldHistory(), conv.ImportEntry{Op: conv.ImportSettings, Sender: "ann", TimeMS: 2000, Text: "Topic", Public: true})
	for i := range 40 {
		e := conv.ImportEntry{Op: conv.ImportMessage, Sender: []chat.UserID{"ann", "bob", "eve"}[i%3], TimeMS: int64(3000 + i), Text: "more"}
		if i%4 == 0 {
			e.Target, e.ThreadOnly = 11, i%8 == 0
		}
		history = append(history, e)
	}
	for seed := range uint64(5) {
		g, model, r := fsmtest.NewGenerator(seed), fsmtest.NewModel(), newReplica(group, 2, false)
		n := uint64(0)
		check := func(c fsm.Command) {
			t.Helper()
			var w fsm.BatchWriter
			n++
			w.Add(fsmtest.Salt(n), fsm.Encode(nil, c))
			if err := model.Check(now, fsmtest.Salt(n), c, apply(t, g, r, w.Finish(fsm.Stamp{TimeMS: now}))[0]); err != nil {
				t.Fatal(err)
			}
		}
		check(fsm.RaiseLevel{To: fsm.Level4 + fsm.Level(seed/4*2)})
		for at := 0; at < len(history); {
			end := min(at+4+g.Intn(12), len(history))
			batch := conv.Import{Conv: "old", Source: "a", After: chat.Seq(at), Entries: history[at:end], Last: end == len(history)}
			at = end
			check(batch)
			check(batch)
			check(fsmtest.Send("old", "bob", id(n), "live"))
			checkReads(t, g, model, r)
		}
		checkFeeds := func() {
			for _, user := range []chat.UserID{"ann", "bob", "eve"} {
				checkFeed(t, model, r, user)
			}
		}
		checkFeeds()
		check(fsm.RaiseLevel{To: fsm.Level5 + fsm.Level(seed/3)})
		extendAtRandom(g, model, chat.Seq(len(history)), func(c fsm.Command) {
			check(c)
			checkFeeds()
		})
		checkReads(t, g, model, r)
		if err := model.CheckRoots(); err != nil {
			t.Fatal(err)
		}
	}
}
