package check

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
)

// TestOutagesAreDecided keeps hundreds of operations open at once, and loses the responses to half of the appends.
func TestOutagesAreDecided(t *testing.T) {
	for seed := range uint64(3) {
		w := generate(plan{seed: seed, clients: 10, ops: 400, convs: 1})
		w.t = t
		stale := w.pick(func(op *Op) bool { return op.Kind == Read && op.Head > 0 })
		for i := range w.h.Ops {
			op := &w.h.Ops[i]
			if op.Kind == Create || op.Kind == Read && op.Head == 0 {
				continue
			}
			op.Call, op.Return = 4+int64(i), 1<<30
			if op.Kind == Append && i%2 == 0 {
				op.Outcome, op.Seq = Unknown, 0
			}
		}
		w.h.Streams = nil
		for _, broken := range []bool{false, true} {
			if broken {
				stale.Call, stale.Return = 1<<31, 1<<32
			}
			rep := &Report{}
			Porcupine(w.h, w.finals, time.Minute, rep, nil)
			if rep.Decided != 1 || rep.Has(NonLin) != broken {
				t.Fatalf("seed %d, with a stale read: %v: %s", seed, broken, rep)
			}
		}
	}
}

// TestOrderChangesNoVerdict compares the restricted search with the full one, on small histories with shifted operations.
func TestOrderChangesNoVerdict(t *testing.T) {
	verdicts := map[bool]int{}
	for seed := range uint64(500) {
		w, r := generate(plan{seed: seed, clients: 5, ops: 25, convs: 1, lost: 0.2}), rand.New(rand.NewPCG(seed, 2))
		for range 3 {
			op, shift := &w.h.Ops[r.IntN(len(w.h.Ops))], r.Int64N(2000)-1000
			op.Call, op.Return = op.Call+shift, op.Return+shift
		}
		ops := sample(w.h, w.finals[0], SampleOpsMax)
		got := porcupine.CheckOperations(model(), ops)
		for k := range ops {
			i := ops[k].Input.(in)
			i.turn, i.after = 0, 0
			ops[k].Input = i
		}
		if want := porcupine.CheckOperations(model(), ops); got != want {
			t.Errorf("seed %d: linearizable = %v, want %v", seed, got, want)
		}
		verdicts[got]++
	}
	if verdicts[true] < 50 || verdicts[false] < 50 {
		t.Errorf("the verdicts are too one-sided: %v", verdicts)
	}
}
