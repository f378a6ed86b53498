package report

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"gonum.org/v1/plot/plotter"

	"github.com/chatnode/chatnode/bench"
)

// figures returns the plots for which the runs have data, most telling first.
func figures(now, baseline *run) ([]*figure, error) {
	var all []*figure
	for _, build := range []func(now, baseline *run) ([]*figure, error){
		everydayCurves, systemBars, throughput, tradeoff, mainPercentiles, pauses, timelines, otherPercentiles,
	} {
		figs, err := build(now, baseline)
		if err != nil {
			return nil, err
		}
		all = append(all, figs...)
	}
	return all, nil
}

// pipelined reports whether the requests in flight shared connections.
func pipelined(r *bench.Result) bool {
	outstanding, _ := number(r, "outstanding")
	connections, _ := number(r, "connections")
	return connections > 0 && connections < outstanding
}

// lineSettings is like [settings], without those that vary along a line over the number of requests in flight.
func lineSettings(r *bench.Result, besidePipelined bool) map[string]string {
	all := settings(r)
	delete(all, "outstanding")
	delete(all, "connections")
	connections, _ := number(r, "connections")
	nodes, _ := number(r, "nodes")
	// A pipelined load has two connections per node, so its line also includes the points with fewer requests than that.
	if besidePipelined && !pipelined(r) && connections > 2*nodes {
		all["connections"] = "one connection per request"
	}
	return all
}

// closedLoopCurves calls [medianCurves] for the closed loops of a run.
func closedLoopCurves(r *run, suffix string, place func(*bench.Result) plotter.XY) []curve {
	closed := slices.DeleteFunc(slices.Clone(r.results), func(res *bench.Result) bool { return !closedLoop(res) })
	anyPipelined := slices.ContainsFunc(closed, pipelined)
	return medianCurves(closed, r.baseline, suffix, func(res *bench.Result) map[string]string { return lineSettings(res, anyPipelined) }, place)
}

// medianCurves returns one curve per system and settings. The function place returns a result's point, with a Y of 0 if it has none.
// Points with the same X become their median.
func medianCurves(
	results []*bench.Result, baseline bool, suffix string, settingsOf func(*bench.Result) map[string]string, place func(*bench.Result) plotter.XY,
) (curves []curve) {
	lines := make(map[string]map[float64][]float64) // by name, then by X
	for i, variant := range variants(results, func(res *bench.Result) string { return res.System }, settingsOf) {
		name, xy := results[i].System+variant+suffix, place(results[i])
		if xy.Y <= 0 {
			continue
		}
		if lines[name] == nil {
			lines[name] = make(map[float64][]float64)
		}
		lines[name][xy.X] = append(lines[name][xy.X], xy.Y)
	}
	for name, ys := range lines {
		c := curve{name: name, baseline: baseline}
		for _, x := range slices.Sorted(maps.Keys(ys)) {
			c.points = append(c.points, plotter.XY{X: x, Y: bench.Median(ys[x])})
		}
		curves = append(curves, c)
	}
	return curves
}

// drawCurves finishes a figure with the curves, sorted by name. It returns no figure if there are none.
func drawCurves(f *figure, curves []curve, yLabel func(float64) string) ([]*figure, error) {
	if len(curves) == 0 {
		return nil, nil
	}
	slices.SortStableFunc(curves, func(a, b curve) int { return cmp.Compare(a.name, b.name) })
	if err := f.addCurves(curves, true); err != nil {
		return nil, err
	}
	fittingAxis(&f.plot.X, short)
	fittingAxis(&f.plot.Y, yLabel)
	return []*figure{f}, nil
}

func throughput(now, baseline *run) ([]*figure, error) {
	place := func(r *bench.Result) plotter.XY {
		outstanding, _ := number(r, "outstanding")
		return plotter.XY{X: outstanding, Y: r.Rate}
	}
	f := newFigure("throughput", "Throughput", "Requests in flight", "Requests per second")
	f.note = "Each response starts the next request. Higher is better."
	return drawCurves(f, slices.Concat(closedLoopCurves(now, "", place), closedLoopCurves(baseline, "", place)), short)
}

func tradeoff(now, baseline *run) ([]*figure, error) {
	median := func(r *bench.Result) plotter.XY { return plotter.XY{X: r.Rate, Y: r.Latency["ack"].P50} }
	p99 := func(r *bench.Result) plotter.XY { return plotter.XY{X: r.Rate, Y: r.Latency["ack"].P99} }
	var curves []curve
	for _, r := range []*run{now, baseline} {
		curves = slices.Concat(curves, closedLoopCurves(r, ", median", median), closedLoopCurves(r, ", p99", p99))
	}
	f := newFigure("tradeoff", "Latency by throughput", "Requests per second", "Acknowledgement")
	f.note = "The same measurements show how much longer a message waits under more load. Lower is better."
	return drawCurves(f, curves, duration)
}

func mainPercentiles(now, baseline *run) ([]*figure, error) {
	return percentiles(now, baseline, func(p *point, name string) bool { return p.Workload != "failover" && slices.Contains(headlines, name) })
}

// otherPercentiles omits the latencies with one sample per fault, which [pauses] shows.
func otherPercentiles(now, baseline *run) ([]*figure, error) {
	return percentiles(now, baseline, func(p *point, name string) bool {
		if p.Workload == "failover" {
			return !slices.Contains(pauseNames, name)
		}
		return !slices.Contains(headlines, name)
	})
}

// percentiles returns a figure for each workload and wanted latency, with a curve for each point.
func percentiles(now, baseline *run, wanted func(p *point, name string) bool) ([]*figure, error) {
	type subject struct{ workload, latency string }
	var subjects []subject
	curves := make(map[subject][]curve)
	for _, p := range paired(now, baseline) {
		for _, name := range latencyNames(p.merged) {
			l := p.merged[name]
			if !wanted(p, name) || l.HDR == "" || l.Count < 2 {
				continue
			}
			h, err := l.Histogram()
			if err != nil {
				return nil, err
			}
			s := subject{p.Workload, name}
			subjects, curves[s] = appendNew(subjects, s), append(curves[s], curve{p.name, p.baseline, percentilePoints(h)})
		}
	}
	var all []*figure
	for _, s := range subjects {
		term := bench.Explain(s.workload, s.latency)
		title := fmt.Sprintf("%s: %s", capitalize(s.workload), strings.ToLower(term.Title))
		f := newFigure("percentiles-"+s.workload+"-"+strings.ReplaceAll(s.latency, "_", "-"), title, "Share of the samples that took at most this long", "Time")
		f.note = strings.TrimSpace(term.Meaning + " The slowest samples are on the right. Lower is better.")
		if err := f.addCurves(curves[s], false); err != nil {
			return nil, err
		}
		percentileAxis(&f.plot.X)
		fittingAxis(&f.plot.Y, duration)
		all = append(all, f)
	}
	return all, nil
}

// percentilePoints returns the points for a [percentileAxis], up to the slowest sample.
func percentilePoints(h *bench.Histogram) (points plotter.XYs) {
	samples := float64(h.Count())
	for x := 1.0; x < samples; x *= 1.1 {
		points = append(points, plotter.XY{X: x, Y: milliseconds(h, max(100-100/x, 100/samples))})
	}
	return append(points, plotter.XY{X: samples, Y: milliseconds(h, 100)})
}

func milliseconds(h *bench.Histogram, percentile float64) float64 {
	return float64(h.At(percentile).Microseconds()) / 1000
}
