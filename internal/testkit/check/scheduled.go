package check

import "time"

// The rules of K17.
const (
	ScheduledOnce     Rule = "scheduled_once"     // a scheduled message is sent exactly once, in its latest version, and reported as sent
	ScheduledEarly    Rule = "scheduled_early"    // never before it is due
	ScheduledCanceled Rule = "scheduled_canceled" // and never after an acknowledged cancellation
)

// Plan is what a client did with one scheduled message.
type Plan struct {
	ID       string
	Due      []time.Time // of each version that was requested; the first one is version 1
	Acked    int         // the highest acknowledged version
	Cancels  bool        // a cancellation was requested
	Canceled bool        // and acknowledged

	// The item at the end of the run. State is empty if it does not exist.
	State string
	Seq   uint64
}

// PlanEntry is a scheduled message in the final log.
type PlanEntry struct {
	ID      string
	Version int
	Seq     uint64
	Time    time.Time
}

// ScheduledRun records a conversation in which a user who may always write schedules, postpones and cancels messages.
type ScheduledRun struct {
	Conv  string
	Plans []Plan
	Log   []PlanEntry
	End   time.Time // the real time after the log was read
}

// Scheduled checks rule K17.
func Scheduled(rep *Report, run ScheduledRun) {
	sent := make(map[string][]PlanEntry)
	for _, e := range run.Log {
		sent[e.ID] = append(sent[e.ID], e)
	}
	for _, p := range run.Plans {
		switch entries := sent[p.ID]; len(entries) {
		case 0:
			waits := p.State == "pending" && p.Due[len(p.Due)-1].After(run.End)
			if p.Acked > 0 && (p.State != "canceled" || !p.Cancels) && (!waits || p.Canceled) {
				rep.add(ScheduledOnce, run.Conv, "the message %s was never sent, and its state is %q", p.ID, p.State)
			}
		case 1:
			run.checkSent(rep, &p, entries[0])
		default:
			rep.add(ScheduledOnce, run.Conv, "the message %s was sent as seq %d and as seq %d", p.ID, entries[0].Seq, entries[1].Seq)
		}
	}
}

func (run ScheduledRun) checkSent(rep *Report, p *Plan, e PlanEntry) {
	rep.Scheduled++
	switch due := p.Due[e.Version-1]; {
	case p.Canceled:
		rep.add(ScheduledCanceled, run.Conv, "the message %s was canceled, but sent as seq %d", p.ID, e.Seq)
	case e.Time.Add(timestampSlack).Before(due) || run.End.Before(due): // the timestamp may come from the same wrong clock
		rep.add(ScheduledEarly, run.Conv, "seq %d has the time %s, but is due at %s", e.Seq, e.Time.Format(time.RFC3339), due.Format(time.RFC3339))
	case e.Version < p.Acked:
		rep.add(ScheduledOnce, run.Conv, "seq %d is version %d of the message %s, which version %d had replaced", e.Seq, e.Version, p.ID, p.Acked)
	case p.Acked > 0 && (p.State != "sent" || p.Seq != e.Seq):
		rep.add(ScheduledOnce, run.Conv, "the message %s is seq %d, but has the state %q and seq %d", p.ID, e.Seq, p.State, p.Seq)
	}
}
