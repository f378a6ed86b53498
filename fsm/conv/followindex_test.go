package conv_test

import (
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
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

// A page costs the same however many threads precede or follow it, whether they are unread or not.
func TestThreadPageCostsTheSameInALongList(t *testing.T) {
	s := newScene(t, fsm.Level5)
	costs := func(user chat.UserID, threads int) (first, later int) {
		all, _, err := reads.ReadFollowed(s.log.Store, group, user, reads.ThreadPlace{}, threads)
		s.equal("the threads, and the error", []any{len(all), err}, []any{threads, nil})
		cost := func(after reads.ThreadPlace, want []reads.Followed) int {
			r := &counting{Reader: s.log.Store}
			page, _, err := reads.ReadFollowed(listed{r, s}, group, user, after, len(want))
			s.equal("the page, and the error", []any{page, err}, []any{want, nil})
			return r.rows
		}
		return cost(reads.ThreadPlace{}, all[:20]), cost(all[threads/2-1].Place(), all[threads/2:][:20])
	}
	grow := func(threads int) {
		for range threads {
			s.answer("bob", s.say("ann", 0))
		}
	}
	grow(100)
	unread, unreadLater := costs("ann", 100)
	read, readLater := costs("bob", 100)
	grow(700)
	for user, want := range map[chat.UserID][2]int{"ann": {unread, unreadLater}, "bob": {read, readLater}} {
		const bisection = 3 // the further steps to find the cursor among eight times the entries
		if first, later := costs(user, 800); first > want[0] || later > want[1]+bisection {
			t.Errorf("the pages of %s read %d and %d rows, but %d among 100 threads", user, first, later, want)
		}
	}
}

// Every page of threads comes with the user's blocks, which only direct conversations can have.
func TestBlocksAreReadFromDirectConversationsOnly(t *testing.T) {
	s := newScene(t, fsm.Level5)
	for _, id := range []chat.ConvID{"a", "d", "z"} {
		s.ok(fsmtest.Group(id, "ann", s.id()))
	}
	s.ok(conv.SetMark{Conv: chat.DirectID("ann", "bob"), User: "ann", Device: "phone", Mask: rows.Blocks, Flags: rows.Blocks})
	n := 0
	blocked, err := reads.ReadBlocked(fsmtest.Counting{Reader: s.log.Store, Rows: &n}, group, "ann")
	s.equal("the users, the rows and the error", []any{blocked, n, err}, "[[bob] 1 <nil>]")
}

// listed is a reader whose conversation lists cost nothing, like cached ones.
type listed struct {
	fsm.Reader
	s *scene
}

func (l listed) List(group uint32, user chat.UserID) (*reads.List, error) {
	return reads.ReadList(l.s.log.Store, group, user)
}

// Random messages, replies to old threads and to replies, deletions and reads in three conversations. One was imported with old and equal
// times, the index is completed meanwhile, history expires, and a clock that was ahead gives many replies the same future time. Pages of any
// size have the order that the follower rows and the notes of all messages give.
func TestThreadPagesMatchAllThreadsSorted(t *testing.T) {
	for seed := range uint64(2) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			s := &threadScene{scene: newScene(t, fsm.Level4), random: rand.New(rand.NewPCG(seed, 2)), sent: map[chat.ConvID][]chat.Seq{}}
			s.in = "h"
			s.ok(fsmtest.Group(s.in, "ann", s.id()))
			s.role(chat.Writer, "bob", "cy")
			s.importThreads("old")
			s.talk(300)
			s.ok(fsm.RaiseLevel{To: fsm.Level9})
			for s.talk(50); s.backfillDue(); s.talk(50) {
				s.ok(conv.BackfillAuthors{})
			}
			s.talk(400)
			s.comparePages()

			s.in = "g"
			expired := s.sent[s.in][:len(s.sent[s.in])/4]
			s.ok(s.alter(chat.AlterRetention, chat.Settings{RetentionMS: 1000}))
			s.n += 2000
			for some := range slices.Chunk(expired, 20) {
				s.ok(conv.Trim{Conv: s.in, UpTo: some[len(some)-1]})
			}
			s.sent[s.in] = s.sent[s.in][len(expired):]
			s.talk(200)
			s.comparePages()

			for _, id := range threadConvs[:2] {
				s.log.Must(t, now+48*3600_000, fsmtest.Send(id, "ann", s.id(), "from a clock that is ahead"))
			}
			s.talk(300)
			s.comparePages()
		})
	}
}

var (
	threadConvs = []chat.ConvID{"g", "h", "old"}
	threadUsers = []chat.UserID{"ann", "bob", "cy"}
)

type threadScene struct {
	*scene
	random *rand.Rand
	sent   map[chat.ConvID][]chat.Seq // the messages that are neither deleted nor expired
}

