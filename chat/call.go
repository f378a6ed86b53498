package chat

import "time"

// Limits of calls. All replicas must enforce the same limits, so a limit can change only with a new feature level.
const (
	CallSeatsMax    = 12               // participants of a call, and members of a group conversation in which calls ring
	CallRingTime    = 45 * time.Second // how long a call rings
	CallSilenceMax  = 30 * time.Second // how long a participant keeps their seat without a media connection
	CallAloneMax    = 10 * time.Minute // how long a call continues with one participant
	CallDurationMax = 24 * time.Hour   // how long any call can last
)

// Call is the active call of a conversation, as its members see it in their conversation lists. Calls require the server feature "calls".
type Call struct {
	ID          Seq        // sequence number of the call's message
	Caller      UserID     // the user who started the call
	Video       bool       // the caller started it as a video call
	StartedMS   int64      // when it started, in Unix milliseconds
	RingUntilMS int64      // when it stops ringing; 0 if it does not ring
	AnsweredMS  int64      // when a second user first joined; 0 until then
	Epoch       uint64     // increases whenever a server becomes the host of the call's media
	Seats       []CallSeat // the participants, in ascending order of seat
	Declined    []UserID   // the users who have declined or left, for whom the call no longer rings
}

// CallSeat is a participant of a [Call].
type CallSeat struct {
	Seat int    // from 0 to [CallSeatsMax]-1
	User UserID // the user who has the seat
}

// CallOutcome describes how a call ended.
type CallOutcome string

// The outcomes of a call.
const (
	CallMissed   CallOutcome = "missed"   // nobody answered
	CallDeclined CallOutcome = "declined" // everybody who was rung declined
	CallEnded    CallOutcome = "ended"    // the call was answered
)

// CallSummary is the metadata of the message that records a call. Only the server sets it. When the call ends, the server edits the
// message once to add the outcome.
type CallSummary struct {
	Video      bool        `json:"video,omitempty"`       // it was started as a video call
	Outcome    CallOutcome `json:"outcome,omitempty"`     // empty while the call is active
	DurationMS int64       `json:"duration_ms,omitempty"` // the time from the first answer to the end
}

// CallSummary returns the current summary of the call that the message e records, or nil if e is another message or was deleted. note is
// the message's [Note], and may be nil.
func (e *Entry) CallSummary(note *Note) *CallSummary {
	if note != nil && note.Erased {
		return nil
	}
	if note != nil && note.Call != nil {
		return note.Call
	}
	return e.Structure().Call
}
