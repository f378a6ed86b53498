package conv_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/conv/verify"
	"github.com/chatnode/chatnode/fsm/fsmtest"
)

// newFeeds is a group that has had feeds from its first entry on.
func newFeeds(tb testing.TB) *fsmtest.Log {
	tb.Helper()
	l := &fsmtest.Log{Machine: fsm.New(group, conv.New()), Store: fsmtest.NewStore()}
	l.Must(tb, now, fsm.RaiseLevel{To: fsm.Level2})
	return l
}

func feedOf(tb testing.TB, l *fsmtest.Log, q reads.FeedQuery) reads.Feed {
	tb.Helper()
	f, err := reads.ReadFeed(view{l.Store, l.Index}, group, q)
	if err != nil {
		tb.Fatal(err)
	}
	return f
}

func names(f reads.Feed) (ids []chat.ConvID) {
	for _, r := range f.Rows {
		ids = append(ids, r.Conv)
	}
	return ids
}

// TestFeedSince reads what has changed since the last answer: nothing is missed, and
// nothing comes again.
func TestFeedSince(t *testing.T) {
	l := newFeeds(t)
	for i := range uint64(5) {
		l.Must(t, now+int64(i), fsmtest.Group(chat.ConvID(fmt.Sprint("g", i)), "ann", id(i), chat.Change{User: "bob", Role: chat.Writer}))
	}
	all := feedOf(t, l, reads.FeedQuery{User: "bob"})
	if want := []chat.ConvID{"g4", "g3", "g2", "g1", "g0"}; !slices.Equal(names(all), want) || all.Index != l.Index || all.Rows[0].Card == nil {
		t.Fatalf("the first feed = %+v, want %v with cards", all, want)
	}
	if f := feedOf(t, l, reads.FeedQuery{User: "bob", After: all.Index}); len(f.Rows) != 0 {
		t.Errorf("nothing has changed, and the feed has %v", names(f))
	}
	l.Must(t, now+10, fsmtest.Send("g1", "ann", id(10), "hello"))
	f := feedOf(t, l, reads.FeedQuery{User: "bob", After: all.Index})
	if !slices.Equal(names(f), []chat.ConvID{"g1"}) || f.Rows[0].Unread() != 1 || f.Rows[0].Card != nil || f.Rows[0].Version <= all.Rows[3].Version {
		t.Errorf("after a message to g1 the feed = %+v", f.Rows)
	}
	l.Must(t, now+11, conv.Marks{Conv: "g1", Items: []conv.MarkItem{{Conv: "g1", User: "bob", Read: 99}}})
	if f = feedOf(t, l, reads.FeedQuery{User: "bob", After: f.Index}); len(f.Rows) != 1 || f.Rows[0].Unread() != 0 || f.Rows[0].Read != 2 {
		t.Errorf("after reading it the feed = %+v", f.Rows)
	}
	var paged []chat.ConvID
	q := reads.FeedQuery{User: "bob", Limit: 2}
	for more := true; more; {
		f := feedOf(t, l, q)
		paged, more = append(paged, names(f)...), f.More
		q.Before = f.Rows[len(f.Rows)-1].Place()
	}
	if want := []chat.ConvID{"g1", "g4", "g3", "g2", "g0"}; !slices.Equal(paged, want) {
		t.Errorf("by pages of two the feed is %v, want %v", paged, want)
	}
	if f := feedOf(t, l, reads.FeedQuery{User: "eve"}); len(f.Rows) != 0 {
		t.Errorf("a stranger's feed has %v", names(f))
	}
}

