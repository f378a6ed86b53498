package search

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// randomPostings draws terms that share any number of digits, each with one to thousands of postings.
func randomPostings(rng *rand.Rand) (all []posting) {
	var t term
	for range 1 + rng.IntN(60) {
		from := termBits - digitEnds[rng.IntN(len(digitEnds))]
		to := termBits - digitEnds[1+rng.IntN(len(digitEnds)-1)]
		t = (t>>from<<from | term(rng.Uint64N(1<<from))) >> to << to
		entries := 1 + rng.IntN(blockEntries) // few of them leave long gaps
		for range 1 << rng.IntN(1+rng.IntN(12)) {
			all = append(all, postingOf(t, (blockEntries-rng.IntN(entries))%blockEntries, rng.IntN(100)))
		}
	}
	return sorted(all)
}

func TestPackedRows(t *testing.T) {
	rng := rand.New(rand.NewPCG(36, 5))
	var p packer
	for round := range 60 {
		all := randomPostings(rng)
		if round == 0 {
			all = sorted(append(all, postingOf(0, 0, 0), postingOf(1<<termBits-1, blockEntries-1, placeCount-1)))
		}
		tail := p.appendRow(nil, tailScope, all)
		if got := appendTail(nil, tail); !slices.Equal(got, all) {
			t.Fatalf("round %d: %d postings come back as %d others", round, len(all), len(got))
		}
		_ = eachPart(all, func(part byte, postings []posting) error {
			row := p.appendRow(nil, partScope(part, uint64(round%2)), postings)
			for range 5 {
				one, free := postings[rng.IntN(len(postings))].term(), rng.IntN(termBits-headBits)
				want := termRange{one>>free<<free + term(rng.IntN(2)), one | (1<<free - 1)}
				checkRead(t, row, partScope(part, uint64(round%2)), postings, want)
				checkRead(t, tail, tailScope, postings, want)
			}
			return nil
		})
	}
}

// checkRead wants the places of the postings in a range of terms, and no others but those that their bits do not tell apart.
func checkRead(t *testing.T, row []byte, in scope, postings []posting, terms termRange) {
	t.Helper()
	counts := make(map[term]int)
	for _, p := range postings {
		counts[p.term()]++
	}
	var got places
	var want [blockEntries]uint32
	for _, p := range postings {
		if p.term() < terms.first || p.term() > terms.last {
			continue
		}
		switch {
		case p.term()&aloneBit != 0:
			want[p.entry()] |= 1 << p.place()
		case counts[p.term()] == 1 && in.compact:
			want[p.entry()] = 0xffffffff
		default:
			want[p.entry()] |= 0x11111111 << p.place()
		}
	}
	got.read(row, in, terms)
	if got.of != want {
		t.Fatalf("terms %x in scope %+v: found at\n%x, want\n%x", terms, in, got.of, want)
	}
	got.clear()
	if got.of != [blockEntries]uint32{} {
		t.Fatalf("terms %x in scope %+v: clearing leaves\n%x", terms, in, got.of)
	}
}

func FuzzPackedRow(f *testing.F) {
	f.Add(new(packer).appendRow(nil, tailScope, randomPostings(rand.New(rand.NewPCG(1, 2)))))
	f.Add([]byte{9, 3, 0, 0, 0, 0, 0, 0, 0, 0, 0})
	f.Fuzz(func(t *testing.T, row []byte) {
		new(places).read(row, partScope(7, 0), termRange{1, 1<<termBits - 1})
		if all := appendTail(nil, row); len(all) > 8*len(row) {
			t.Errorf("%d postings in %d bytes", len(all), len(row))
		}
	})
}

func TestSortedEqualsAPlainSort(t *testing.T) {
	rng := rand.New(rand.NewPCG(62, 0))
	for range 50 {
		want := randomPostings(rng)
		shuffled := slices.Concat(want, want)
		rng.Shuffle(len(shuffled), func(i, j int) { shuffled[i], shuffled[j] = shuffled[j], shuffled[i] })
		slices.Sort(want)
		if got := sorted(shuffled); !slices.Equal(got, slices.Compact(want)) {
			t.Fatalf("sorting %d postings gave a different result", len(shuffled))
		}
	}
}
