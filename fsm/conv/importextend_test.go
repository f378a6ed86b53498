package conv_test

import (
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/internal/testkit/require"
)

// lateMessage returns an imported message. A reply is thread-only.
func lateMessage(sender chat.UserID, target chat.Seq, mentions ...chat.UserID) conv.ImportEntry {
	return conv.ImportEntry{Op: conv.ImportMessage, TimeMS: 5000, Sender: sender, Text: "late", Target: target, ThreadOnly: target != 0, Mentions: mentions}
}

func lateEdit(target chat.Seq, mentions ...chat.UserID) conv.ImportEntry {
	return conv.ImportEntry{Op: conv.ImportEdit, TimeMS: 1, Sender: "ann", Target: target, Text: "see https://example.org", Mentions: mentions}
}

func lateMember(user chat.UserID, role chat.Role) conv.ImportEntry {
	return conv.ImportEntry{Op: conv.ImportMembers, TimeMS: 1, Sender: "ann", Changes: []chat.Change{{User: user, Role: role}}}
}

func TestExtensionAppendsOnce(t *testing.T) {
	s := newImportedScene(t)
	first := s.extend(chat.OK, lateMessage("ann", 0))
	live := s.fresh("bob")
	s.ok(live)
	s.extend(chat.Invalid, lateMessage("ann", math.MaxUint64))
	for _, asOf := range []int64{7, 6} {
		state, _ := fsm.Read[conv.ImportState](s.want(chat.OK, conv.Import{Conv: s.in, Source: "a", After: 12, Extend: true, AsOfMS: asOf}).Data)
		s.equal("an empty batch", []any{state, s.importLog(0).AsOfMS}, "[{true a 12 true} 7]")
	}
	partial := s.extend(chat.Invalid, append(slices.Repeat([]conv.ImportEntry{lateMessage("ann", 0)}, 40), lateMessage("eve", 13), conv.ImportEntry{})...)
	s.ok(first)
	s.ok(partial)
	s.equal("the next message, and a retry", []any{s.say("bob", 0), s.ok(live)}, "[55 13]")
	s.equal("a message in order", []any{s.entry(12).TimeMS, s.entry(12).Body.Title}, "[5000 ]")
	e := s.entry(54)
	s.equal("a late reply", []any{e.Target, e.TimeMS, e.Body.Title}, []any{14, s.entry(13).TimeMS, `{"only":"thread","original_time":5000}`})
}

func TestExtensionCompletesAnImport(t *testing.T) {
	s := newImportScene(t)
	s.importBatch("a", 0, false, oldHistory()...)
	s.ok(fsm.RaiseLevel{To: fsm.Level5})
	s.extend(chat.OK, lateMessage("ann", 0, "bob"), lateEdit(5, "bob"))
	s.want(chat.Busy, s.fresh("bob"))
	s.ok(conv.Import{Conv: s.in, Source: "a", After: 13, Extend: true, Last: true})
	s.say("ann", 0)
	s.unread("after a new message", "bob", 1, 0, 0, 0)
}

func TestOriginalTimeNeverRejectsAMessage(t *testing.T) {
	s, e := newImportedScene(t), lateMessage("ann", 0)
	e.Attachments = slices.Repeat([]chat.Attachment{{Name: "f", URL: "https://example.org/" + strings.Repeat("x", 1580)}}, 10)
	s.extend(chat.OK, e)
	e.Attachments[0].URL += strings.Repeat("x", chat.StructureBytesMax-32-len(s.entry(12).Body.Title))
	s.say("bob", 0)
	s.extend(chat.OK, e)
}

func TestExtensionKeepsLocalChanges(t *testing.T) {
	s := newImportedScene(t)
	own := s.say("ann", 0)
	s.extend(chat.OK, with(lateEdit(5), func(e *conv.ImportEntry) { e.ContentType = "text/markdown" }))
	s.ok(s.setPreview("ann", 5, chat.LinkPreview{URL: "https://example.org", Title: "Example"}))
	s.ok(s.setPreview("ann", 5, chat.LinkPreview{}))
	s.extend(chat.OK, lateEdit(5))
	s.equal("the content type", s.note(5).ContentType, "text/plain")
	s.ok(s.act("ann", chat.Edit, 5, "mine"))
	s.records(13, `
		edit,ann,target:5,text:see https://example.org,seq:16
		edit,ann,target:5,seq:17,local:true`)
	s.extend(chat.Conflict, lateEdit(5))
	s.extend(chat.Conflict, lateEdit(own))
	s.extend(chat.Forbidden, lateEdit(11))
	s.extend(chat.Invalid, lateEdit(9))
	s.extend(chat.Invalid, lateEdit(1))
	s.extend(chat.Invalid, conv.ImportEntry{Op: conv.ImportUnreact, Target: 5, Text: "👍"})

	s.leave("bob")
	s.ok(s.ban("ann", "dee"))
	s.extend(chat.Conflict, lateMember("bob", chat.Writer))
	s.extend(chat.Forbidden, lateMember("dee", chat.Writer))
	s.ok(s.setOptions(conv.Options{Archiving: conv.Archive}))
	s.extend(chat.OK, lateMember("eve", chat.Writer), lateMessage("bob", 0))
	s.equal("the stored rejections", s.countRows(rows.KindRefused), "0")
}

