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
	"github.com/chatnode/chatnode/fsm/conv/verify"
	"github.com/chatnode/chatnode/fsm/fsmtest"
)

// publicChannel creates a listed channel that ann owns, and makes it the scene's conversation.
func (s *scene) publicChannel(id chat.ConvID) {
	s.in = id
	create := fsmtest.Group(id, "ann", s.id())
	create.Kind = chat.Channel
	s.ok(conv.CreateWithPermissions{Create: create, Options: conv.Options{Listing: conv.Listed}})
}

func (s *scene) joinAs(user chat.UserID) conv.Join {
	return conv.Join{Conv: s.in, User: user, Device: "phone", ClientID: s.id()}
}

func (s *scene) leave(user chat.UserID) {
	s.ok(fsmtest.Change(s.in, user, s.id(), chat.NoRole, user))
}

func (s *scene) setOptions(o conv.Options) conv.AlterWithPermissions {
	return conv.AlterWithPermissions{Alter: s.alter(0, chat.Settings{}), Options: o}
}

func (s *scene) setPermissions(p chat.Permissions) conv.AlterWithPermissions {
	return conv.AlterWithPermissions{Alter: s.alter(0, chat.Settings{}), Permissions: p}
}

func (s *scene) infoFor(user chat.UserID) chat.Info {
	return askScene(s, reads.InfoQuery{Conv: s.in, User: user})
}

func (s *scene) visibleTo(user chat.UserID) []rows.Interval {
	return askScene(s, reads.Query{Conv: s.in, User: user}).Visible
}

func TestJoinListedChannel(t *testing.T) {
	s := newScene(t, fsm.Level4)
	s.want(chat.NotFound, s.joinAs("eve"))
	s.publicChannel("news")
	s.equal("the entry with the settings", s.entry(2).Body.Text, `{"open":true,"listed":true}`)
	s.equal("non-member", s.infoFor("eve").NonMember, true)

	join := s.joinAs("eve")
	seq := s.ok(join)
	s.equal("a retry", s.ok(join), seq)
	s.want(chat.AlreadyMember, s.joinAs("eve"))
	want := chat.ListedChannel{Conv: s.in, Title: s.infoFor("eve").Title, MemberCount: 2, Joined: true}
	s.equal("the listing", askScene(s, reads.ChannelQuery{Conv: s.in, User: "eve"}), want)
	s.say("eve", 0)

	s.role(chat.Reader, "eve")
	s.leave("eve")
	s.ok(s.joinAs("eve"))
	s.equal("a reader who left and joined again", s.infoFor("eve").Role, chat.Reader)
	s.role(chat.Writer, "eve")
	s.leave("eve")
	s.ok(s.joinAs("eve"))
	s.equal("a writer who left and joined again", s.infoFor("eve").Role, chat.Writer)

	// The command of earlier releases must unlist the channel too, and must not list it again.
	s.ok(s.alter(chat.AlterOpen, chat.Settings{}))
	s.want(chat.NotFound, s.joinAs("dan"))
	s.want(chat.Invalid, s.setOptions(conv.Options{Listing: conv.Listed}))
	s.ok(s.alter(chat.AlterOpen, chat.Settings{Open: true}))
	s.want(chat.Forbidden, s.joinAs("dan"))
	s.equal("the listing of an unlisted channel", askScene(s, reads.ChannelQuery{Conv: s.in, User: "eve"}), chat.ListedChannel{})
}

func TestDefaultChannelAddsUsersOnce(t *testing.T) {
	s := newScene(t, fsm.Level4)
	s.want(chat.NotFound, conv.SetDefault{Conv: s.in, Default: true})
	s.publicChannel("general")
	added := func(user chat.UserID) bool {
		join := s.joinAs(user)
		join.Automatic = true
		return s.ok(join) != 0
	}
	s.equal("added before the channel is a default channel", added("eve"), false)
	s.ok(conv.SetDefault{Conv: s.in, Default: true})
	s.ok(s.alter(chat.AlterTitle, chat.Settings{Title: "Renamed"}))
	s.equal("added", added("eve"), true)
	s.equal("added twice", added("eve"), false)
	s.leave("eve")
	s.equal("added after leaving", added("eve"), false)

	s.ok(s.setOptions(conv.Options{Listing: conv.Unlisted}))
	s.ok(s.setOptions(conv.Options{Listing: conv.Listed}))
	s.equal("added after the channel was unlisted", added("dan"), false)

	s.ok(conv.Delete{Conv: s.in, Actor: "ann", Device: "phone", ClientID: s.id()})
	listings, err := rows.Listings(s.log.Store, group)
	s.equal("listings after the deletion", fmt.Sprint(listings, err), "[] <nil>")
}

