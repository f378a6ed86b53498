package conv_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/wire"
)

func checkCardDetails(t *testing.T, c *fsmtest.Conversation, user chat.UserID, got *reads.RowDetails) {
	t.Helper()
	var others []chat.UserID
	for member, s := range c.Standings() {
		if c.Entries[0].Body.Kind == chat.Group && c.Shown().Title == "" && s.Role != chat.NoRole && member != user {
			others = append(others, member)
		}
	}
	slices.Sort(others)
	if others = others[:min(len(others), chat.FeedOthersMax)]; got.Open != c.Shown().Open || !slices.Equal(got.Others, others) {
		t.Fatalf("%s sees %+v, want open: %t and the others %v", user, got, c.Shown().Open, others)
	}
}

// checkLastMessages compares the details of a user's conversation list with the model.
func checkLastMessages(t *testing.T, model *fsmtest.Model, r *replica, user chat.UserID) {
	t.Helper()
	f, err := reads.ReadFeed(view{r.log.Store, 1}, r.group, reads.FeedQuery{User: user, Details: true})
	if err != nil {
		t.Fatal(err)
	}
	for _, row := range f.Rows {
		var want chat.Entry
		var data chat.Data
		if row.Role != chat.NoRole {
			c := model.Convs[row.Conv]
			data = c.Options().Data
			checkCardDetails(t, c, user, row.Details)
			for _, e := range slices.Backward(c.Visible(user)) {
				if e.Type == chat.Message && !e.Erased() && !e.ThreadOnly {
					want = e
					if note := c.Note(e.Seq, user); note.Edit != 0 {
						want.Body.Text, want.Body.ContentType = note.Text, cmp.Or(note.ContentType, e.Body.ContentType)
					}
					break
				}
			}
		}
		got, text := row.Details.Last, fmt.Sprintf("%.200s", want.Body.Text)
		if got.Seq != want.Seq || got.Sender != want.Sender || got.Text != text || got.ContentType != want.Body.ContentType || row.Details.Data != data {
			t.Fatalf("%s sees %+v in %s, want %+v and the data %q", user, row.Details, row.Conv, want, data)
		}
		whole, ok := (&wire.FeedRow{Conv: row.Conv, MsgNo: row.MsgNo, Last: &got}).Entry()
		if got, want := wire.AppendEntry(nil, &whole), wire.AppendEntry(nil, &want); ok && !slices.Equal(got, want) {
			t.Fatalf("the row of %s for %s has the entry %s, want %s", row.Conv, user, got, want)
		}
	}
}

func TestRowHasShortMessagesCompletely(t *testing.T) {
	t.Parallel()
	l := newFeeds(t)
	l.Must(t, now, fsm.RaiseLevel{To: fsm.Level8})
	l.Must(t, now, fsmtest.Group("g", "ann", id(1)))
	reply := fsmtest.Send("g", "ann", id(6), "a reply")
	reply.Target = 2
	for i, step := range []struct {
		cmd   fsm.Command
		whole bool
	}{
		{fsmtest.Send("g", "ann", id(2), "below level 9"), false},
		{fsm.RaiseLevel{To: fsm.Level9}, true},
		{fsmtest.Send("g", "ann", id(3), strings.Repeat("é", 201)), false},
		{fsmtest.Send("g", "ann", id(4), strings.Repeat("é", 200)), true},
		{fsmtest.Change("g", "ann", id(5), chat.Writer, "bob"), false},
		{reply, false},
	} {
		l.Must(t, now, step.cmd)
		f := feedOf(t, l, reads.FeedQuery{User: "ann", Details: true})
		sent, err := reads.FeedQuery{}.Decode(reads.AppendFeed(nil, &f))
		last := f.Rows[0].Details.Last
		if err != nil || sent.Rows[0].Details.Last != last {
			t.Fatalf("step %d: another node decodes %+v as %+v, %v", i, last, sent, err)
		}
		if _, whole := (&wire.FeedRow{Last: &last}).Entry(); whole != step.whole {
			t.Errorf("step %d: the row has %+v, want a complete entry: %t", i, last, step.whole)
		}
	}
}

func TestLastMessageOfAnExtendedImport(t *testing.T) {
	s := newImportedScene(t)
	s.extend(chat.OK, append([]conv.ImportEntry{lateMessage("ann", 0)}, slices.Repeat([]conv.ImportEntry{lateMessage("ann", 12)}, 80)...)...)
	d, err := reads.ReadDetails(s.log.Store, group, "ann", s.in)
	if err != nil || d.Last.Seq != 12 {
		t.Errorf("got %+v, %v, want the imported message 12", d, err)
	}
}

// The last message is found behind any number of other entries, without reading them all.
func TestLastMessageBehindLongRuns(t *testing.T) {
	t.Parallel()
	l, n := newFeeds(t), uint64(0)
	l.Must(t, now, fsm.RaiseLevel{To: fsm.Level6})
	next := func() chat.ClientID { n++; return id(n) }
	l.Must(t, now, fsmtest.Group("g", "ann", next()))
	l.Must(t, now, fsmtest.Send("g", "ann", next(), "older"))
	last := l.Must(t, now, fsmtest.Send("g", "ann", next(), "last")).Seq
	for name, add := range map[string]func(i int){
		"membership changes": func(i int) {
			l.Must(t, now, fsmtest.Change("g", "ann", next(), []chat.Role{chat.Writer, chat.NoRole}[i%2], chat.UserID(fmt.Sprint("u", i/2))))
		},
		"deleted messages": func(int) {
			spam := l.Must(t, now, fsmtest.Send("g", "ann", next(), "spam")).Seq
			l.Must(t, now, conv.Act{Conv: "g", Sender: "ann", Device: "d", ClientID: next(), Type: chat.Redact, Target: spam})
		},
		"thread-only replies": func(int) {
			l.Must(t, now, conv.Append{Conv: "g", Sender: "ann", Device: "d", ClientID: next(), Text: "reply", Target: last, ThreadOnly: true})
		},
	} {
		for i := range 400 {
			add(i)
			read := 0
			d, err := reads.ReadDetails(fsmtest.Counting{Reader: l.Store, Rows: &read}, group, "ann", "g")
			if err != nil || d.Last.Seq != last || read > 150 {
				t.Fatalf("after %d %s: got %+v, %v, with %d rows read", i+1, name, d, err, read)
			}
		}
	}
}
