package report

import (
	"fmt"
	"slices"

	"gonum.org/v1/plot/plotter"

	"github.com/chatnode/chatnode/bench"
	"github.com/chatnode/chatnode/bench/everyday"
)

// everydayCurves plots the delivery time of each system over the message rate, with one figure for each cluster size.
func everydayCurves(now, baseline *run) (all []*figure, _ error) {
	var sizes []float64
	for _, r := range now.results {
		if r.Workload == everyday.Name {
			nodes, _ := number(r, "nodes")
			sizes = appendNew(sizes, nodes)
		}
	}
	slices.Sort(sizes)
	for _, nodes := range sizes {
		curves := everydayCurvesOf(now, nodes)
		if baseline != nil {
			curves = append(curves, everydayCurvesOf(baseline, nodes)...)
		}
		f := newFigure(fmt.Sprint("everyday-", nodes), "Everyday work on "+count(nodes, "node"), "Messages per second", "Delivery at p99")
		f.note = "Each point is the median of its measurements. A run ends with the first rate that exceeds its limit."
		figs, err := drawCurves(f, curves, duration)
		if err != nil {
			return nil, err
		}
		all = append(all, figs...)
	}
	return all, nil
}

func everydayCurvesOf(r *run, nodes float64) []curve {
	results := slices.DeleteFunc(slices.Clone(r.results), func(res *bench.Result) bool {
		n, _ := number(res, "nodes")
		return res.Workload != everyday.Name || n != nodes
	})
	withoutRate := func(res *bench.Result) map[string]string {
		all := settings(res)
		delete(all, "rate")
		return all
	}
	return medianCurves(results, r.baseline, "", withoutRate, func(res *bench.Result) plotter.XY {
		rate, _ := number(res, "rate")
		return plotter.XY{X: rate, Y: res.Latency["delivery"].P99}
	})
}
