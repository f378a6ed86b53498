package conv_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/fsmtest"
)

// checkTimeline compares a page of the timeline, and the unread answers, with the model.
func checkTimeline(t *testing.T, c *fsmtest.Conversation, q reads.Query, seen []chat.Entry, r *replica) {
	t.Helper()
	newest := map[chat.Seq]chat.Seq{}
	if c.Standings()[q.User] != nil && c.Standings()[q.User].Role != chat.NoRole {
		for _, e := range c.UnreadAnswers(q.User) {
			newest[c.Thread(e.Seq)] = e.Seq
		}
	}
	for _, view := range []reads.MessagesQuery{{Query: q, Timeline: true}, {Query: q, Answers: true}} {
		b, err := reads.AppendMessages(nil, r.log.Store, r.group, view)
		if err != nil {
			t.Fatal(err)
		}
		got, err := reads.DecodeMessages(b)
		want := expectPage(q, slices.DeleteFunc(slices.Clone(seen), func(e chat.Entry) bool {
			if view.Answers {
				return newest[c.Thread(e.Seq)] != e.Seq
			}
			return e.ThreadOnly || e.Type != chat.Message && e.Target > 1
		}))
		if diff := cmp.Diff(want, got.Entries, sameEntries); diff != "" || err != nil {
			t.Fatalf("%+v: %v (-want +got):\n%s", view, err, diff)
		}
	}
}

// answer sends a thread-only answer.
func (s *scene) answer(user chat.UserID, to chat.Seq, mentions ...chat.UserID) chat.Seq {
	s.Helper()
	c := fsmtest.Send(s.in, user, s.id(), "in the thread")
	c.Target, c.Mentions, c.ThreadOnly = to, mentions, true
	return s.ok(c)
}

func (s *scene) call(user chat.UserID, everyone chat.Everyone) conv.Append {
	c := fsmtest.Send(s.in, user, s.id(), "@"+string(everyone))
	c.Everyone = everyone
	return c
}

// unread compares what a row has unread: messages, mentions, threads, and the newest answer.
func (s *scene) unread(what string, user chat.UserID, want ...any) {
	s.Helper()
	r := s.row(user)
	s.equal(fmt.Sprint("the row of ", user, " ", what), []any{r.Unread(), r.Mentions, r.Threads, r.Answer}, want)
}

func TestAnswersStayInTheirThread(t *testing.T) {
	s := newScene(t, fsm.Level3)
	root := s.say("ann", 0)
	listed := s.row("abe").TimeMS
	first := s.answer("bob", root, "cy")
	s.unread("who does not follow", "abe", 1, 0, 0, 0)
	s.unread("who began the thread", "ann", 0, 0, 1, first)
	s.unread("who has answered without reading the conversation", "bob", 1, 0, 0, 0)
	s.unread("who was mentioned", "cy", 1, 0, 1, first)
	s.equal("the place in the list of who does not follow", s.row("abe").TimeMS, listed)
	lifted := s.row("ann").TimeMS
	list, err := reads.ReadList(s.log.Store, group, "abe")
	s.equal("the time from which a search looks back", []any{list.Items()[0].TimeMS, err}, []any{lifted, nil})
	s.equal("lifted for a follower", lifted > listed, true)

	s.mark(conv.MarkItem{User: "cy", Read: first})
	s.unread("after reading the conversation", "cy", 0, 0, 1, first)
	s.ok(conv.MarkThread{Conv: s.in, User: "ann", Target: first, Read: first})
	s.unread("after reading the thread", "ann", 0, 0, 0, 0)
	s.equal("the place after reading", s.row("ann").TimeMS, lifted)

	s.ok(conv.Follow{Conv: s.in, User: "abe", Target: root})
	s.ok(conv.Follow{Conv: s.in, User: "ann", Target: root, Stop: true})
	second := s.answer("cy", first)
	s.unread("after Follow", "abe", 1, 0, 1, second)
	s.unread("after Unfollow", "ann", 0, 0, 0, 0)
	stands := askScene(s, reads.ThreadQuery{Conv: s.in, User: "bob", Seq: second})
	s.equal("where bob stands", stands, reads.Thread{Root: root, Following: true, UnreadFrom: second})

	s.ok(s.act("cy", chat.Redact, second, ""))
	s.unread("after the answer was deleted", "abe", 1, 0, 0, 0)
	also := s.say("cy", root)
	s.unread("after an answer in the conversation", "abe", 2, 0, 0, also)
	s.mark(conv.MarkItem{User: "abe", Read: also})
	s.unread("after reading that", "abe", 0, 0, 0, 0)

	s.answer("cy", root)
	s.role(chat.NoRole, "abe")
	s.answer("cy", root)
	s.role(chat.Writer, "abe")
	s.unread("after coming back", "abe", 0, 0, 0, 0)
}