func TestExtensionChangesNothingUnread(t *testing.T) {
	s := newImportedScene(t)
	s.ok(s.alter(chat.AlterSlow, chat.Settings{SlowMS: 60_000}))
	reply := s.answer("ann", 5)
	live := s.say("ann", 0, "bob")
	s.ok(conv.SetMark{Conv: s.in, User: "ann", Mask: rows.Unread, Flags: rows.Unread})
	seen := s.absent().Head()
	s.extend(chat.OK, lateMessage("ann", 0, "bob"), lateEdit(12, "bob"), lateEdit(5, "bob"), lateMember("dee", chat.Writer),
		lateMessage("bob", 0, "ann", "dee"), lateMessage("bob", 5, "ann"), lateMessage("eve", 5, "bob"))
	users, audience, err := s.absent().Addressed(seen, 0)
	s.equal("the users to notify", []any{users, audience.Empty(), err}, "[[] true <nil>]")
	s.equal("ann's position and mark", []any{s.row("ann").Read, s.row("ann").Flags&rows.Unread != 0}, "[21 true]")
	s.ok(s.act("ann", chat.Edit, live+1, "corrected"))
	s.unread("who is behind", "bob", 1, 1, 1, reply)
	s.mark(conv.MarkItem{User: "bob", Read: live})
	s.ok(conv.MarkThread{Conv: s.in, User: "bob", Target: 5, Read: reply})
	for _, user := range []chat.UserID{"ann", "bob", "dee"} {
		s.unread("who has read what was written here", user, 0, 0, 0, 0)
	}
	s.equal("bob's thread", askScene(s, reads.ThreadQuery{Conv: s.in, User: "bob", Seq: 5}), "{5 true 0}")
	s.unread("after a new reply", "ann", 1, 0, 0, s.say("bob", 5))
}

func TestExtensionOfALargeChannel(t *testing.T) {
	require.Long(t)
	s := newImportedScene(t)
	s.extend(chat.OK, conv.ImportEntry{Op: conv.ImportSettings, MembersMax: chat.LargeChannelMembersMax})
	member := s.crowd(chat.Writer, 11_100)[0]
	s.say("ann", 0)
	before := *s.row(member)
	s.extend(chat.OK, lateMessage("eve", 0, member), lateMessage(member, 0))
	s.equal("the position and the count", []any{s.row(member).Read, s.row(member).Unread()}, []any{before.Read, 1})
}

func TestLongExtensionIsNotCounted(t *testing.T) {
	const messages = 128_000
	store, p := newFeeds(t).Store, rows.PrefixOf(group, "old")
	for no := chat.MsgNo(64); no <= messages; no += 64 {
		key, _ := rows.DeletedBit(&p, no)
		store.Set(key, fsm.AppendChecksum(key, rows.Append(nil, new(^rows.Number(0)))))
	}
	if count, err := rows.CountDeleted(store, &p, 0); count != messages {
		t.Errorf("%d messages are excluded: %v", count, err)
	}
}

func TestExtensionOfABlockedConversation(t *testing.T) {
	s := newScene(t, fsm.Level5)
	s.in = chat.DirectID("dee", "eve")
	s.importBatch("a", 0, true, conv.ImportEntry{Op: conv.ImportCreate, TimeMS: 1, Sender: "eve", Kind: chat.Direct, Changes: []chat.Change{{User: "dee"}}})
	s.say("eve", 0)
	s.ok(conv.SetMark{Conv: s.in, User: "dee", Mask: rows.Blocks, Flags: rows.Blocks})
	s.extend(chat.OK, lateMessage("eve", 0))
	s.unread("who has blocked the sender", "dee", 1, 0, 0, 0)
	s.want(chat.Forbidden, s.fresh("eve"))
}

func TestExtensionIsErasedAndExpires(t *testing.T) {
	s := newImportedScene(t)
	s.say("bob", 0)
	s.extend(chat.OK, with(lateMessage("outsider", 0, "ann"), func(e *conv.ImportEntry) { e.Text, e.Ref = "secret", 1 }), lateEdit(5))
	found, _ := s.authorship("outsider")
	s.ok(conv.EraseUser{Conv: s.in, User: "outsider"})
	s.runErasures()
	s.equal("the author's conversations and text", []any{found, s.stores("secret"), s.importLog(12).Records[0].Ref}, "[[old] false 1]")
	s.unread("after the erasure", "ann", 1, 0, 0, 0)

	s.ok(s.alter(chat.AlterRetention, chat.Settings{RetentionMS: 60_000}))
	for range 2 {
		log := s.importLog(4)
		s.equal("an expired message", []any{log.Records[0].Text, log.Records[0].Erased, log.Records[0].Ref, log.ExpiredMS}, []any{"", true, 105, s.timeMS() - 60_000})
		s.retain()
	}
	s.equal("the edit of an expired message", s.importLog(13).Records[0].Erased, true)
	s.extend(chat.Invalid, lateMessage("ann", 5))
}

