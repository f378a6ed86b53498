package rows

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
)

// This file has the rules of a call that depend only on its row, so that the state machine, the leader's job and a restore share them.

// Ongoing reports whether there is a call that has not ended.
func (v *ActiveCall) Ongoing() bool { return v.ID != 0 && v.EndedMS == 0 }

// Participants returns the number of taken seats.
func (v *ActiveCall) Participants() (count int) {
	for _, s := range v.Seats {
		if s.Taken() {
			count++
		}
	}
	return count
}

// Take gives a user a seat, which must be free or their own.
func (v *ActiveCall) Take(i int, s Seat) {
	v.Seats[i] = s
	v.Declined = slices.DeleteFunc(v.Declined, func(u chat.UserID) bool { return u == s.User })
	if v.Participants() == 1 {
		return
	}
	v.AloneMS = 0
	if v.AnsweredMS == 0 {
		v.AnsweredMS = s.AliveMS
	}
}

// Free frees a seat as of the given time. That ends a direct call, and any call whose last seat it was.
func (v *ActiveCall) Free(i int, atMS int64) {
	v.Decline(v.Seats[i].User)
	v.Seats[i] = Seat{}
	switch left := v.Participants(); {
	case left == 0 || IsDirect(v.Conv):
		v.End(atMS)
	case left == 1:
		v.AloneMS = atMS
	}
}

// Decline stops the ringing for a user, and reports whether that changed the row.
func (v *ActiveCall) Decline(user chat.UserID) bool {
	if v.RingUntilMS == 0 || len(v.Declined) == CallDeclinedMax || slices.Contains(v.Declined, user) {
		return false
	}
	v.Declined = append(v.Declined, user)
	return true
}

// End frees all seats. The row remains until the outcome has been recorded in the call's message.
func (v *ActiveCall) End(atMS int64) {
	v.Seats, v.EndedMS = [chat.CallSeatsMax]Seat{}, max(atMS, 1)
}

// LastAliveMS returns the latest time at which the call is known to have had a participant.
func (v *ActiveCall) LastAliveMS() int64 {
	last := v.StartedMS
	for _, s := range v.Seats {
		last = max(last, s.AliveMS)
	}
	return last
}

// Expire applies the time limits to an ongoing call, and reports whether that changed the row. A time in the future came from a wrong
// clock, and counts as expired, because the call would otherwise last until then.
func (v *ActiveCall) Expire(nowMS int64) (changed bool) {
	if !v.Ongoing() {
		return false
	}
	for i := range v.Seats {
		s := v.Seats[i]
		silent := nowMS-s.AliveMS >= chat.CallSilenceMax.Milliseconds() || fsm.Future(s.AliveMS, nowMS)
		if s.Taken() && silent {
			v.Free(i, min(s.AliveMS, nowMS))
			changed = true
		}
	}
	if !v.Ongoing() {
		return true
	}
	if deadline := v.deadline(); deadline <= nowMS || fsm.Future(v.StartedMS, nowMS) {
		v.End(min(deadline, nowMS))
		return true
	}
	return changed
}

// deadline returns the time at which the call ends unless somebody joins.
func (v *ActiveCall) deadline() int64 {
	deadline := v.StartedMS + chat.CallDurationMax.Milliseconds()
	if v.AloneMS != 0 {
		deadline = min(deadline, v.AloneMS+chat.CallAloneMax.Milliseconds())
	}
	if v.RingUntilMS != 0 && v.AnsweredMS == 0 {
		deadline = min(deadline, v.RingUntilMS)
	}
	return deadline
}
