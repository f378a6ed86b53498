package costs

import (
	"fmt"
	"io"
	"math"
	"strconv"
	"strings"
	"text/tabwriter"
)

// printTable prints a column for each cluster size, and the ratio of the last two. The control appears in the column of its clusters' size.
func printTable(out io.Writer, results []Result) error {
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', tabwriter.AlignRight)
	last := len(results) - 1
	label := func(subject, unit string) { fmt.Fprintf(table, "%-21s %-16s\t", subject, unit) }
	label("", "")
	for _, r := range results {
		fmt.Fprintf(table, "%d nodes\t", r.Nodes)
	}
	if last > 0 {
		fmt.Fprintf(table, "%d / %d\t", results[last].Nodes, results[last-1].Nodes)
	}
	fmt.Fprintln(table)
	row := func(subject, unit string, value func(Result) float64) {
		label(subject, unit)
		for _, r := range results {
			fmt.Fprintf(table, "%s\t", number(value(r)))
		}
		if last > 0 {
			fmt.Fprintf(table, "%s\t", ratio(value(results[last]), value(results[last-1])))
		}
		fmt.Fprintln(table)
	}
	rows := func(subject string, cost func(Result) Cost) {
		row(subject, "peer requests", func(r Result) float64 { return cost(r).Requests })
		row("", "peer bytes", func(r Result) float64 { return cost(r).Bytes })
		row("", "rows read", func(r Result) float64 { return cost(r).Rows })
	}
	row("cluster", "Raft groups", func(r Result) float64 { return float64(r.Groups) })
	row("", "connected users", func(r Result) float64 { return float64(r.Users) })
	for _, op := range operations() {
		rows(op.name, func(r Result) Cost { return r.Operations[op.name] })
	}
	rows("idle node, per second", func(r Result) Cost { return r.Idle })
	row("", "CPU µs", func(r Result) float64 { return r.IdleCPU * 1e6 })
	row("busy node, per second", "CPU µs", func(r Result) float64 { return r.BusyCPU * 1e6 })
	row("node at rest", "heap KiB", func(r Result) float64 { return r.HeapPerNode / 1024 })
	row("", "stack KiB", func(r Result) float64 { return r.StacksPerNode / 1024 })
	row("node after operations", "heap KiB", func(r Result) float64 { return r.BusyHeapPerNode / 1024 })
	row("", "stack KiB", func(r Result) float64 { return r.BusyStacksPerNode / 1024 })
	row("connected user", "heap KiB", func(r Result) float64 { return r.HeapPerUser / 1024 })
	if r := results[last]; r.ControlBusyCPU > 0 {
		control := func(subject string, own, control float64) {
			label(subject, "CPU µs")
			fmt.Fprintf(table, "%s%s\t%s\t%.2f\t\n", strings.Repeat("\t", last-1), number(control*1e6), number(own*1e6), own/control)
		}
		control("idle node, control", r.IdleCPU, r.ControlIdleCPU)
		control("busy node, control", r.BusyCPU, r.ControlBusyCPU)
	}
	return table.Flush()
}

// number rounds to one decimal below 100, and to a whole number above.
func number(n float64) string {
	if math.Abs(n) >= 100 {
		n = math.Round(n)
	}
	return strconv.FormatFloat(math.Round(n*10)/10+0, 'f', -1, 64) // adding 0 removes the sign of -0
}

// ratio omits the quotient of figures that are mostly noise.
func ratio(a, b float64) string {
	if min(a, b) < 0.1 {
		return "-"
	}
	return fmt.Sprintf("%.2f", a/b)
}
