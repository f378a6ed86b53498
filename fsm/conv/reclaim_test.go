package conv_test

import (
	"fmt"
	"math"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/changes"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/conv/verify"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/shard"
)

// growTo appends messages up to the entry seq. Every other one has a client ID that needs a row of its own.
func (s *scene) growTo(seq chat.Seq) {
	s.Helper()
	for last := chat.Seq(0); last < seq; {
		c := fsmtest.Send(s.in, "ann", s.id(), "hello")
		if s.n%2 == 0 {
			c.ClientID = fsmtest.IDv4(s.n)
		}
		last = s.ok(c)
	}
}

func (s *scene) countRows(kind byte) int {
	s.Helper()
	p := rows.PrefixOf(group, s.in)
	keys, err := rows.Keys(s.log.Store, p.Key(nil, kind), p.Key(nil, kind+1), math.MaxInt)
	s.equal("error", err, nil)
	return len(keys)
}

func (s *scene) reclaimDue() bool {
	s.Helper()
	_, due, err := conv.ReclaimDue(s.log.Store, group, s.in)
	s.equal("error", err, nil)
	return due
}

func TestReclaim(t *testing.T) {
	for head, kept := range map[chat.Seq]int{15: 15, 16: 2, 17: 3, 63: 18, 1024: 2, 1500: 18} {
		t.Run(fmt.Sprint(head), func(t *testing.T) {
			s := newScene(t, fsm.Level5)
			first := with(fsmtest.Send("g", "ann", s.id(), "hello"), func(a *conv.Append) { a.Everyone = chat.EveryoneAll })
			s.say("bob", s.ok(first), "cy")
			s.growTo(head - 1)
			s.ok(conv.Reclaim{Conv: "g"})
			deletion := conv.Delete{Conv: "g", Actor: "ann", Device: "phone", ClientID: s.id()}
			ack := s.want(chat.OK, deletion).Ack
			s.ok(conv.Reclaim{Conv: "g"})
			s.equal("entries before the content is erased", s.countRows(rows.KindEntry), head)
			trimAll(t, s.log, now)
			ack.Dup = true
			for s.reclaimDue() {
				s.ok(conv.Reclaim{Conv: "g"})
				s.ok(conv.Trim{Conv: "g", UpTo: head}) // a late copy
				_, err := verify.Group(s.log.Store, group)
				s.equal("verification", err, nil)
				s.equal("a retry of the deletion", s.want(chat.OK, deletion).Ack, ack)
				s.want(chat.NotFound, conv.Delete{Conv: "g", Actor: "ann", Device: "phone", ClientID: first.ClientID})
				s.want(chat.NotFound, first)
				_, err = reads.ReadProof(s.log.Store, group, reads.ProofQuery{Conv: "g", All: true, Seq: 3})
				s.equal("a proof of a removed entry", chat.CodeOf(err), chat.NotFound)
			}
			s.equal("entries", s.countRows(rows.KindEntry), kept)
			s.equal("rows of client IDs", s.countRows(rows.KindID)+s.countRows(rows.KindIDBlock), 0)
			s.want(chat.Exists, fsmtest.Group("g", "ann", id(1)))
			proof, err := reads.ReadProof(s.log.Store, group, reads.ProofQuery{Conv: "g", All: true})
			s.equal("root", []any{proof.Root, err}, []any{ack.Root, nil})
			for _, mode := range []reads.Mode{reads.After, reads.Latest} {
				page, err := reads.ReadPage(s.log.Store, group, reads.Query{Conv: "g", All: true, Mode: mode, Limit: 1})
				s.equal("the first and the last entry", []any{len(page.Entries), err}, []any{1, nil})
			}
			_, err = reads.OpenAbsent(s.log.Store, group, "g")
			s.equal("push notifications", chat.CodeOf(err), chat.NotFound)
		})
	}
}

func TestReclaimWaitsForTheChangeStream(t *testing.T) {
	s := newScene(t, fsm.Level5)
	slot, enable := shard.SlotOf("g"), changes.SetEnabled{Enabled: true}
	enable.Slots.Add(slot)
	s.ok(enable)
	s.growTo(30)
	_, err := s.log.Apply(now, fsmtest.Send("g", "ann", s.id(), "not in the stored index until the batch ends"),
		conv.Delete{Conv: "g", Actor: "ann", Device: "phone", ClientID: s.id()}, conv.Trim{Conv: "g", UpTo: 32}, conv.Reclaim{Conv: "g"})
	s.equal("error", err, nil)
	end, err := changes.End(s.log.Store, group, slot)
	s.equal("error", err, nil)
	for i := 0; ; i++ { // later changes in the slot do not extend the wait
		if other := fmt.Sprint("other", i); shard.SlotOf(other) == slot {
			s.ok(fsmtest.Group(chat.ConvID(other), "ann", s.id()))
			break
		}
	}
	for _, offset := range []changes.Offset{end - 2, end} {
		s.equal("entries that the stream may deliver", s.countRows(rows.KindEntry), 32)
		s.ok(changes.Trim{UpTo: []changes.Position{{Slot: slot, Offset: offset}}})
		s.ok(conv.Reclaim{Conv: "g"})
	}
	s.equal("entries", s.countRows(rows.KindEntry), 2)
}
