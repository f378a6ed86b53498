package report

import (
	"bytes"
	"fmt"
	"html"
	"html/template"
	"image/color"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/vgimg"
	"gonum.org/v1/plot/vg/vgsvg"
)

// figure is one plot with its texts.
type figure struct {
	name        string // of its files
	title, note string
	plot        *plot.Plot
	height      vg.Length // without the title and the legend
	legend      []legendEntry
}

// legendEntry is a row of the legend. The legend is below the plot, where long names cannot cover the data.
type legendEntry struct {
	name   string
	sample plot.Thumbnailer
}

const (
	width       = 20 * vg.Centimeter
	height      = 9 * vg.Centimeter
	margin      = vg.Length(8)
	sampleWidth = vg.Length(28)
)

func textStyle(size vg.Length) text.Style {
	return text.Style{Color: color.Black, Font: font.Font{Typeface: "Liberation", Variant: "Sans", Size: size}, Handler: plot.DefaultTextHandler}
}

func newFigure(name, title, xLabel, yLabel string) *figure {
	p := plot.New()
	p.X.Label.Text, p.Y.Label.Text = xLabel, yLabel
	for _, a := range []*plot.Axis{&p.X, &p.Y} {
		a.Label.TextStyle.Font, a.Tick.Label.Font, a.Label.Padding = textStyle(11).Font, textStyle(10).Font, 5
	}
	grid := plotter.NewGrid()
	grid.Vertical.Color, grid.Horizontal.Color = color.Gray{225}, color.Gray{225}
	p.Add(grid)
	return &figure{name: name, title: title, plot: p, height: height}
}

// palette has colors that people with color blindness can tell apart.
var palette = []color.Color{
	color.RGBA{0, 114, 178, 255}, color.RGBA{213, 94, 0, 255}, color.RGBA{0, 158, 115, 255},
	color.RGBA{204, 121, 167, 255}, color.RGBA{230, 159, 0, 255}, color.RGBA{60, 60, 60, 255},
}

// linesMax bounds the lines of one run in a plot: more than this nobody can tell apart.
const linesMax = 12

// lineStyle returns the style of line i. A line and its baseline have the same color.
func lineStyle(i int, baseline bool) draw.LineStyle {
	dashes := [][]vg.Length{nil, {1.5, 2}} // for the first and the second use of a color
	if baseline {
		dashes = [][]vg.Length{{6, 3}, {6, 2, 1.5, 2}}
	}
	return draw.LineStyle{Color: palette[i%len(palette)], Width: 1.5, Dashes: dashes[i/len(palette)%len(dashes)]}
}

// curve is one line of a plot.
type curve struct {
	name     string
	baseline bool
	points   plotter.XYs
}

// addCurves draws the curves of the first linesMax names, and says so in the note if there are more.
func (f *figure) addCurves(curves []curve, withDots bool) error {
	var names []string
	for _, c := range curves {
		names = appendNew(names, c.name)
		i := slices.Index(names, c.name)
		if i >= linesMax {
			continue
		}
		line, dots, err := plotter.NewLinePoints(c.points)
		if err != nil {
			return fmt.Errorf("cannot plot %s: %w", f.title, err)
		}
		line.LineStyle, dots.GlyphStyle = lineStyle(i, c.baseline), dotStyle(i, c.baseline)
		f.plot.Add(line)
		if withDots {
			f.plot.Add(dots)
		}
		f.legend = append(f.legend, legendEntry{marked(c.name, c.baseline), line})
	}
	if len(names) > linesMax {
		f.note += fmt.Sprintf(" The first %d of %d lines are shown; the tables have all.", linesMax, len(names))
	}
	return nil
}

func dotStyle(i int, baseline bool) draw.GlyphStyle {
	style := draw.GlyphStyle{Color: palette[i%len(palette)], Radius: 3, Shape: draw.CircleGlyph{}}
	if baseline {
		style.Shape = draw.RingGlyph{}
	}
	return style
}

// wrap breaks a text into at most three lines of a width. It shortens a longer text in the middle, because names differ at their ends.
func wrap(s string, style text.Style, width vg.Length) string {
	const rowsMax = 3
	var rows []string
	for rest := []rune(strings.Join(strings.Fields(s), " ")); len(rest) > 0; {
		if len(rows) == rowsMax-1 && style.Width(string(rest)) > width {
			from := len(rest) - 1
			for style.Width("…"+string(rest[from-1:])) <= width && from > 1 {
				from--
			}
			rows = append(rows, "…"+string(rest[from:]))
			break
		}
		end := 1
		for end < len(rest) && style.Width(string(rest[:end+1])) <= width {
			end++
		}
		row := string(rest[:end])
		if space := strings.LastIndexByte(row, ' '); space > 0 && end < len(rest) {
			row = row[:space+1]
		}
		rows, rest = append(rows, strings.TrimSpace(row)), rest[len([]rune(row)):]
	}
	return strings.Join(rows, "\n")
}

