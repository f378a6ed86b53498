package fanout

import (
	"cmp"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
)

// livePerSec is the number of entries per second that live watchers receive. It is also the burst size.
const livePerSec = 20

// selection chooses the entries that live watchers receive. It has its own buffer, because thousands of joins would push a comment out
// of the tail before its round. It is guarded by the lock of the conversation's [topic].
type selection struct {
	chosen       []tailEntry // ascending, with gaps; read without the lock, so elements are never overwritten
	major, minor []tailEntry // the latest candidates for the next round; see [isMinor]
	offered      int         // the number of major entries since the last round

	// Token buckets, as of the last round. Minor entries draw only on `spare`, so they never cause a major entry to be skipped. Major
	// entries draw on both, and may overdraw `spare`.
	allowed, spare float64
}

// isMinor reports whether an entry is delivered live only if messages and other changes leave room for it.
func isMinor(e *chat.Entry) bool {
	return e.Type == chat.MemberAdded || e.Type == chat.MemberRemoved || e.Type == chat.React
}

// offer makes an entry a candidate for the next round.
func (s *selection) offer(e tailEntry, minor bool) {
	if minor {
		s.minor = latest(append(s.minor, e), livePerSec)
		return
	}
	s.major = latest(append(s.major, e), livePerSec)
	s.offered++
}

func latest(entries []tailEntry, n int) []tailEntry { return entries[max(0, len(entries)-n):] }

// pause returns the minimum time between the last round and the next.
func (s *selection) pause() time.Duration {
	tokens := s.allowed
	if s.offered == 0 {
		tokens = max(0, s.spare)
	}
	return time.Duration((1 - tokens) * float64(time.Second/livePerSec))
}

// choose selects the entries of a round, given the time since the previous round and the sequence number at which that round ended.
func (s *selection) choose(elapsed time.Duration, before chat.Seq) {
	earned := elapsed.Seconds() * livePerSec
	s.allowed = min(livePerSec, s.allowed+earned)
	major := latest(s.major, int(max(1, s.allowed)))
	s.allowed -= float64(len(major))
	s.spare = min(livePerSec, s.spare+earned) - float64(len(major))
	minor := latest(s.minor, int(max(0, s.spare)))
	s.spare -= float64(len(minor))
	if s.offered > len(major) {
		s.chosen = nil // watchers that lag skip to this round
	}
	round := slices.Concat(major, minor)
	slices.SortFunc(round, func(a, b tailEntry) int { return cmp.Compare(a.seq, b.seq) })
	s.chosen = latest(append(s.chosen, round...), TailEntriesMax)
	s.major, s.minor, s.offered = nil, nil, 0

	bytes := 0
	for i, e := range slices.Backward(s.chosen) {
		if bytes > tailFactor*TailBytesMax || bytes > TailBytesMax && e.seq <= before {
			s.chosen = slices.Clone(s.chosen[i+1:])
			break
		}
		bytes += len(e.json)
	}
}

// drop removes the entries for which `gone` returns true. Watchers that have not received them skip them.
func (s *selection) drop(gone func(tailEntry) bool) {
	for _, list := range []*[]tailEntry{&s.chosen, &s.major, &s.minor} {
		*list = slices.DeleteFunc(slices.Clone(*list), gone)
	}
}

// after returns the chosen entries that follow a sequence number.
func (s *selection) after(seq chat.Seq) []tailEntry {
	i, _ := slices.BinarySearchFunc(s.chosen, seq+1, func(e tailEntry, seq chat.Seq) int { return cmp.Compare(e.seq, seq) })
	return s.chosen[i:]
}