// TestNoFeedBeforeItsRows: an old group answers busy until the last of its conversations
// has rows, and then shows nothing as unread.
func TestNoFeedBeforeItsRows(t *testing.T) {
	const convs = 300
	l := &fsmtest.Log{Machine: fsm.New(group, conv.New()), Store: fsmtest.NewStore()}
	for i := range uint64(convs) {
		name := chat.ConvID(fmt.Sprint("g", i))
		l.Must(t, now, fsmtest.Group(name, "ann", id(2*i), chat.Change{User: "bob", Role: chat.Writer}))
		l.Must(t, now, fsmtest.Send(name, "ann", id(2*i+1), "old"))
	}
	busy := func(what string) bool {
		_, err := reads.ReadFeed(view{l.Store, l.Index}, group, reads.FeedQuery{User: "bob"})
		return chat.CodeOf(err) == chat.Busy && strings.Contains(err.Error(), what)
	}
	if !busy("chatnode upgrade") {
		t.Error("a group of level 1 has feeds")
	}
	l.Must(t, now, fsm.RaiseLevel{To: fsm.Level2})
	l.Must(t, now, fsmtest.Send("g7", "ann", id(10_000), "new"))
	rounds := 0
	for more := true; more; rounds++ {
		if !busy("in a moment") {
			t.Fatalf("there are feeds after %d rounds, before the last row", rounds)
		}
		res, err := l.Apply(now, conv.Backfill{})
		if err != nil || res[0].Code != chat.OK || rounds > convs {
			t.Fatalf("round %d: %+v, %v", rounds, res, err)
		}
		more = len(res[0].Data) > 0
	}
	if rounds < 3 {
		t.Errorf("%d conversations were done in %d rounds", convs, rounds)
	}
	f := feedOf(t, l, reads.FeedQuery{User: "bob"})
	unread := uint64(0)
	for _, r := range f.Rows {
		unread += r.Unread()
	}
	if len(f.Rows) != convs || unread != 1 {
		t.Errorf("the feed has %d rows and %d unread messages, want %d and 1", len(f.Rows), unread, convs)
	}
}

// TestBlock: who blocks hears nothing more, even of somebody who never wrote, until he
// takes it back.
func TestBlock(t *testing.T) {
	l := newFeeds(t)
	direct := chat.DirectID("ann", "bob")
	write := func(n uint64, from, to chat.UserID, want chat.Code) {
		t.Helper()
		c := fsmtest.Send(direct, from, id(n), "hi")
		c.Direct = to
		if res, err := l.Apply(now, c); err != nil || res[0].Code != want {
			t.Errorf("message %d from %s = %+v, %v, want %q", n, from, res, err, want)
		}
	}
	block := conv.SetMark{Conv: direct, User: "ann", Device: "phone", Mask: rows.Blocks, Flags: rows.Blocks}
	l.Must(t, now, block)
	write(1, "bob", "ann", chat.Forbidden)
	write(2, "ann", "bob", chat.OK)
	l.Machine.Reset()
	write(3, "bob", "ann", chat.Forbidden)
	block.Flags = 0
	l.Must(t, now, block)
	write(1, "bob", "ann", chat.Forbidden) // the answer to an id stays
	write(4, "bob", "ann", chat.OK)
}

// TestFirstRowHasItsCard covers a direct conversation that exists before the recipient's list shows it.
func TestFirstRowHasItsCard(t *testing.T) {
	l := newFeeds(t)
	direct := chat.DirectID("ann", "bob")
	l.Must(t, now, conv.SetMark{Conv: direct, User: "ann", Device: "phone", Mask: rows.Blocks, Flags: rows.Blocks})
	before := feedOf(t, l, reads.FeedQuery{User: "bob"})
	first := fsmtest.Send(direct, "ann", id(1), "hi")
	first.Direct = "bob"
	l.Must(t, now, first)
	after := feedOf(t, l, reads.FeedQuery{User: "bob", After: before.Index})
	if len(before.Rows) != 0 || len(after.Rows) != 1 || after.Rows[0].Card == nil {
		t.Errorf("the rows are %+v and then %+v, want none and then one with a card", before.Rows, after.Rows)
	}
}

// moves is a sink that keeps what it hears of feeds.
type moves struct {
	lastEntry
	list []string
}

func (m *moves) Moved(index uint64, id chat.ConvID, head chat.Seq) {
	m.list = append(m.list, fmt.Sprintf("%d: %s to %d", index, id, head))
}

func (m *moves) MembersChanged(index uint64, id chat.ConvID, changes []chat.Change) {
	for _, c := range changes {
		m.list = append(m.list, fmt.Sprintf("%d: %s in %s as %d", index, c.User, id, c.Role))
	}
}

func (m *moves) Marked(index uint64, id chat.ConvID, u chat.UserID, read, delivered chat.Seq) {
	m.list = append(m.list, fmt.Sprintf("%d: %s in %s %d %d", index, u, id, read, delivered))
}

