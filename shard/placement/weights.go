package placement

import (
	"github.com/chatnode/chatnode/shard"
)

// If the cluster's total rate or size is below these thresholds, the rate or size is too small to show real differences
// between slots and is ignored.
const (
	rateMin   = 500 // commands per second
	storedMin = 1 << 30
)

// countShare is the fraction of the total weight that is divided equally among all slots, so that no slot has a weight
// of zero.
const countShare = 0.1

// Weights holds each slot's fraction of the cluster's traffic and stored bytes. The weights add up to 1. Hashing
// spreads conversations evenly, so all slots have the same weight except for a few outliers.
type Weights struct {
	Light      float64                // the weight of each ordinary slot
	Heavy      map[shard.Slot]float64 // the weights of the outliers
	LightBytes int64                  // the size of an ordinary slot

	Rate   float64           // commands per second in the whole cluster
	Groups []shard.GroupLoad // indexed by group: the sum of the rates, and the size of the largest replica
	Rates  map[shard.Slot]float64
	Stored map[shard.Slot]int64
}

// Of returns the weight of a slot, which is the slot's share of the cluster's traffic and stored bytes.
func (w *Weights) Of(s shard.Slot) float64 {
	if heavy, ok := w.Heavy[s]; ok {
		return heavy
	}
	return w.Light
}

// Bytes returns the approximate on-disk size of a slot on one node.
func (w *Weights) Bytes(s shard.Slot) int64 { return max(w.Stored[s], w.LightBytes) }

// Weigh computes slot weights from the nodes' measurements. Traffic and stored bytes contribute equally.
func Weigh(v *View) *Weights {
	w := &Weights{Heavy: map[shard.Slot]float64{}, Rates: map[shard.Slot]float64{}, Stored: map[shard.Slot]int64{}}
	var stored int64
	w.Groups = make([]shard.GroupLoad, len(v.Map.Groups))
	for i := range v.Map.Nodes {
		load := v.Nodes[v.Map.Nodes[i].ID].Load
		for _, g := range load.Groups {
			if int(g.Group) < len(w.Groups) { // the node's map may be newer
				sum := &w.Groups[g.Group]
				*sum = shard.GroupLoad{Group: g.Group, Rate: sum.Rate + g.Rate, Bytes: max(sum.Bytes, g.Bytes)}
			}
		}
		for _, hot := range load.Hot {
			w.Rates[hot.Slot] += hot.Rate
		}
		for _, large := range load.Large {
			w.Stored[large.Slot] = max(w.Stored[large.Slot], large.Bytes)
		}
	}
	for _, g := range w.Groups {
		w.Rate += g.Rate
		stored += g.Bytes
	}
	// A slot is an outlier if its load is at least 1/16 of the average load of a Raft group and at least eight times
	// the average load of a slot.
	notable := max(1/float64(16*(len(v.Map.Groups)-1)), 8.0/shard.Slots)
	byRate, lightRate := shares(w.Rates, w.Rate, rateMin, notable)
	byBytes, lightBytes := shares(w.Stored, stored, storedMin, notable)
	mix := func(rate, bytes float64) float64 { return countShare/shard.Slots + (1-countShare)*(rate+bytes)/2 }
	w.Light, w.LightBytes = mix(lightRate, lightBytes), int64(lightBytes*float64(stored))
	for s := range shard.Slot(shard.Slots) {
		if byRate[s] > 0 || byBytes[s] > 0 {
			w.Heavy[s] = mix(max(byRate[s], lightRate), max(byBytes[s], lightBytes))
		}
	}
	return w
}

// shares returns the fraction of `total` that belongs to each outlier (an unusually busy or large slot), and the
// fraction that belongs to each of the other slots.
func shares[T int64 | float64](measured map[shard.Slot]T, total, least T, notable float64) (heavy map[shard.Slot]float64, light float64) {
	heavy, rest := map[shard.Slot]float64{}, 1.0
	for s := range shard.Slot(shard.Slots) { // iterate in a fixed order, because floating-point sums depend on it
		if total >= least && float64(measured[s]) >= notable*float64(total) {
			heavy[s] = float64(measured[s]) / float64(total)
			rest -= heavy[s]
		}
	}
	return heavy, max(rest, 0) / float64(max(shard.Slots-len(heavy), 1))
}
