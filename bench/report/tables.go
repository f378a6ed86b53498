package report

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/bench"
)

type table struct {
	Title, Note string
	Head        []cell
	Rows        [][]cell
}

// cell is a text with a class of the page's style sheet.
type cell struct{ Text, Class string }

// measured returns the cell for a quantity that cannot really be 0. Results have a 0 where it was not measured.
func measured(v float64, format func(float64) string) cell {
	if v <= 0 {
		return cell{notMeasured, "absent"}
	}
	return cell{format(v), "number"}
}

// head returns the headings of a table whose first columns have text, and the others numbers.
func head(textColumns int, titles ...string) []cell {
	cells := make([]cell, len(titles))
	for i, title := range titles {
		cells[i].Text = title
		if i >= textColumns {
			cells[i].Class = "number"
		}
	}
	return cells
}

// tables lists everything that the results contain. Unlike the rest of the page, it keeps repetitions apart.
func tables(now, baseline *run) []table {
	times := table{
		Title: "Times", Head: head(2, "Measurement", "What was timed", "Samples", "Median", "p90", "p99", "p99.9", "Longest"),
		Note: "A dash means that there are too few samples for the percentile.",
	}
	costs := table{
		Title: "Load and its cost",
		Head:  head(1, "Measurement", "Operations per second", "CPU time of the nodes", "CPU time of the load generator", "Written to disk"),
		Note:  "The costs are per operation, such as one message, and are summed over all nodes. The bytes include what other programs wrote to that disk.",
	}
	others := table{
		Title: "Other values", Head: head(2, "Measurement", "Values"),
		Note: "For values that are not among the terms below, see the workload's help, such as chatbench mixed --help.",
	}
	for _, p := range paired(now, baseline) {
		for i, r := range p.repetitions {
			title := p.title()
			if len(p.repetitions) > 1 {
				title += fmt.Sprintf(", repetition %d", i+1)
			}
			name := cell{Text: marked(title, p.baseline)}
			for _, kind := range latencyNames(r.Latency) {
				times.Rows = append(times.Rows, append([]cell{name, {Text: bench.Explain(r.Workload, kind).Title}}, latencyCells(r.Latency[kind])...))
			}
			if r.Rate > 0 {
				costs.Rows = append(costs.Rows, append([]cell{name}, costCells(r)...))
			}
			if values := valuesOf(r); values != "" {
				others.Rows = append(others.Rows, []cell{name, {Text: values}})
			}
		}
	}
	return slices.DeleteFunc([]table{times, costs, others}, func(t table) bool { return len(t.Rows) == 0 })
}

func latencyCells(l bench.Latency) []cell {
	dash := cell{"–", "absent"}
	if l.Count == 0 {
		return []cell{{"none", "absent"}, dash, dash, dash, dash, dash}
	}
	percentile := func(percent, ms float64) cell {
		if !hasPercentile(l, percent) {
			return dash
		}
		return measured(ms, duration)
	}
	return []cell{
		{short(float64(l.Count)), "number"}, measured(l.P50, duration),
		percentile(90, l.P90), percentile(99, l.P99), percentile(99.9, l.P999), measured(l.Max, duration),
	}
}

func costCells(r *bench.Result) []cell {
	micros := func(v float64) string { return short(v) + " µs" }
	bytes := func(v float64) string { return count(v, "byte") }
	used := r.Resources
	return []cell{measured(r.Rate, short), measured(used.NodeCPUPerOpUS, micros), measured(used.LoadCPUPerOpUS, micros), measured(used.DiskBytesPerOp, bytes)}
}

func valuesOf(r *bench.Result) string {
	var parts []string
	for _, name := range slices.Sorted(maps.Keys(r.Values)) {
		if term := bench.Explain(r.Workload, name); term.Meaning != "" {
			parts = append(parts, term.Title+": "+short(r.Values[name]))
		} else { // the help uses this name
			parts = append(parts, name+": "+short(r.Values[name]))
		}
	}
	if len(r.Latency) > 0 {
		parts = append(parts, "Failed requests: "+cmp.Or(failures(r), "none"))
	}
	return strings.Join(parts, " · ")
}