func TestBothFollowInADirectConversation(t *testing.T) {
	s := newScene(t, fsm.Level3)
	s.in = chat.DirectID("ida", "jo")
	answer := s.answer("ida", s.say("ida", 0))
	s.unread("of the other user", "jo", 1, 0, 1, answer)
}

// counting counts the rows that are read.
type counting struct {
	fsm.Reader
	rows int
}

func (c *counting) Get(key []byte) ([]byte, bool, error) {
	c.rows++
	return c.Reader.Get(key)
}

func (c *counting) Scan(lower, upper []byte, reverse bool, fn func(k, v []byte) (bool, error)) error {
	return c.Reader.Scan(lower, upper, reverse, func(k, v []byte) (bool, error) {
		c.rows++
		return fn(k, v)
	})
}

func TestTimelineJumpsOverLongThreads(t *testing.T) {
	s := newScene(t, fsm.Level3)
	root := s.say("ann", 0)
	shown := []chat.Seq{1, 2, root}
	for _, answers := range []int{1500, rows.QuietRunMin - 1, rows.QuietRunMin, 0, 40, 500} {
		if answers != 1500 {
			shown = append(shown, s.say("ann", 0))
		}
		for range answers {
			c := fsmtest.Send(s.in, "bob", s.id(), "more")
			c.Target, c.ThreadOnly = root, true
			s.log.Must(t, now+int64(s.n), c)
		}
	}
	var all []chat.Entry
	for _, seq := range shown {
		all = append(all, chat.Entry{Seq: seq})
	}
	for _, at := range append([]chat.Seq{700, 1510, 1550, 2000}, shown...) {
		for mode := range reads.Around + 1 {
			for _, limit := range []int{1, 2, 60} {
				r := &counting{Reader: s.log.Store}
				q := reads.Query{Conv: s.in, User: "ann", Mode: mode, Seq: at, Limit: limit}
				b, err := reads.AppendMessages(nil, r, group, reads.MessagesQuery{Query: q, Timeline: true})
				page, _ := reads.DecodeMessages(b)
				same := slices.EqualFunc(page.Entries, expectPage(q, all), func(a, b chat.Entry) bool { return a.Seq == b.Seq })
				if err != nil || !same || r.rows > 100 {
					t.Fatalf("%+v reads %d rows for %d entries, right: %v, %v", q, r.rows, len(page.Entries), same, err)
				}
			}
		}
	}
}