func TestCheckFindsWrongListings(t *testing.T) {
	s := newScene(t, fsm.Level4)
	s.publicChannel("news")
	listed, private := rows.PrefixOf(group, s.in), rows.PrefixOf(group, "g")
	set := func(key []byte, row rows.Row) error {
		return s.log.Store.Set(key, fsm.AppendChecksum(key, rows.Append(nil, row)))
	}
	check := func(damage string, want bool, err error) {
		if err != nil {
			t.Fatal(err)
		}
		if _, err := verify.Group(s.log.Store, group); (err != nil) != want {
			t.Errorf("%s: verify.Group = %v", damage, err)
		}
	}
	check("a missing listing", true, s.log.Store.Delete(listed.ListingKey()))
	check("repaired", false, set(listed.ListingKey(), &rows.Listing{Conv: s.in}))
	check("a listing of a private group", true, set(private.ListingKey(), &rows.Listing{Conv: "g"}))
	check("repaired", false, s.log.Store.Delete(private.ListingKey()))
	check("a member as a former reader", true, set(rows.Named(&listed, rows.KindFormerReader, "ann"), nil))
	check("repaired", false, s.log.Store.Delete(rows.Named(&listed, rows.KindFormerReader, "ann")))
}

func TestHistoryVisibility(t *testing.T) {
	s := newScene(t, fsm.Level4)
	hide, show := conv.Options{Policy: chat.FromJoin}, conv.Options{Policy: chat.AllHistory}
	s.in = "team"
	create := fsmtest.Group(s.in, "ann", s.id(), chat.Change{User: "abe", Role: chat.Admin})
	create.Policy = chat.FromJoin
	s.ok(create)
	secret := s.ok(s.withFiles("ann", 1)) // 2
	s.role(chat.Writer, "gone", "early")  // 3
	s.leave("gone")                       // 4
	s.ok(s.setOptions(show))              // 5
	shared := s.ok(s.withFiles("ann", 2)) // 6
	s.role(chat.Writer, "during")         // 7
	s.equal("info", fmt.Sprint(s.infoFor("ann").Policy, s.infoFor("ann").HistoryFrom), "all 5")
	s.ok(s.setOptions(hide))     // 8
	s.role(chat.Writer, "after") // 9

	sees := func(user chat.UserID, intervals string, messages ...bool) {
		t.Helper()
		s.equal("the history of "+string(user), s.visibleTo(user), intervals)
		for i, want := range messages {
			seq := []chat.Seq{secret, shared}[i]
			s.equal(fmt.Sprint(user, " downloads the file of ", seq), s.file(user, uint64(i+1)).Reads, want)
			s.equal(fmt.Sprint(user, " proves ", seq), s.refusal(reads.ProofQuery{Conv: s.in, User: user, Seq: seq}) == chat.OK, want)
			s.equal(fmt.Sprint(user, " forwards ", seq), s.refusal(reads.SourceQuery{Conv: s.in, User: user, Seq: seq}) == chat.OK, want)
		}
	}
	sees("gone", "[{4 4}]", false, false)
	sees("early", "[{3 0}]", false, true)
	sees("during", "[{5 0}]", false, true)
	sees("after", "[{9 0}]", false, false)
	s.want(chat.Invalid, s.act("during", chat.React, secret, "👍"))
	s.want(chat.Invalid, s.act("after", chat.React, shared, "👍"))
	s.ok(s.act("during", chat.React, shared, "👍")) // 10
	s.leave("during")                              // 11

	all := s.setOptions(conv.Options{Policy: chat.AllHistory, ShareHistory: true})
	all.Actor = "abe"
	s.want(chat.Forbidden, all)
	s.want(chat.Invalid, s.setOptions(conv.Options{ShareHistory: true}))
	s.ok(s.setOptions(all.Options)) // 12
	s.ok(s.setOptions(hide))        // 13
	sees("gone", "[{4 4}]", false, false)
	sees("during", "[{11 11}]", false, false)
	sees("after", "[{1 0}]", true, true)
	s.role(chat.Writer, "during") // 14
	sees("during", "[{5 11} {14 0}]", false, true)
}

func TestHidingHistoryThatWasVisibleFromTheStart(t *testing.T) {
	s := newScene(t, fsm.Level4)
	s.in = "team"
	create := fsmtest.Group(s.in, "ann", s.id())
	create.Policy = chat.AllHistory
	s.ok(create)
	old := s.say("ann", 0)
	s.role(chat.Writer, "bob")
	s.leave("bob")
	s.ok(s.setOptions(conv.Options{Policy: chat.FromJoin}))
	s.role(chat.Writer, "bob", "eve")
	s.equal("bob", s.visibleTo("bob"), "[{1 4} {6 0}]")
	s.equal("eve", s.visibleTo("eve"), "[{6 0}]")
	s.want(chat.Invalid, s.act("eve", chat.React, old, "👍"))

	for range rows.SharingPeriodsMax - 1 {
		s.ok(s.setOptions(conv.Options{Policy: chat.AllHistory}))
		s.ok(s.setOptions(conv.Options{Policy: chat.FromJoin}))
	}
	s.want(chat.Invalid, s.setOptions(conv.Options{Policy: chat.AllHistory}))
}

