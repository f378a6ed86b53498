package report_test

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/bench"
	"github.com/chatnode/chatnode/bench/report"
)

// Numbers that no plot can show, as in a file that was written by hand, are an error
// that says where, not the end of the program.
func TestWriteAbsurdNumbers(t *testing.T) {
	for _, v := range []float64{1e300, 1.7e308} {
		closed := []bench.Result{{Workload: "w", System: "a", Label: "x", Config: map[string]any{"outstanding": v}, Rate: v}}
		if err := (report.Report{Results: closed, PlotDir: t.TempDir()}).Write(&bytes.Buffer{}); err == nil || !strings.Contains(err.Error(), "Throughput") {
			t.Errorf("a rate of %g: %v, want an error that names the plot", v, err)
		}
		series := []bench.Result{{
			Workload: "w", System: "a", Label: "x", Series: []bench.Sample{{At: v, Rate: v}, {At: v, Rate: v}}, Marks: []bench.Mark{{At: v}},
		}}
		if err := (report.Report{Results: series}).Write(&bytes.Buffer{}); err == nil || !strings.Contains(err.Error(), "Timeline: x") {
			t.Errorf("a series at %g s: %v, want an error that names the plot", v, err)
		}
	}
}

// Plots are written below the directory that was given, whatever the results are
// called.
func TestPlotsStayInTheirDirectory(t *testing.T) {
	h := bench.NewHistogram()
	h.Record(time.Millisecond)
	h.Record(time.Second)
	latency := map[string]bench.Latency{"../../ack": h.Latency()}
	series, marks := []bench.Sample{{At: 1, Rate: 1}, {At: 2, Rate: 2}}, []bench.Mark{{At: 1, Text: "kill"}}
	top := t.TempDir()
	dir := filepath.Join(top, "a", "b")
	results := []bench.Result{
		{Workload: "w", System: "s", Label: "/../../escaped", Series: series, Marks: marks},
		{Workload: "w", System: "s", Label: strings.Repeat("200/s ", 60), Series: series, Marks: marks},
		{Workload: "/../../escaped", System: "s", Label: "x", Latency: latency},
	}
	if err := (report.Report{Results: results, PlotDir: dir}).Write(&bytes.Buffer{}); err != nil {
		t.Fatal(err)
	}
	plots := 0
	err := filepath.WalkDir(top, func(path string, d os.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			plots++
			if filepath.Dir(path) != dir {
				t.Errorf("%s is outside of %s", path, dir)
			}
		}
		return err
	})
	if err != nil || plots != 6 {
		t.Errorf("%d files, %v; want 6: three plots as PNG and SVG", plots, err)
	}
}