func TestEveryone(t *testing.T) {
	s := newScene(t, fsm.Level3)
	both := s.call("bob", chat.EveryoneAll)
	both.Mentions = []chat.UserID{"cy"}
	all := s.ok(both)
	s.unread("who is also named", "cy", 1, 1, 0, 0)
	s.unread("who has written it", "bob", 0, 0, 0, 0)
	here := s.ok(s.call("bob", chat.EveryoneHere))
	s.unread("after @all and @here", "ann", 2, 1, 0, 0)
	s.equal("@here", s.row("ann").Here, here)
	list, err := reads.ReadMentions(s.log.Store, group, "cy", "", rows.Mention{}, 10)
	s.equal("what mentions cy", []any{len(list), err}, []any{1, nil})
	s.ok(s.act("bob", chat.Redact, all, ""))
	s.ok(s.act("bob", chat.Redact, here, ""))
	s.equal("mentions and @here after deletion", []any{s.row("ann").Mentions, s.row("ann").Here}, []any{0, 0})

	hidden := s.call("ann", chat.EveryoneAll)
	hidden.Target, hidden.ThreadOnly = all, true
	s.want(chat.Invalid, hidden)

	var crowd []chat.UserID
	for i := range chat.EveryoneMembersMax - 4 {
		crowd = append(crowd, chat.UserID(fmt.Sprint("u", i)))
	}
	s.role(chat.Writer, crowd...)
	s.ok(s.call("bob", chat.EveryoneHere))
	s.role(chat.Writer, "one-more")
	s.want(chat.Forbidden, s.call("bob", chat.EveryoneHere))
	before := s.row("u7").Version
	s.ok(s.call("abe", chat.EveryoneAll))
	k, _, err := rows.ReadMark(s.log.Store, group, "u7", s.in)
	s.equal("@all leaves the marks of members alone", []any{k.Index <= before, s.row("u7").Mentions, err}, []any{true, 1, nil})

	channel := fsmtest.Group("news", "ann", s.id(), chat.Change{User: "bob", Role: chat.Writer})
	channel.Kind, s.in = chat.Channel, "news"
	s.ok(channel)
	s.want(chat.Forbidden, s.call("bob", chat.EveryoneAll))
	s.ok(s.call("ann", chat.EveryoneAll))
}

// In a batch that has changed many marks, reading one more writes the heads early. Whether it is read depends on what a
// replica has in memory, and the rows must not.
func TestEveryoneInABusyBatch(t *testing.T) {
	s := newScene(t, fsm.Level3)
	var crowd []chat.UserID
	for i := range 64 {
		crowd = append(crowd, chat.UserID(fmt.Sprint("u", i)))
	}
	s.ok(fsmtest.Group("busy", "bob", s.id()))
	s.ok(fsmtest.Change("busy", "bob", s.id(), chat.Writer, crowd...))
	batch := []fsm.Command{conv.Invite{Conv: s.in, Actor: "ann"}} // which is refused, and leaves ann's role in memory without the mark
	for some := range slices.Chunk(crowd, chat.MentionsMax) {
		c := fsmtest.Send("busy", "bob", s.id(), "hello")
		c.Mentions = some
		batch = append(batch, c)
	}
	if _, err := s.log.Apply(now+int64(s.n), append(batch, s.call("ann", chat.EveryoneAll))...); err != nil {
		t.Fatal(err)
	}
	s.unread("after @all", "cy", 1, 1, 0, 0)
}

func TestWhoIsToBeTold(t *testing.T) {
	s := newScene(t, fsm.Level3)
	told := func(after string, want ...chat.UserID) {
		t.Helper()
		var got []chat.UserID
		for _, u := range s.everyoneToNotify() {
			if u.MsgNo == s.absent().Head().MsgNo {
				got = append(got, u.User)
			}
		}
		s.equal("who is told of "+after, got, want)
	}
	s.ok(conv.SetNotify{SetMark: conv.SetMark{Conv: s.in, User: "bob"}, Notify: chat.NotifyMentions})
	s.ok(conv.SetNotify{SetMark: conv.SetMark{Conv: s.in, User: "cy"}, Notify: chat.NotifyNone})
	root := s.say("ann", 0)
	told("a message", "abe")
	s.ok(s.call("ann", chat.EveryoneHere))
	told("@here", "abe")
	s.ok(s.call("ann", chat.EveryoneAll))
	told("@all", "abe", "bob")
	s.answer("cy", root, "bob")
	told("an answer", "ann", "bob")
}
