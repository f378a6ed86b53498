package report

import (
	"fmt"
	"image/color"
	"math"
	"slices"

	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/chatnode/chatnode/bench"
)

// pauseNames are the latencies that have one sample per fault. There are too few of those for a curve.
var pauseNames = []string{"worst_gap", "send_pause", "receive_pause", "read_pause"}

// pauses returns a figure with a row for each kind of fault, and a dot for each trial.
func pauses(now, baseline *run) ([]*figure, error) {
	const dotsMax = 200
	f := newFigure("failover-pauses", "Failover: the pause in each trial", "Longest wait during the fault", "")
	f.note = "Each dot is one fault, and shows the longest wait in any conversation. Further left is better."
	var rows []string
	for _, p := range paired(now, baseline) {
		for _, name := range pauseNames {
			l := p.merged[name]
			if l.HDR == "" {
				continue
			}
			h, err := l.Histogram()
			if err != nil {
				return nil, err
			}
			trials := make(plotter.XYs, min(h.Count(), dotsMax))
			for i := range trials {
				apart := 0.15 * float64(i%3-1) // so that equal pauses do not hide each other
				trials[i] = plotter.XY{X: milliseconds(h, 100*float64(i+1)/float64(len(trials))), Y: apart - float64(len(rows))}
			}
			dots, err := plotter.NewScatter(trials)
			if err != nil {
				return nil, err
			}
			dots.GlyphStyle = dotStyle(0, p.baseline)
			f.plot.Add(dots)
			row := capitalize(p.name)
			if name != "worst_gap" {
				row += ": " + bench.Explain(p.Workload, name).Title
			}
			rows = append(rows, marked(row, p.baseline))
		}
	}
	if len(rows) == 0 {
		return nil, nil
	}
	linearAxis(&f.plot.X, duration)
	f.rowAxis(rows, 30)
	return []*figure{f}, nil
}

// timelines returns a figure for each result in which something was done to the cluster.
func timelines(now, baseline *run) (all []*figure, _ error) {
	for _, p := range paired(now, baseline) {
		for _, r := range p.repetitions {
			if len(r.Series) < 2 || len(r.Marks) == 0 {
				continue
			}
			name := fmt.Sprintf("timeline-%s-%d", r.Label, slices.Index(now.results, r)+1)
			if p.baseline {
				name = fmt.Sprintf("timeline-%s-baseline-%d", r.Label, slices.Index(baseline.results, r)+1)
			}
			f := newFigure(name, marked("Timeline: "+p.name, p.baseline), "Time since the start", "Messages per second")
			if err := f.addTimeline(r); err != nil {
				return nil, fmt.Errorf("cannot plot %s: %w", f.title, err)
			}
			all = append(all, f)
		}
	}
	return all, nil
}

func (f *figure) addTimeline(r *bench.Result) error {
	f.height = 6.5 * vg.Centimeter
	f.note = "A dip in the acknowledged messages means that some conversations were waiting. The dashed lines mark what happened to the nodes."
	var rates []float64
	for _, s := range r.Series {
		rates = append(rates, s.Rate)
	}
	// The waiting messages are acknowledged all at once. On the scale of that peak, the dip before it would be invisible.
	ceiling := slices.Max(rates)
	if usual := bench.Median(rates); usual > 0 && ceiling > 1.5*usual {
		ceiling = 1.5 * usual
		f.note += fmt.Sprintf(" The peaks, in which waiting messages catch up, are cut off at %s.", short(ceiling))
	}
	points := make(plotter.XYs, len(r.Series)-1) // the last step is incomplete, and would look like a stall
	for i, s := range r.Series[:len(points)] {
		points[i] = plotter.XY{X: s.At, Y: min(s.Rate, ceiling)}
	}
	line, err := plotter.NewLine(points)
	if err != nil {
		return err
	}
	line.Color, line.StepStyle = palette[0], plotter.PreStep
	f.plot.Add(line)
	f.plot.Y.Max *= 1.6 // room for the texts of the marks
	linearAxis(&f.plot.Y, short)
	for _, m := range r.Marks {
		f.plot.X.Max = max(f.plot.X.Max, m.At)
	}
	linearAxis(&f.plot.X, func(seconds float64) string { return short(seconds) + " s" })
	return f.addMarks(r.Marks)
}

// addMarks draws a vertical line for each mark, and the texts that have room. The axes must be final.
func (f *figure) addMarks(marks []bench.Mark) error {
	const (
		textsMax = 52 // side by side
		runesMax = 20
	)
	red := color.RGBA{170, 0, 0, 255}
	top := f.plot.Y.Max
	var texts plotter.XYLabels
	free := 0.0 // the earliest time at which the next text has room
	for _, m := range marks {
		line, err := plotter.NewLine(plotter.XYs{{X: m.At, Y: 0}, {X: m.At, Y: top}})
		if err != nil {
			return err
		}
		line.Color, line.Width, line.Dashes = red, 0.6, []vg.Length{3, 2}
		f.plot.Add(line)
		if m.At < free {
			continue
		}
		free = m.At + f.plot.X.Max/textsMax
		if runes := []rune(m.Text); len(runes) > runesMax {
			m.Text = string(runes[:runesMax-1]) + "…"
		}
		texts.XYs, texts.Labels = append(texts.XYs, plotter.XY{X: m.At, Y: top}), append(texts.Labels, m.Text)
	}
	labels, err := plotter.NewLabels(texts)
	if err != nil {
		return err
	}
	labels.Offset.X = -2.5
	for i := range labels.TextStyle {
		style := textStyle(8)
		style.Color, style.Rotation, style.XAlign = red, math.Pi/2, draw.XRight
		labels.TextStyle[i] = style
	}
	f.plot.Add(labels)
	return nil
}
