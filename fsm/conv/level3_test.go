package conv_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/fsmtest"
)

var toLevel3 = fsm.RaiseLevel{To: fsm.Level3}

func TestUnreadFollowsLaterChanges(t *testing.T) {
	s := newScene(t, fsm.Level3)
	check := func(after string, want uint64) {
		t.Helper()
		f := askScene(s, reads.FeedQuery{User: "bob"})
		s.equal("unread, total and mentions after "+after, []any{f.Rows[0].Unread(), f.Unread, f.Rows[0].Mentions}, []any{want, want, want})
	}
	seq := map[int]chat.Seq{}
	for no := 1; no <= 130; no++ {
		seq[no] = s.say("ann", 0, "bob")
	}
	for _, no := range []int{130, 1, 63, 64, 65, 100, 100} {
		s.ok(s.act("ann", chat.Redact, seq[no], ""))
	}
	check("deletions", 124)
	s.mark(conv.MarkItem{User: "bob", Read: seq[64]})
	check("reading some", 63)
	s.ok(s.alter(chat.AlterRetention, chat.Settings{RetentionMS: 1000}))
	s.n += 2000
	s.ok(conv.Trim{Conv: s.in, UpTo: seq[110]})
	check("retention", 19)
	s.role(chat.NoRole, "bob")
	check("leaving", 0)
	s.role(chat.Writer, "bob")
	s.say("ann", 0, "bob")
	check("coming back", 1)
}

func TestMentionsFollowEdits(t *testing.T) {
	s := newScene(t, fsm.Level3)
	check := func(after, want string) {
		t.Helper()
		s.equal("mentions of bob and cy after "+after, fmt.Sprint(s.row("bob").Mentions, s.row("cy").Mentions), want)
	}
	revise := func(msg chat.Seq, users ...chat.UserID) conv.Revise {
		return conv.Revise{Act: s.act("ann", chat.Edit, msg, "hi"), Mentions: users}
	}
	msg := s.say("ann", 0, "bob")
	s.ok(s.act("ann", chat.Edit, msg, "hi"))
	check("a plain edit", "1 0")
	s.ok(revise(msg))
	check("editing bob away", "0 0")
	toCy := revise(msg, "cy")
	s.equal("a retry", s.ok(toCy), s.ok(toCy))
	s.want(chat.Conflict, conv.Revise{Act: toCy.Act})
	for range chat.EditsKept + 1 {
		s.ok(s.act("ann", chat.Edit, msg, "hi"))
	}
	check("editing cy in, and many plain edits", "0 1")
	s.ok(s.act("ann", chat.Redact, msg, ""))
	check("deleting", "0 0")

	msg = s.say("ann", 0, "bob")
	s.ok(revise(msg, "cy"))
	s.ok(s.alter(chat.AlterRetention, chat.Settings{RetentionMS: 1000}))
	s.n += 2000
	s.ok(conv.Trim{Conv: s.in, UpTo: conv.TrimMax})
	s.ok(conv.Trim{Conv: s.in, UpTo: msg})
	check("retention", "0 0")
}

func TestOnlyNewsLiftsAConversation(t *testing.T) {
	s := newScene(t, fsm.Level3)
	msg := s.say("ann", 0)
	was := s.row("cy")
	for _, c := range []conv.Act{s.act("bob", chat.React, msg, "👍"), s.act("ann", chat.Edit, msg, "hi"), s.act("ann", chat.Redact, msg, "")} {
		head := s.ok(c)
		s.equal("time and head after "+c.Type.String(), []any{s.row("cy").TimeMS, s.row("cy").Head}, []any{was.TimeMS, head})
	}
	s.equal("reactions of a deleted message", s.note(msg).Reactions, "[]")
	s.say("ann", 0)
	s.equal("time after a message", s.row("cy").TimeMS, now+int64(s.n))
}

