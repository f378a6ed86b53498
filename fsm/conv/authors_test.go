package conv_test

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/conv/verify"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/move"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/shard"
)

// runIndex does the work of the leader's job, and returns the number of backfill steps. It proposes each segment twice, as a retry would.
func (s *scene) runIndex() (steps int) {
	s.Helper()
	for ; s.backfillDue(); steps++ {
		s.ok(conv.BackfillAuthors{})
	}
	for {
		pending, err := rows.AuthoredBy(s.log.Store, group, rows.PendingSegment, "", 1)
		s.equal("the error of the list", err, nil)
		if len(pending) == 0 {
			return steps
		}
		c, ok, err := conv.NextIndexSenders(s.log.Store, group, pending[0])
		if !ok {
			s.Fatalf("%s is listed, but has no segment: %v", pending[0], err)
		}
		s.ok(c)
		s.ok(c)
	}
}

func (s *scene) backfillDue() bool {
	s.Helper()
	due, err := conv.AuthorBackfillDue(s.log.Store, group)
	s.equal("the error of AuthorBackfillDue", err, nil)
	return due
}

// fillTo appends messages of cy until the conversation has that many entries.
func (s *scene) fillTo(last chat.Seq) {
	s.Helper()
	for seq := s.row("cy").Head; seq < last; seq++ {
		s.log.Must(s.T, now+int64(s.n)+1, fsmtest.Send(s.in, "cy", s.id(), "filler"))
	}
}

// authorship returns a user's conversations and those with reports, and the number of rows that were read to find them.
func (s *scene) authorship(user chat.UserID) (found []chat.ConvID, read int) {
	s.Helper()
	r := &counting{Reader: s.log.Store}
	for q, more := (reads.ErasureQuery{User: user, SinceMS: math.MaxInt64, Authors: true}), true; more; more = q.After != "" {
		req, _ := q.Request()
		_, err := reads.Answer(nil, r, group, req)
		s.equal("the error of the query", err, nil)
		page := askScene(s, q)
		found, q.After, q.Indexed = slices.Concat(found, page.Unstarted, page.Reports), page.Next, page.Indexed
	}
	slices.Sort(found)
	return found, r.rows
}

func TestErasureSkipsTheMessagesOfOthers(t *testing.T) {
	require.Long(t)
	for _, level := range []fsm.Level{fsm.Level4, fsm.Level5} {
		t.Run(fmt.Sprint("written at level ", level), func(t *testing.T) {
			s := newScene(t, level)
			const segment, block = rows.SegmentEntries, rows.SegmentEntries / 16
			for _, seq := range []chat.Seq{block, 2*block + 1, segment, segment + 1, 3 * segment, 3*segment + 1} {
				s.fillTo(seq - 1)
				s.ok(fsmtest.Send(s.in, "bob", s.id(), "a secret"))
				if seq == segment+1 {
					s.fillTo(seq + 3*block)
					s.ok(s.act("bob", chat.React, 10, "👎"))
				}
			}
			s.role(chat.NoRole, "bob")
			s.ok(fsm.RaiseLevel{To: fsm.Level5})
			s.equal("the backfill needs several steps", s.runIndex() > 1, level == fsm.Level4)
			s.ok(s.eraseAll("ann", "bob"))
			r := &counting{Reader: s.log.Store}
			if c, _, err := conv.NextEraseBatch(r, group, rows.ErasureID{Conv: s.in, User: "bob"}); err != nil || len(c.Seqs) != 7 || r.rows > 7*block {
				t.Errorf("NextEraseBatch = %+v, %v after %d rows, want 7 entries from 6 blocks and the end", c, err, r.rows)
			}
			s.equal("the batches", s.runErasures(), 1)
			s.equal("the messages in the rows", s.stores("a secret"), false)
			s.equal("the reactions", s.note(10).Reactions, "[]")
		})
	}
}

