package conv_test

import (
	"encoding/hex"
	"fmt"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/conv/verify"
	"github.com/chatnode/chatnode/fsm/fsmtest"
)

func (s *scene) ban(actor, user chat.UserID) conv.Restrict {
	return conv.Restrict{Conv: s.in, Actor: actor, Device: "phone", ClientID: s.id(), User: user, Ban: true, Reason: "spam"}
}

func (s *scene) unban(user chat.UserID) conv.Restrict {
	return conv.Restrict{Conv: s.in, Actor: "abe", Device: "phone", ClientID: s.id(), User: user, Ban: true, Lift: true}
}

func (s *scene) restrict(user chat.UserID, durationMS int64) conv.Restrict {
	return conv.Restrict{Conv: s.in, Actor: "ann", Device: "phone", ClientID: s.id(), User: user, DurationMS: durationMS}
}

// readCode returns the error code of a read.
func (s *scene) readCode(q interface{ Request() ([]byte, error) }) chat.Code {
	s.Helper()
	b, err := q.Request()
	if err == nil {
		_, err = reads.Answer(nil, view{s.log.Store, s.log.Index}, group, b)
	}
	return chat.CodeOf(err)
}

func TestBan(t *testing.T) {
	s := newScene(t, fsm.Level4)
	accept := s.invite("ann")
	s.ok(accept("eve"))
	spam := s.say("eve", 0)

	ban := s.ban("abe", "eve")
	seq := s.ok(ban)
	s.equal("the removal", s.entry(seq-1).Body.Changes, []chat.Change{{User: "eve"}})
	s.equal("the entry, which has no reason", s.entry(seq).Body.Text, `{"ban":"eve"}`)
	s.equal("a retry", s.ok(ban), seq)

	s.want(chat.Forbidden, fsmtest.Send(s.in, "eve", s.id(), "hello"))
	s.want(chat.Forbidden, s.act("eve", chat.Redact, spam, ""))
	s.want(chat.Forbidden, s.invite("ann")("eve"))
	s.want(chat.Forbidden, fsmtest.Change(s.in, "ann", s.id(), chat.Writer, "dee", "eve"))
	s.equal("reading the earlier membership", s.readCode(reads.Query{Conv: s.in, User: "eve"}), chat.NotFound)
	s.equal("the reason", askScene(s, reads.RestrictionsQuery{Conv: s.in, User: "eve", Of: "eve"}).List[0].Reason, "spam")
	s.equal("the list for the banned user", s.readCode(reads.RestrictionsQuery{Conv: s.in, User: "eve"}), chat.NotFound)
	s.equal("the list for a writer", s.readCode(reads.RestrictionsQuery{Conv: s.in, User: "bob"}), chat.Forbidden)
	s.want(chat.Invalid, s.restrict("eve", 1000))

	s.ok(s.unban("eve"))
	s.want(chat.Invalid, s.unban("eve"))
	s.equal("a late retry of the ban", s.ok(ban), seq)
	s.equal("reading after the ban", s.readCode(reads.Query{Conv: s.in, User: "eve"}), chat.OK)
	s.role(chat.Writer, "eve")
	s.say("eve", 0)
}

func TestBanDoesNotRevealAConversation(t *testing.T) {
	s := newScene(t, fsm.Level4)
	s.ok(s.ban("abe", "stranger"))
	s.want(chat.NotFound, fsmtest.Send(s.in, "stranger", s.id(), "hello"))
	s.equal("the own ban", s.readCode(reads.RestrictionsQuery{Conv: s.in, User: "stranger", Of: "stranger"}), chat.NotFound)
}

