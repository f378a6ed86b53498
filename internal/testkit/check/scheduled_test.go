package check_test

import (
	"testing"
	"time"

	"github.com/chatnode/chatnode/internal/testkit/check"
)

func TestScheduled(t *testing.T) {
	due := time.Unix(1000, 0)
	for name, tt := range map[string]struct {
		change func(*check.ScheduledRun, *check.Plan)
		want   check.Rule
	}{
		"sent":  {func(*check.ScheduledRun, *check.Plan) {}, ""},
		"twice": {func(r *check.ScheduledRun, _ *check.Plan) { r.Log = append(r.Log, r.Log[0]) }, check.ScheduledOnce},
		"lost":  {func(r *check.ScheduledRun, _ *check.Plan) { r.Log = nil }, check.ScheduledOnce},
		"stuck": {func(r *check.ScheduledRun, p *check.Plan) { r.Log, p.State = nil, "pending" }, check.ScheduledOnce},
		"not yet due": {func(r *check.ScheduledRun, p *check.Plan) {
			r.Log, p.State, r.End = nil, "pending", due.Add(-time.Hour)
		}, ""},
		"replaced":    {func(_ *check.ScheduledRun, p *check.Plan) { p.Due, p.Acked = append(p.Due, due), 2 }, check.ScheduledOnce},
		"failed":      {func(_ *check.ScheduledRun, p *check.Plan) { p.State = "failed" }, check.ScheduledOnce},
		"canceled":    {func(_ *check.ScheduledRun, p *check.Plan) { p.Canceled = true }, check.ScheduledCanceled},
		"early":       {func(r *check.ScheduledRun, _ *check.Plan) { r.Log[0].Time = due.Add(-time.Minute) }, check.ScheduledEarly},
		"wrong clock": {func(r *check.ScheduledRun, _ *check.Plan) { r.End = due.Add(-time.Hour) }, check.ScheduledEarly},
	} {
		run := check.ScheduledRun{
			Plans: []check.Plan{{ID: "a", Due: []time.Time{due}, Acked: 1, State: "sent", Seq: 2}},
			Log:   []check.PlanEntry{{ID: "a", Version: 1, Seq: 2, Time: due}}, End: due.Add(time.Minute),
		}
		tt.change(&run, &run.Plans[0])
		var rep check.Report
		check.Scheduled(&rep, run)
		if rep.OK() != (tt.want == "") || tt.want != "" && !rep.Has(tt.want) {
			t.Errorf("%s: got %v, want the rule %q", name, rep.Violations, tt.want)
		}
	}
}
