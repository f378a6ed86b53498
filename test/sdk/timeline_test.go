package sdk

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
)

// displayed describes what a user interface would show of each message.
func displayed(state client.TimelineState) (lines []string) {
	for _, m := range state.Messages {
		lines = append(lines, fmt.Sprintf("%d %+v %v own %q, %d replies", m.Entry.Seq, m.Content, m.Note.Reactions, m.Note.Own, m.Note.Replies))
	}
	return lines
}

func loadAll(t *testing.T, timeline *client.Timeline) client.TimelineState {
	t.Helper()
	for timeline.Snapshot().HasOlder {
		check(t, timeline.LoadOlder(t.Context()))
	}
	return settled(timeline)
}

// act sends a random message, or changes a random earlier one. Rejections, such as of an edit of a deleted message, are expected.
func act(t *testing.T, r *rand.Rand, u *user, sent *[]chat.Seq) {
	t.Helper()
	ctx, text, data := t.Context(), fmt.Sprint("text ", r.IntN(1000)), []chat.Data{"", chat.Data(fmt.Sprintf(`{"n":%d}`, r.IntN(9)))}[r.IntN(2)]
	m := client.Message{Conv: room, Text: text, Data: data, More: r.IntN(4) == 0}
	var err error
	switch target, choice := (*sent)[r.IntN(len(*sent))], r.IntN(10); choice {
	case 0, 1:
		_, err = u.EditMessage(ctx, room, target, client.Revision{Text: text, Data: data, More: m.More, ContentType: []string{"", "text/markdown"}[choice]})
	case 2, 3, 4:
		_, err = u.React(ctx, room, target, []string{"", "👍", "🍵"}[r.IntN(3)])
	case 5:
		_, err = u.Erase(ctx, room, target)
	default:
		if choice < 8 {
			m.Target, m.ThreadOnly = target, choice == 6
		}
		var ack chat.Ack
		if ack, err = u.Send(ctx, m); err == nil {
			*sent = append(*sent, ack.Seq)
		}
	}
	if code := chat.CodeOf(err); code != chat.OK && code != chat.Invalid && code != chat.Forbidden {
		t.Error(err)
	}
	time.Sleep(50 * time.Millisecond) // lets the entry arrive before its message can be deleted
	synctest.Wait()
}

// A timeline that applies live entries, and loads older pages while those messages change, must equal one that is loaded at the end.
func TestTimelineMatchesHistory(t *testing.T) {
	for seed := range uint64(3) {
		run(t, func(t *testing.T, s *server) {
			t.Helper()
			r, users := rand.New(rand.NewPCG(seed, 0)), []*user{s.connect("ann"), s.connect("bob"), s.connect("cy")}
			sent := []chat.Seq{must(users[0].Send(t.Context(), client.Message{Conv: room, Text: "first"}))(t).Seq}
			some := func(n int) {
				for range n {
					act(t, r, users[r.IntN(len(users))], &sent)
				}
			}
			some(400)
			live := must(s.connect("bob").Timeline(t.Context(), room))(t)
			if !settled(live).HasOlder {
				t.Fatal("the first page has all messages")
			}
			for settled(live).HasOlder {
				meanwhile := func() { some(30) }
				s.afterRead.Store(&meanwhile)
				check(t, live.LoadOlder(t.Context()))
			}
			some(100)
			fresh := must(s.connect("bob").Timeline(t.Context(), room))(t)
			if diff := cmp.Diff(displayed(loadAll(t, fresh)), displayed(settled(live))); diff != "" {
				t.Errorf("seed %d (-history +live):\n%s", seed, diff)
			}
		})
	}
}

func TestTimelineFetchesEditsThatDoNotFitIntoThePage(t *testing.T) {
	run(t, func(t *testing.T, s *server) {
		t.Helper()
		ann, long := s.connect("ann"), strings.Repeat("x", 90_000)
		for range 6 {
			seq := must(ann.Send(t.Context(), client.Message{Conv: room, Text: "short"}))(t).Seq
			must(ann.EditMessage(t.Context(), room, seq, client.Revision{Text: long, Data: `{"a":1}`}))(t)
		}
		messages := loadAll(t, must(ann.Timeline(t.Context(), room))(t)).Messages
		for _, m := range messages {
			if len(messages) != 6 || m.Text != long || m.Data != `{"a":1}` {
				t.Errorf("message %d of %d has %d bytes and the data %q", m.Entry.Seq, len(messages), len(m.Text), m.Data)
			}
		}
	})
}

func TestTimelineKeepsALimitedNumberOfMessages(t *testing.T) {
	run(t, func(t *testing.T, s *server) {
		t.Helper()
		const total = 1020
		timeline := must(s.connect("bob").Timeline(t.Context(), room))(t)
		for i := range uint64(total) {
			s.Say(t, room, i+1, "hello")
		}
		if state := settled(timeline); len(state.Messages) != 1000 || !state.HasOlder {
			t.Errorf("the timeline has %d messages and HasOlder %v", len(state.Messages), state.HasOlder)
		}
		if got := len(loadAll(t, timeline).Messages); got != total {
			t.Errorf("after loading the older messages, the timeline has %d, want %d", got, total)
		}
	})
}

// A retention period is set while one timeline is open, and before another is loaded. Both drop the message when it expires.
func TestTimelineDropsExpiredMessages(t *testing.T) {
	run(t, func(t *testing.T, s *server) {
		t.Helper()
		ann, early := s.connect("ann"), must(s.connect("bob").Timeline(t.Context(), room))(t)
		must(ann.Send(t.Context(), client.Message{Conv: room, Text: "first"}))(t)
		must(ann.Alter(t.Context(), room, client.Changes{RetentionMS: new(time.Minute.Milliseconds())}))(t)
		late := must(ann.Timeline(t.Context(), room))(t)
		for _, want := range []int{1, 1, 0} {
			for _, timeline := range []*client.Timeline{early, late} {
				if state := settled(timeline); len(state.Messages) != want {
					t.Errorf("the timeline shows %q, want %d messages", displayed(state), want)
				}
			}
			synctest.Sleep(35 * time.Second)
		}
	})
}

func TestTimelineNotifiesAllObserversAndEnds(t *testing.T) {
	run(t, func(t *testing.T, s *server) {
		t.Helper()
		timeline := must(s.connect("bob").Timeline(t.Context(), room))(t)
		first, second := timeline.Snapshot(), timeline.Snapshot()
		s.Say(t, room, 1, "hello")
		<-first.Changed
		<-second.Changed
		s.Members(t, room, 2, chat.NoRole, "bob")
		if state := settled(timeline); chat.CodeOf(state.Err) != chat.NotFound || len(state.Messages) != 1 || len(first.Messages) != 0 {
			t.Errorf("after the removal: %+v; the first snapshot has %d messages", state, len(first.Messages))
		}
		timeline.Close()
	})
}
