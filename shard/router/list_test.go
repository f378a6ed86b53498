package router

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/tuning/cputime"
)

// quickly runs what takes some milliseconds when each proposal is looked at once, and
// many seconds when it is for each other one.
func quickly(t *testing.T, what string, fn func()) {
	t.Helper()
	before := cputime.Used() // of the process, so its tests are not parallel
	fn()
	if used := cputime.Used() - before; used > 2*time.Second {
		t.Errorf("%s took %v of processor time", what, used)
	}
}

const crowd = 20_000

// What failed goes back before what has come since, however much that is.
func TestInsertBeforeMany(t *testing.T) {
	var l list
	for i := range crowd {
		l.pushBack(&proposal{seq: uint64(crowd + i)})
	}
	quickly(t, "putting proposals back", func() {
		for i := range crowd {
			l.insert(&proposal{seq: uint64(i)})
		}
	})
	at := uint64(0)
	for p := l.head; p != nil; p = p.next {
		if p.seq != at {
			t.Fatalf("proposal %d at place %d", p.seq, at)
		}
		at++
	}
	if at != 2*crowd {
		t.Errorf("%d proposals, want %d", at, 2*crowd)
	}
}

// TestListKeepsItsOrder compares a list with a sorted slice.
func TestListKeepsItsOrder(t *testing.T) {
	seed := rand.Uint64()
	t.Logf("seed %d", seed)
	rng := rand.New(rand.NewPCG(seed, 0))
	var l list
	var want []*proposal
	for step := range 5000 {
		if len(want) > 0 && rng.IntN(5) < 2 {
			i := rng.IntN(len(want))
			l.remove(want[i])
			want = slices.Delete(want, i, i+1)
		} else {
			p := &proposal{seq: rng.Uint64()}
			l.insert(p)
			want = append(want, p)
			slices.SortFunc(want, func(a, b *proposal) int {
				if a.seq < b.seq {
					return -1
				}
				return 1
			})
		}
		i := 0
		for p := l.head; p != nil; p = p.next {
			if i == len(want) || p != want[i] || p.list != &l {
				t.Fatalf("step %d: another proposal at place %d of %d", step, i, len(want))
			}
			i++
		}
		if i != len(want) || i > 0 && l.tail != want[i-1] {
			t.Fatalf("step %d: %d proposals, want %d, or another tail", step, i, len(want))
		}
	}
}

// What is at its deadline is found though much waits that is not.
func TestManyExpire(t *testing.T) {
	_, r := newScript(t, Metrics{}, "a", "b", "c")
	g := &r.groups[2] // which the map does not have, so that the scheduler leaves it alone
	ended := 0
	for i := range 2 * crowd {
		p := newProposal()
		p.g, p.seq, p.deadline = g, uint64(i), 1
		p.done = func(_ fsm.Result, err error) {
			if chat.CodeOf(err) == chat.Unavailable {
				ended++
			}
		}
		r.flying.Take(2, 1)
		if i < crowd {
			g.flying.pushBack(p)
		} else {
			p.deadline = 1 << 62
			g.waiting.pushBack(p)
		}
	}
	quickly(t, "ending proposals", func() { g.expire(2) })
	if ended != crowd || g.flying.head != nil || g.waiting.head == nil {
		t.Errorf("%d proposals were ended, want %d", ended, crowd)
	}
}