func TestDeletedRepliesDoNotCount(t *testing.T) {
	s := newScene(t, fsm.Level2)
	root := s.say("ann", 0)
	erase := func(seq chat.Seq, want string) {
		t.Helper()
		s.ok(s.act("ann", chat.Redact, seq, ""))
		s.equal("replies", fmt.Sprint(s.note(root).Replies, s.note(root).Repliers), want)
	}
	first := s.say("ann", root)
	firstMS := s.note(root).RepliedMS
	abe, bob, cy := s.say("abe", root), s.say("bob", first), s.say("cy", root)
	erase(abe, "4 [cy bob abe]")
	s.ok(toLevel3)
	erase(cy, "2 [bob ann]")
	erase(bob, "1 [ann]")
	s.equal("time of the last reply", s.note(root).RepliedMS, firstMS)
	erase(first, "0 []")
	cy = s.say("cy", root)
	for range rows.RecountMax {
		bob = s.say("bob", root)
	}
	erase(bob, "256 [bob cy]")
	erase(cy, "255 [bob]")
}

func TestInvitationsEndWithRights(t *testing.T) {
	s := newScene(t, fsm.Level2)
	old := s.invite("abe")
	s.role(chat.Writer, "abe")
	s.ok(old("dee"))
	s.ok(toLevel3)
	s.want(chat.NotFound, old("eve"))
	s.role(chat.Admin, "abe")
	s.want(chat.NotFound, old("eve"))

	abes, anns := s.invite("abe"), s.invite("ann")
	s.role(chat.Owner, "abe")
	s.ok(abes("eve"))
	s.role(chat.NoRole, "abe", "eve")
	s.want(chat.NotFound, abes("abe"))
	s.want(chat.NotFound, abes("fay"))
	s.want(chat.Forbidden, anns("eve"))
	s.ok(s.invite("ann")("eve"))
	s.ok(fsmtest.Change(s.in, "bob", s.id(), chat.NoRole, "bob"))
	s.ok(anns("bob")) // who left, and was not removed
}

func TestTakingBackIsNoWriting(t *testing.T) {
	for _, tt := range []struct {
		name string
		in   chat.ConvID
		stop fsm.Command
		code chat.Code
	}{
		{"reader", "g", fsmtest.Change("g", "ann", id(99), chat.Reader, "bob"), chat.Forbidden},
		{"removed", "g", fsmtest.Change("g", "ann", id(99), chat.NoRole, "bob"), chat.NotFound},
		{"blocked", "d~ann~bob", conv.SetMark{Conv: "d~ann~bob", User: "ann", Mask: rows.Blocks, Flags: rows.Blocks}, chat.Forbidden},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := newScene(t, fsm.Level2)
			s.in = tt.in
			own, other := s.say("bob", 0), s.say("ann", 0)
			s.ok(s.act("bob", chat.React, other, "👍"))
			s.ok(tt.stop)
			s.want(tt.code, s.act("bob", chat.Redact, own, ""))
			s.ok(toLevel3)
			s.want(tt.code, s.act("bob", chat.Edit, own, "new"))
			s.want(tt.code, s.act("bob", chat.React, other, "👎"))
			s.want(tt.code, s.act("bob", chat.Redact, other, ""))
			for _, c := range []conv.Act{s.act("bob", chat.Redact, own, ""), s.act("bob", chat.React, other, "")} {
				ack := s.want(chat.OK, c).Ack
				s.equal("the ack is within what bob sees", ack.RootSize <= s.row("bob").Head, true)
				s.equal("seq of a retry", s.ok(c), ack.Seq)
			}
			s.equal("erased, reactions", []any{s.note(own).Erased, s.note(other).Reactions}, "[true []]")
		})
	}
}

