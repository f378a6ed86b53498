package check

import (
	"slices"
	"time"
)

// The rules of K16.
const (
	Timestamp Rule = "timestamp"
	Expired   Rule = "expired"
	Token     Rule = "token"
)

// timestampSlack is how far a timestamp may be from the real time.
const timestampSlack = 5 * time.Second

// ClockRun is what [Clocks] needs to know in addition to the history.
type ClockRun struct {
	Start      time.Time // the real time at which the history's clock was 0
	Retained   []string  // conversations with a retention period, which is longer than the run
	Reader     string    // a user who may read all of their entries
	Rejections []Rejection

	// LateMax is how much later than the real time a timestamp may be, because of the exception in guarantee T1.
	LateMax time.Duration
}

// Rejection is a response with the code "unauthenticated" to a client whose token was valid.
type Rejection struct {
	At       time.Time
	Address  string
	Response string
}

// Clocks checks rule K16. It does not need the final logs, which may be unreadable after a violation.
func Clocks(rep *Report, h *History, run ClockRun) {
	for i := range h.Ops {
		op := &h.Ops[i]
		if op.Outcome != OK {
			continue
		}
		if op.Kind == Append && op.TimeMS != 0 {
			run.timestamp(rep, op, Seen{Seq: op.Seq, TimeMS: op.TimeMS}, op.Call)
		}
		for _, e := range op.Entries {
			run.timestamp(rep, op, e, 0)
		}
		due := op.User == run.Reader && op.From > 0 && op.From <= op.Head && slices.Contains(run.Retained, op.Conv)
		if due && (len(op.Entries) == 0 || op.Entries[0].Seq > op.From) {
			rep.add(Expired, op.Conv, "read %d did not find seq %d, whose retention period has not ended", op.ID, op.From)
		}
	}
	for _, r := range run.Rejections {
		rep.add(Token, r.Address, "a valid token was rejected %v into the run: %q", r.At.Sub(run.Start).Round(time.Millisecond), r.Response)
	}
}

// timestamp checks an entry that was appended between the time `after` and the return of op.
func (run ClockRun) timestamp(rep *Report, op *Op, e Seen, after int64) {
	at := time.UnixMilli(e.TimeMS).Sub(run.Start)
	if at < time.Duration(after)-timestampSlack || at > time.Duration(op.Return)+timestampSlack+run.LateMax {
		rep.add(Timestamp, op.Conv, "op %d (%s) returned at %s and shows seq %d with the time %s", op.ID, op.Kind,
			run.Start.Add(time.Duration(op.Return)).Format(time.RFC3339), e.Seq, time.UnixMilli(e.TimeMS).Format(time.RFC3339))
	}
}