func (m *moves) Delivered(id chat.ConvID, u chat.UserID, read, delivered chat.Seq) {
	m.list = append(m.list, fmt.Sprintf("receipt of %s in %s %d %d", u, id, read, delivered))
}

func TestSinkHearsOfFeeds(t *testing.T) {
	l, m := newFeeds(t), &moves{}
	l.Must(t, now, fsmtest.Group("g", "ann", id(0), chat.Change{User: "bob", Role: chat.Writer}))
	l.Machine.SetSink(m)
	if _, err := l.Apply(now, fsmtest.Send("g", "ann", id(1), "a"), fsmtest.Send("g", "bob", id(2), "b"), fsmtest.Send("g", "ann", id(3), "c")); err != nil {
		t.Fatal(err)
	}
	l.Must(t, now, conv.Marks{Conv: "g", Items: []conv.MarkItem{{Conv: "g", User: "bob", Read: 4}, {Conv: "g", User: "eve", Read: 4}}})
	l.Must(t, now, conv.Marks{Conv: "g", Items: []conv.MarkItem{{Conv: "g", User: "bob", Read: 2}}}) // he has read more
	l.Must(t, now, fsmtest.Change("g", "ann", id(4), chat.NoRole, "bob"))
	l.Must(t, now, fsmtest.Group("h", "cy", id(5)))
	want := []string{"3: g to 4", "4: bob in g 4 4", "6: bob in g as 0", "6: g to 5", "7: cy in h as 4", "7: h to 1"}
	if diff := cmp.Diff(want, m.list); diff != "" {
		t.Errorf("events (-want +got):\n%s", diff)
	}
}

func TestDeliveryAloneDoesNotUpdateTheOwnList(t *testing.T) {
	l, m := newFeeds(t), &moves{}
	l.Must(t, now, fsmtest.Group("g", "ann", id(0), chat.Change{User: "bob", Role: chat.Writer}))
	for i := range 4 {
		l.Must(t, now, fsmtest.Send("g", "ann", id(uint64(i+1)), "a"))
	}
	l.Machine.SetSink(m)
	for _, item := range []conv.MarkItem{{Delivered: 2}, {Delivered: 2}, {Read: 2, Delivered: 3}, {Read: 3, Private: true}, {Delivered: 5}} {
		item.Conv, item.User = "g", "bob"
		l.Must(t, now, conv.Marks{Conv: "g", Items: []conv.MarkItem{item}})
	}
	if diff := cmp.Diff([]string{"receipt of bob in g 0 2", "9: bob in g 2 3", "10: bob in g 0 0"}, m.list); diff != "" {
		t.Errorf("events (-want +got):\n%s", diff)
	}
}

func TestSinkHearsOfMentions(t *testing.T) {
	l, m := newFeeds(t), &moves{}
	l.Must(t, now, fsmtest.Group("g", "ann", id(0), chat.Change{User: "bob", Role: chat.Writer}))
	l.Machine.SetSink(m)
	send := fsmtest.Send("g", "ann", id(1), "a")
	send.Mentions = []chat.UserID{"bob", "eve"}
	l.Must(t, now, send)
	if diff := cmp.Diff([]string{"3: bob in g 0 0", "3: g to 2"}, m.list); diff != "" {
		t.Errorf("events (-want +got):\n%s", diff)
	}
}

// TestMembersTakeNoRoom before they do something: large groups would fill the memory with them.
func TestMembersTakeNoRoom(t *testing.T) {
	part := conv.New()
	l := &fsmtest.Log{Machine: fsm.New(group, part), Store: fsmtest.NewStore()}
	l.Must(t, now, fsm.RaiseLevel{To: fsm.Level2})
	var members []chat.Change
	for i := range 50 {
		members = append(members, chat.Change{User: chat.UserID(fmt.Sprintf("user%d", i)), Role: chat.Writer})
	}
	l.Must(t, now, fsmtest.Group("g", "ann", id(0), members...))
	l.Must(t, now, fsmtest.Send("g", "user7", id(1), "hello"))
	l.Must(t, now, fsmtest.Change("g", "ann", id(2), chat.Reader, "user7", "user8"))
	if n := part.Remembered("g"); n != 2 {
		t.Errorf("%d members are in memory, want the creator and who has written", n)
	}
}

