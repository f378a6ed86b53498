package report

import (
	"math"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
)

// No measurement has numbers outside of this range, apart from 0.
const (
	axisLeast = 1e-9
	axisMost  = 1e15
)

func drawable(a *plot.Axis) bool { return a.Min >= -axisMost && a.Max <= axisMost }

// roundNumber returns the i-th number of the series 1, 2, 5, 10, 20, …, which continues below 1 for a negative i.
func roundNumber(i int) float64 {
	decade := int(math.Floor(float64(i) / 3))
	return []float64{1, 2, 5}[i-3*decade] * math.Pow10(decade)
}

// roundUp returns the index of the least round number that is at least v.
func roundUp(v float64) int {
	i := 3 * int(math.Floor(math.Log10(v)))
	for roundNumber(i) < v {
		i++
	}
	return i
}

// linearAxis extends an axis from 0 to a round number, and labels it. The data must have been added.
func linearAxis(a *plot.Axis, label func(float64) string) {
	if !drawable(a) {
		return // rendering reports it
	}
	const stepsMax = 8
	most := a.Max
	if most < axisLeast {
		most = 1
	}
	step := roundNumber(roundUp(most / stepsMax))
	ticks := plot.ConstantTicks{{Value: 0, Label: "0"}}
	for i := 1.0; ticks[len(ticks)-1].Value < most; i++ {
		ticks = append(ticks, plot.Tick{Value: i * step, Label: label(i * step)})
	}
	a.Min, a.Max, a.Tick.Marker = 0, ticks[len(ticks)-1].Value, ticks
}

// fittingAxis is like [linearAxis], but makes the axis logarithmic if the data spans more than a factor of ten.
func fittingAxis(a *plot.Axis, label func(float64) string) {
	if !drawable(a) || a.Min < axisLeast || a.Max <= 10*a.Min {
		linearAxis(a, label)
		return
	}
	first, last := roundUp(a.Min), roundUp(a.Max)
	if roundNumber(first) > a.Min {
		first--
	}
	const labelsMax = 13
	var ticks plot.ConstantTicks
	for i := first; i <= last; i++ {
		tick := plot.Tick{Value: roundNumber(i)}
		if powerOfTen := i%3 == 0; powerOfTen || last-first < labelsMax {
			tick.Label = label(tick.Value)
		}
		ticks = append(ticks, tick)
	}
	a.Min, a.Max, a.Scale, a.Tick.Marker = roundNumber(first), roundNumber(last), plot.LogScale{}, ticks
	a.Label.Text += " (logarithmic)"
}

// percentileAxis labels an axis whose value for a share s of the samples is 1/(1-s).
func percentileAxis(a *plot.Axis) {
	all := plot.ConstantTicks{
		{Value: 1, Label: "0%"}, {Value: 2, Label: "50%"}, {Value: 10, Label: "90%"}, {Value: 100, Label: "99%"}, {Value: 1e3, Label: "99.9%"},
		{Value: 1e4, Label: "99.99%"}, {Value: 1e5, Label: "99.999%"}, {Value: 1e6, Label: "99.9999%"},
	}
	a.Min, a.Max = 1, max(2, a.Max)
	var ticks plot.ConstantTicks
	for _, tick := range all {
		if tick.Value <= a.Max {
			ticks = append(ticks, tick)
		}
	}
	a.Scale, a.Tick.Marker = plot.LogScale{}, ticks
}

// rowAxis gives the figure one row per name, of at least the given height. Row i is at -i on the vertical axis, so the first is at the top.
func (f *figure) rowAxis(names []string, rowHeight vg.Length) {
	y := &f.plot.Y
	var ticks plot.ConstantTicks
	for i, name := range names {
		label := wrap(name, y.Tick.Label, width/3)
		ticks = append(ticks, plot.Tick{Value: -float64(i), Label: label + " "})
		rowHeight = max(rowHeight, y.Tick.Label.Height(label)+margin)
	}
	y.Min, y.Max, y.Tick.Marker = 0.5-float64(len(names)), 0.5, ticks
	y.Width, y.Tick.Length = 0, 0
	f.height = vg.Length(len(names))*rowHeight + 1.5*vg.Centimeter // the rest is for the horizontal axis
}