func (s *threadScene) importThreads(id chat.ConvID) {
	members := []chat.Change{{User: "ann", Role: chat.Owner}, {User: "bob", Role: chat.Writer}, {User: "cy", Role: chat.Writer}}
	entries := []conv.ImportEntry{
		{Op: conv.ImportCreate, TimeMS: 1, Sender: "ann", Kind: chat.Channel, Text: "Old"}, {Op: conv.ImportMembers, TimeMS: 1, Sender: "ann", Changes: members},
	}
	for i := range 200 {
		e := conv.ImportEntry{Op: conv.ImportMessage, TimeMS: int64(1000 + i/20), Sender: threadUsers[s.random.IntN(3)], Text: "old"}
		if i%2 == 1 {
			e.Target, e.ThreadOnly = s.sent[id][s.random.IntN(i)], s.random.IntN(2) == 0
		}
		entries = append(entries, e)
		s.sent[id] = append(s.sent[id], chat.Seq(len(entries)))
	}
	s.in = id
	s.importBatch("a", 0, true, entries...)
}

func (s *threadScene) talk(steps int) {
	for range steps {
		s.in = threadConvs[s.random.IntN(3)*s.random.IntN(2)]
		user, own := threadUsers[s.random.IntN(3)], s.sent[s.in]
		if len(own) == 0 || s.random.IntN(3) == 0 {
			s.sent[s.in] = append(own, s.say(user, 0))
			continue
		}
		i := s.random.IntN(len(own))
		switch s.random.IntN(9) {
		case 0:
			s.ok(s.act("ann", chat.Redact, own[i], ""))
			s.sent[s.in] = slices.Delete(own, i, i+1)
		case 1, 2:
			s.ok(conv.MarkThread{Conv: s.in, User: user, Target: own[i], Read: rows.End})
		case 3:
			s.ok(conv.Follow{Conv: s.in, User: user, Target: own[i], Stop: s.random.IntN(2) == 0})
		case 4, 5:
			s.sent[s.in] = append(own, s.say(user, own[i]))
		default:
			s.sent[s.in] = append(own, s.answer(user, own[i]))
		}
	}
}

func (s *threadScene) comparePages() {
	s.Helper()
	for _, user := range threadUsers {
		want := s.sortedThreads(user)
		for _, limit := range []int{1, 7, 1000} {
			var got []reads.ThreadPlace
			for after, more := (reads.ThreadPlace{}), true; more; {
				page, partial, err := reads.ReadFollowed(s.log.Store, group, user, after, limit)
				s.equal("partial, and the error", []any{partial, err}, []any{false, nil})
				for _, f := range page {
					after = f.Place()
					got = append(got, after)
				}
				more = len(page) == limit
			}
			s.equal(fmt.Sprint("the threads of ", user, " in pages of ", limit), got, want)
		}
	}
}

// sortedThreads examines every message, without the index.
func (s *threadScene) sortedThreads(user chat.UserID) (all []reads.ThreadPlace) {
	r := s.log.Store
	list, err := reads.ReadList(r, group, user)
	s.equal("the error of the list", err, nil)
	for _, row := range list.Items() {
		s.in = row.Conv
		p, sent := rows.PrefixOf(group, s.in), s.sent[s.in]
		for thread := range sent[len(sent)-1] {
			b := rows.Behind{Thread: thread}
			var unread rows.UnreadReplies
			var errs [6]error
			var behind, caughtUp bool
			if behind, errs[0] = rows.Get(r, rows.BehindKey(&p, thread, user), &b); behind {
				unread, errs[1] = b.Unread(r, &p, user, row.Progress())
			}
			var replies []chat.Seq
			if replies, errs[2] = rows.Answers(r, &p, thread, 0, false, math.MaxInt); !slices.ContainsFunc(replies, s.stands) {
				continue
			}
			var note rows.Note
			var implicit []chat.UserID
			note, errs[3] = rows.ReadNote(r, &p, thread)
			implicit, errs[4] = rows.ImplicitFollowers(r, &p, s.in, thread)
			_, caughtUp, errs[5] = r.Get(rows.CaughtUpKey(&p, thread, user))
			s.equal("the error", errors.Join(errs[:]...), nil)
			if behind || caughtUp || slices.Contains(implicit, user) {
				all = append(all, reads.ThreadPlace{Unread: s.stands(unread.Newest.Seq), TimeMS: note.RepliedMS, Conv: s.in, Thread: thread})
			}
		}
	}
	slices.SortFunc(all, reads.ThreadPlace.Compare)
	return all
}

func (s *threadScene) stands(seq chat.Seq) bool { return slices.Contains(s.sent[s.in], seq) }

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