func TestMarks(t *testing.T) {
	l := newFeeds(t)
	l.Must(t, now, fsmtest.Group("g", "ann", id(0), chat.Change{User: "bob", Role: chat.Writer}, chat.Change{User: "cy", Role: chat.Reader}))
	l.Must(t, now, fsmtest.Send("g", "ann", id(1), "hello"))
	l.Must(t, now, conv.Marks{Conv: "g", Items: []conv.MarkItem{
		{Conv: "g", User: "bob", Read: 2, Private: true}, {Conv: "g", User: "cy", Delivered: 2}, {Conv: "none", User: "cy", Read: 2},
	}})
	read := func(user chat.UserID, want ...reads.Mark) {
		t.Helper()
		got, err := reads.ReadMarks(l.Store, group, "g", user)
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("as %s sees it (-want +got):\n%s", user, diff)
		}
		if back, err := reads.DecodeMarks(reads.AppendMarks(nil, got)); err != nil || !cmp.Equal(got, back) {
			t.Errorf("over the wire %v, %v", back, err)
		}
	}
	read("cy", reads.Mark{User: "ann", Read: 2, Delivered: 2}, reads.Mark{User: "bob"}, reads.Mark{User: "cy", Delivered: 2})
	read("bob", reads.Mark{User: "ann", Read: 2, Delivered: 2}, reads.Mark{User: "bob", Read: 2}, reads.Mark{User: "cy", Delivered: 2})
	l.Must(t, now, fsmtest.Change("g", "ann", id(2), chat.NoRole, "cy"))
	for _, user := range []chat.UserID{"cy", "eve"} {
		if _, err := reads.ReadMarks(l.Store, group, "g", user); chat.CodeOf(err) != chat.NotFound {
			t.Errorf("%s is no member and hears %v, want not_found", user, err)
		}
	}
}

func FuzzFeed(f *testing.F) {
	feed := reads.Feed{Index: 7, More: true, Rows: []reads.FeedRow{
		{Conv: "g", Version: 3, Head: 9, MsgNo: 8, TimeMS: now, Role: chat.Writer, Flags: rows.Pinned, Read: 4, ReadNo: 3, Delivered: 5, MutedUntilMS: 1},
		{Conv: "h", Card: &rows.Card{Kind: chat.Group, Members: 3, Title: "tea"}},
	}}
	b := reads.AppendFeed(nil, &feed)
	back, err := (reads.FeedQuery{}).Decode(b)
	if diff := cmp.Diff(feed, back); diff != "" || err != nil {
		f.Fatalf("a feed over the wire: %v (-want +got):\n%s", err, diff)
	}
	f.Add(b)
	f.Fuzz(func(t *testing.T, b []byte) {
		if feed, err := (reads.FeedQuery{}).Decode(b); err == nil {
			if again, err := (reads.FeedQuery{}).Decode(reads.AppendFeed(nil, &feed)); err != nil || !cmp.Equal(feed, again) {
				t.Errorf("written again it is %+v, %v", again, err)
			}
		}
	})
}

// TestMarksOfMoreThanAreInMemory changes marks of one batch again after so many others that
// memory has lost them, on replicas that had different members in memory before.
func TestMarksOfMoreThanAreInMemory(t *testing.T) {
	const members = 300
	var prints []chat.Hash
	for _, forgets := range []bool{false, true} {
		l := newFeeds(t)
		l.Must(t, now, fsmtest.Group("g", "ann", id(0)))
		user := func(i int) chat.UserID { return chat.UserID(fmt.Sprint("u", i)) }
		c := fsmtest.Group("g2", "ann", id(1))
		c.MembersMax = 500
		l.Must(t, now, c)
		for i := range members / 100 {
			var users []chat.UserID
			for j := range 100 {
				users = append(users, user(100*i+j))
			}
			l.Must(t, now, fsmtest.Change("g2", "ann", id(uint64(2+i)), chat.Writer, users...))
		}
		if forgets {
			l.Machine.Reset()
		}
		cmds := []fsm.Command{conv.Marks{Conv: "g2", Items: []conv.MarkItem{{Conv: "g2", User: "u7", Read: 99, Private: true}}}}
		for i := range members {
			cmds = append(cmds, fsmtest.Send("g2", user(i), id(uint64(100+i)), "hello"))
		}
		cmds = append(cmds, fsmtest.Send("g2", "u7", id(1000), "again"))
		if _, err := l.Apply(now, cmds...); err != nil {
			t.Fatal(err)
		}
		if f := feedOf(t, l, reads.FeedQuery{User: "u7"}); f.Rows[0].Flags != rows.Private|rows.Wrote {
			t.Errorf("the mark has the flags %b, want that he wrote and reads privately", f.Rows[0].Flags)
		}
		h, err := fsm.Fingerprint(l.Store, group)
		if err != nil {
			t.Fatal(err)
		}
		prints = append(prints, h)
	}
	if prints[0] != prints[1] {
		t.Error("replicas differ by what they had in memory")
	}
}

