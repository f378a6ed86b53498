package conv_test

import (
	"bytes"
	"slices"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/conv/verify"
	"github.com/chatnode/chatnode/fsm/fsmtest"
)

// tally counts the reads among the messages, which are the expensive ones, and the writes of summaries.
type tally struct {
	fsm.Writer
	reads, summaries int
}

func (t *tally) read(key []byte) {
	if key[fsm.GroupBytes] == fsm.AreaConv {
		t.reads++
	}
}

func (t *tally) Get(key []byte) ([]byte, bool, error) {
	t.read(key)
	return t.Writer.Get(key)
}

func (t *tally) Scan(lower, upper []byte, reverse bool, fn func(k, v []byte) (bool, error)) error {
	t.read(lower)
	return t.Writer.Scan(lower, upper, reverse, fn)
}

func (t *tally) Set(key, val []byte) error {
	if key[fsm.GroupBytes] == fsm.AreaSummary {
		t.summaries++
	}
	return t.Writer.Set(key, val)
}

func (s *scene) tally(c fsm.Command) (*tally, chat.Ack) {
	s.Helper()
	t := &tally{Writer: s.log.Store}
	s.log.Store = t
	defer func() { s.log.Store = t.Writer }()
	return t, s.want(chat.OK, c).Ack
}

// messageAfter lets time pass, and returns a message of bob with a client id of that moment.
func (s *scene) messageAfter(ms uint64) conv.Append {
	s.n += ms
	c := fsmtest.Send(s.in, "bob", fsmtest.ID(now+int64(s.n), s.n), "hello")
	c.Direct = chat.DirectPeer(s.in, "bob")
	return c
}

func TestColdMessageReadsNoHistory(t *testing.T) {
	s := newScene(t, fsm.Level3)
	for _, s.in = range []chat.ConvID{"g", chat.DirectID("ann", "bob")} {
		sent := []conv.Append{s.messageAfter(1000)}
		first := s.ok(sent[0])
		for range 3 * rows.CheckpointEvery {
			sent = append(sent, s.messageAfter(1000))
			if cost, ack := s.tally(sent[len(sent)-1]); cost.reads > 0 && ack.Seq%rows.CheckpointEvery != 0 {
				t.Fatalf("%s: entry %d took %d reads among the messages", s.in, ack.Seq, cost.reads)
			}
		}
		for i, c := range sent { // a summary has no client ids
			s.equal("the seq of a retry", s.ok(c), first+chat.Seq(i))
		}
	}
}

func TestBusyConversationWritesNoSummary(t *testing.T) {
	s := newScene(t, fsm.Level3)
	for range 3 * rows.CheckpointEvery {
		if cost, ack := s.tally(s.messageAfter(999)); (cost.summaries > 0) != (ack.Seq < rows.CheckpointEvery) {
			t.Fatalf("entry %d wrote %d summaries", ack.Seq, cost.summaries)
		}
	}
}

func TestOlderConversationGetsASummary(t *testing.T) {
	s := newScene(t, fsm.Level2)
	cost, _ := s.tally(s.messageAfter(1000))
	s.equal("summaries at level 2", cost.summaries, 0)
	s.ok(fsm.RaiseLevel{To: fsm.Level3})
	s.ok(s.messageAfter(1000))
	cost, _ = s.tally(s.messageAfter(1000))
	s.equal("reads for the second message", cost.reads, 0)
}

func TestRetryGetsThePresentRoot(t *testing.T) {
	s := newScene(t, fsm.Level3)
	for range 100 {
		s.ok(s.messageAfter(1))
	}
	message := s.messageAfter(1)
	_, first := s.tally(message)
	_, last := s.tally(s.messageAfter(1))
	first.Dup = true
	want := first
	want.Root, want.RootSize = last.Root, last.RootSize
	cost, got := s.tally(message)
	s.equal("a member's ack", got, want)
	s.equal("reads, of the tail and the entry", cost.reads, 2)

	s.role(chat.NoRole, "bob")
	s.say("ann", 0)
	_, got = s.tally(message)
	s.equal("a former member's ack", got, first)
}

func TestVerifyChecksSummaries(t *testing.T) {
	s := newScene(t, fsm.Level3)
	s.ok(s.alter(chat.AlterTitle, chat.Settings{Title: "secret"}))
	for range 20 {
		s.ok(s.messageAfter(1000))
	}
	s.ok(s.messageAfter(1))
	p := rows.PrefixOf(group, s.in)
	key := p.SummaryKey(nil)
	val, _, _ := s.log.Store.Get(key)
	val = slices.Clone(val)
	s.equal("the summary has the title", bytes.Contains(val, []byte("secret")), false)
	for i := range len(val) - fsm.SumBytes {
		bad := slices.Clone(val[:len(val)-fsm.SumBytes])
		bad[i] ^= 1
		s.equal("set", s.log.Store.Set(key, fsm.AppendChecksum(key, bad)), nil)
		if _, err := verify.Group(s.log.Store, group); err == nil {
			t.Errorf("a change of byte %d went unnoticed", i)
		}
	}
	s.equal("set", s.log.Store.Set(key, val), nil)
}
