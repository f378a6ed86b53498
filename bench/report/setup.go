package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/bench"
)

const notRecorded = "not recorded"

// setup returns the table of what was measured, where and how. It has a column for each run.
func setup(now, baseline *run) table {
	t, runs := table{Head: []cell{{Text: "Setup"}, {Text: "This run"}}}, []*run{now}
	if len(baseline.results) > 0 {
		t.Head, runs = []cell{{Text: "Setup"}, {Text: "Baseline"}, {Text: "This run"}}, []*run{baseline, now}
	}
	add := func(title, class string, fact func(*bench.Result) string) {
		row := []cell{{Text: title}}
		for _, r := range runs {
			var lines []string
			for _, res := range r.results {
				lines = appendNew(lines, fact(res))
			}
			lines = slices.DeleteFunc(lines, func(line string) bool { return line == "" })
			row = append(row, cell{cmp.Or(strings.Join(lines, "\n"), notRecorded), class})
		}
		t.Rows = append(t.Rows, row)
	}
	add("Cluster", "", clusterOf)
	add("Machine", "", machineOf)
	add("Versions", "", versionsOf)
	add("Messages", "", func(r *bench.Result) string {
		if size, ok := number(r, "payload_bytes"); ok {
			return count(size, "byte") + " each"
		}
		return ""
	})
	dates := []cell{{Text: "Date"}}
	for _, r := range runs {
		dates = append(dates, cell{Text: dateOf(r)})
	}
	t.Rows = append(t.Rows, dates)
	add("Commands", "command", func(r *bench.Result) string { return r.Command })
	return t
}

func clusterOf(r *bench.Result) string {
	c, size := r.Cluster, ""
	if c.Nodes > 0 {
		size = fmt.Sprintf(" of %s and %s", count(float64(c.Nodes), "node"), count(float64(c.Groups), "Raft group"))
	}
	switch c.Kind {
	case bench.Temporary:
		return fmt.Sprintf("A temporary cluster%s. It shared the machine below with the load generator, so there was no network delay.", size)
	case bench.Existing:
		return fmt.Sprintf("An existing cluster%s. Its hardware and its other load are unknown. The machine below ran the load generator.", size)
	}
	if nodes, ok := number(r, "nodes"); ok {
		return count(nodes, "node")
	}
	return ""
}

func machineOf(r *bench.Result) string {
	m := r.Machine
	parts := []string{m.CPU}
	if m.Cores > 0 {
		parts = append(parts, count(float64(m.Cores), "core"))
	}
	if m.RAM > 0 {
		parts = append(parts, short(float64(m.RAM)/(1<<30))+" GiB of memory")
	}
	parts = append(parts, strings.TrimSpace(m.OS+" "+m.Kernel), m.Arch)
	if r.Cluster.FileSystem != "" {
		parts = append(parts, "data on "+r.Cluster.FileSystem)
	}
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), ", ")
}

func versionsOf(r *bench.Result) string {
	text := r.System + " " + cmp.Or(r.Versions.System, "of unknown version")
	if r.Versions.Load != "" {
		text += ", chatbench " + r.Versions.Load
	}
	if r.Versions.Go != "" {
		text += ", " + r.Versions.Go
	}
	return text
}

func dateOf(r *run) string {
	const layout = "2006-01-02 15:04 UTC"
	var times []string
	for _, res := range r.results {
		if !res.Time.IsZero() {
			times = append(times, res.Time.UTC().Format(layout))
		}
	}
	if len(times) == 0 {
		return notRecorded
	}
	return strings.Join(appendNew(nil, slices.Min(times), slices.Max(times)), " to ")
}