func TestAnyNumberOfReturns(t *testing.T) {
	s := newScene(t, fsm.Level2)
	var seen, want []chat.Seq
	for n := 1; n < 300; n++ {
		want = append(want, s.say("ann", 0))
		s.role(chat.NoRole, "bob")
		s.say("cy", 0)
		if n == chat.RejoinsMax {
			s.want(chat.MemberLimit, fsmtest.Change(s.in, "ann", s.id(), chat.Writer, "bob"))
			s.ok(toLevel3)
		}
		s.role(chat.Writer, "bob")
	}
	for q, more := (reads.Query{Conv: s.in, User: "bob", Mode: reads.After}), true; more; {
		page := askScene(s, q)
		for _, e := range page.Entries {
			if e.Type == chat.Message {
				seen = append(seen, e.Seq)
			}
			q.Seq = e.Seq
		}
		more = page.After
	}
	s.equal("messages that bob sees", seen, want)
}

func TestShortestMembershipGivesWay(t *testing.T) {
	var m rows.Member
	for n := range chat.Seq(chat.MembershipsKept) {
		m.Intervals = append(m.Intervals, rows.Interval{From: 10*n + 1, To: 10*n + 5})
	}
	m.Intervals[7].To--
	m.Change(1e6, chat.Writer, chat.FromJoin)
	if len(m.Intervals) != chat.MembershipsKept || !m.Sees(1) || m.Sees(71) || !m.Sees(1e6) {
		t.Errorf("%d intervals, beginning with %v", len(m.Intervals), m.Intervals[:9])
	}
}

func TestAnyNumberOfEdits(t *testing.T) {
	s := newScene(t, fsm.Level2)
	canary, msg := fsmtest.NewCanary(s.log), s.say("bob", 0)
	for n := range 300 {
		if n == rows.Level2EditsMax {
			s.want(chat.Invalid, s.act("bob", chat.Edit, msg, "one more"))
			s.ok(toLevel3)
		}
		s.ok(s.act("bob", chat.Edit, msg, fmt.Sprint("canary ", n)))
		if n == 0 {
			s.role(chat.NoRole, "cy")
		}
	}
	s.role(chat.Writer, "cy")
	notes := askScene(s, reads.MessagesQuery{Query: reads.Query{Conv: s.in, User: "cy"}}).Notes
	s.equal("for a member who was away after the first edit", notes, []chat.Note{{Seq: msg, Erased: true}})
	s.equal("text", s.note(msg).Text, "canary 299")
	s.ok(s.act("bob", chat.Redact, msg, ""))
	s.equal("rows whose texts stay in files", len(canary.Rows), 0)
}

func TestReactionsArePictures(t *testing.T) {
	const kiss = "👩🏽\u200d❤\ufe0f\u200d💋\u200d👨🏿"
	s := newScene(t, fsm.Level2)
	msg := s.say("ann", 0)
	s.want(chat.TooLarge, s.act("bob", chat.React, msg, kiss))
	s.ok(s.act("ann", chat.React, msg, "❤\ufe0f"))
	s.ok(toLevel3)
	bare := s.act("bob", chat.React, msg, "❤")
	seq := s.ok(bare)
	s.equal("a retry, and the same again", []any{s.ok(bare), s.ok(s.act("bob", chat.React, msg, "❤"))}, []any{seq, seq})
	s.equal("reactions", s.note(msg).Reactions, "[{❤\ufe0f 2}]")
	for _, text := range []string{kiss, "1\ufe0f\u20e3", "🇺🇦", "🏴\U000e0067\U000e0062\U000e0077\U000e006c\U000e0073\U000e007f", "+1", "да"} {
		s.ok(s.act("cy", chat.React, msg, text))
	}
	for _, text := range []string{"\ufe0f", "\u200b", "\u3164", "a\u00a0b", "\u202eko", "👍\u200b"} {
		s.want(chat.Invalid, s.act("cy", chat.React, msg, text))
	}
}