func TestRestriction(t *testing.T) {
	s := newScene(t, fsm.Level4)
	own, accept := s.say("bob", 0), s.invite("ann")
	s.want(chat.Forbidden, s.restrict("abe", 1000))
	s.want(chat.Invalid, s.restrict("bob", 999))
	s.ok(s.restrict("bob", 1000))
	until := askScene(s, reads.InfoQuery{Conv: s.in, User: "bob"}).RestrictedUntilMS
	s.equal("the deadline", until, now+int64(s.n)+1000)

	s.ok(fsmtest.Change(s.in, "bob", s.id(), chat.NoRole, "bob"))
	s.ok(accept("bob"))
	early := fsmtest.Send(s.in, "bob", s.id(), "hello")
	s.want(chat.Forbidden, early)
	s.want(chat.Forbidden, s.act("bob", chat.Edit, own, "spam"))
	s.want(chat.Forbidden, s.act("bob", chat.React, own, "👎"))
	s.ok(s.act("bob", chat.Redact, own, ""))
	for at, want := range map[int64]bool{until - 1: false, until: true} {
		if may, err := reads.MayType(s.log.Store, group, s.in, "bob", at); may != want || err != nil {
			t.Errorf("MayType at %d = %v, %v, want %v", at, may, err, want)
		}
		s.equal("expired", len(askScene(s, reads.RestrictionsQuery{Conv: s.in, User: "abe", NowMS: at}).List) == 0, want)
	}

	s.n += 1000
	s.want(chat.Forbidden, early) // a rejected message must not appear when the restriction expires
	s.say("bob", 0)
	s.ok(s.restrict("cy", 1000)) // deletes the expired row
}

func TestRestrictionsArePaged(t *testing.T) {
	s := newScene(t, fsm.Level4)
	for i := range reads.RestrictionsPageMax + 1 {
		s.ok(s.ban("abe", chat.UserID(fmt.Sprintf("u%03d", i))))
	}
	first := askScene(s, reads.RestrictionsQuery{Conv: s.in, User: "abe"})
	second := askScene(s, reads.RestrictionsQuery{Conv: s.in, User: "abe", After: first.Next})
	s.equal("the pages", []any{len(first.List), first.Next, len(second.List), second.List[0].User, second.Next}, []any{200, "u199", 1, "u200", ""})
}

func TestDropRestriction(t *testing.T) {
	s := newScene(t, fsm.Level4)
	restrictedIn := func(user chat.UserID) []chat.ConvID { return askScene(s, reads.RestrictedInQuery{User: user}) }
	head := func() chat.Seq { return askScene(s, reads.InfoQuery{Conv: s.in, User: "ann"}).Head }
	timed := s.restrict("bob", 1000)
	timed.Reason = "too loud"
	s.ok(timed)
	s.ok(s.ban("abe", "bo"))
	s.n += 1000
	last := s.say("cy", 0)
	s.equal("the index", []any{restrictedIn("b"), restrictedIn("bo"), restrictedIn("bob")}, "[[] [g] [g]]")

	s.ok(conv.DropRestriction{Conv: s.in, User: "bob"})
	s.equal("the head after an expired restriction", head(), last)
	for range 2 {
		s.ok(conv.DropRestriction{Conv: s.in, User: "bo"})
	}
	s.equal("the entry after a ban", []any{head(), s.entry(last + 1).Body.Text}, []any{last + 1, `{"user_deleted":"bo"}`})
	s.equal("what is left", []any{s.stores("too loud"), s.stores("spam"), restrictedIn("bo"), restrictedIn("bob")}, "[false false [] []]")

	s.ok(s.ban("abe", "eve"))
	s.ok(conv.Trim{Conv: s.in, UpTo: s.ok(conv.Delete{Conv: s.in, Actor: "ann", Device: "phone", ClientID: s.id()})})
	s.equal("the index of a deleted conversation", restrictedIn("eve"), "[]")
}

