package conv_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/conv/verify"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/internal/testkit/require"
)

var largest = conv.Options{MembersMax: chat.LargeChannelMembersMax}

// crowd gives a role to the users u00000, u00001 and so on.
func (s *scene) crowd(role chat.Role, size int) []chat.UserID {
	s.Helper()
	users := make([]chat.UserID, size)
	for i := range users {
		users[i] = chat.UserID(fmt.Sprintf("u%05d", i))
	}
	for some := range slices.Chunk(users, chat.MembersPerCommand) {
		s.role(role, some...)
	}
	return users
}

func (s *scene) wantEveryMessage(users ...chat.UserID) {
	for _, u := range users {
		s.ok(conv.SetNotify{SetMark: conv.SetMark{Conv: s.in, User: u, Device: "phone"}, Notify: chat.NotifyAll})
	}
}

func (s *scene) roster(limit int) reads.Roster {
	return askScene(s, reads.RosterQuery{Conv: s.in, User: reads.App, Limit: limit})
}

func TestChangeMemberLimit(t *testing.T) {
	s := newScene(t, fsm.Level5)
	s.want(chat.Invalid, s.setOptions(conv.Options{MembersMax: 3}))
	s.want(chat.TooLarge, s.setOptions(conv.Options{MembersMax: chat.GroupMembersMax + 1}))
	s.ok(s.setOptions(conv.Options{MembersMax: 4}))
	if msg := s.want(chat.MemberLimit, fsmtest.Change(s.in, "ann", s.id(), chat.Writer, "dee")).Msg; !strings.Contains(msg, "members_max up to 500") {
		t.Errorf("the rejection %q does not say how to raise the limit", msg)
	}
	raise := s.setOptions(conv.Options{MembersMax: 5})
	byWriter := raise
	byWriter.Actor = "bob"
	s.want(chat.Forbidden, byWriter)
	s.ok(conv.AsApp(s.in, conv.Capitalized{Conv: s.in, Capitals: 1, Command: fsm.Encode(nil, raise)}))
	s.role(chat.Writer, "dee")
	s.equal("the limit", s.infoFor("dee").MembersMax, 5)
	s.equal("a limit under the tag of level 4", chat.CodeOf(conv.Check(fsm.TagAlterWithPermissions, raise.AppendBody(nil))), chat.Invalid)
}

func TestCreateLargeChannel(t *testing.T) {
	s := newScene(t, fsm.Level5)
	s.in = "town"
	create := conv.CreateWithPermissions{Create: fsmtest.Group(s.in, "ann", s.id()), Options: largest}
	s.want(chat.TooLarge, create)
	create.Kind = chat.Channel
	s.equal("a retry", s.ok(create), s.ok(create))
	s.equal("the first entry", s.entry(1).Body.MembersMax, chat.ChannelMembersMax)
	s.equal("the second entry", s.entry(2).Body.Text, `{"members_max":100000}`)
	s.equal("indexed", s.roster(1).Indexed, true)
	create.Options.MembersMax--
	s.want(chat.Exists, create)

	s.say("ann", s.say("ann", 0))
	s.ok(conv.Delete{Conv: s.in, Actor: "ann", Device: "phone", ClientID: s.id()})
	for range 2 {
		s.ok(conv.Trim{Conv: s.in, UpTo: 5})
	}
	s.equal("rows after the deletion", s.countRows(rows.KindMemberIndex)+s.countRows(rows.KindThreadIndex), 0)
}

// Members change on both sides of the position up to which the indexes have been built.
func TestMemberIndexesAreBuiltInSteps(t *testing.T) {
	s := newScene(t, fsm.Level5)
	s.publicChannel("town")
	s.crowd(chat.Writer, 6000)
	s.wantEveryMessage("u00001", "u05991")
	s.ok(s.setOptions(largest))
	s.wantEveryMessage("u00002", "u00003", "u05992")
	s.ok(conv.Vacate{Conv: s.in, User: "u00003", Seq: rows.End})
	s.role(chat.NoRole, "u00001", "u05991")
	s.equal("indexed after two steps", s.roster(1).Indexed, false)
	_, err := verify.Group(s.log.Store, group)
	s.equal("verification of incomplete indexes", err, nil)
	s.role(chat.Admin, "u00004", "u05994")
	s.ok(s.joinAs("u05991"))
	s.equal("the roster", s.roster(5).List, "[{ann owner} {u00004 admin} {u05994 admin} {u00000 writer} {u00002 writer}]")
	var notified []chat.UserID
	p := rows.PrefixOf(group, s.in)
	s.equal("error", rows.NotifyAllIndex.Scan(s.log.Store, &p, "", func(u chat.UserID) (bool, error) {
		notified = append(notified, u)
		return true, nil
	}), nil)
	s.equal("the members who want every message", notified, "[u00002 u05991 u05992]")

	s.equal("error", s.log.Store.Delete(rows.NotifyAllIndex.Key(&p, "u00002")), nil)
	if _, err := verify.Group(s.log.Store, group); err == nil {
		t.Error("verification accepts an index that lacks a member")
	}
	s.wantEveryMessage("u00002")
}

