package conv_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/conv/verify"
	"github.com/chatnode/chatnode/fsm/fsmtest"
)

// followed reads a user's list in pages of one. Each item has the visible root, the latest reply and the unread flag.
func (s *scene) followed(user chat.UserID) (all []any) {
	s.Helper()
	for after := (reads.ThreadPlace{}); ; {
		list, partial, err := reads.ReadFollowed(s.log.Store, group, user, after, 1)
		s.equal("partial, and the error", []any{partial, err}, []any{false, nil})
		if len(list) == 0 {
			return all
		}
		all, after = append(all, list[0].Root.Seq, list[0].Latest.Seq, list[0].Unread), list[0].Place()
	}
}

func TestFollowedThreads(t *testing.T) {
	s := newScene(t, fsm.Level5)
	want := func(what string, user chat.UserID, items ...any) { t.Helper(); s.equal(what, s.followed(user), items) }
	a, b := s.say("ann", 0), s.say("ann", 0)
	b1, a1 := s.answer("bob", b), s.answer("bob", a)
	want("by latest reply", "ann", a, a1, true, b, b1, true)
	want("of a member who follows none", "cy")
	s.ok(conv.MarkThread{Conv: s.in, User: "ann", Target: a, Read: a1})
	want("unread first", "ann", b, b1, true, a, a1, false)
	s.ok(s.act("bob", chat.Redact, s.answer("bob", a), ""))
	want("after a new reply was deleted", "ann", b, b1, true, a, a1, false)
	s.ok(s.act("bob", chat.Redact, b1, ""))
	want("after the only reply was deleted", "ann", a, a1, false)

	s.role(chat.Writer, "dan")
	a2 := s.answer("bob", a, "dan")
	want("with a root from before joining", "dan", 0, a2, true)
	s.role(chat.NoRole, "dan")
	a3 := s.answer("bob", a)
	want("of a former member", "dan")
	s.role(chat.Writer, "dan")
	want("without the reply during the absence", "dan", 0, a2, false)

	s.ok(s.act("ann", chat.Redact, a, ""))
	want("with a deleted root", "ann", 0, a3, true)
	s.ok(conv.Follow{Conv: s.in, User: "ann", Target: a3, Stop: true})
	want("after unfollowing", "ann")

	p := rows.PrefixOf(group, s.in)
	key := rows.FollowedKey(&p, a, "bob")
	s.equal("the key", fmt.Sprintf("%x", key[rows.PrefixBytes:]), "3903626f620000000000000003")
	s.equal("the error of the deletion", s.log.Store.Delete(key), nil)
	if _, err := verify.Group(s.log.Store, group); err == nil {
		t.Error("the verification accepts the loss of an index row")
	}
	s.answer("bob", a3)
	s.ok(conv.Delete{Conv: s.in, Actor: "ann", Device: "phone", ClientID: s.id()})
	want("of a deleted conversation", "bob")
}

func TestImportedThreadsAreListed(t *testing.T) {
	for _, level := range []fsm.Level{fsm.Level4, fsm.Level5} {
		t.Run(fmt.Sprint("at level ", level), func(t *testing.T) {
			s := newScene(t, level)
			s.in = "old"
			s.importBatch("a", 0, true, oldHistory()...)
			s.ok(fsm.RaiseLevel{To: fsm.Level5})
			s.runIndex()
			s.equal("the threads of the root's author", s.followed("ann"), "[5 7 false]")
		})
	}
}

func TestBackfillIndexesFollowers(t *testing.T) {
	const threads = 300
	s := newScene(t, fsm.Level2)
	s.say("bob", s.say("cy", 0))
	s.ok(fsm.RaiseLevel{To: fsm.Level4})
	for range threads {
		s.answer("bob", s.say("ann", 0))
	}
	s.ok(fsm.RaiseLevel{To: fsm.Level5})
	count := func(user chat.UserID) []any {
		list, partial, err := reads.ReadFollowed(s.log.Store, group, user, reads.ThreadPlace{}, 2*threads)
		return []any{len(list), partial, err}
	}
	s.equal("unread threads before the backfill", count("ann"), []any{threads, true, nil})
	s.ok(conv.BackfillAuthors{})
	s.ok(conv.MarkThread{Conv: s.in, User: "ann", Read: rows.End}) // moves rows to where the backfill has been
	s.equal("the backfill is split into steps", s.runIndex() > 1, true)
	s.equal("threads that were read meanwhile", count("ann"), []any{threads, false, nil})
	s.equal("threads that were read before", count("bob"), []any{threads, false, nil})
	s.equal("a thread from before there were followers", count("cy"), []any{1, false, nil})
}

func TestThreadListReadsOnlyTheUsersThreads(t *testing.T) {
	const threads = 1000
	s := newScene(t, fsm.Level5)
	s.answer("abe", s.say("cy", 0))
	s.say("ann", 0)
	cost := func(user chat.UserID) int {
		r := &counting{Reader: s.log.Store}
		_, _, err := reads.ReadFollowed(r, group, user, reads.ThreadPlace{}, 20)
		s.equal("the error", err, nil)
		return r.rows
	}
	before := cost("cy")
	for range threads {
		s.answer("bob", s.say("ann", 0))
	}
	if own, other := cost("ann"), cost("cy"); own > 4*threads || other > before+2*threads/64+1 { // the unread count reads a row per 64 messages
		t.Errorf("the follower reads %d rows, and another member %d instead of %d", own, other, before)
	}
}

// checkFollowed compares a user's list with the model's unread replies, on which the conversation list is based too.
func checkFollowed(t *testing.T, model *fsmtest.Model, r *replica, user chat.UserID) {
	t.Helper()
	list, _, err := reads.ReadFollowed(r.log.Store, r.group, user, reads.ThreadPlace{}, 1000)
	if err != nil {
		t.Fatal(err)
	}
	var got, want []string
	for _, f := range list {
		if f.Unread {
			got = append(got, fmt.Sprint(f.Conv, " ", f.Thread))
		}
	}
	for _, row := range model.Feed(user) {
		c := model.Convs[row.Conv]
		if row.Answer != 0 && row.Flags&rows.Hidden == 0 {
			for _, e := range c.UnreadAnswers(user) {
				want = append(want, fmt.Sprint(row.Conv, " ", c.Thread(e.Seq)))
			}
		}
	}
	slices.Sort(got)
	slices.Sort(want)
	if want = slices.Compact(want); !slices.Equal(got, want) {
		t.Fatalf("the unread threads of %s are %q, want %q", user, got, want)
	}
}
