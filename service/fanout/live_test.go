package fanout

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard"
)

// stage is a conversation with enough live watchers to share frames. One of them takes the frames.
type stage struct {
	viewer
	hub *Hub
	seq chat.Seq
}

func newStage(t *testing.T) *stage {
	t.Helper()
	s := &stage{viewer: viewer{t: t, live: true}}
	s.hub = NewHub(t.Context(), DefaultConfig(), Deps{Leaders: lonely{}, Feeds: func(shard.NodeID) Feed { return nil }, Log: lonely{}})
	t.Cleanup(s.hub.Close)
	for range roundsFrom {
		s.w = s.hub.Open("c", true, func() { s.called.Store(true) })
	}
	return s
}

func (s *stage) add(n int, e chat.Entry) {
	for range n {
		s.seq++
		e.Conv, e.Seq = "c", s.seq
		s.hub.Deliver(&e)
	}
}

func (s *stage) watch(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
	for s.called.Load() {
		s.take()
	}
}

func removal(u chat.UserID) chat.Entry {
	return chat.Entry{Type: chat.MemberRemoved, Body: chat.Body{Changes: []chat.Change{{User: u}}}}
}

func TestJoinsAreSkippedBeforeComments(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const seconds, comments = 5, livePerSec - 5
		s, join := newStage(t), chat.Entry{Type: chat.MemberAdded}
		s.add(3, join)
		s.watch(time.Second)
		if s.missed > 0 {
			t.Errorf("%d joins were skipped in a quiet channel", s.missed)
		}
		for range seconds {
			s.add(livePerSec, join)
			s.watch(time.Second / 10)
			for range comments {
				s.add(1, chat.Entry{Type: chat.Message})
				s.add(TailEntriesMax, join)
			}
			s.watch(time.Second * 9 / 10)
		}
		delivered := int(s.seq) - s.missed
		if s.cursor != s.seq || s.messages != seconds*comments || delivered > (seconds+2)*livePerSec {
			t.Errorf("reached entry %d of %d with %d entries, including %d of %d comments", s.cursor, s.seq, delivered, s.messages, seconds*comments)
		}
	})
}

func TestOnlyRemovedWatchersCheckTheirAccess(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStage(t)
		expect := func(u chat.UserID, want bool) {
			t.Helper()
			time.Sleep(time.Second)
			_, ok := s.w.Skip(0, 0, u)
			if text, _, _ := s.w.Frame(0, 0, u, 1<<10); ok != want || (text != nil) != want {
				t.Errorf("%s may skip: %v, shares a frame: %v; want %v", u, ok, text != nil, want)
			}
		}
		s.add(1, removal("ann"))
		s.add(2*TailEntriesMax, chat.Entry{Type: chat.Message})
		expect("ann", false)
		expect("bob", true)
		for i := range removedMax {
			s.add(1, removal(chat.UserID(fmt.Sprint("u", i))))
		}
		expect("ann", false)
	})
}

func TestSelectionForgetsDeletedText(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStage(t)
		s.add(2, chat.Entry{Type: chat.Message, Body: chat.Body{Text: "secret"}}) // one is chosen, and one waits for its round
		s.add(1, chat.Entry{Type: chat.Message, Body: chat.Body{Text: "harmless"}})
		s.add(1, chat.Entry{Type: chat.Redact, Target: 1})
		s.add(1, chat.Entry{Type: chat.Redact, Target: 2})
		time.Sleep(time.Second)
		if text, _, _ := s.w.Frame(0, 0, "", 1<<20); strings.Contains(string(text), "secret") || !strings.Contains(string(text), "harmless") {
			t.Errorf("a slow watcher gets %s", text)
		}
	})
}