func TestAuthorshipIgnoresOtherConversations(t *testing.T) {
	t.Parallel()
	s := &scene{T: t, log: &fsmtest.Log{Machine: fsm.New(group, conv.New()), Store: fsmtest.NewStore()}, in: "left"}
	lee := chat.Change{User: "lee", Role: chat.Writer}
	s.ok(fsmtest.Group("left", "ann", s.id(), lee))
	s.role(chat.NoRole, "lee")
	want := []chat.ConvID{"left"}
	for _, level := range []fsm.Level{fsm.Level4, fsm.Level5} {
		s.ok(fsm.RaiseLevel{To: level})
		s.ok(conv.Backfill{})
		next := func() chat.ConvID {
			s.in = chat.ConvID(fmt.Sprintf("x%03d", len(want)))
			want = append(want, s.in)
			return s.in
		}
		for range 100 {
			s.ok(fsmtest.Group(next(), "ann", s.id(), lee))
			s.ok(fsmtest.Group(next(), "ann", s.id()))
			s.ok(conv.AsApp(s.in, fsmtest.Send(s.in, "lee", s.id(), "hello")))
		}
		s.ok(fsmtest.Group(next(), "ann", s.id(), lee))
		s.ok(conv.Vacate{Conv: s.in, User: "lee", Seq: s.ok(s.act("lee", chat.React, s.say("ann", 0), "👎"))})
		report := chat.Report{Conv: s.in, Seq: 2, Sender: "lee", Text: "a copy", Reason: "spam"}
		s.ok(conv.Report{Conv: next(), Reporter: "ann", ClientID: s.id(), Text: report.Encode()})
	}
	found, _ := s.authorship("lee")
	s.equal("the conversations before the backfill", found, want)
	s.runIndex()
	found, before := s.authorship("lee")
	s.equal("the conversations after the backfill", found, want)
	for i := range 100 {
		s.ok(fsmtest.Group(chat.ConvID(fmt.Sprint("other", i)), "ann", s.id()))
	}
	_, after := s.authorship("lee")
	s.equal("the rows read with more conversations", after, before)
	_, err := verify.Group(s.log.Store, group)
	s.equal("the error of the verification", err, nil)
}

func TestAuthorBackfillPausesForSlotMovesAndRestarts(t *testing.T) {
	s := newScene(t, fsm.Level4)
	s.log.Machine = fsm.New(group, conv.New(), move.Machine{})
	s.ok(fsm.RaiseLevel{To: fsm.Level5})
	var held shard.SlotSet
	held.Add(shard.SlotOf("g"))
	for i := range uint64(2) {
		var arriving shard.SlotSet
		arriving.Add(shard.Slot(i))
		s.ok(move.Begin{Move: i + 1, Step: fsm.Receiving, Slots: arriving, Held: held})
		s.equal("the steps during a move", s.runIndex(), 0)
		s.ok(move.Activate{Move: i + 1})
		s.equal("the steps after a move", s.runIndex(), 1)
		held = held.Union(arriving)
	}
	for i, tt := range []struct {
		level fsm.Level
		steps int
	}{{fsm.Level6, 1}, {fsm.Level7, 0}} {
		s.ok(fsm.RaiseLevel{To: tt.level})
		indexed, err := move.AuthorsIndexed(s.log.Store, group)
		s.equal("the error of AuthorsIndexed", err, nil)
		var arriving shard.SlotSet
		arriving.Add(shard.Slot(i + 2))
		s.ok(move.Begin{Move: uint64(i + 3), Step: fsm.Receiving, Slots: arriving, Held: held})
		s.ok(move.Activate{Move: uint64(i + 3), Indexed: indexed})
		s.equal("the steps after a move from a complete index", s.runIndex(), tt.steps)
		held = held.Union(arriving)
	}
}

func TestIndexRowsAreVerifiedAndDeleted(t *testing.T) {
	s := newScene(t, fsm.Level5)
	s.ok(conv.AsApp(s.in, fsmtest.Send(s.in, "lee", s.id(), "hello")))
	s.fillTo(rows.SegmentEntries)
	s.runIndex()
	p := rows.PrefixOf(group, s.in)
	stored := func() [][]byte {
		own, _ := rows.Keys(s.log.Store, p.Numbered(rows.KindAuthor), p.Numbered(rows.KindSenders+1), 100)
		lists, _ := rows.Keys(s.log.Store, rows.AuthorKey(group, "", ""), rows.AuthorKey(group, "\xff", ""), 100)
		return append(own, lists...)
	}
	var golden []string
	for _, key := range stored() {
		val, _, _ := s.log.Store.Get(key)
		val = slices.Clone(val)
		golden = append(golden, fmt.Sprintf("%x=%x", strings.TrimPrefix(string(key), string(p[:])), val[:len(val)-fsm.SumBytes]))
		s.equal("the error of the deletion", s.log.Store.Delete(key), nil)
		if _, err := verify.Group(s.log.Store, group); err == nil && !slices.Equal(key, p.Numbered(rows.KindSenders)) { // without it, all is scanned
			t.Errorf("the verification accepts the loss of the row %x", key)
		}
		s.equal("the error of the repair", s.log.Store.Set(key, val), nil)
	}
	s.equal("the rows", golden,
		"[3c= 3c6c6565= 3d=8020 3d040000000000000000=046ebe0001 3d070000000000000000=049d2e0001 3d0b0000000000000000=042074ffff 00000007186c65650067=]")

	s.fillTo(2*rows.SegmentEntries - 1)
	s.ok(conv.Delete{Conv: s.in, Actor: "ann", Device: "phone", ClientID: s.id()})
	for {
		trim, ok, err := conv.Due(s.log.Store, group, s.in, now)
		s.equal("the error of Due", err, nil)
		if !ok {
			break
		}
		s.ok(trim)
	}
	s.equal("the rows after the deletion", len(stored()), 0)
}