func TestTitlesAreText(t *testing.T) {
	s := newScene(t, fsm.Level2)
	set := func(title, topic string) conv.Alter {
		return s.alter(chat.AlterTitle|chat.AlterTopic, chat.Settings{Title: title, Topic: topic})
	}
	create := func(title string) conv.Create {
		c := fsmtest.Group(chat.ConvID(fmt.Sprint("g", s.n)), "ann", s.id())
		c.Title = title
		return c
	}
	const turned = " tea\u202e  room\u200b"
	long := strings.Repeat("🍵", chat.TitleRunesMax)
	s.want(chat.TooLarge, set(long, ""))
	s.want(chat.TooLarge, create(long))
	altered, created := set(turned, ""), create(turned)
	seq := s.ok(altered)
	s.ok(created)
	s.equal("title at level 2", s.row("ann").Card.Title, turned)
	s.ok(toLevel3)
	s.equal("retries after the upgrade", []any{s.ok(altered), s.ok(created)}, []any{seq, 1})
	for title, want := range map[string]string{turned: "tea room", long: long, "שלום": "שלום"} {
		s.ok(set(title, title+"\n"+title))
		info := askScene(s, reads.InfoQuery{Conv: s.in, User: "bob"})
		s.ok(create(title))
		s.equal("titles and topic", []any{info.Title, s.row("ann").Card.Title, info.Topic}, []any{want, want, want + "\n" + want})
	}
	for title, code := range map[string]chat.Code{" \u200b\u3164": chat.Invalid, long + "x": chat.TooLarge, "\xff": chat.InvalidUTF8} {
		s.want(code, set(title, ""))
		s.want(code, create(title))
	}
	for range 300 {
		s.ok(create(long))
	}
	f := askScene(s, reads.FeedQuery{User: "ann"})
	s.equal("rows of a feed with long titles", []any{len(f.Rows), f.More}, "[256 true]")
}

func TestReadingAgainEndsMarkedUnread(t *testing.T) {
	s := newScene(t, fsm.Level2)
	older, newest := s.say("ann", 0), s.say("ann", 0)
	s.mark(conv.MarkItem{User: "bob", Read: s.ok(s.act("cy", chat.React, newest, "👍"))})
	s.ok(conv.SetMark{Conv: s.in, User: "bob", Mask: rows.Unread, Flags: rows.Unread})
	marked := func(read chat.Seq) bool {
		s.mark(conv.MarkItem{User: "bob", Read: read, Delivered: newest})
		return s.row("bob").Flags&rows.Unread != 0
	}
	s.equal("at level 2", marked(newest), true)
	s.ok(toLevel3)
	s.equal("after a delivery, a late mark, and reading", []any{marked(0), marked(older), marked(newest)}, "[true true false]")
}

func TestPrivateReadersHideDeliveries(t *testing.T) {
	s := newScene(t, fsm.Level3)
	msg := s.say("ann", 0)
	s.mark(conv.MarkItem{User: "abe", Delivered: msg, Private: true})
	for user, want := range map[chat.UserID]chat.Seq{"ann": 0, "abe": msg} {
		s.equal("delivered to abe, as "+string(user)+" sees it", askScene(s, reads.MarksQuery{Conv: s.in, User: user})[0].Delivered, want)
	}
}

func TestRefusalsNameTheLimit(t *testing.T) {
	s := newScene(t, fsm.Level3)
	names := func(code chat.Code, c fsm.Command, want string) {
		t.Helper()
		if msg := s.want(code, c).Msg; !strings.Contains(msg, want) {
			t.Errorf("%q does not say %q", msg, want)
		}
	}
	var users []chat.UserID
	for n := range 101 {
		users = append(users, chat.UserID(fmt.Sprint("u", n)))
	}
	all := fsmtest.Change(s.in, "ann", s.id(), chat.Writer, users...)
	names(chat.TooLarge, all, "at most 100")
	names(chat.TooLarge, fsmtest.Group("new", "ann", s.id(), all.Changes...), "at most 100")
	names(chat.MemberLimit, fsmtest.Change(s.in, "ann", s.id(), chat.Writer, users[1:]...), "100 members (members_max")
	large := fsmtest.Group("new", "ann", s.id(), all.Changes[1:]...)
	names(chat.MemberLimit, large, "100 members (members_max")
	large.MembersMax = 501
	names(chat.TooLarge, large, "members_max of a group must be at most 500")
}
