package placement

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
)

const (
	sampleEvery = 16               // one in this many commands is sampled
	rateMemory  = 20 * time.Second // time constant: a rate decays to 1/e in this time
	hotMax      = 64
	hotRateMin  = 8       // commands per second
	largeMin    = 4 << 20 // bytes
	largeShare  = 16      // a slot is large if it holds at least 1/largeShare of its group's bytes
)

// Meter measures the traffic and the size of slots on one node. The zero value is ready to use, and is safe for
// concurrent use.
type Meter struct {
	counts [shard.Slots]atomic.Uint32 // samples per slot since the rates were last computed

	mu     sync.Mutex // guards the fields below
	rates  [shard.Slots]float64
	folded time.Time

	// These slices are replaced and never modified, so callers may keep them.
	groupRates []float64 // by group
	stored     []int64   // by group
	hot        []shard.SlotRate
	large      []shard.SlotBytes
}

// Count records a command that this node accepts as a leader.
func (t *Meter) Count(cmd []byte) {
	if rand.Uint32N(sampleEvery) != 0 {
		return
	}
	if key, keyed, err := fsm.KeyOf(cmd); keyed && err == nil {
		t.counts[shard.SlotOf(key)].Add(1)
	}
}

// Load returns the current measurements. It recomputes the rates at most once per second.
func (t *Meter) Load(m *shard.Map, now time.Time) shard.Load {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.foldLocked(m, now)
	load := shard.Load{Hot: t.hot, Large: t.large}
	for i := range max(len(t.groupRates), len(t.stored)) {
		g := shard.GroupLoad{Group: shard.GroupID(i)}
		if i < len(t.groupRates) {
			g.Rate = t.groupRates[i]
		}
		if i < len(t.stored) {
			g.Bytes = t.stored[i]
		}
		if g.Rate != 0 || g.Bytes != 0 {
			load.Groups = append(load.Groups, g)
		}
	}
	return load
}

func (t *Meter) foldLocked(m *shard.Map, now time.Time) {
	if t.folded.IsZero() {
		t.folded = now
	}
	passed := now.Sub(t.folded).Seconds()
	if m == nil || passed < 1 {
		return
	}
	t.folded = now
	fresh := 1 - math.Exp(-passed/rateMemory.Seconds())
	rates := make([]float64, len(m.Groups))
	var hot []shard.SlotRate
	for s := range shard.Slot(shard.Slots) {
		t.rates[s] += fresh * (float64(t.counts[s].Swap(0))*sampleEvery/passed - t.rates[s])
		rates[m.GroupOf(s)] += t.rates[s]
		if t.rates[s] >= hotRateMin {
			hot = append(hot, shard.SlotRate{Slot: s, Rate: math.Round(t.rates[s])})
		}
	}
	for g := range rates {
		rates[g] = math.Round(rates[g])
	}
	slices.SortStableFunc(hot, func(a, b shard.SlotRate) int { return cmp.Compare(b.Rate, a.Rate) })
	t.groupRates, t.hot = rates, hot[:min(len(hot), hotMax)]
}

// MeasureSizes measures the size of each Raft group on this node and finds its large slots. The function `size` must
// return the number of bytes that the slot range from `first` to `last` occupies in a group. That function is called at
// most a few hundred times per group, because only large ranges are bisected.
func (t *Meter) MeasureSizes(m *shard.Map, here []shard.GroupID, size func(g shard.GroupID, first, last shard.Slot) int64) {
	stored := make([]int64, len(m.Groups))
	var large []shard.SlotBytes
	for _, g := range here {
		if g == shard.Meta || int(g) >= len(stored) {
			continue
		}
		stored[g] = size(g, 0, shard.Slots-1)
		least := max(stored[g]/largeShare, largeMin)
		var search func(first, last shard.Slot, bytes int64)
		search = func(first, last shard.Slot, bytes int64) {
			switch {
			case bytes < least:
			case first < last:
				middle := (first + last) / 2
				search(first, middle, size(g, first, middle))
				search(middle+1, last, size(g, middle+1, last))
			case m.GroupOf(first) == g: // otherwise the slot is still being imported or is about to be deleted
				large = append(large, shard.SlotBytes{Slot: first, Bytes: bytes})
			}
		}
		search(0, shard.Slots-1, stored[g])
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.stored, t.large = stored, large
}
