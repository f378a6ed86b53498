package leaderjob

import (
	"bytes"
	"math"
	"slices"
	"time"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/shard"
)

// agendaSpan is how far an [Agenda] looks ahead, and so the time between two full scans. Later work takes no memory.
const agendaSpan = 24 * time.Hour

// Agenda tells a job which conversations of one Raft group to visit: those that have changed, and those that the job has asked to see
// again. It identifies them by their key prefix. Losing an Agenda only costs a full scan, with which the zero value begins.
type Agenda struct {
	due      map[[16]byte]int64 // when to visit each conversation again; nil if a full scan is needed
	untilMS  int64              // `due` omits the visits after this time
	index    uint64             // the changes up to this log index have been returned
	level    fsm.Level          // a new feature level can create work in any conversation
	latestMS int64              // the latest timestamp that a visit was computed from; it reveals a clock that was set back
}

// activeView is the part of store.View that reports changes. With any other reader, each round is a full scan.
type activeView interface {
	Index() uint64
	ActiveSince(after uint64) (places [][16]byte, ok bool)
}

// Take begins a round. It returns the conversations to visit in key order, some of which may not exist, or reports that the job must
// visit all. It then forgets them, so a job that does not finish the round must call [Agenda.Reset].
func (a *Agenda) Take(r fsm.Reader, g shard.GroupID, clock *clustertime.Clock) (places [][16]byte, all bool) {
	var index uint64
	var known bool
	if v, ok := r.(activeView); ok {
		index = v.Index()
		places, known = v.ActiveSince(a.index)
	}
	level, err := fsm.ReadLevel(r, uint32(g))
	expiryMS := clock.Expiry().UnixMilli()
	if a.due == nil || !known || err != nil || level != a.level || expiryMS > a.untilMS || fsm.Future(a.latestMS, clock.Now().UnixMilli()) {
		*a = Agenda{due: map[[16]byte]int64{}, untilMS: expiryMS + agendaSpan.Milliseconds(), index: index, level: level}
		return nil, true
	}
	a.index = index
	for place, atMS := range a.due {
		if atMS <= expiryMS {
			places = append(places, place)
			delete(a.due, place)
		}
	}
	slices.SortFunc(places, func(a, b [16]byte) int { return bytes.Compare(a[:], b[:]) })
	return slices.Compact(places), false
}

// Reset makes the next round a full scan.
func (a *Agenda) Reset() { a.due = nil }

// Again includes a conversation in the next round.
func (a *Agenda) Again(place [16]byte) { a.visit(place, math.MinInt64) }

// Expires schedules a visit for when an item with the timestamp stampMS is keepMS old. nowMS is the time at which the job examined it.
func (a *Agenda) Expires(place [16]byte, stampMS, keepMS, nowMS int64) {
	if fsm.Future(stampMS, nowMS) { // such a timestamp does not tell the item's age (ADR 0114)
		a.Again(place)
		return
	}
	a.latestMS = max(a.latestMS, stampMS)
	a.visit(place, stampMS+keepMS)
}

func (a *Agenda) visit(place [16]byte, atMS int64) {
	if before, ok := a.due[place]; a.due != nil && atMS <= a.untilMS && (!ok || atMS < before) {
		a.due[place] = atMS
	}
}
