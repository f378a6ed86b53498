package shard

import (
	"encoding/binary"
	"fmt"
	"iter"
	"math"
	"math/bits"
	"strconv"
	"strings"

	"github.com/cespare/xxhash/v2"
)

// SlotOfBytes is like [SlotOf], but takes the key as a byte slice to avoid a copy.
func SlotOfBytes(key []byte) Slot { return Slot(xxhash.Sum64(key) >> slotShift) }

// SlotSet is a set of slots. The zero value is empty, and sets can be compared with ==.
type SlotSet [Slots / 64]uint64

// SlotSetOf returns the set of the given slots.
func SlotSetOf(slots ...Slot) (set SlotSet) {
	for _, s := range slots {
		set.Add(s)
	}
	return set
}

// Has reports whether s is in the set.
func (set *SlotSet) Has(s Slot) bool { return set[s%Slots/64]>>(s%64)&1 != 0 }

// Add adds a slot.
func (set *SlotSet) Add(s Slot) { set[s%Slots/64] |= 1 << (s % 64) }

// Len returns the number of slots in the set.
func (set SlotSet) Len() (n int) {
	for _, word := range set {
		n += bits.OnesCount64(word)
	}
	return n
}

// Union returns the slots that are in either set.
func (set SlotSet) Union(other SlotSet) SlotSet {
	for i := range set {
		set[i] |= other[i]
	}
	return set
}

// Minus returns the slots that are in this set but not in the set `other`.
func (set SlotSet) Minus(other SlotSet) SlotSet {
	for i := range set {
		set[i] &^= other[i]
	}
	return set
}

// Intersection returns the slots that are in both sets.
func (set SlotSet) Intersection(other SlotSet) SlotSet { return set.Minus(set.Minus(other)) }

// Intersects reports whether the sets have a slot in common.
func (set *SlotSet) Intersects(other *SlotSet) bool {
	var common uint64
	for i := 0; i < len(set); i += 4 {
		common |= set[i]&other[i] | set[i+1]&other[i+1] | set[i+2]&other[i+2] | set[i+3]&other[i+3]
	}
	return common != 0
}

// AllSlots returns the set of all slots.
func AllSlots() (set SlotSet) {
	for i := range set {
		set[i] = math.MaxUint64
	}
	return set
}

// All returns an iterator over the slots in ascending order.
func (set SlotSet) All() iter.Seq[Slot] {
	return func(yield func(Slot) bool) {
		for i, word := range set {
			for ; word != 0; word &= word - 1 {
				if !yield(Slot(i*64 + bits.TrailingZeros64(word))) {
					return
				}
			}
		}
	}
}

// Runs returns an iterator over the first and last slot of each range of consecutive slots, in ascending order.
func (set SlotSet) Runs() iter.Seq2[Slot, Slot] {
	return func(yield func(first, last Slot) bool) {
		for s := Slot(0); s < Slots; s++ {
			if set[s/64] == 0 {
				s |= 63
				continue
			}
			if !set.Has(s) {
				continue
			}
			first := s
			for s+1 < Slots && set.Has(s+1) {
				s++
			}
			if !yield(first, s) {
				return
			}
		}
	}
}

// String formats the set as a list of ranges, such as "0-15,99".
func (set SlotSet) String() string {
	var runs []string
	for first, last := range set.Runs() {
		run := strconv.Itoa(int(first))
		if last > first {
			run += "-" + strconv.Itoa(int(last))
		}
		runs = append(runs, run)
	}
	return strings.Join(runs, ",")
}

// Append appends the encoded set. Each range of consecutive slots is encoded as its first and last slot, both as
// big-endian 16-bit integers.
func (set SlotSet) Append(dst []byte) []byte {
	for first, last := range set.Runs() {
		dst = binary.BigEndian.AppendUint16(binary.BigEndian.AppendUint16(dst, uint16(first)), uint16(last))
	}
	return dst
}

// DecodeSlotSet decodes the output of [SlotSet.Append]. It rejects non-canonical encodings.
func DecodeSlotSet(b []byte) (set SlotSet, err error) {
	for least := Slot(0); len(b) >= 4; b = b[4:] {
		first, last := Slot(binary.BigEndian.Uint16(b)), Slot(binary.BigEndian.Uint16(b[2:]))
		if first < least || last < first || last >= Slots {
			break
		}
		for s := first; s <= last; s++ {
			set.Add(s)
		}
		least = last + 2
	}
	if len(b) > 0 {
		return SlotSet{}, fmt.Errorf("%w: an encoded set of slots is invalid", errMap)
	}
	return set, nil
}
