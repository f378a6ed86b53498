package store_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/shard/store"
)

// BenchmarkFeed reads what one group of eight knows of a user's list: 25 of his 200
// conversations, of 100 members each, while others write to all of them.
func BenchmarkFeed(b *testing.B) {
	const users, each, members, messages = 10_000, 25, 100, 200_000
	s := openState(b, b.TempDir(), store.StateOptions{Number: rows.EntryNumber, CacheBytes: 8 << 20, BufferBytes: 16 << 20})
	g := group(b, s, machineGroup)
	m := fsm.New(machineGroup, conv.New())
	at := fsmtest.Epoch
	n := uint64(0)
	apply := func(cmds ...fsm.Command) {
		var w fsm.BatchWriter
		for _, c := range cmds {
			w.Add(fsmtest.Salt(1), fsm.Encode(nil, c))
		}
		at++
		index, _ := g.Applied()
		batch := g.Begin()
		defer batch.Close()
		res, err := m.Apply(batch, index+1, w.Finish(fsm.Stamp{TimeMS: at}), nil)
		if err != nil || res[0].Code != "" {
			b.Fatal(res, err)
		}
		if err := batch.Commit(index+1, 1); err != nil {
			b.Fatal(err)
		}
	}
	id := func() chat.ClientID { n++; return fsmtest.ID(at, n) }
	apply(fsm.RaiseLevel{To: fsm.Level2})
	rng := rand.New(rand.NewPCG(1, 2))
	convs := 0
	for range each {
		list := rng.Perm(users)
		for ; len(list) > 0; list = list[members:] {
			var changes []chat.Change
			for _, u := range list[:members] {
				changes = append(changes, chat.Change{User: chat.UserID(fmt.Sprint("user", u)), Role: chat.Writer})
			}
			made := fsmtest.Group(chat.ConvID(fmt.Sprint("b01234567-", convs)), "bench", id(), changes...)
			made.MembersMax = members + 1
			apply(made)
			convs++
		}
	}
	text := string(make([]byte, 256))
	write := func() {
		var cmds []fsm.Command
		for range 20 {
			cmds = append(cmds, fsmtest.Send(chat.ConvID(fmt.Sprint("b01234567-", rng.IntN(convs))), "bench", id(), text))
		}
		apply(cmds...)
	}
	for range messages / 20 {
		write()
	}
	read := func(b *testing.B, after uint64) {
		b.Helper()
		b.ReportAllocs()
		for b.Loop() {
			b.StopTimer()
			write()
			b.StartTimer()
			v, err := g.View()
			if err != nil {
				b.Fatal(err)
			}
			f, err := reads.ReadFeed(v, machineGroup, reads.FeedQuery{User: chat.UserID(fmt.Sprint("user", rng.IntN(users))), After: after, Limit: 50})
			if err != nil || after == 0 && len(f.Rows) != each {
				b.Fatal(f, err)
			}
			if err := v.Close(); err != nil {
				b.Fatal(err)
			}
		}
	}
	b.Run("all", func(b *testing.B) { read(b, 0) })
	b.Run("changed", func(b *testing.B) { index, _ := g.Applied(); read(b, index-messages/40) })
}
