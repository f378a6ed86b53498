package report

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/chatnode/chatnode/bench"
	"github.com/chatnode/chatnode/bench/everyday"
)

// bySystem gives the rates of each work that more than one system was given: work →
// system → rates. The same work of two comparisons, such as of one log and of
// eight, is two.
func bySystem(results []*bench.Result) map[string]map[string][]float64 {
	title := func(r *bench.Result) string {
		if strings.HasPrefix(r.Label, r.Workload) {
			return r.Label
		}
		return r.Workload + " " + r.Label
	}
	comparisons := make(map[string]map[string]bool) // title → what was compared
	for _, r := range results {
		t := title(r)
		if comparisons[t] == nil {
			comparisons[t] = make(map[string]bool)
		}
		comparisons[t][settings(r)["compared"]] = true
	}
	rates := make(map[string]map[string][]float64)
	for _, r := range results {
		work := title(r)
		if text := settings(r)["compared"]; len(comparisons[work]) > 1 && text != "" {
			work += ", " + text
		}
		if r.Rate <= 0 || r.Workload == everyday.Name { // the rates of that workload are given
			continue
		}
		if rates[work] == nil {
			rates[work] = make(map[string][]float64)
		}
		rates[work][r.System] = append(rates[work][r.System], r.Rate)
	}
	maps.DeleteFunc(rates, func(_ string, by map[string][]float64) bool { return len(by) < 2 })
	return rates
}

// systemBars compares the systems of the current run, if it has more than one.
func systemBars(now, _ *run) ([]*figure, error) {
	rates := bySystem(now.results)
	if len(rates) == 0 {
		return nil, nil
	}
	works := slices.SortedFunc(maps.Keys(rates), func(a, b string) int { // so that 64 precedes 1024
		return cmp.Or(cmp.Compare(len(a), len(b)), cmp.Compare(a, b))
	})
	var systems []string
	for _, work := range works {
		systems = appendNew(systems, slices.Sorted(maps.Keys(rates[work]))...)
	}
	f := newFigure("comparison", "Comparison of systems", "Operations per second", "")
	f.note = "Each bar is the median of its measurements."
	const thickness = vg.Length(12)
	for i, system := range systems {
		values := make(plotter.Values, len(works)) // from the bottom row up
		var ends plotter.XYLabels
		for row, work := range works {
			rate := bench.Median(rates[work][system])
			values[len(works)-1-row] = rate
			ends.XYs, ends.Labels = append(ends.XYs, plotter.XY{X: rate, Y: -float64(row)}), append(ends.Labels, measured(rate, short).Text)
		}
		bars, err := plotter.NewBarChart(values, thickness)
		if err != nil {
			return nil, err
		}
		bars.Horizontal, bars.XMin, bars.Color, bars.LineStyle.Width = true, float64(1-len(works)), palette[i%len(palette)], 0
		bars.Offset = thickness * vg.Length(float64(len(systems)-1)/2-float64(i))
		labels, err := plotter.NewLabels(ends)
		if err != nil {
			return nil, err
		}
		labels.Offset = vg.Point{X: margin / 2, Y: bars.Offset}
		for k := range labels.TextStyle {
			labels.TextStyle[k].Font, labels.TextStyle[k].YAlign = textStyle(9).Font, draw.YCenter
		}
		f.plot.Add(bars, labels)
		f.legend = append(f.legend, legendEntry{system, bars})
	}
	linearAxis(&f.plot.X, short)
	f.rowAxis(works, vg.Length(len(systems)+1)*thickness)
	return []*figure{f}, nil
}
