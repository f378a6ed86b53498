package listindexer

import (
	"math/rand/v2"
	"syscall"
	"testing"
	"time"

	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/shard"
)

// BenchmarkBoard measures list_lease_cpu_us of chatbench plan: one exchange with a board of the largest cluster, in which every Raft group
// owes an update. Each node leads one group and has replicas of three.
func BenchmarkBoard(b *testing.B) {
	board, rng := newBoard(), rand.New(rand.NewPCG(1, 2))
	slots := make([]shard.SlotSet, shard.GroupsMax)
	for s, g := range shard.Spread(len(slots)) {
		slots[g-1].Add(shard.Slot(s))
	}
	var latest ticket
	exchangeOf := func(group int) {
		sent := exchange{latest, []report{{slots: slots[group]}}, []shard.SlotSet{slots[group], slots[rng.IntN(len(slots))], slots[rng.IntN(len(slots))]}}
		sent.reports[0].owed.Add(shard.Slot(rng.IntN(shard.Slots)))
		var received exchange
		var g grant
		if !flat.Decode(flat.Encode(nil, sent.walk), received.walk) || !flat.Decode(flat.Encode(nil, new(board.exchange(&received)).walk), g.walk) {
			b.Fatal("cannot decode the exchange")
		}
		latest = g.ticket
	}
	for group := range slots {
		exchangeOf(group)
	}
	start := usedCPU()
	for i := 0; b.Loop(); i++ {
		exchangeOf(i % len(slots))
	}
	b.ReportMetric(float64((usedCPU()-start).Microseconds())/float64(b.N), "list_lease_cpu_us")
}

func usedCPU() time.Duration {
	var u syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u) // fails only for invalid arguments
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
