package rows

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/flat"
)

// SharingPeriodsMax is the number of times that a conversation's history can be made visible to new members. Hiding the
// history is always possible.
const SharingPeriodsMax = 100

// SharingPeriod is a range of entries during which a conversation shared its history. Every membership that overlaps the
// period extends back to the entry First. Member rows are not rewritten; [Conv.Widen] applies the periods on each read.
type SharingPeriod struct {
	Interval          // from the entry that shared the history to the entry that ended the period
	First    chat.Seq // the first shared entry
}

func walkSharing(c *flat.Codec, periods *[]SharingPeriod) {
	for i := range flat.List(c, periods, SharingPeriodsMax) {
		p := &(*periods)[i]
		flat.Uint(c, &p.From)
		flat.Uint(c, &p.To)
		flat.Uint(c, &p.First)
	}
}

// SharedFrom returns the first entry that a user who joins now can read, or 0 if the history is hidden from new members.
func (v *Conv) SharedFrom() chat.Seq {
	n := len(v.Sharing)
	switch {
	case n == 0 && v.Policy == chat.AllHistory:
		return 1
	case n > 0 && v.Sharing[n-1].To == 0:
		return v.Sharing[n-1].First
	}
	return 0
}

// CurrentPolicy returns the history policy that applies to a user who joins now.
func (v *Conv) CurrentPolicy() chat.HistoryPolicy {
	if v.SharedFrom() != 0 {
		return chat.AllHistory
	}
	return chat.FromJoin
}

// JoinPolicy returns the policy to pass to [Member.Change]. Once the history visibility has changed, member rows store only
// the actual memberships.
func (v *Conv) JoinPolicy() chat.HistoryPolicy {
	if len(v.Sharing) > 0 {
		return chat.FromJoin
	}
	return v.Policy
}

// ChangePolicy changes the history visibility as of the entry seq. Sharing starts at that entry, or at the first entry of the
// conversation if fromStart is set. ChangePolicy returns false, and changes nothing, if it would exceed [SharingPeriodsMax].
func (v *Conv) ChangePolicy(seq chat.Seq, policy chat.HistoryPolicy, fromStart bool) bool {
	shared, first := v.SharedFrom(), seq
	if fromStart {
		first = 1
	}
	shares := policy == chat.AllHistory
	switch {
	case shares && shared != 0 && shared <= first, !shares && shared == 0:
		return true
	case shares && len(v.Sharing) == SharingPeriodsMax:
		return false
	case shared != 0 && len(v.Sharing) == 0: // shared since the conversation was created
		v.Sharing = []SharingPeriod{{Interval{From: 1, To: seq}, 1}}
	case shared != 0:
		v.Sharing[len(v.Sharing)-1].To = seq
	}
	if shares {
		v.Sharing = append(v.Sharing, SharingPeriod{Interval{From: seq}, first})
	}
	return true
}

// Widen returns a member's access, extended by the history that was shared during their memberships. The intervals of the
// result are in ascending order and do not overlap.
func (v *Conv) Widen(a Access) Access {
	if len(v.Sharing) == 0 {
		return a
	}
	widened := make([]Interval, 0, len(a.Intervals))
	for _, membership := range a.Intervals {
		next := membership
		for _, p := range v.Sharing {
			if p.Contains(membership.From) || membership.Contains(p.From) {
				next.From = min(next.From, p.First)
			}
		}
		if i := slices.IndexFunc(widened, func(earlier Interval) bool { return earlier.To >= next.From }); i >= 0 {
			next.From, widened = min(next.From, widened[i].From), widened[:i]
		}
		widened = append(widened, next)
	}
	return Access{Role: a.Role, Intervals: widened}
}
