package store_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/shard/store"
)

// BenchmarkColdMessage appends to a conversation that is not in memory, in one of the eight groups of a node with 20,000
// conversations: it has an eighth of them and of the cache. Level 2 has no summaries.
func BenchmarkColdMessage(b *testing.B) {
	for _, level := range []fsm.Level{fsm.Level2, fsm.Level3} {
		b.Run(fmt.Sprintf("level=%d", level), func(b *testing.B) { benchColdMessage(b, level) })
	}
}

func benchColdMessage(b *testing.B, level fsm.Level) {
	b.Helper()
	const convs, rounds, tables = 2500, 40, 4
	g := group(b, openState(b, b.TempDir(), store.StateOptions{Number: rows.EntryNumber, CacheBytes: 8 << 20}), machineGroup)
	log := fsmtest.Log{Machine: fsm.New(machineGroup, conv.New())}
	rng, at := rand.New(rand.NewPCG(1, 2)), fsmtest.Epoch
	name := func(i int) chat.ConvID { return chat.ConvID(fmt.Sprint("conversation-", i)) }
	message := func() fsm.Command {
		at++
		text := make([]byte, 256)
		for i := range text {
			text[i] = 'a' + byte(rng.IntN(26))
		}
		return fsmtest.Send(name(rng.IntN(convs)), "ann", fsmtest.ID(at, uint64(at)), string(text))
	}
	apply := func(c fsm.Command) *store.Batch {
		batch := g.Begin()
		log.Store = batch
		log.Must(b, at, c)
		return batch
	}
	commit := func(c fsm.Command) {
		if err := apply(c).Commit(log.Index, 1); err != nil {
			b.Fatal(err)
		}
	}
	commit(fsm.RaiseLevel{To: level})
	for i := range convs {
		commit(fsmtest.Group(name(i), "ann", fsmtest.ID(at, 1)))
	}
	for range tables {
		for range convs * rounds / tables {
			at += 2 // with the one of message, an eighth of 3,000 messages a second
			commit(message())
		}
		if err := g.Barrier(); err != nil {
			b.Fatal(err)
		}
	}
	b.ReportAllocs()
	for b.Loop() {
		log.Machine.Reset()
		apply(message()).Close()
	}
}
