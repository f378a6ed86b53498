package report

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/chatnode/chatnode/bench"
)

// comparison compares the main figures of a run with those of the baseline.
type comparison struct {
	Verdict string
	Table   table
}

// sameWithin is the factor up to which two figures count as the same. Repeated runs often differ by more.
const sameWithin = 1.1

// metric is one figure of a point.
type metric struct {
	name   string
	value  float64
	isRate bool // otherwise it is a time in milliseconds, and lower is better
}

// metrics returns the figures that the point's finding states.
func (p *point) metrics() (all []metric) {
	if closedLoop(p.Result) {
		all = append(all, metric{"Requests per second", p.rate(), true})
	}
	name := p.headline()
	if name == "" {
		return all
	}
	l, title := p.merged[name], bench.Explain(p.Workload, name).Title
	all = append(all, metric{title + ", median", l.P50, false})
	if p.Workload != "failover" && hasPercentile(l, 99) {
		return append(all, metric{title + ", p99", l.P99, false})
	}
	return append(all, metric{title + ", longest", l.Max, false})
}

func (m metric) cell() cell {
	if m.isRate {
		return measured(m.value, short)
	}
	return measured(m.value, duration)
}

// compare returns nil if there is no baseline.
func compare(now, baseline *run) *comparison {
	if len(baseline.points) == 0 {
		return nil
	}
	c := &comparison{Table: table{
		Head: []cell{{Text: "Measurement"}, {Text: "Figure"}, {"Baseline", "number"}, {"This run", "number"}, {"Change", "same"}},
		Note: "Two runs of the same setup can differ by more than 10%, especially at p99 and on a shared machine. Repeat both before you trust a change.",
	}}
	changes := make(map[string]int) // by class
	var unlike []string
	for _, p := range paired(now, baseline) {
		after, before := now.counterpart(p), baseline.counterpart(p)
		if p.baseline && after != nil {
			continue // its counterpart has made the rows
		}
		for _, m := range p.metrics() {
			old, current := before.metric(m), after.metric(m)
			change := changeOf(old, current)
			changes[change.Class]++
			c.Table.Rows = append(c.Table.Rows, []cell{{Text: p.title()}, {Text: m.name}, old.cell(), current.cell(), change})
		}
		if before != nil && after != nil {
			unlike = appendNew(unlike, unlikeSettings(before.Result, after.Result)...)
		}
	}
	c.Verdict = fmt.Sprintf("Figures compared with the baseline: %d better, %d worse, and %d within 10%%.", changes["better"], changes["worse"], changes["same"])
	if changes["better"]+changes["worse"]+changes["same"] == 0 {
		c.Verdict = "The two runs have no measurement in common, so there is nothing to compare."
	}
	if len(unlike) > 0 {
		c.Verdict += " The runs differ in their setup: " + strings.Join(unlike, "; ") + "."
	}
	return c
}

// metric returns the point's figure of the same name as like. Its value is 0 if the point is nil or has no such figure.
func (p *point) metric(like metric) metric {
	if p != nil {
		for _, m := range p.metrics() {
			if m.name == like.name {
				return m
			}
		}
	}
	return metric{}
}

func changeOf(before, after metric) cell {
	if before.value <= 0 || after.value <= 0 {
		return cell{}
	}
	ratio := after.value / before.value
	if ratio <= sameWithin && ratio >= 2-sameWithin {
		return cell{"about the same", "same"}
	}
	more, less, times := "longer", "shorter", "times as long"
	if after.isRate {
		more, less, times = "more", "fewer", "times as many"
	}
	change := cell{Class: "worse"}
	if (ratio > 1) == after.isRate {
		change.Class = "better"
	}
	switch {
	case ratio >= 2:
		change.Text = fmt.Sprintf("%.1f %s", ratio, times)
	case ratio > 1:
		change.Text = fmt.Sprintf("%.0f%% %s", 100*(ratio-1), more)
	default:
		change.Text = fmt.Sprintf("%.0f%% %s", min(99, 100*(1-ratio)), less)
	}
	return change
}

// unlikeSettings describes how the circumstances of two results of one measurement differ.
func unlikeSettings(before, after *bench.Result) (phrases []string) {
	if before.Machine != after.Machine {
		phrases = append(phrases, "another machine")
	}
	old, current := settings(before), settings(after)
	for _, name := range differences(old, current) {
		if name == "version" {
			phrases = append(phrases, "another version") // the table of the setup names both
			continue
		}
		title := strings.ReplaceAll(name, "_", " ")
		phrases = append(phrases, cmp.Or(current[name], "no "+title)+" instead of "+cmp.Or(strings.TrimPrefix(old[name], title+" "), "none"))
	}
	return phrases
}