func TestInvitePermission(t *testing.T) {
	s := newScene(t, fsm.Level4)
	s.want(chat.Forbidden, fsmtest.Change(s.in, "bob", s.id(), chat.Writer, "dan"))
	s.ok(s.setPermissions(chat.Permissions{Invite: chat.PermitMembers}))
	s.ok(fsmtest.Change(s.in, "bob", s.id(), chat.Writer, "dan"))
	s.want(chat.Forbidden, fsmtest.Change(s.in, "bob", s.id(), chat.Admin, "eve"))
	s.want(chat.Forbidden, fsmtest.Change(s.in, "bob", s.id(), chat.NoRole, "dan"))

	byBob, byCy, byAnn := s.invite("bob"), s.invite("cy"), s.invite("ann")
	s.ok(byBob("fay"))
	s.want(chat.Forbidden, conv.Invite{Conv: s.in, Actor: "bob", Hash: byAnn("").Hash})
	s.role(chat.Reader, "cy")
	s.role(chat.Writer, "cy")
	s.want(chat.NotFound, byCy("gus"))
	s.ok(s.setPermissions(chat.Permissions{Invite: chat.PermitAdmins}))
	s.ok(s.setPermissions(chat.Permissions{Invite: chat.PermitMembers}))
	s.want(chat.NotFound, byBob("gus"))
	s.ok(byAnn("gus"))

	for range conv.WriterInvitationsMax {
		s.invite("dan")
	}
	s.want(chat.TooLarge, conv.Invite{Conv: s.in, Actor: "dan", Hash: chat.Hash{0, 1}, Role: chat.Writer, ExpiresMS: now + 1e6, Uses: 1})
}

func TestEveryonePermission(t *testing.T) {
	s := newScene(t, fsm.Level4)
	s.ok(s.setPermissions(chat.Permissions{Everyone: chat.PermitAdmins}))
	s.want(chat.Forbidden, s.call("bob", chat.EveryoneHere))
	s.ok(s.call("abe", chat.EveryoneAll))
	s.publicChannel("news")
	s.ok(s.joinAs("bob"))
	s.want(chat.Forbidden, s.call("bob", chat.EveryoneAll))
	s.ok(s.setPermissions(chat.Permissions{Everyone: chat.PermitMembers}))
	s.ok(s.call("bob", chat.EveryoneAll))
}

func TestConversationData(t *testing.T) {
	s := newScene(t, fsm.Level4)
	const data = `{"z":1.50,"title":"not a setting"}`
	s.ok(s.setOptions(conv.Options{Data: data}))
	s.say("bob", 0)
	s.ok(s.alter(chat.AlterSlow, chat.Settings{}))
	s.equal("data", s.infoFor("bob").Data, data)
	s.want(chat.Invalid, s.setOptions(conv.Options{Data: "[]"}))
	s.want(chat.TooLarge, s.setOptions(conv.Options{Data: chat.Data(`{"a":"` + strings.Repeat("x", chat.DataBytesMax) + `"}`)}))
	s.ok(s.setOptions(conv.Options{Data: chat.EmptyData}))
	s.equal("removed data", s.infoFor("bob").Data, "")

	s.in = chat.DirectID("ann", "bob")
	s.say("bob", 0)
	s.ok(s.setOptions(conv.Options{Data: data}))
	s.equal("data of a direct conversation", s.infoFor("bob").Data, data)
	s.want(chat.Invalid, s.setOptions(conv.Options{Policy: chat.AllHistory}))
}

func TestEncryptedConversationsRejectUnsignedSettings(t *testing.T) {
	s := newScene(t, fsm.Level4)
	s.in = "d~~team"
	key := conv.Statement{Text: "AQ", Boxes: []chat.Box{{For: "ann", Box: "AQ"}}}
	s.want(chat.Invalid, conv.CreateWithPermissions{Create: fsmtest.Group(s.in, "ann", s.id()), Statement: key, Options: conv.Options{Data: `{"a":1}`}})
	s.ok(conv.CreatePrivate{Create: fsmtest.Group(s.in, "ann", s.id()), Statement: key})
	s.want(chat.Invalid, s.setOptions(conv.Options{Policy: chat.AllHistory}))
	s.want(chat.Invalid, s.setOptions(conv.Options{Data: `{"a":1}`}))
	s.want(chat.Invalid, s.setPermissions(chat.Permissions{Invite: chat.PermitMembers}))
}
