package bench

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
)

// Text writes results for people, a few lines each. It explains each term below the first result that uses it.
type Text struct {
	w         io.Writer
	explained map[string]bool
}

// NewText writes to w.
func NewText(w io.Writer) *Text { return &Text{w: w, explained: make(map[string]bool)} }

// Add writes one result.
func (t *Text) Add(r Result) error {
	var b strings.Builder
	fmt.Fprintf(&b, "%s, %s", r.Workload, r.Label)
	if r.Seconds > 0 {
		fmt.Fprintf(&b, ": %.0f/s over %.1f s", r.Rate, r.Seconds)
	}
	u := r.Resources
	if u.NodeCPUPerOpUS > 0 {
		fmt.Fprintf(&b, "; per operation %.1f us CPU of nodes", u.NodeCPUPerOpUS)
	}
	if u.NodeCPUPerOpUS > 0 && r.Workload != "turns" { // its clusters share the load generator and the disk
		fmt.Fprintf(&b, ", %.1f of load", u.LoadCPUPerOpUS)
	}
	if u.NodeCPUPerOpUS > 0 && u.DiskBytesPerOp > 0 { // 0 means that the device is unknown
		fmt.Fprintf(&b, ", %.0f B to disk", u.DiskBytesPerOp)
	}
	if u.StolenShare >= 0.005 {
		fmt.Fprintf(&b, "; the host took %.0f %% of the processors", 100*u.StolenShare)
	}
	b.WriteByte('\n')
	for _, name := range slices.Sorted(maps.Keys(r.Latency)) {
		l := r.Latency[name]
		if l.Count == 0 {
			continue
		}
		fmt.Fprintf(&b, "  %-10s p50 %.2f  p90 %.2f  p99 %.2f  p99.9 %.2f  max %.2f ms  (%d)\n", name, l.P50, l.P90, l.P99, l.P999, l.Max, l.Count)
	}
	for _, name := range slices.Sorted(maps.Keys(r.Values)) {
		fmt.Fprintf(&b, "  %s %.6g\n", name, r.Values[name])
	}
	for _, code := range slices.Sorted(maps.Keys(r.Errors)) {
		fmt.Fprintf(&b, "  ERRORS %s %d\n", code, r.Errors[code])
	}
	t.explain(&b, &r)
	_, err := io.WriteString(t.w, b.String())
	return err
}

// explain writes the meanings of the result's terms that earlier results did not have.
func (t *Text) explain(b *strings.Builder, r *Result) {
	write := func(name, meaning string) {
		if meaning != "" && !t.explained[name] {
			t.explained[name] = true
			fmt.Fprintf(b, "  # %s: %s\n", name, meaning)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(r.Latency)) {
		if r.Latency[name].Count > 0 {
			write("p50, p99", "50% or 99% of the samples took at most this long. The number of samples is in parentheses.")
			write(name, Explain(r.Workload, name).Meaning)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(r.Values)) {
		write(name, Explain(r.Workload, name).Meaning)
	}
}