func TestUnappliedBatchesLeaveTheRaftLog(t *testing.T) {
	s := newImportedScene(t)
	copied := s.extend(chat.OK, lateMessage("ann", 0))
	s.ok(s.act("ann", chat.Redact, 12, ""))
	rejected := s.extend(chat.Invalid, conv.ImportEntry{}, lateEdit(12))
	canary := fsmtest.NewCanary(s.log)
	s.ok(copied)
	s.want(chat.Invalid, rejected)
	s.equal("the erasures", canary.Erased, 2)
}

func TestDeletedImportsAreListed(t *testing.T) {
	s := newImportScene(t)
	for _, s.in = range []chat.ConvID{"at4", "at5"} {
		s.importBatch("a", 0, true, oldHistory()...)
		s.growTo(40)
		if s.in == "at5" {
			s.extend(chat.OK, with(lateMessage("eve", 0), func(e *conv.ImportEntry) { e.Ref = 1 }))
		}
		s.ok(conv.Delete{Conv: s.in, Actor: "ann", Device: "phone", ClientID: s.id()})
		s.retain()
		s.ok(fsm.RaiseLevel{To: fsm.Level5})
		s.ok(conv.Reclaim{Conv: s.in})
		s.want(chat.Exists, conv.Import{Conv: s.in, Source: "a", After: 11, Extend: true})
		s.equal("the log, and whether it is reclaimed", []any{s.readCode(reads.ImportLogQuery{Conv: s.in}), s.countRows(rows.KindEntry) < 40}, "[not_found true]")
	}
	got := map[chat.ConvID][]any{}
	for q, more := (reads.ImportsQuery{ConversationsQuery: reads.ConversationsQuery{Limit: 1}}), true; more; more = q.After != "" {
		page := q.Merge([]reads.Conversations{askScene(s, q)})
		for _, c := range page.List {
			got[c.Conv] = append(got[c.Conv], c.Source, c.Kind == 0)
		}
		q.After = page.Next
	}
	s.equal("the list, and the remaining rows", []any{got, s.countRows(rows.KindImport)}, "[map[at4:[ true] at5:[a true]] 1]")
}

// extendAtRandom alternates between extensions of the imported channel and the commands of its members.
func extendAtRandom(g *fsmtest.Generator, model *fsmtest.Model, after chat.Seq, check func(fsm.Command)) {
	in := model.Convs["old"]
	for n := range uint64(25) {
		user, thread, head := []chat.UserID{"ann", "bob"}[g.Intn(2)], []chat.Seq{0, 0, 5, 11}[g.Intn(4)], chat.Seq(len(in.Entries))
		send := with(fsmtest.Send("old", user, id(1000+n), "live"), func(a *conv.Append) {
			a.Target, a.ThreadOnly, a.Mentions = thread, thread == 5, []chat.UserID{"bob"}[:g.Intn(2)]
		})
		check([]fsm.Command{
			send, send, send,
			conv.Marks{Conv: "old", Items: []conv.MarkItem{{Conv: "old", User: user, Read: head - chat.Seq(g.Intn(6))}}},
			conv.MarkThread{Conv: "old", User: user, Read: head - chat.Seq(g.Intn(6))},
			conv.SetMark{Conv: "old", User: user, Mask: rows.Unread, Flags: rows.Unread},
			conv.Act{Conv: "old", Sender: user, Device: "d", ClientID: send.ClientID, Type: chat.Edit, Target: max(thread, 5), Text: "edited"},
			conv.Act{Conv: "old", Sender: user, Device: "d", ClientID: send.ClientID, Type: chat.Redact, Target: head},
		}[g.Intn(8)])
		act := func(op conv.ImportOp, target chat.Seq) conv.ImportEntry {
			return conv.ImportEntry{Op: op, TimeMS: 1, Sender: user, Target: target, Text: "x"}
		}
		batch := conv.Import{Conv: "old", Source: "a", After: after, Extend: true, Entries: [][]conv.ImportEntry{
			{lateMessage(user, thread, "ann", "bob")},
			{lateMessage("ann", 0), lateEdit(after+1, "bob"), lateMessage(user, after+1), lateEdit(5)},
			{act(conv.ImportReact, 11), act(conv.ImportUnreact, 11), act(conv.ImportPin, 11), act(conv.ImportUnpin, 11)},
			{lateMember("eve", chat.Writer), lateMessage("eve", 0), lateMember("eve", chat.NoRole)},
			{{Op: conv.ImportSettings, TimeMS: 1, Sender: user, Title: "New", Set: conv.ImportSet(1 + g.Intn(31))}},
		}[g.Intn(5)]}
		check(batch)
		check(batch)
		after = chat.Seq(len(in.Entries))
	}
}