// TestDeletedConversation is gone from every feed and for every command, and who has it in a list
// hears of it once.
func TestDeletedConversation(t *testing.T) {
	l := newFeeds(t)
	l.Must(t, now, fsmtest.Group("g", "ann", id(0), chat.Change{User: "bob", Role: chat.Writer}, chat.Change{User: "cy", Role: chat.Writer}))
	l.Must(t, now, fsmtest.Change("g", "ann", id(1), chat.NoRole, "cy"))
	l.Must(t, now, fsmtest.Send("g", "ann", id(2), "hello"))
	known := feedOf(t, l, reads.FeedQuery{User: "bob"})
	remove := conv.Delete{Conv: "g", Actor: "ann", Device: "phone", ClientID: id(3)}
	ack := l.Must(t, now, remove)
	if again := l.Must(t, now, remove); !again.Dup || again.Seq != ack.Seq {
		t.Errorf("the repeated deletion gets %+v, want %+v", again, ack)
	}
	for _, user := range []chat.UserID{"bob", "cy"} {
		f := feedOf(t, l, reads.FeedQuery{User: user, After: known.Index})
		if len(f.Rows) != 1 || !f.Rows[0].Deleted || f.Rows[0].Head != 0 || f.Unread != 0 {
			t.Errorf("after the deletion the feed of %s = %+v", user, f)
		}
		if f = feedOf(t, l, reads.FeedQuery{User: user}); len(f.Rows) != 0 {
			t.Errorf("a new device of %s gets %+v", user, f.Rows)
		}
	}
	for _, cmd := range []fsm.Command{
		fsmtest.Send("g", "ann", id(4), "more"), fsmtest.Send("g", "ann", id(2), "hello"),
		conv.SetMark{Conv: "g", User: "bob", Device: "phone", Mask: rows.Pinned},
		conv.Delete{Conv: "g", Actor: "ann", Device: "phone", ClientID: id(5)},
	} {
		if res, err := l.Apply(now, cmd); err != nil || res[0].Code != chat.NotFound {
			t.Errorf("%+v gets %+v, %v, want not_found", cmd, res, err)
		}
	}
	if res, err := l.Apply(now, fsmtest.Group("g", "ann", id(6))); err != nil || res[0].Code != chat.Exists {
		t.Errorf("the id is given again: %+v, %v", res, err)
	}
	if list, err := rows.Deleted(l.Store, group, 10); err != nil || !slices.Equal(list, []chat.ConvID{"g"}) {
		t.Errorf("to be erased are %v, %v", list, err)
	}
	if _, err := verify.Group(l.Store, group); err != nil {
		t.Error(err)
	}
}

// extended is a view behind whose index the log has no command up to until.
type extended struct {
	view
	until uint64
}

func (v extended) Covers(index uint64) bool { return index <= v.until }

func TestFeedReachesATokenThatItsViewCovers(t *testing.T) {
	l := newFeeds(t)
	v := extended{view{l.Store, 10}, 13}
	for after, want := range map[uint64]uint64{0: 10, 10: 10, 12: 12, 13: 13, 14: 10} {
		if f, err := reads.ReadFeed(v, group, reads.FeedQuery{User: "bob", After: after}); err != nil || f.Index != want {
			t.Errorf("after %d: index %d, %v; want %d", after, f.Index, err, want)
		}
	}
}
