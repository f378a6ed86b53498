package bench

import (
	"context"
	"strings"
	"testing"
	"time"
)

func TestStepsTakeTurnsAndStopAtTheTimeLimit(t *testing.T) {
	var ran []string
	note := func(name string) func(*subject, context.Context) error {
		return func(s *subject, _ context.Context) error { ran = append(ran, name+s.res.Label); return nil }
	}
	all := steps[*subject]{
		{"prepare", 1, note("p")},
		{"omitted", 1, note("o")},
		{"twice", 2, note("t")},
		{"stuck", together, func(_ *subject, ctx context.Context) error { <-ctx.Done(); return ctx.Err() }},
		{"later", 1, note("l")},
	}
	o := StepOptions{Steps: []string{"later", "stuck", "twice"}, Wait: time.Millisecond}
	err := all.run(t.Context(), &Run{}, o, &subject{res: Result{Label: "1"}}, &subject{res: Result{Label: "2"}})
	if got, want := strings.Join(ran, " "), "p1 p2 t1 t2 t1 t2"; got != want {
		t.Errorf("the turns were %q, want %q", got, want)
	}
	if err == nil || !strings.HasPrefix(err.Error(), "stuck: not finished after 1ms: increase --wait") {
		t.Errorf("run = %v, want the time limit of the step stuck", err)
	}
}