func TestInviteLinks(t *testing.T) {
	s := newScene(t, fsm.Level4)
	byAnn, byAbe := s.invite("ann"), s.invite("abe")
	s.ok(byAbe("eve"))
	links := func(reader, admitted chat.UserID) []chat.InviteLink {
		return askScene(s, reads.InviteLinksQuery{Conv: s.in, User: reader, Admitted: admitted, NowMS: now})
	}
	s.equal("links for an admin", len(links("abe", "")), 2)
	s.equal("links for a writer", len(links("bob", "")), 0)
	hash := byAbe("eve").Hash
	want := chat.InviteLink{ID: hex.EncodeToString(hash[:]), By: "abe", Role: "writer", ExpiresMS: now + 1e6, Uses: 9}
	s.ok(s.ban("ann", "eve"))
	s.equal("the link of a banned user", links("ann", "eve"), []chat.InviteLink{want})
	s.equal("the same for a writer", s.readCode(reads.InviteLinksQuery{Conv: s.in, User: "bob", Admitted: "eve"}), chat.Forbidden)

	s.ok(s.unban("eve"))
	s.role(chat.Writer, "eve")
	s.equal("the link of a user who was added by name", len(links("ann", "eve")), 0)

	s.ok(conv.Retire{Conv: s.in, User: "abe"})
	s.want(chat.NotFound, byAbe("dee"))
	s.ok(byAnn("dee"))
	s.equal("links after one was revoked", len(links("abe", "")), 1)
}

func TestRetirePromotesOnlyTheAdminThatTheProposerSaw(t *testing.T) {
	s := newScene(t, fsm.Level4)
	ranking := func() []chat.Member { return askScene(s, reads.RankingQuery{Conv: s.in, MinRole: chat.Admin}) }
	stale := conv.Retire{Conv: s.in, User: "ann", Successor: "abe", Seq: ranking()[1].Seq}
	s.role(chat.NoRole, "abe")
	s.ok(stale)
	s.equal("owners and admins", len(ranking()), 1)

	s.role(chat.Admin, "cy")
	s.role(chat.Admin, "bob")
	s.equal("duties", askScene(s, reads.DutiesQuery{User: "ann"}).List, []reads.Duty{{Conv: s.in, Owns: true}})
	next := ranking()[1]
	for range 2 {
		s.ok(conv.Retire{Conv: s.in, User: "ann", Successor: next.User, Seq: next.Seq})
	}
	after := ranking()
	s.equal("the roles", []any{after[0].User, after[0].Role, after[1].User, after[1].Role, after[2].Role}, []any{"ann", chat.Owner, "cy", chat.Owner, chat.Admin})
}

func TestVerifyFindsALostBan(t *testing.T) {
	s := newScene(t, fsm.Level4)
	s.ok(s.ban("ann", "bob"))
	prefix := rows.PrefixOf(group, s.in)
	key := rows.Named(&prefix, rows.KindRestriction, "bob")
	stored, _, err := s.log.Store.Get(key)
	if err != nil || s.log.Store.Delete(key) != nil {
		t.Fatal("cannot delete the row", err)
	}
	if _, err := verify.Group(s.log.Store, group); err == nil {
		t.Error("verify.Group accepted a ban without a row")
	}
	if err := s.log.Store.Set(key, stored); err != nil {
		t.Fatal(err)
	}
}

func TestGoldenModerationRows(t *testing.T) {
	for want, row := range map[string]rows.Row{
		"01050161060172":                    &rows.Restriction{Restriction: chat.Restriction{Banned: true, UntilMS: 5, By: "a", TimeMS: 6, Reason: "r"}},
		"0163020000000000" + "000000040000": &rows.Conv{ID: "c", Kind: chat.Group, Moderated: true},
		"016305017501" + "01017206":         &rows.Case{Conv: "c", Seq: 5, Sender: "u", Count: 1, Reports: []rows.CaseReport{{User: "r", Seq: 6}}},
	} {
		if got := hex.EncodeToString(rows.Append(nil, row)); got != want {
			t.Errorf("%T = %s, want %s", row, got, want)
		}
	}
}
