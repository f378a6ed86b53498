package store

import (
	"bytes"
	"slices"
	"sync"

	"github.com/chatnode/chatnode/fsm"
)

// activityMax is the number of conversations in each generation of an [activity], which then takes about 100 KiB.
const activityMax = 3000

// activity remembers which conversations of a Raft group have changed recently, so that background jobs can skip the others. It is
// replaced at a snapshot installation.
type activity struct {
	mu           sync.Mutex
	newer, older map[[16]byte]uint64 // by key prefix, the log index of the conversation's latest change
	floor        uint64              // every change after this log index is in one of the maps
	rotated      uint64              // the log index at which `older` was filled
}

func newActivity(index uint64) *activity {
	return &activity{newer: map[[16]byte]uint64{}, older: map[[16]byte]uint64{}, floor: index, rotated: index}
}

// record notes the conversations whose head row or attachment rows a batch has written.
func (a *activity) record(batch *overlay, index uint64) {
	const area, prefixEnd = fsm.GroupBytes, fsm.GroupBytes + 1 + 16
	a.mu.Lock()
	defer a.mu.Unlock()
	for i := range batch.rows {
		key := batch.key(&batch.rows[i])
		if len(key) <= prefixEnd || key[area] != fsm.AreaFeed && key[area] != fsm.AreaFile {
			continue
		}
		if len(a.newer) == activityMax {
			clear(a.older)
			a.newer, a.older, a.floor, a.rotated = a.older, a.newer, a.rotated, index
		}
		a.newer[[16]byte(key[area+1:])] = index
	}
}

func (a *activity) since(after uint64) (places [][16]byte, ok bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if after < a.floor {
		return nil, false
	}
	collect := func(generation map[[16]byte]uint64) {
		for place, index := range generation {
			if index > after {
				places = append(places, place)
			}
		}
	}
	collect(a.newer)
	if after < a.rotated {
		collect(a.older)
	}
	return places, true
}

// ActiveSince returns the sorted key prefixes of the conversations whose head row or attachments have changed after a log index. Every
// new entry changes the head row. The result may include further conversations, even ones that this view does not show.
//
// If ok is false, the changes are not known and the caller must scan. That happens after a restart, a snapshot installation or a step of
// a slot move, and when thousands of conversations have changed.
func (v *View) ActiveSince(after uint64) (places [][16]byte, ok bool) {
	if after < v.mem.heldAt {
		return nil, false
	}
	return v.WrittenSince(after)
}

// WrittenSince is like [View.ActiveSince], but ignores that a slot move makes rows appear and disappear without writing them.
func (v *View) WrittenSince(after uint64) (places [][16]byte, ok bool) {
	if after > v.Index() {
		return nil, false
	}
	places, ok = v.mem.activity.since(after)
	slices.SortFunc(places, func(a, b [16]byte) int { return bytes.Compare(a[:], b[:]) })
	return slices.Compact(places), ok
}