func TestLargeChannelDoesNotScanItsMembers(t *testing.T) {
	s := newScene(t, fsm.Level5)
	s.publicChannel("town")
	s.ok(s.setOptions(largest))
	s.role(chat.Writer, "veteran")
	s.crowd(chat.Writer, 2000)
	s.crowd(chat.NoRole, 1000)
	s.role(chat.Admin, "zoe")
	for most, q := range map[int]interface{ Request() ([]byte, error) }{
		2:   reads.RankingQuery{Conv: s.in, MinRole: chat.Admin},
		10:  reads.RosterQuery{Conv: s.in, User: "ann", Prefix: "u0199", Limit: 100},
		20:  reads.RosterQuery{Conv: s.in, User: "ann", Limit: 20},
		30:  reads.RosterQuery{Conv: s.in, User: "ann", After: chat.Change{User: "u01900", Role: chat.Writer}, Limit: 30},
		550: reads.InfoQuery{Conv: s.in, User: "ann"},
	} {
		req, _ := q.Request()
		r := &countingReader{Reader: s.log.Store}
		if _, err := reads.Answer(nil, r, group, req); err != nil || r.rows > most {
			t.Errorf("%+v reads %d rows, %v, want at most %d", q, r.rows, err, most)
		}
	}
	s.ok(conv.AsApp(s.in, fsmtest.Change(s.in, "app", s.id(), chat.NoRole, "ann")))
	s.equal("the successor", s.roster(2).List, "[{zoe owner} {u01000 writer}]")
	s.ok(conv.AsApp(s.in, fsmtest.Change(s.in, "app", s.id(), chat.NoRole, "zoe")))
	s.equal("the successor among the first 1,000 members", s.roster(1).List, "[{u01000 owner}]")
}

func TestThreadFollowersAreLimited(t *testing.T) {
	require.Long(t)
	s := newScene(t, fsm.Level5)
	s.publicChannel("town")
	s.ok(s.setOptions(largest))
	s.role(chat.Writer, "bob", "dee")
	users := s.crowd(chat.Writer, chat.ThreadFollowersMax-1)
	thread := s.say("ann", 0)
	follow := func(u chat.UserID) conv.Follow { return conv.Follow{Conv: s.in, User: u, Target: thread} }
	for some := range slices.Chunk(users, chat.MentionsMax) {
		s.say("ann", thread, some...)
	}
	s.ok(follow(users[0])) // already counted
	s.say("bob", thread, "bob")
	s.want(chat.MemberLimit, follow("bob"))
	s.want(chat.MemberLimit, follow("dee"))
	for range 2 {
		s.ok(conv.Follow{Conv: s.in, User: users[0], Target: thread, Stop: true})
	}
	s.ok(follow("bob"))
	s.want(chat.MemberLimit, follow("dee"))
	s.answer("bob", thread, "dee")
	s.equal("unread threads after a mention in a full thread", s.row("dee").Threads, 1)

	s.role(chat.NoRole, "bob", "dee") // one has read the thread, and the other has not
	s.say("ann", thread)
	s.ok(follow(users[0]))

	other := s.say(users[1], 0)
	s.say("ann", other)
	absent, err := reads.OpenAbsent(s.log.Store, group, s.in)
	s.equal("error", err, nil)
	found, examined, err := absent.Page(reads.Audience{Threads: map[chat.Seq]bool{other: true}}, new(reads.AudienceCursor), 100)
	s.equal("the followers of another thread", []any{found, examined, err}, "[[ann u00001] 2 <nil>]")
}
