package report

import (
	"html"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/bench"
)

func latency(ms ...float64) bench.Latency {
	h := bench.NewHistogram()
	for _, v := range ms {
		h.Record(time.Duration(v * float64(time.Millisecond)))
	}
	return h.Latency()
}

func failover(fault string, pauses ...float64) bench.Result {
	return bench.Result{
		System: "chatnode", Workload: "failover", Label: fault, Config: map[string]any{"fault": fault}, Rate: 200,
		Latency: map[string]bench.Latency{"worst_gap": latency(pauses...), "gap": latency(pauses...)},
	}
}

// steady returns a latency result in which all 100 messages took the same time.
func steady(ms float64, change func(*bench.Result)) bench.Result {
	l := latency(slices.Repeat([]float64{ms}, 100)...)
	r := bench.Result{
		System: "chatnode", Workload: "latency", Label: "2000/s", Config: map[string]any{"rate": 2000.0, "payload_bytes": 256}, Rate: 2000, Seconds: 30,
		Latency: map[string]bench.Latency{"ack": l, "end_to_end": l}, Values: map[string]float64{"scheduled": 100},
	}
	if change != nil {
		change(&r)
	}
	return r
}

var markup = regexp.MustCompile(`(?s)<style>.*</style>|<svg.*?</svg>|<[^>]*>`)

// visibleText returns the words of a page without its plots, separated by single spaces.
func visibleText(t *testing.T, r Report) string {
	t.Helper()
	var page strings.Builder
	if err := r.Write(&page); err != nil {
		t.Fatal(err)
	}
	return strings.Join(strings.Fields(html.UnescapeString(markup.ReplaceAllString(page.String(), " "))), " ")
}

// Each case is a result, and what its reader must be told.
func TestPageSays(t *testing.T) {
	peer := bench.Result{System: "etcd", Workload: "failover", Label: "failover", Latency: map[string]bench.Latency{"gap": {Count: 20, P50: 900, Max: 1500}}}
	for want, result := range map[string]bench.Result{
		"Latency, 2,000 messages per second Half of the messages reached their recipient within 2 ms, and 99% within 2 ms.": steady(2, nil),

		"When a leading node was frozen, writes typically paused for 1.1 s. The longest pause in 3 trials was 1.2 s.": failover("pause", 1000, 1100, 1200),
		"writes paused for 40 ms. That was a single trial.":                                                           failover("manual", 40),

		// What was not measured is not 0, and a percentile needs enough samples.
		"Failover, crash 200 not measured not measured not measured": failover("kill", 40),
		"Pause in writes 3 20 ms – – – 30 ms":                        failover("kill", 10, 20, 30),
		"Pause per conversation none – – – – –":                      failover("stop"),
		"Pause per conversation 20 900 ms not measured – – 1.5 s":    peer,
		"Machine not recorded":                                       peer,
		"scrub_bytes: 1,500":                                         {Workload: "scale", Values: map[string]float64{"scrub_bytes": 1500}},

		// Good times must not hide a bad run.
		"some requests failed, and are not included in the times: 7 busy.": steady(2, func(r *bench.Result) { r.Errors = map[string]int64{"busy": 7} }),
		"5 messages had not arrived":                                       steady(2, func(r *bench.Result) { r.Values["scheduled"] = 105 }),
		"did not keep up, and stored only 900 messages per second":         steady(2, func(r *bench.Result) { r.Rate = 900 }),
		"took 30% of its CPU time":                                         steady(2, func(r *bench.Result) { r.Resources.StolenShare = 0.3 }),
		"other programs took 60%":                                          steady(2, func(r *bench.Result) { r.Resources.OthersShare = 0.6 }),
		"the times include no disk":                                        steady(2, func(r *bench.Result) { r.Cluster.FileSystem = "tmpfs" }),
		"Its hardware and its other load are unknown":                      steady(2, func(r *bench.Result) { r.Cluster.Kind = bench.Existing }),
	} {
		if text := visibleText(t, Report{Results: []bench.Result{result}}); !strings.Contains(text, want) {
			t.Errorf("the page does not say %q:\n%s", want, text)
		}
	}
}

func TestPageOrder(t *testing.T) {
	result := steady(2, func(r *bench.Result) {
		r.Command, r.Machine.CPU, r.Warnings, r.Notes = "chatbench measure --spawn 5", "Xeon", []string{"Interrupted."}, []string{"No failover."}
	})
	rest := visibleText(t, Report{Results: []bench.Result{result}})
	parts := []string{"Interrupted.", "Half of the messages", "Xeon", "--spawn 5", "No failover.", "All results", "Plots", "Terms", "a recipient has it"}
	for _, part := range parts {
		var found bool
		if _, rest, found = strings.Cut(rest, part); !found {
			t.Fatalf("%q is missing, or out of order", part)
		}
	}
}

func TestComparison(t *testing.T) {
	rate := func(v float64) bench.Result {
		return result("chatnode", "throughput", "8 outstanding", v, map[string]any{"outstanding": 8}, time.Millisecond)
	}
	for want, runs := range map[string][2]bench.Result{ // the baseline comes first
		"Delivery, median 2 ms 1 ms 50% shorter":           {steady(2, nil), steady(1, nil)},
		"Delivery, p99 1 ms 2 ms 2.0 times as long":        {steady(1, nil), steady(2, nil)},
		"0 better, 2 worse, and 0 within 10%":              {steady(1, nil), steady(1.5, nil)},
		"1 ms 1.05 ms about the same":                      {steady(1, nil), steady(1.05, nil)},
		"Requests per second 100 150 50% more":             {rate(100), rate(150)},
		"1 better, 0 worse, and 2 within 10%":              {rate(100), rate(150)},
		"no measurement in common":                         {failover("kill", 40), steady(1, nil)},
		"crash Pause in writes, median 40 ms not measured": {failover("kill", 40), steady(1, nil)},

		"payload bytes 256 instead of 9.": {steady(1, func(r *bench.Result) { r.Config["payload_bytes"] = 9 }), steady(1, nil)},
		"setup: another machine.":         {steady(1, func(r *bench.Result) { r.Machine.Cores = 64 }), steady(1, nil)},
		"Baseline: Interrupted.":          {steady(1, func(r *bench.Result) { r.Warnings = []string{"Interrupted."} }), steady(1, nil)},
	} {
		if text := visibleText(t, Report{Baseline: runs[:1], Results: runs[1:]}); !strings.Contains(text, want) {
			t.Errorf("the page does not say %q:\n%s", want, text)
		}
	}
}

func TestEveryFaultHasWords(t *testing.T) {
	for name := range bench.FailoverFaults {
		if _, ok := faults[name]; !ok {
			t.Errorf("the fault %s has no words for the report", name)
		}
	}
}
