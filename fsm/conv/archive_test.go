package conv_test

import (
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/fsmtest"
)

var archive, unarchive = conv.Options{Archiving: conv.Archive}, conv.Options{Archiving: conv.Unarchive}

// launchChannel returns a scene in a public channel with the owner ann, the admin abe, and the writers bob and dee.
func launchChannel(t *testing.T) *scene {
	t.Helper()
	s := newScene(t, fsm.Level5)
	s.want(chat.Invalid, s.setOptions(archive)) // a group conversation
	s.publicChannel("launch")
	s.role(chat.Admin, "abe")
	s.role(chat.Writer, "bob", "dee")
	return s
}

func TestArchivedChannelIsReadOnly(t *testing.T) {
	s := launchChannel(t)
	sent := fsmtest.Send(s.in, "bob", s.id(), "hello")
	sent.More = true
	seq, accept := s.ok(sent), s.invite("abe")
	s.ok(s.act("dee", chat.React, seq, "👍"))
	s.ok(s.addReaction("abe", seq, "🎉"))
	s.ok(s.createWebhook("abe", 1))
	writes := func() []fsm.Command {
		return []fsm.Command{
			fsmtest.Send(s.in, "ann", s.id(), "more"), conv.AsApp(s.in, fsmtest.Send(s.in, "app", s.id(), "more")), s.withFiles("bob", 1),
			conv.Edit{Act: s.act("bob", chat.Edit, seq, "streamed"), More: true}, s.act("bob", chat.Edit, seq, "edited"),
			s.act("bob", chat.React, seq, "👍"), s.act("dee", chat.React, seq, ""), s.setPreview("bob", seq, chat.LinkPreview{}),
			s.addReaction("abe", seq, "🚀"), s.removeReaction("abe", seq, "🎉"),
			conv.Pin{Conv: s.in, Actor: "ann", Device: "phone", ClientID: s.id(), Target: seq},
			s.postWebhook(1), s.createWebhook("abe", 2), s.alter(chat.AlterTopic, chat.Settings{Topic: "new"}),
			conv.Invite{Conv: s.in, Actor: "ann", Hash: chat.Hash{0, 1}, Role: chat.Writer, ExpiresMS: now + 1e6, Uses: 1},
			accept("u1"), s.joinAs("u2"), fsmtest.Change(s.in, "ann", s.id(), chat.Owner, "u3"),
			conv.AsApp(s.in, fsmtest.Change(s.in, "app", s.id(), chat.Writer, "u4")), conv.SyncMembers{Conv: s.in, Source: "corp", Users: []chat.UserID{"u5"}},
		}
	}
	s.ok(s.setOptions(archive))
	s.ok(s.setOptions(archive))
	s.equal("a retry of an earlier message", s.ok(sent), seq)
	rejected := writes()
	for _, c := range rejected {
		s.wantReason(chat.ReasonChannelArchived, chat.Args{}, c)
	}
	types, err := reads.MayType(s.log.Store, group, s.in, "bob", now)
	s.equal("typing", types || err != nil, false)
	s.equal("uploads", s.file("bob", 1).Writes || s.file(reads.App, 1).Writes, false)

	restore := s.setOptions(unarchive)
	restore.Actor = "bob"
	s.wantReason(chat.ReasonAdminRequired, chat.Args{}, restore)
	restore.Actor = "abe"
	s.ok(restore)
	s.want(chat.Forbidden, rejected[0])
	for _, c := range writes() {
		s.ok(c)
	}
}

func TestArchivedChannelCanBeModerated(t *testing.T) {
	s := launchChannel(t)
	first, accept := s.say("bob", 0), s.invite("abe")
	for range 4 {
		s.say("bob", 0)
	}
	s.ok(conv.SyncMembers{Conv: s.in, Source: "corp", Users: []chat.UserID{"synced"}})
	s.ok(conv.Invite{Conv: s.in, Actor: "ann", Hash: chat.Hash{0, 1}, Role: chat.Writer, ExpiresMS: now + 1e6, Uses: 1})
	s.ok(s.setOptions(archive))
	s.want(chat.Forbidden, s.act("dee", chat.Redact, first, ""))
	for _, c := range []fsm.Command{
		s.act("bob", chat.Redact, first, ""), s.act("abe", chat.Redact, first+1, ""), conv.AsApp(s.in, s.act("app", chat.Redact, first+2, "")),
		s.eraseAll("abe", "bob"), s.ban("abe", "bob"), conv.Invite{Conv: s.in, Actor: "ann", Hash: chat.Hash{0, 1}},
		conv.SyncMembers{Conv: s.in, Source: "corp", Remove: true, Users: []chat.UserID{"synced"}},
		conv.AsApp(s.in, s.alter(chat.AlterOpen|chat.AlterRetention, chat.Settings{RetentionMS: 1000})),
	} {
		s.ok(c)
	}
	s.runErasures()
	s.equal("erased", s.entry(first+4).Erased(), true)
	s.want(chat.NotFound, fsmtest.Send(s.in, "stranger", s.id(), "hello"))
	s.leave("dee")
	s.role(chat.NoRole, "abe")
	s.equal("members", s.infoFor("ann").MemberCount, 1)
	s.n += 2000
	s.ok(conv.Trim{Conv: s.in, UpTo: first + 4})
	s.ok(s.setOptions(unarchive))
	s.want(chat.NotFound, accept("guest")) // its creator was removed in the meantime
	s.ok(s.setOptions(archive))
	s.ok(conv.Delete{Conv: s.in, Actor: "ann", Device: "phone", ClientID: s.id()})
}

func TestArchivingKeepsTheReadState(t *testing.T) {
	s := launchChannel(t)
	s.answer("bob", s.say("dee", 0))
	s.say("bob", 0, "dee")
	state := func() []any {
		f := askScene(s, reads.FeedQuery{User: "dee"})
		r := &f.Rows[0]
		return []any{r.ChannelArchived, r.Flags&rows.Hidden != 0, int(f.Unread), int(r.Unread()), r.Mentions, r.Threads}
	}
	s.ok(s.setOptions(archive))
	s.equal("archived", state(), []any{true, true, 0, 0, 0, 0})
	s.ok(s.setOptions(unarchive))
	s.equal("restored", state(), []any{false, false, 1, 1, 1, 1})
}

func TestArchivingTouchesNoMember(t *testing.T) {
	s := launchChannel(t)
	s.ok(s.setOptions(largest))
	last := s.crowd(chat.Writer, 1000)[999]
	work, _ := s.tally(s.setOptions(archive))
	mark, _, err := rows.ReadMark(s.log.Store, group, last, s.in)
	if err != nil || work.reads > 20 || mark.Index == s.log.Index || !s.row(last).ChannelArchived {
		t.Errorf("archiving took %d reads, and left the read state %+v, %v", work.reads, mark, err)
	}
}