// render returns an image file with the title, the plot and the legend from top to bottom.
func (f *figure) render(newCanvas func(height vg.Length) vg.CanvasWriterTo, title string) (file []byte, err error) {
	if !drawable(&f.plot.X) || !drawable(&f.plot.Y) {
		return nil, fmt.Errorf("cannot plot %s: its numbers are out of range", f.title)
	}
	defer func() { // the plotter panics at other odd numbers, as a file may have that no measurement wrote
		if p := recover(); p != nil {
			err = fmt.Errorf("cannot plot %s: %v", f.title, p)
		}
	}()
	titleStyle, legendStyle := textStyle(13), textStyle(10)
	titleStyle.YAlign, legendStyle.YAlign = draw.YTop, draw.YTop
	above, below := margin, margin
	if title = wrap(title, titleStyle, width-2*margin); title != "" {
		above += titleStyle.Height(title) + margin
	}
	names := make([]string, len(f.legend))
	for i, entry := range f.legend {
		names[i] = wrap(entry.name, legendStyle, width-sampleWidth-3*margin)
		below += legendStyle.Height(names[i]) + margin/2
	}

	canvas := newCanvas(above + f.height + below)
	c := draw.New(canvas)
	c.SetColor(color.White)
	c.Fill(c.Path())
	c.FillText(titleStyle, vg.Point{X: margin, Y: c.Max.Y - margin}, title)
	drawPlot(*f.plot, draw.Crop(c, margin, -margin, below, -above))
	top := below - margin
	for i, entry := range f.legend {
		box := vg.Rectangle{Min: vg.Point{X: margin, Y: top - legendStyle.Font.Size}, Max: vg.Point{X: margin + sampleWidth, Y: top}}
		entry.sample.Thumbnail(&draw.Canvas{Canvas: c.Canvas, Rectangle: box})
		c.FillText(legendStyle, vg.Point{X: 2*margin + sampleWidth, Y: top}, names[i])
		top -= legendStyle.Height(names[i]) + margin/2
	}
	var b bytes.Buffer
	_, err = canvas.WriteTo(&b)
	return b.Bytes(), err
}

// drawPlot draws the axis labels itself. The plotter would make room for each at the arithmetic mean of its axis. On a logarithmic axis,
// that is near the end, so the plot would shrink.
func drawPlot(p plot.Plot, c draw.Canvas) {
	x, y := p.X.Label, p.Y.Label
	p.X.Label.Text, p.Y.Label.Text = "", ""
	inner := draw.Crop(c, y.TextStyle.Height(y.Text)+y.Padding, 0, x.TextStyle.Height(x.Text)+x.Padding, 0)
	p.Draw(inner)

	data := p.DataCanvas(inner)
	center := data.Center()
	c.FillText(x.TextStyle, vg.Point{X: center.X, Y: c.Min.Y}, x.Text)
	y.TextStyle.Rotation, y.TextStyle.YAlign = math.Pi/2, draw.YTop
	c.FillText(y.TextStyle, vg.Point{X: c.Min.X, Y: center.Y}, y.Text)
}

func (f *figure) svg(title string) ([]byte, error) {
	file, err := f.render(func(height vg.Length) vg.CanvasWriterTo { return vgsvg.NewWith(vgsvg.UseWH(width, height)) }, title)
	return svgText.ReplaceAllFunc(file, fixWidth), err
}

// svgText matches a text element of the plotter. Its groups are the position, the font size, the rest of the style, and the text.
var svgText = regexp.MustCompile(`<text ([^>]*?)\s+style="[^"]*font-size:([\d.]+)px([^"]*)">([^<]*)</text>`)

// fixWidth gives a text element the width for which the layout was made. Otherwise a viewer that lacks the font cuts off long texts.
func fixWidth(element []byte) []byte {
	m := svgText.FindStringSubmatch(string(element))
	size, _ := strconv.ParseFloat(m[2], 64) // the plotter has formatted it
	return fmt.Appendf(nil, `<text %s textLength="%.1f" lengthAdjust="spacingAndGlyphs" style="font:%spx Arial,Helvetica,sans-serif%s">%s</text>`,
		m[1], textStyle(vg.Length(size)).Width(html.UnescapeString(m[4])), m[2], m[3], m[4])
}

// inline returns the svg element for the page, which shows the title itself.
func (f *figure) inline() (template.HTML, error) {
	file, err := f.svg("")
	_, element, _ := strings.Cut(string(file), "<svg")
	return template.HTML("<svg" + element), err // the plotter escapes the texts that it writes
}

// save writes the plot as NAME.svg and NAME.png.
func (f *figure) save(dir string) error {
	svg, err := f.svg(f.title)
	if err != nil {
		return err
	}
	png, err := f.render(func(height vg.Length) vg.CanvasWriterTo {
		return vgimg.PngCanvas{Canvas: vgimg.NewWith(vgimg.UseWH(width, height), vgimg.UseDPI(150))}
	}, f.title)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	path := filepath.Join(dir, fileName(f.name))
	if err := os.WriteFile(path+".svg", svg, 0o644); err != nil {
		return err
	}
	return os.WriteFile(path+".png", png, 0o644)
}

// fileName makes a name safe for a file in a directory. Labels may be long, and may hold anything, such as the slash of 200/s.
func fileName(name string) string {
	const endsMax = 30 // characters; both ends together stay below the usual limit of 255 bytes
	safe := []rune(name)
	if len(safe) > 2*endsMax {
		safe = slices.Concat(safe[:endsMax], safe[len(safe)-endsMax:])
	}
	for i, r := range safe {
		if !strings.ContainsRune("._", r) && !unicode.IsLetter(r) && !unicode.IsDigit(r) {
			safe[i] = '-'
		}
	}
	return string(safe)
}
