package report

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"gonum.org/v1/plot"

	"github.com/chatnode/chatnode/bench"
)

func result(system, workload, label string, rate float64, config map[string]any, took time.Duration) bench.Result {
	h := bench.NewHistogram()
	for range 100 {
		h.Record(took)
	}
	return bench.Result{System: system, Workload: workload, Label: label, Rate: rate, Config: config, Latency: map[string]bench.Latency{"ack": h.Latency()}}
}

func runOf(t *testing.T, baseline bool, results ...bench.Result) *run {
	t.Helper()
	r, err := newRun(results, baseline)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// TestLinesAreOfOneLoad: a curve over messages of 100 bytes and of 400 KB says
// nothing of either.
func TestLinesAreOfOneLoad(t *testing.T) {
	at := func(config map[string]any, took time.Duration) bench.Result {
		return result("chatnode", "throughput", "64 outstanding", 9, config, took)
	}
	results := []bench.Result{
		at(map[string]any{"payload_bytes": 100.0, "anywhere": false, "nodes": 3.0}, time.Millisecond),
		at(map[string]any{"payload_bytes": 400_000.0, "anywhere": false, "nodes": 3.0}, time.Second),
		at(map[string]any{"payload_bytes": 100.0, "anywhere": true, "nodes": 3.0}, 10*time.Millisecond),
		at(map[string]any{"payload_bytes": 100.0, "anywhere": false, "nodes": 3.0}, time.Millisecond),
	}
	results = append(results, results[0], results[0])
	results[4].Versions.System = "v2"
	results[5].Config = map[string]any{"payload_bytes": 100.0, "nodes": 3.0, "connections": 64.0}
	points := runOf(t, false, results...).points
	var names []string
	for _, p := range points {
		names = append(names, p.name)
	}
	want := []string{
		"64 outstanding, payload bytes 100", "64 outstanding, payload bytes 400000", "64 outstanding, anywhere, payload bytes 100",
		"64 outstanding, payload bytes 100, v2", "64 outstanding, connections 64, payload bytes 100",
	}
	if d := cmp.Diff(want, names); d != "" {
		t.Fatalf("lines (-want +got):\n%s", d)
	}
	if l := points[0].merged["ack"]; l.Count != 200 || l.Max > 2 {
		t.Errorf("the first line has %d answers up to %v ms", l.Count, l.Max)
	}
}

// Pipelined requests and separate connections are two lines, but the first points of a line do not become a third.
func TestThroughputLines(t *testing.T) {
	at := func(outstanding, connections int) bench.Result {
		return result("chatnode", "throughput", "x", 9, map[string]any{"outstanding": outstanding, "connections": connections, "nodes": 3}, time.Millisecond)
	}
	for want, results := range map[int][]bench.Result{1: {at(1, 1), at(64, 64)}, 2: {at(1, 1), at(64, 6), at(64, 64)}} {
		figs, err := throughput(runOf(t, false, results...), runOf(t, true))
		if err != nil || len(figs[0].legend) != want {
			t.Errorf("%v, %v; want %d lines", figs, err, want)
		}
	}
}

// TestBarsAreOfOneComparison: one log beside one is not the same work as a thousand
// conversations beside one, although both are called append at 64.
func TestBarsAreOfOneComparison(t *testing.T) {
	one := map[string]any{"compared": "1 conversation", "turn": 1.0}
	many := map[string]any{"compared": "1000 conversations", "turn": 1.0}
	got := bySystem(runOf(t, false,
		result("chatnode", "append", "append at 64", 9, one, time.Millisecond),
		result("etcd", "append", "append at 64", 3, one, time.Millisecond),
		result("chatnode", "append", "append at 64", 5, many, time.Millisecond),
		result("etcd", "append", "append at 64", 4, many, time.Millisecond),
		result("chatnode", "pages", "pages at 16", 7, one, time.Millisecond),
		result("etcd", "pages", "pages at 16", 6, one, time.Millisecond),
		result("chatnode", "throughput", "64 outstanding", 8, nil, time.Millisecond),
	).results)
	want := map[string]map[string][]float64{
		"append at 64, 1 conversation":     {"chatnode": {9}, "etcd": {3}},
		"append at 64, 1000 conversations": {"chatnode": {5}, "etcd": {4}},
		"pages at 16":                      {"chatnode": {7}, "etcd": {6}},
	}
	if d := cmp.Diff(want, got); d != "" {
		t.Errorf("works (-want +got):\n%s", d)
	}
}

// TestLinesLookDifferent: two lines of one colour cannot be told apart.
func TestEverydayHasOneLinePerSystemAndClient(t *testing.T) {
	var results []bench.Result
	for _, rate := range []float64{67, 500} {
		for _, line := range []struct {
			system string
			config map[string]any
		}{
			{"chatnode", map[string]any{"nodes": 3, "clients": "subscriptions"}},
			{"chatnode", map[string]any{"nodes": 3, "clients": "conversation list"}},
			{"ejabberd", map[string]any{"nodes": 3}},
			{"ejabberd", map[string]any{"nodes": 1}},
		} {
			line.config["rate"] = rate
			r := result(line.system, "everyday", "", rate, line.config, time.Millisecond)
			r.Latency = map[string]bench.Latency{"delivery": r.Latency["ack"]}
			results = append(results, r)
		}
	}
	now := runOf(t, false, results...)
	figs, err := everydayCurves(now, nil)
	if err != nil || len(figs) != 2 {
		t.Fatalf("got %d figures, %v, want one for each cluster size", len(figs), err)
	}
	if one, three := len(figs[0].legend), len(figs[1].legend); one != 1 || three != 3 {
		t.Errorf("%d lines for one node and %d for three, want 1 and 3", one, three)
	}
	if rates := bySystem(now.results); len(rates) > 0 {
		t.Errorf("the given rates are compared like measured ones: %v", rates)
	}
}

func TestLinesLookDifferent(t *testing.T) {
	seen := map[string]int{}
	for i := range 2 * linesMax {
		s := lineStyle(i/2, i%2 == 1)
		look := fmt.Sprint(s.Color, s.Dashes)
		if other, ok := seen[look]; ok {
			t.Errorf("lines %d and %d look alike", other, i)
		}
		seen[look] = i
	}
}

// TestLeftOutIsSaid: more lines than a plot shows are no secret.
func TestLeftOutIsSaid(t *testing.T) {
	var results []bench.Result
	for i := range linesMax + 5 {
		results = append(results, result("chatnode", "throughput", "x", 9, map[string]any{"outstanding": 1.0, "payload_bytes": float64(1 + i)}, time.Millisecond))
	}
	figs, err := figures(runOf(t, false, results...), runOf(t, true))
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range figs {
		if !strings.Contains(f.note, "The first 12 of ") {
			t.Errorf("%s: %q", f.title, f.note)
		}
	}
}

// Every kind of plot has numbers on its axes, whether its data is constant, within one power of ten, or spread over many.
func TestAxesHaveNumbers(t *testing.T) {
	for _, ms := range [][2]float64{{0.001, 0.001}, {1100, 1100}, {1100, 1150}, {120, 900}, {0.3, 4}, {0.05, 60_000}} {
		var results []bench.Result
		for i, system := range []string{"chatnode", "etcd"} {
			r := result(system, "throughput", "x", ms[i], map[string]any{"outstanding": 1 + 2*i}, 0)
			r.Latency["ack"] = latency(ms[:]...)
			results = append(results, r)
		}
		fault := failover("pause", ms[:]...)
		fault.Series, fault.Marks = []bench.Sample{{At: 0.1}, {At: ms[1], Rate: ms[0]}}, []bench.Mark{{At: 0.1, Text: "pause n1"}}
		figs, err := figures(runOf(t, false, append(results, fault)...), runOf(t, true))
		if err != nil || len(figs) != 7 {
			t.Fatalf("%v ms: %d figures, %v; want bars, throughput, tradeoff, pauses, a timeline and two of percentiles", ms, len(figs), err)
		}
		for _, f := range figs {
			for _, axis := range []*plot.Axis{&f.plot.X, &f.plot.Y} {
				var labels []string
				for _, tick := range axis.Tick.Marker.Ticks(axis.Min, axis.Max) {
					if tick.Label != "" && tick.Value >= axis.Min && tick.Value <= axis.Max {
						labels = appendNew(labels, tick.Label)
					}
				}
				if hasRows := axis.Label.Text == ""; !hasRows && (len(labels) < 2 || len(labels) > 13) {
					t.Errorf("%v ms, %s: the axis %q has the labels %q", ms, f.title, axis.Label.Text, labels)
				}
			}
		}
	}
}

// A text of any length fits its place, and keeps the end by which it differs from others.
func TestWrap(t *testing.T) {
	style := textStyle(10)
	for _, text := range []string{"short", strings.Repeat("many words ", 4) + "end", strings.Repeat("many words ", 90) + "end", strings.Repeat("é", 500) + "end"} {
		got := wrap(text, style, 100)
		if style.Width(got) > 100 || strings.Count(got, "\n") > 2 || got[len(got)-3:] != text[len(text)-3:] {
			t.Errorf("%.30q becomes %q", text, got)
		}
	}
}

// A viewer may lack the font, so every text must carry its width.
func TestTextsHaveWidths(t *testing.T) {
	figs, err := figures(runOf(t, false, failover("kill", 10, 20)), runOf(t, true))
	if err != nil {
		t.Fatal(err)
	}
	svg, err := figs[0].svg("A <title> & more")
	if texts := strings.Count(string(svg), "<text "); err != nil || texts == 0 || texts != strings.Count(string(svg), "textLength=") {
		t.Errorf("%v:\n%s", err, svg)
	}
}
