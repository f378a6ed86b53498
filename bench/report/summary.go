package report

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/bench"
)

// finding is the result of one point in plain words.
type finding struct{ Subject, Text string }

// The page must begin with something that can be read in a minute, even if it has hundreds of results.
const (
	findingsMax = 12
	problemsMax = 8
)

// headlines are the latencies that can stand for a whole point, most telling first.
var headlines = []string{
	"worst_gap", "send_pause", "gap", "end_to_end", "delivery", "search", "first_screen", "commit_to_consumer", "resume", "ack", "read",
}

// headline returns the name of the point's most telling latency, or "" if it has none.
func (p *point) headline() string {
	for _, name := range slices.Concat(headlines, slices.Sorted(maps.Keys(p.merged))) {
		if _, ok := p.merged[name]; ok {
			return name
		}
	}
	return ""
}

// closedLoop reports whether each response started the next request, so that the rate is a result and not a setting.
func closedLoop(r *bench.Result) bool {
	_, ok := number(r, "outstanding")
	return ok && r.Rate > 0
}

func findings(r *run) (all []finding) {
	var workloads []string
	for _, p := range r.points {
		workloads = appendNew(workloads, p.Workload)
	}
	shown := make(map[string]int) // by workload, so that one with many points does not displace the others
	for _, p := range r.points {
		if len(r.points) <= findingsMax || shown[p.Workload] < max(2, findingsMax/len(workloads)) {
			shown[p.Workload]++
			all = append(all, finding{p.title(), p.sentences()})
		}
	}
	if more := len(r.points) - len(all); more > 0 {
		all = append(all, finding{count(float64(more), "more measurement"), "See the tables under “All results”."})
	}
	return all
}

func (p *point) sentences() string {
	name := p.headline()
	l := p.merged[name]
	var text string
	if closedLoop(p.Result) {
		text = fmt.Sprintf("The cluster completed %s per second. ", count(p.rate(), "request"))
	}
	switch {
	case name == "" && text == "":
		return "This measurement has no timings. See the tables under “All results”."
	case name == "":
		return strings.TrimSpace(text)
	case p.Workload == "failover" && l.Count == 1:
		return fmt.Sprintf("When %s, writes paused for %s. That was a single trial.", faultOf(p.Result).clause, duration(l.Max))
	case p.Workload == "failover":
		return fmt.Sprintf("When %s, writes typically paused for %s. The longest pause in %s was %s.",
			faultOf(p.Result).clause, duration(l.P50), count(float64(l.Count), "trial"), duration(l.Max))
	case name == "end_to_end" || name == "delivery":
		return text + "Half of the messages reached their recipient " + spread(l)
	case name == "ack":
		return text + "Half of the messages were acknowledged " + spread(l)
	}
	return text + fmt.Sprintf("“%s” completed in half of the cases %s", bench.Explain(p.Workload, name).Title, spread(l))
}

// spread completes a sentence about the faster half of the samples.
func spread(l bench.Latency) string {
	if !hasPercentile(l, 99) || l.P99 == 0 {
		return fmt.Sprintf("within %s. The slowest of %s took %s.", duration(l.P50), short(float64(l.Count)), duration(l.Max))
	}
	return fmt.Sprintf("within %s, and 99%% within %s.", duration(l.P50), duration(l.P99))
}

// hasPercentile reports whether there are enough samples for a percentile to be more than the maximum under another name.
func hasPercentile(l bench.Latency, percent float64) bool {
	return float64(l.Count)*(100-percent) >= 99.99 // one sample, apart from rounding
}

