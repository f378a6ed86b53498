package store_test

import (
	"math/rand/v2"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/shard/store"
)

// BenchmarkOldID asks for client ids of long ago, in a conversation of 200,000
// entries of a millisecond each with eight tables over each other: for those that
// are there, as a retry does, and for new ones of the same times, as a sender with a
// slow clock has them.
func BenchmarkOldID(b *testing.B) {
	const entries, perBatch = 200_000, 100
	s := openState(b, b.TempDir(), store.StateOptions{Number: rows.EntryNumber})
	g := group(b, s, machineGroup)
	m := fsm.New(machineGroup, conv.New())
	apply := func(ms int64, cmds ...fsm.Command) []fsm.Result {
		var w fsm.BatchWriter
		for _, c := range cmds {
			w.Add(fsmtest.Salt(1), fsm.Encode(nil, c))
		}
		index, _ := g.Applied()
		batch := g.Begin()
		res, err := m.Apply(batch, index+1, w.Finish(fsm.Stamp{TimeMS: ms}), nil)
		if err != nil {
			b.Fatal(err)
		}
		if err := batch.Commit(index+1, 1); err != nil {
			b.Fatal(err)
		}
		return res
	}
	at := fsmtest.Epoch
	apply(at, fsmtest.Group("g", "ann", fsmtest.ID(at, 1)))
	ids := make([]chat.ClientID, entries)
	text := string(make([]byte, 256))
	var cmds []fsm.Command
	for i := range ids {
		at++
		ids[i] = fsmtest.ID(at-5, uint64(i)+2)
		cmds = append(cmds, fsmtest.Send("g", "ann", ids[i], text))
		if len(cmds) == perBatch {
			apply(at, cmds...)
			cmds = cmds[:0]
		}
		if i%(entries/8) == entries/8-1 {
			if err := g.Barrier(); err != nil {
				b.Fatal(err)
			}
		}
	}
	rng := rand.New(rand.NewPCG(1, 2))
	b.Run("there", func(b *testing.B) {
		b.ReportAllocs()
		for b.Loop() {
			if res := apply(at, fsmtest.Send("g", "ann", ids[rng.IntN(entries/2)], text)); !res[0].Ack.Dup {
				b.Fatalf("%+v", res[0])
			}
		}
	})
	b.Run("new", func(b *testing.B) {
		b.ReportAllocs()
		for n := uint64(entries); b.Loop(); n++ {
			id := fsmtest.ID(fsmtest.Epoch+rng.Int64N(entries/2), n+2)
			if res := apply(at, fsmtest.Send("g", "ann", id, "")); res[0].Code != chat.Invalid { // so that nothing is appended
				b.Fatalf("%+v", res[0])
			}
		}
	})
}
