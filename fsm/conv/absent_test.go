package conv_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/fsmtest"
)

func (s *scene) absent() *reads.Absent {
	s.Helper()
	a, err := reads.OpenAbsent(s.log.Store, group, s.in)
	if err != nil {
		s.Fatal(err)
	}
	return a
}

// toNotify returns whom to notify among the users and the audience, and the number of the audience's rows.
func (s *scene) toNotify(users []chat.UserID, audience reads.Audience) (unread []reads.Unread, examined int) {
	s.Helper()
	a := s.absent()
	for c := new(reads.AudienceCursor); !c.Done; {
		page, n, err := a.Page(audience, c, 3)
		if err != nil || n > 3 {
			s.Fatalf("a page examined %d rows: %v", n, err)
		}
		users, examined = append(users, page...), examined+n
	}
	unread, err := a.Among(users, now)
	s.equal("the error of Among", err, nil)
	return unread, examined
}

func (s *scene) everyoneToNotify() []reads.Unread {
	s.Helper()
	unread, _ := s.toNotify(nil, reads.Audience{Everyone: true})
	return unread
}

func (s *scene) toNotifySince(seen rows.HeadInfo) (unread []reads.Unread, examined int) {
	s.Helper()
	users, audience, err := s.absent().Addressed(seen, 0)
	s.equal("the error of Addressed", err, nil)
	return s.toNotify(users, audience)
}

// newAudienceScene returns a large channel with 30 writers, of whom the first three want every message.
func newAudienceScene(t *testing.T) (s *scene, users []chat.UserID) {
	t.Helper()
	s = newScene(t, fsm.Level5)
	s.in = "town"
	c := fsmtest.Group(s.in, "ann", s.id())
	c.Kind = chat.Channel
	s.ok(conv.CreateWithPermissions{Create: c, Options: conv.Options{MembersMax: 100_000}})
	for i := range 30 {
		users = append(users, chat.UserID(fmt.Sprint("m", i)))
	}
	s.role(chat.Writer, users...)
	for _, u := range users[:3] {
		s.ok(conv.SetNotify{SetMark: conv.SetMark{Conv: s.in, User: u}, Notify: chat.NotifyAll})
	}
	return s, users
}

func TestPushExaminesOnlyTheAudience(t *testing.T) {
	s, _ := newAudienceScene(t)
	root := s.say("m9", 0)
	for _, tt := range []struct {
		name     string
		do       func()
		examined int
		personal []chat.UserID
	}{
		{"@all", func() { s.ok(s.call("ann", chat.EveryoneAll)) }, 31, nil},
		{"a message", func() { s.say("ann", 0) }, 3, nil},
		{"@here", func() { s.ok(s.call("ann", chat.EveryoneHere)) }, 3, nil},
		{"a join", func() { s.role(chat.Writer, "new") }, 0, nil},
		{"a mention", func() { s.say("ann", 0, "m7") }, 3, []chat.UserID{"m7"}},
		{"a mention in a thread", func() { s.answer("ann", root, "m8") }, 3, []chat.UserID{"m8"}},
		{"too many entries", func() {
			for range 1001 {
				s.say("ann", 0)
			}
		}, 32, []chat.UserID{"m7", "m8"}},
	} {
		seen := s.absent().Head()
		tt.do()
		unread, examined := s.toNotifySince(seen)
		var personal []chat.UserID
		for _, u := range unread {
			if u.Personal != 0 {
				personal = append(personal, u.User)
			}
		}
		s.equal(tt.name, []any{examined, slices.Compact(personal)}, []any{tt.examined, tt.personal})
	}
}

// Whatever a scan of all members finds, the indexes must have found by then.
func TestPushIndexesMatchFullScan(t *testing.T) {
	s, users := newAudienceScene(t)
	r := rand.New(rand.NewPCG(1, 2))
	anyone := func() chat.UserID { return users[r.IntN(len(users))] }
	messages := []chat.Seq{s.say("ann", 0)}
	found := map[chat.UserID]reads.Unread{}
	var seen rows.HeadInfo
	for range 300 {
		for range 1 + r.IntN(3) {
			u, old := anyone(), messages[len(messages)-1-r.IntN(min(len(messages), 10))]
			switch r.IntN(10) {
			case 0:
				s.ok(s.call("ann", []chat.Everyone{chat.EveryoneAll, chat.EveryoneHere, "", ""}[r.IntN(4)]))
			case 1:
				messages = append(messages, s.say("ann", 0, u))
			case 2:
				messages = append(messages, s.say("ann", old))
			case 3:
				s.answer(u, old, anyone())
			case 4:
				s.ok(conv.Revise{Act: s.act("ann", chat.Edit, old, "edited"), Mentions: []chat.UserID{u}})
			case 5:
				s.ok(conv.Follow{Conv: s.in, User: u, Target: old, Stop: r.IntN(4) == 0})
			case 6:
				s.say("ann", 0) // the full scan would take a thread-only reply just before a join for a message in the timeline
				s.role(chat.NoRole, u)
				s.role(chat.Writer, u)
			default: // a new preference applies only to later messages
				s.mark(conv.MarkItem{User: u, Read: rows.End})
				s.ok(conv.MarkThread{Conv: s.in, User: u, Read: rows.End})
				s.ok(conv.SetNotify{SetMark: conv.SetMark{Conv: s.in, User: u}, Notify: chat.Notify(r.IntN(4))})
			}
		}
		indexed, _ := s.toNotifySince(seen)
		all := s.everyoneToNotify()
		seen = s.absent().Head()
		for _, u := range indexed {
			if !slices.Contains(all, u) {
				t.Fatalf("at entry %d, only the indexes find %+v", seen.Seq, u)
			}
			found[u.User] = reads.Unread{MsgNo: max(u.MsgNo, found[u.User].MsgNo), Personal: max(u.Personal, found[u.User].Personal)}
		}
		for _, u := range all {
			if f := found[u.User]; f.MsgNo < u.MsgNo || f.Personal < u.Personal {
				t.Fatalf("at entry %d, the full scan finds %+v, and the indexes %+v", seen.Seq, u, f)
			}
		}
	}
}
