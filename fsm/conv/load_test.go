package conv_test

import (
	"bytes"
	"encoding/hex"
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
	areas            map[byte]int // all reads, by key area
}

func (t *tally) read(key []byte) {
	t.areas[key[fsm.GroupBytes]]++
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
	t := &tally{Writer: s.log.Store, areas: map[byte]int{}}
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

func TestColdCommandsReadOnlyCurrentRows(t *testing.T) {
	message := func(s *scene) fsm.Command { return s.messageAfter(hourMS) }
	readTo := func(seq chat.Seq) func(*scene) fsm.Command {
		return func(s *scene) fsm.Command {
			return conv.Marks{Conv: s.in, Items: []conv.MarkItem{{Conv: s.in, User: "ann", Read: seq}}}
		}
	}
	byApplication := func(s *scene) fsm.Command { return conv.AsApp(s.in, s.messageAfter(hourMS)) }
	decorate := func(s *scene) {
		s.ok(s.alter(chat.AlterTopic, chat.Settings{Topic: "tea"}))
		s.ok(conv.SetPicture{Conv: s.in, Actor: "ann", Device: "phone", ClientID: s.id(), Picture: []byte("picture")})
	}
	for name, c := range map[string]struct {
		in      chat.ConvID
		written fsm.Level
		prepare func(*scene)
		command func(*scene) fsm.Command
		marks   int
		authors int
		history int
	}{
		"group message":       {"g", fsm.Level5, nil, message, 1, 0, 0},
		"direct message":      {chat.DirectID("ann", "bob"), fsm.Level5, nil, message, 2, 0, 0},
		"application message": {"g", fsm.Level5, func(s *scene) { s.ok(byApplication(s)) }, byApplication, 1, 1, 0},
		"read all":            {"g", fsm.Level5, nil, readTo(20), 1, 0, 0},
		"read some":           {"g", fsm.Level5, func(s *scene) { s.say("ann", 0) }, readTo(18), 1, 0, 0},
		"after a pause":       {"g", fsm.Level6, nil, message, 1, 0, 0},
		"with a topic":        {"g", fsm.Level6, decorate, message, 1, 0, 0},
		"read with a topic":   {"g", fsm.Level6, decorate, readTo(20), 1, 0, 0},
		"in a burst":          {"g", fsm.Level6, nil, func(s *scene) fsm.Command { return s.messageAfter(1000) }, 1, 0, 2}, // for the seed
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t, c.written)
			s.in = c.in
			if c.prepare != nil {
				c.prepare(s)
			}
			s.fill(20, 1000)
			s.ok(fsm.RaiseLevel{To: fsm.Level6})
			cost, _ := s.tally(c.command(s))
			got := []int{cost.areas[fsm.AreaFeed], cost.areas[fsm.AreaSummary], cost.areas[fsm.AreaMark], cost.areas[fsm.AreaAuthor], cost.areas[fsm.AreaConv]}
			s.equal("reads of heads, summaries, read states, authors and history", got, []int{1, 1, c.marks, c.authors, c.history})
		})
	}
}

// A stored rejection rewrites the main row, although a message loads only an abridged copy of it.
func TestAbridgedSummaryLosesNoText(t *testing.T) {
	s := newScene(t, fsm.Level6)
	s.ok(s.alter(chat.AlterTopic|chat.AlterAvatar, chat.Settings{Topic: "secret", Avatar: "secret"}))
	s.ok(s.messageAfter(1000))
	s.want(chat.NotFound, fsmtest.Send(s.in, "eve", s.id(), "hello"))
	p := rows.PrefixOf(group, s.in)
	row, err := rows.ConvAt(s.log.Store, &p)
	s.equal("the main row", []any{row.Topic, row.Avatar, row.Refusers, err}, []any{"secret", "secret", 1, nil})
	val, _, _ := s.log.Store.Get(p.SummaryKey(nil))
	s.equal("the summary", hex.EncodeToString(val),
		"04015310616ac677f868283909f4783346468ced5b7226909153c138fb87cb4be4d5eba7f1c2b1340181a0f1c2b134000002016702016404010001488f0892")
	s.ok(conv.Delete{Conv: s.in, Actor: "ann", Device: "phone", ClientID: s.id()})
	row, err = rows.ConvAt(s.log.Store, &p)
	s.equal("the main row after the deletion", []any{row.Settings, err}, []any{chat.Settings{}, nil})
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