// warnings returns the reasons to distrust the figures of either run.
func warnings(now, baseline *run) (all []string) {
	for _, r := range []*run{now, baseline} {
		var stated, problems []string
		for _, p := range r.points {
			for _, res := range p.repetitions {
				stated = appendNew(stated, res.Warnings...)
				if res.Cluster.FileSystem == "tmpfs" {
					stated = appendNew(stated, "The nodes stored their data in memory (tmpfs), so the times include no disk. Use --dir to choose a disk.")
				}
				for _, problem := range problemsOf(res) {
					problems = appendNew(problems, p.title()+": "+problem)
				}
			}
		}
		if more := len(problems) - problemsMax; more > 0 {
			problems = append(problems[:problemsMax], fmt.Sprintf("Warnings of this kind that are not shown: %d.", more))
		}
		for _, text := range slices.Concat(stated, problems) {
			if r.baseline {
				text = "Baseline: " + text
			}
			all = append(all, text)
		}
	}
	return all
}

// problemsOf returns what a result's latencies hide, because they cover only the requests that succeeded.
func problemsOf(r *bench.Result) (problems []string) {
	if failed := failures(r); failed != "" {
		problems = append(problems, "some requests failed, and are not included in the times: "+failed+".")
	}
	missing := r.Values["deliveries_missing"]
	if scheduled := r.Values["scheduled"]; scheduled > 0 {
		missing = scheduled - float64(r.Latency["end_to_end"].Count)
		if asked, _ := number(r, "rate"); r.Rate < 0.9*asked && r.Seconds >= 5 { // in a shorter window, the last response weighs too much
			problems = append(problems, fmt.Sprintf("the cluster did not keep up, and stored only %s per second.", count(r.Rate, "message")))
		}
	}
	if missing > 0 {
		problems = append(problems, fmt.Sprintf("%s had not arrived when the measurement ended.", count(missing, "message")))
	}
	if r.Values["incomplete"] > 0 {
		problems = append(problems, "some pauses had not ended, and were longer than shown.")
	}
	if stolen := r.Resources.StolenShare; stolen >= 0.05 {
		problems = append(problems, fmt.Sprintf("the host of this virtual machine took %.0f%% of its CPU time.", 100*stolen))
	}
	if others := r.Resources.OthersShare; others >= 0.2 { // the kernel's own threads account for some of it
		problems = append(problems, fmt.Sprintf("other programs took %.0f%% of the machine's CPU time. Repeat the run while it is idle.", 100*others))
	}
	return problems
}

// failures lists a result's errors by code. It returns "" if there are none.
func failures(r *bench.Result) string {
	var parts []string
	for _, code := range slices.Sorted(maps.Keys(r.Errors)) {
		if n := r.Errors[code]; n > 0 {
			parts = append(parts, short(float64(n))+" "+code)
		}
	}
	return strings.Join(parts, ", ")
}

// terms explains the general words of the page, and the names that its results use.
func terms(now, baseline *run) []bench.Term {
	all := []bench.Term{
		{Title: "Median, p90, p99, p99.9", Meaning: "Percentiles: 50%, 90%, 99% or 99.9% of the samples took at most this long."},
		{Title: "Raft group, leading node", Meaning: "A cluster divides its conversations among Raft groups. In each group, one node leads " +
			"and orders the writes. Faults hit the node that leads the most groups."},
		{Title: "Failover", Meaning: "After a leader fails, the other nodes elect a new one. Writes to its conversations wait in the meantime."},
		{Title: "Load generator", Meaning: "chatbench, the program that acts as the clients and takes the times."},
	}
	for _, p := range paired(now, baseline) {
		if closedLoop(p.Result) {
			all = appendNew(all, bench.Term{Title: "In flight, outstanding", Meaning: "Sent but not answered yet. Each response starts the next request."})
		}
		for _, name := range slices.Concat(latencyNames(p.merged), slices.Sorted(maps.Keys(p.Values))) {
			if term := bench.Explain(p.Workload, name); term.Meaning != "" {
				all = appendNew(all, term)
			}
		}
	}
	return all
}

// latencyNames returns the names of latencies, with the headlines first.
func latencyNames(latencies map[string]bench.Latency) []string {
	names := slices.DeleteFunc(slices.Clone(headlines), func(name string) bool { _, ok := latencies[name]; return !ok })
	return appendNew(names, slices.Sorted(maps.Keys(latencies))...)
}
