package sdk

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
)

func TestStreamedReplyCostsEachReaderLessThan150KB(t *testing.T) {
	run(t, func(t *testing.T, s *server) {
		t.Helper()
		const tokens, duration = 1500, 30 * time.Second // of 5 bytes each
		bot, readers := s.connect("ann"), []*user{s.connect("bob"), s.connect("cy")}
		var timelines []*client.Timeline
		for _, reader := range readers {
			timelines = append(timelines, must(reader.Timeline(t.Context(), room))(t))
		}
		stream := must(bot.Stream(t.Context(), client.Message{Conv: room}))(t)
		var reply strings.Builder
		for i := range tokens {
			token := fmt.Sprintf("%04d ", i)
			reply.WriteString(token)
			must(stream.WriteString(token))(t)
			time.Sleep(duration / tokens)
			if i > 100 && i%100 == 0 {
				synctest.Wait()
				m := timelines[0].Snapshot().Messages[0]
				if behind := reply.Len() - len(m.Text); !m.More || m.Edited || behind > 300 {
					t.Fatalf("after %d tokens, the reader is %d bytes behind, with More %v and Edited %v", i, behind, m.More, m.Edited)
				}
			}
		}
		ack := must(stream.Finish())(t)
		for i, reader := range readers {
			messages := settled(timelines[i]).Messages
			if m := messages[0]; len(messages) != 1 || m.Entry.Seq != ack.Seq || m.Text != reply.String() || m.More || m.Edited {
				t.Errorf("the reader has %d messages, and the first has %d bytes, More %v and Edited %v", len(messages), len(m.Text), m.More, m.Edited)
			}
			received := reader.received.Load()
			t.Logf("a reply of %d bytes cost the reader %d bytes", reply.Len(), received)
			if received >= 150_000 {
				t.Errorf("the reader received %d bytes, want less than 150,000", received)
			}
		}
	})
}

func TestStream(t *testing.T) {
	for name, test := range map[string]func(*testing.T, *user, *client.Stream, func() client.TimelineMessage){
		"a short text is one ordinary message": func(t *testing.T, _ *user, stream *client.Stream, latest func() client.TimelineMessage) {
			t.Helper()
			must(stream.WriteString("Yes."))(t)
			must(stream.Finish())(t)
			if m := latest(); m.Text != "Yes." || m.More || m.Note.Edit != 0 {
				t.Errorf("got %+v", m)
			}
		},
		"characters may be split or invalid": func(t *testing.T, _ *user, stream *client.Stream, latest func() client.TimelineMessage) {
			t.Helper()
			for _, b := range []byte("a🍵\xffé") {
				must(stream.Write([]byte{b}))(t)
				time.Sleep(2 * time.Second)
			}
			must(stream.Finish())(t)
			if m := latest(); m.Text != "a🍵\uFFFDé" {
				t.Errorf("got %q", m.Text)
			}
		},
		"an idle stream is kept alive": func(t *testing.T, _ *user, stream *client.Stream, latest func() client.TimelineMessage) {
			t.Helper()
			must(stream.WriteString("Let me think."))(t)
			time.Sleep(2 * time.Second)
			before := latest().Note.Edit
			time.Sleep(chat.StreamTimeout - 5*time.Second)
			if m := latest(); m.Note.Edit == before || !m.More {
				t.Errorf("no update arrived before the message would be displayed as interrupted: %+v", m)
			}
		},
		"an aborted stream can be resumed once": func(t *testing.T, bot *user, stream *client.Stream, latest func() client.TimelineMessage) {
			t.Helper()
			must(stream.WriteString("One, "))(t)
			time.Sleep(time.Second)
			stream.Abort()
			m := latest()
			if !m.Interrupted(time.UnixMilli(m.UpdatedMS).Add(chat.StreamTimeout)) || m.Interrupted(time.UnixMilli(m.UpdatedMS)) {
				t.Errorf("the message is not interrupted exactly after the timeout: %+v", m)
			}
			stream = must(bot.ResumeStream(t.Context(), room, m.Entry.Seq, m.Text))(t)
			must(stream.WriteString("two."))(t)
			must(stream.Finish())(t)
			_, err := bot.EditMessage(t.Context(), room, m.Entry.Seq, client.Revision{Text: "One, t", More: true})
			wantCode(t, "a delayed update", err, chat.Invalid, "finished")
			if m := latest(); m.Text != "One, two." || m.More || m.Edited {
				t.Errorf("after resuming: %+v", m)
			}
			must(bot.Edit(t.Context(), room, m.Entry.Seq, "Three."))(t)
			if m := latest(); !m.Edited {
				t.Errorf("an edit of a finished message is not labeled: %+v", m)
			}
		},
		"deleting the message stops the stream": func(t *testing.T, bot *user, stream *client.Stream, latest func() client.TimelineMessage) {
			t.Helper()
			must(stream.WriteString("Spam"))(t)
			must(bot.Erase(t.Context(), room, latest().Entry.Seq))(t)
			must(stream.WriteString(" and"))(t)
			time.Sleep(2 * time.Second)
			_, err := stream.WriteString(" more")
			wantCode(t, "Write", err, chat.Invalid, "deleted")
		},
		"text beyond the limit loses nothing": func(t *testing.T, _ *user, stream *client.Stream, latest func() client.TimelineMessage) {
			t.Helper()
			text := strings.Repeat("é", chat.TextRunesMax)
			must(stream.WriteString(text))(t)
			_, err := stream.WriteString("!")
			wantCode(t, "Write", err, chat.TooLarge, "99999")
			must(stream.Finish())(t)
			if m := latest(); m.Text != text || m.More {
				t.Errorf("the message has %d bytes and More %v", len(m.Text), m.More)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			run(t, func(t *testing.T, s *server) {
				t.Helper()
				bot, timeline := s.connect("ann"), must(s.connect("bob").Timeline(t.Context(), room))(t)
				stream := must(bot.Stream(t.Context(), client.Message{Conv: room}))(t)
				test(t, bot, stream, func() client.TimelineMessage { return settled(timeline).Messages[0] })
			})
		})
	}
}
